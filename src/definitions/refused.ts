/** The error by which a client reports a definite failure (Jepsen's `:fail`). */

/** Thrown by a client, by `join` and by `leave`: the operation definitely did not take effect, and never will. */
export class Refused extends Error {
  override readonly name = 'Refused';
  /** Clew recognises the error by this field, since your module may have another copy of this class. */
  readonly isRefused = true;

  /**
   * Captures no stack trace. A refusal is not a bug in the program, and if most operations are refused, stack traces
   * would cost more time than everything else.
   */
  constructor(...given: ConstructorParameters<typeof Error>) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(...given);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A definite failure after an unexpected error. As after any such error, Clew replaces the client. */
export class Aborted extends Refused {
  readonly replacesClient = true;
}
