/** Commands in sentences for people. A command comes last, so that it can be copied whole. */

/** Returns the text as one word for bash and zsh. */
export const shellWord = (text: string): string =>
  /^[\w./][\w./:=@,-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

const LAST_COMMAND: RegExp =
  /(?<=: |\b(?:[Ss]ee|[Rr]un) )(?:kubectl|oc|sluice) (?:'[^']*'|[^';])*$/;

/** Returns the command with which the text ends, or ''. */
export const lastCommandOf = (text: string): string => LAST_COMMAND.exec(text)?.[0] ?? '';

/** A full stop after a command would be copied with it. */
export const withFullStop = (text: string): string => (lastCommandOf(text) ? text : `${text}.`);

/** A spec may list any text as an address. One that would be read as an option is left out. */
export const whyCommand = (egressIP: string, address: string): string =>
  `sluice why ${egressIP}${address.startsWith('-') ? '' : ` ${shellWord(address)}`}`;
