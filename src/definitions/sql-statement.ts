/** What the SQL client tells Clew besides the result of an operation. */

/** Times are in ms, on a clock that all clients of a run share. */
export type SqlStatement = {
  /** With the values of its parameters. */
  readonly sql: string;
  readonly sentMs: number;
  /** Its rows, the number of changed rows, or its error. Absent if no response had come when the operation ended. */
  readonly response?: { readonly text: string; readonly atMs: number };
};
