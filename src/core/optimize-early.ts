/** Restores the compiler thresholds that `src/cli/clew.mjs` raises, for work that runs long enough to gain from optimization. */

import { setFlagsFromString } from 'node:v8';

/** The defaults of V8. */
const defaultCalls = { maglev: 400, turbofan: 3000 };

let isDone = false;

/** It applies to all threads, until the process ends. The slowest compiler takes a function after `turbofanCalls` calls. */
export function optimizeEarly(turbofanCalls = defaultCalls.turbofan): void {
  if (isDone) return;
  isDone = true;
  setFlagsFromString(`--invocation-count-for-maglev=${defaultCalls.maglev}`);
  setFlagsFromString(`--invocation-count-for-turbofan=${turbofanCalls}`);
}
