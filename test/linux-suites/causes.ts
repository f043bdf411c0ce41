/** Why outside tests differ in the simulator without a refusal. A difference that is not listed fails the command. */

export interface Cause {
  /** Matches `SUITE TEST`. */
  readonly tests: RegExp;
  readonly cause: string;
}

export const causes: readonly Cause[] = [];
