/** The time and memory budget of a check. The caller supplies the clock. */

export interface Deadline {
  /** In milliseconds, by `now`. */
  readonly deadline: number;
  now(): number;
}

export interface Budget extends Deadline {
  /** The memory limit for the tables of all searches together. */
  readonly bytesMax: number;
}

export const defaultBytesMax = 1_000_000_000;

/** Polled often: whether to stop. A search passes the bytes that it holds. */
export type Stop = (bytes?: number) => boolean;

/** Stops at the deadline, and stops a search that exceeds the memory limit. */
export const stopAt =
  ({ now, bytesMax = Infinity }: Pick<Budget, 'now'> & Partial<Budget>, deadline: number): Stop =>
  (bytes = 0) =>
    bytes > bytesMax || now() >= deadline;

export interface PaceMeter {
  /** The estimated time to decide a history with this many operations, in milliseconds. */
  estimate(operations: number): number;
  measured<T>(operations: number, body: () => T): T;
}

/** Measures how long decisions take, so that the caller starts none that would miss the deadline. */
export function paceMeter(now: () => number): PaceMeter {
  /** A guess until something has been measured. */
  let msPerOperation = 0.01;
  return {
    estimate: (operations) => operations * msPerOperation,
    measured(operations, body) {
      const began = now();
      const result = body();
      // In small histories the fixed cost dominates.
      if (operations >= 1000) msPerOperation = (now() - began) / operations;
      return result;
    },
  };
}
