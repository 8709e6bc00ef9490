/** Commands in sentences for people. A command comes last, so that it can be copied whole. */

/** Returns the text as one word for bash and zsh. */
export const shellWord = (text: string): string =>
  /^[\w./][\w./:=@,-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** A sentence that ends with a command. Templates and JSON take it as one text. */
export class Instruction {
  /** The words before the command: `to move them, run: `. */
  readonly lead: string;
  readonly command: string;

  constructor(lead: string, command: string) {
    this.lead = lead;
    this.command = command;
  }

  toString(): string {
    return this.lead + this.command;
  }

  toJSON(): string {
    return this.toString();
  }
}

/** What a person can do. Only the command of an `Instruction` is offered for copying. */
export type Advice = string | Instruction;

export const see = (command: string): Instruction => new Instruction('see ', command);

export const RUN_CHECK: Instruction = new Instruction('run ', 'sluice check');

/** Changes the words, and keeps the command. */
export const reworded = (advice: Advice, change: (text: string) => string): Advice =>
  typeof advice === 'string'
    ? change(advice)
    : new Instruction(change(advice.lead), advice.command);

export const prefixed = (start: string, advice: Advice): Advice =>
  reworded(advice, (text) => start + text);

/**
 * The log keeps a message as text, which may quote anybody. So it offers a command only if it ends
 * with one of the `offers` that Sluice would make now.
 */
export const offerIn = (message: string, offers: readonly Advice[]): Instruction | undefined =>
  offers.filter((one) => one instanceof Instruction).find((one) => message.endsWith(String(one)));

/** The words of a command that a person must replace, such as `NODE`. No object has such a name. */
export const placeholdersIn = (command: string): readonly string[] => [
  ...new Set(command.replaceAll(/'[^']*'/g, '').match(/(?<=[ /])[A-Z]{3,}\d*(?= |$)/g)),
];

/** A full stop after a command would be copied with it. */
export const withFullStop = (advice: Advice): Advice =>
  typeof advice === 'string' ? `${advice}.` : advice;

/** A spec may list any text as an address. One that would be read as an option is left out. */
export const whyCommand = (egressIP: string, address: string): string =>
  `sluice why ${egressIP}${address.startsWith('-') ? '' : ` ${shellWord(address)}`}`;
