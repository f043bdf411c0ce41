/** The CPU time of this process, together with the real processes behind its simulated Linux programs. */

import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { attempt } from '../../src/core/errors.ts';

const read = (path: string): string => attempt(() => readFileSync(path, 'latin1'), '');
const childrenOf = (pid: number | string): readonly string[] =>
  read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean);

/** The real processes behind simulated ones have one parent, which gets their times when they end. It waits for that, unless some `areKept` for warm starts. */
export async function cpuS({ areKept = false } = {}): Promise<number> {
  const parents = childrenOf(process.pid).filter((pid) => read(`/proc/${pid}/comm`).startsWith('stub-x64'));
  if (areKept) await setTimeout(2000);
  for (let i = 0; !areKept && parents.flatMap(childrenOf).length > 0; i++) {
    if (i > 300) throw new Error('a real process has outlived its run');
    await setTimeout(100);
  }
  // From `utime` to `cstime`, in hundredths of a second.
  const ticks = parents.flatMap((pid) => read(`/proc/${pid}/stat`).split(' ').slice(13, 17));
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + ticks.reduce((sum, one) => sum + Number(one), 0) / 100;
}
