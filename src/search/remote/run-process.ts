/** A child process that executes one queued run of `clew test`, so that the worker stays free to renew its lease. */

import { messageOf, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { RunSummary } from '../../runner/store/execute-and-store.ts';
import { silentObserver } from '../../runner/execute/run-events.ts';
import { runTest } from '../../runner/run-test.ts';
import type { TestOptions } from '../../runner/resolve/test-options.ts';
import type { Valid } from '../../../checkers/verdict.ts';

export type RunEnd =
  | {
      readonly kind: 'ran';
      readonly directory: string;
      readonly valid: Valid;
      readonly reason: string | null;
      readonly hash: string | null;
      readonly failures?: NonNullable<RunSummary['failures']>;
      readonly checks?: NonNullable<RunSummary['checks']>;
      /** Why there is no verdict; null where there is one. */
      readonly broke: string | null;
    }
  /** Nothing was started; with `isUnable` this machine lacks something that the run needs. */
  | { readonly kind: 'refused'; readonly message: string; readonly isUnable: boolean };

const stop = new AbortController();
// The worker has exited, or asks this process to stop. The cluster is removed first.
process.once('disconnect', () => stop.abort());
// A terminal sends Ctrl-C to this process as well.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => undefined);

process.once('message', (options: TestOptions) => {
  void run(options).then((end) => {
    if (process.connected) process.send?.(end, () => process.disconnect?.());
  });
});

async function run(options: TestOptions): Promise<RunEnd> {
  if ((options.hosts ?? options.selector) !== undefined)
    return { kind: 'refused', message: 'a queued run may not name hosts or pods', isUnable: false };
  try {
    const { runs } = await runTest(options, silentObserver, stop.signal);
    const [one] = runs;
    if (one === undefined) return { kind: 'refused', message: 'the run was not begun', isUnable: false };
    const { directory, valid, reason, hash, broke, failures, checks } = one;
    return {
      kind: 'ran',
      directory,
      valid,
      reason,
      hash,
      ...omitUndefined({ failures, checks }),
      broke: broke === null ? null : messageOf(broke),
    };
  } catch (thrown) {
    return { kind: 'refused', message: messageOf(thrown), isUnable: thrown instanceof UsageError };
  }
}
