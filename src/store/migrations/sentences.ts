/** What earlier releases stored only as a sentence. This pattern never changes. */

/** The `error` of a run that broke. Undefined for any other reason. */
export const errorOf = (reason: unknown): string | undefined =>
  typeof reason === 'string' ? /^the run broke: (.*)/s.exec(reason)?.[1] : undefined;
