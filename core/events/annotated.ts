/** What the facts of all kinds that users annotate have in common. */
export interface WithUnknownKeys {
  /** Annotations under `sluice.dev/` that no release has, with commas. Absent = there is none. */
  readonly unknownKeys?: string | undefined;
}
