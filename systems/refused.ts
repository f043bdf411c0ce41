/** How a client says that nothing has happened. */

/** Thrown by a client, by `join` and by `leave`: what was asked for certainly did not happen, and never will. */
export class Refused extends Error {
  override readonly name = 'Refused';
  /** Clew recognises the error by this field, since your module may have another copy of this class. */
  readonly isRefused = true;

  /**
   * A refusal is no error in the program, and nobody reads its stack. Where most operations are refused, stacks would take more time than
   * everything else.
   */
  constructor(...given: ConstructorParameters<typeof Error>) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(...given);
    Error.stackTraceLimit = stackTraceLimit;
  }
}
