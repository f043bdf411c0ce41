/** Runs V8's collector, in a process that was started without `--expose-gc`. */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

let collector: NodeJS.GCFunction | undefined;

export function collectGarbage(): void {
  // The flag is shared with other threads, which may reset it first. Programs must not find `gc` in their contexts.
  while (collector === undefined) {
    setFlagsFromString('--expose-gc');
    collector = runInNewContext('globalThis.gc') as typeof collector;
    setFlagsFromString('--no-expose-gc');
  }
  collector();
  // Buffers are freed in the background, until the next collection waits for that.
  collector({ type: 'minor' });
}
