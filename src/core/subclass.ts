/**
 * A class of failures may end with a subclass, which tells its causes apart: `progress: no-progress › no leader`. The name
 * without it stands for all of its subclasses, in `accept` and in stored schedules.
 */

const separator = ' › ';

export const withSubclass = (failure: string, subclass: string | undefined): string =>
  subclass === undefined ? failure : `${failure}${separator}${subclass.replaceAll(separator, ' > ')}`;

export function withoutSubclass(failure: string): string {
  const at = failure.lastIndexOf(separator);
  return at < 0 ? failure : failure.slice(0, at);
}
