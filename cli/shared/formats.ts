/** `-o yaml` and `-o jsonpath={.a.b}`, as kubectl has them, for every command with `-o json`. */
import { exit, Failure } from './failure.ts';
import type { Terminal } from './terminal.ts';

/** Undefined for a format that the command writes itself. */
export async function writerOf(format: string): Promise<Terminal['write']> {
  if (format === 'yaml') {
    const { stringifyYaml } = await import('../../adapters/yaml.ts');
    return (value, isStream) => `${isStream ? '---\n' : ''}${stringifyYaml(value)}`;
  }
  if (!format.startsWith('jsonpath=')) return undefined;
  const { valuesAt } = await import('../../adapters/json-path.ts');
  const template = format.slice('jsonpath='.length);
  /** `.items[*].name`, or a text in quotes such as `"\n"`. */
  const valueOf = (part: string, json: object): string => {
    if (part.startsWith('"')) return String(JSON.parse(part));
    const found = valuesAt(`$${part.replace(/^[$@]/, '')}`, json);
    return found.map((one) => (typeof one === 'string' ? one : JSON.stringify(one))).join(' ');
  };
  return (value) => {
    // A path must see what JSON has: an `Instruction` is a text there.
    const json = JSON.parse(JSON.stringify(value)) as object;
    const text = template.replace(/\{([^{}]*)\}/g, (_, part: string) => {
      try {
        return valueOf(part.trim(), json);
      } catch {
        throw new Failure(exit.usage, `invalid jsonpath {${part}}. Use a form like {.a.b[*].c}`);
      }
    });
    return `${text}\n`;
  };
}
