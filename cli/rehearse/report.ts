/**
 * Prints a rehearsal: the events as in the tail, the actions, and the result of each expectation.
 */
import { placeText, type Position } from '../../adapters/yaml.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { tailLine, timeOfDay } from '../../core/sentences.ts';
import type { Finding } from './expect.ts';
import type { ScriptAction } from './script.ts';

export interface Result {
  readonly passed: number;
  readonly failed: number;
}

export class Report {
  readonly #print: (line: string) => void;
  readonly #file: string;
  #passed = 0;
  #failed = 0;

  constructor(print: (line: string) => void, file: string) {
    this.#print = print;
    this.#file = file;
  }

  title(text: string): void {
    if (text !== '') this.#print(`\n${text}`);
  }

  event(stored: StoredEvent): void {
    this.#print(tailLine(stored));
  }

  /** An action of the script, in the columns of the tail. */
  action(action: Exclude<ScriptAction, { do: 'expect' }>, atMs: number): void {
    const [topic, sentence] = describe(action);
    this.#print(`${timeOfDay(atMs)}  you        ${topic.padEnd(24)}  ${sentence}`);
  }

  finding({ what, instead }: Finding, position: Position): void {
    if (instead === undefined) {
      this.#passed++;
      this.#print(`ok      ${what}`);
      return;
    }
    this.#failed++;
    const place = placeText(position, this.#file);
    this.#print(`FAILED  ${what}; ${instead}   (${place})`);
  }

  /** Something that must never happen, whatever the script expects. */
  violation(text: string): void {
    this.#failed++;
    this.#print(`FAILED  never: ${text}`);
  }

  total(): Result {
    this.#print(`${this.#passed} passed, ${this.#failed} failed`);
    return { passed: this.#passed, failed: this.#failed };
  }
}

function describe(action: Exclude<ScriptAction, { do: 'expect' }>): readonly [string, string] {
  switch (action.do) {
    case 'apply':
      return [`${action.on.kind}/${action.on.name}`, 'apply'];
    case 'patch':
      return [`${action.on.kind}/${action.on.name}`, action.summary];
    case 'delete':
      return [`${action.on.kind}/${action.on.name}`, 'delete'];
    case 'answer': {
      const { node, reachable } = action;
      if (reachable === 'host') return [`node/${node}`, 'its agent no longer answers probes'];
      return [`node/${node}`, reachable ? 'answers probes' : 'no longer answers probes'];
    }
    case 'cloud':
      return ['cloud', action.change.summary];
    case 'advance':
      return ['clock', action.summary];
    case 'lose':
      return ['log', `lose ${action.services.join(', ')}`];
    case 'stop':
    case 'start':
    case 'restart':
      return ['component', `${action.do} ${action.services.join(', ')}`];
  }
}
