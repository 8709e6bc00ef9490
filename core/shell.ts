/** Commands in sentences for people. A command comes last, so that it can be copied whole. */

/** Returns the text as one word for bash and zsh. */
export const shellWord = (text: string): string =>
  /^[\w./][\w./:=@,-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** Punctuation at the end of a word shows that the sentence goes on, except in `2001:db8::`. */
const PLAIN_WORD: string = String.raw`[\w./:=@,-]+(?<=[^.:,]|\w::)`;
const QUOTED_WORD: string = String.raw`'[^']*'(?:\\''[^']*')*`;
const COMMAND: string = `(?:kubectl|oc|sluice)(?: (?:${PLAIN_WORD}|${QUOTED_WORD}))+`;
const INTRODUCTION: string = String.raw`: |\b(?:[Ss]ee|[Rr]un) `;
const LAST_COMMAND: RegExp = new RegExp(`(?<=${INTRODUCTION})${COMMAND}(?: && ${COMMAND})*$`);

/** Returns the command with which the text ends, or ''. */
export const lastCommandOf = (text: string): string => LAST_COMMAND.exec(text)?.[0] ?? '';

/** The words of a command that a person must replace, such as `NODE`. No object has such a name. */
export const placeholdersIn = (command: string): readonly string[] => [
  ...new Set(command.replaceAll(/'[^']*'/g, '').match(/(?<=[ /])[A-Z]{3,}\d*(?= |$)/g)),
];

/** A full stop after a command would be copied with it. */
export const withFullStop = (text: string): string => (lastCommandOf(text) ? text : `${text}.`);

/** A spec may list any text as an address. One that would be read as an option is left out. */
export const whyCommand = (egressIP: string, address: string): string =>
  `sluice why ${egressIP}${address.startsWith('-') ? '' : ` ${shellWord(address)}`}`;

/** Returns the text before its last clause, and that clause if it ends with a command. */
export function splitAtOffer(text: string): readonly [before: string, offer: string] {
  const command = lastCommandOf(text);
  if (command === '') return [text, ''];
  const introduction = text.slice(0, -command.length).trimEnd();
  const [, before] = /^(.*)[;:.] /s.exec(introduction) ?? [];
  if (before === undefined) return ['', text];
  return [before, text.slice(before.length + '; '.length)];
}
