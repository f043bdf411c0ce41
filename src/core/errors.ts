/** Errors that are meant for the user: each has a one-line message and an exit code. */

import { distance } from 'fastest-levenshtein';

/** Exit codes of every command. Crash beats invalid beats unknown beats valid when several runs are summed up. */
export const exitCodes = { valid: 0, invalid: 1, unknown: 2, usage: 254, crash: 255 } as const;

/** The request is invalid, or impossible on this machine. Nothing was started. Exit code 254. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Something needed for the run is missing or broke: the run's data so far is kept. Exit code 255. */
export class RunError extends Error {
  override readonly name = 'RunError';
}

/** A name is none of the known ones. */
export class UnknownName extends UsageError {
  /** The message for a terminal, in which a long list would bury the suggestion. */
  readonly brief: string;

  constructor(message: string, brief: string) {
    super(message);
    this.brief = brief;
  }
}

const briefNamesMax = 12;

/** `unknown fault "partion"; did you mean "partition"? (known: …)` */
export function unknownName(
  what: string,
  name: string,
  known: readonly string[],
  nearest = nearestName(name, known) ?? known.find((one) => one.startsWith(`${name}-`)),
): UsageError {
  const list = known.length > 0 ? [...new Set(known)].join(', ') : 'none';
  const problem = `unknown ${what} "${name}"${nearest !== undefined ? `; did you mean "${nearest}"?` : ''}`;
  const message = `${problem} (known: ${list})`;
  return new UnknownName(message, nearest !== undefined && known.length > briefNamesMax ? problem : message);
}

/** The known name of which this one may be a misspelling. */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const [nearest] = [...known].sort((a, b) => distance(name, a) - distance(name, b));
  return nearest !== undefined && distance(name, nearest) <= Math.max(2, nearest.length / 3) ? nearest : undefined;
}

const letters = (name: string): string => name.toLowerCase().replaceAll(/[-_]/g, '');
const inOrder = (name: string): string => name.split('').sort().join('');

/** One letter differs, two in a long name, or two are swapped. It is stricter than `nearestName`, since it decides a refusal. */
export function isNearMiss(written: string, known: string): boolean {
  const [a, b] = [letters(written), letters(known)];
  if (Math.abs(a.length - b.length) > 2) return false;
  return distance(a, b) <= (b.length > 5 || inOrder(a) === inOrder(b) ? 2 : 1);
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/**
 * The package that Node's message, of `import` or of `require`, says is missing; null for any other text. A path or an alias such as `@/lib`
 * is no package. `require` says the same of a missing file within a package that is there.
 */
export function missingPackageIn(text: string): string | null {
  return /Cannot find (?:package|module) '((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^']*)?'/.exec(text)?.[1] ?? null;
}

/** What `work` returns, or `otherwise` where it throws, whatever the reason. */
export function attempt<Value>(work: () => Value, otherwise: NoInfer<Value>): Value {
  try {
    return work();
  } catch {
    return otherwise;
  }
}

/**
 * Creates an error without a stack trace, for errors whose stack is never read or has no user code. V8 captures the
 * frames eagerly, which is most of the cost of an error.
 */
export function withoutStack<Made extends Error>(make: () => Made): Made {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return make();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Begins the message of an invariant that has thrown an error, and may have found nothing wrong. */
export const invariantError = 'the invariant itself failed';
