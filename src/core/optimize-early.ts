/** Restores the compiler thresholds that `src/cli/clew.mjs` raises, for work that runs long enough to gain from optimization. */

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
