/** The last line of a screen, for a text that changes and leaves no trace in the output. */
import type { Terminal } from './terminal.ts';

/** Moves the cursor to the start of its line, and erases the line. */
const ERASE: string = '\r\x1b[K';

/** `out` and `err` must lead to the same screen. Both remove the line before they write. */
export function withProgressLine(terminal: Terminal, columns: () => number): Terminal {
  let isShown = false;
  let isMidLine = false;
  const progress = (text: string): void => {
    if (isMidLine || (text === '' && !isShown)) return;
    // Only the last row of a line that wraps could be erased.
    terminal.err(`${ERASE}${text.slice(0, columns() - 1)}`);
    isShown = text !== '';
  };
  const erasing =
    (write: Terminal['out']): Terminal['out'] =>
    (text) => {
      if (text === '') return;
      progress('');
      isMidLine = !text.endsWith('\n');
      write(text);
    };
  return { ...terminal, out: erasing(terminal.out), err: erasing(terminal.err), progress };
}
