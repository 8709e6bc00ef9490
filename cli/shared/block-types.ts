/** The blocks of an answer. Programs get them as JSON from the map (docs/guide/ui.md). */

/** The terminal prints `text`. The other fields say what the map can do with it. */
export type Part =
  | string
  /** A link to the object `on`, such as `node/worker-1`, and to the time `atMs`. */
  | { readonly kind: 'name'; readonly text: string; readonly on: string; readonly atMs?: number }
  /** It can be copied. `choices` has the same command for each node that would do. */
  | { readonly kind: 'command'; readonly text: string; readonly choices?: readonly Choice[] }
  /** The time since `sinceMs`, which grows while the answer is shown. */
  | { readonly kind: 'age'; readonly text: string; readonly sinceMs: number }
  /** The option that shows what a limit has left out. */
  | { readonly kind: 'all'; readonly text: string };

export type Choice = readonly [node: string, command: string];

/** A part, or several in any nesting. */
export type Words = Part | readonly Words[];

export interface Sentence {
  readonly kind: 'sentence';
  readonly parts: readonly Part[];
  /** `answer` is the first sentence, and `bad` is a first sentence with bad news. */
  readonly role?: 'answer' | 'bad' | 'heading' | 'advice' | 'note' | 'warning' | 'problem';
  readonly isIndented?: boolean;
}

export interface Row {
  readonly cells: readonly (readonly Part[])[];
  readonly role?: 'host' | 'problem';
}

export interface Table {
  readonly kind: 'table';
  /** What the map calls the table; the terminal prints only its heads. */
  readonly title?: string;
  readonly heads?: readonly string[];
  readonly rows: readonly Row[];
  /** A narrow panel shows these two columns side by side, and the others below them. */
  readonly main?: readonly [subject: number, result: number];
  readonly isIndented?: boolean;
  /** On a screen, its rows with a problem are red, and its last column is wrapped. */
  readonly isStyled?: boolean;
}

/** A gap is an empty line. */
export type Block = Sentence | Table | { readonly kind: 'gap' };
