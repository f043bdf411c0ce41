/** How much more memory this process can take before the kernel kills something. */

import { readFileSync } from 'node:fs';
import { freemem, totalmem } from 'node:os';
import { posix } from 'node:path';
import realProcess from 'node:process';

/** Versions 2 and 1 of control groups. */
const hierarchies = [
  { own: /^0::(.*)$/m, root: '/sys/fs/cgroup', limit: 'max', usage: 'current', cache: /^(?:in)?active_file (\d+)$/gm },
  {
    own: /^\d+:memory:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    limit: 'limit_in_bytes',
    usage: 'usage_in_bytes',
    cache: /^total_(?:in)?active_file (\d+)$/gm,
  },
] as const;

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * The bytes that the process's control group and its ancestors leave; Infinity without a limit.
 * `process.availableMemory` counts cached files as used, so a run's own files would seem to fill the group.
 */
export function availableInControlGroups(read = readOrEmpty): number {
  const groups = read('/proc/self/cgroup');
  let least = Infinity;
  for (const { own, root, limit, usage, cache } of hierarchies) {
    const path =
      own
        .exec(groups)?.[1]
        ?.split('/')
        .filter((name) => name !== '') ?? [];
    for (let depth = 0; depth <= path.length; depth++) {
      const file = (name: string): string => read(posix.join(root, ...path.slice(0, depth), `memory.${name}`));
      const limitBytes = Number.parseInt(file(limit), 10);
      if (!Number.isSafeInteger(limitBytes)) continue;
      const cached = [...file('stat').matchAll(cache)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
      least = Math.min(least, limitBytes - Number(file(usage)) + cached);
    }
  }
  return least;
}

/** In bytes. macOS counts its caches as used, so only this process counts there. */
export function availableMemory(): number {
  if (realProcess.platform === 'darwin') return totalmem() - realProcess.memoryUsage.rss();
  return realProcess.platform === 'linux' ? Math.min(freemem(), availableInControlGroups()) : freemem();
}
