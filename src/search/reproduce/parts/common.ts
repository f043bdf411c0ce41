/** What any other part may use. */

import type { Report } from './supplied.ts';

/** What the nodes have reported. */
export const reports: Report[] = [];

export const ignore = (): undefined => undefined;

export function end(violation: string | null): never {
  console.log(violation === null ? 'holds' : `broken: ${violation}`);
  process.exit(violation === null ? 0 : 1);
}
