/** Limits how long a user's model keeps the main thread. */

import { isObject } from '../../core/json.ts';

/** Null if `work` was stopped. A user's `step` may never return, and this thread would then ignore Ctrl-C. */
export function withTimeout<Result>(work: () => Result, timeout: number): Result | null {
  try {
    const { runInNewContext } = process.getBuiltinModule('node:vm');
    return runInNewContext('work()', { work }, { timeout, displayErrors: false }) as Result;
  } catch (thrown) {
    if (isObject(thrown) && thrown['code'] === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw thrown;
  }
}
