/** Undoes the patience that `src/cli/clew.mjs` gives V8's optimizing compilers, for work in which they pay off. */

import { setFlagsFromString } from 'node:v8';

/** The defaults of V8. */
const thresholds = ['--invocation-count-for-maglev=400', '--invocation-count-for-turbofan=3000'];

let isDone = false;

/** It applies to all threads, until the process ends. */
export function optimizeEarly(): void {
  if (isDone) return;
  isDone = true;
  for (const flag of thresholds) setFlagsFromString(flag);
}
