/** Attributes what a thread does to the client whose request it has read last. This happens only in a full trace. */

import { relative } from 'node:path';
import type { Thread } from './kernel.ts';
import { pathOfDirectory } from './fs/parents.ts';
import type { OpenFile } from './open-file.ts';

/** Runs a step of the thread. A native program has no source lines. */
export function traced({ kernel, serving }: Thread, action: () => void): void {
  const { tracer } = kernel.owner.world;
  if (tracer === null) action();
  else if (serving === null) tracer.arrive(null, () => tracer.from([], action));
  else serving.serve(() => tracer.from([], action));
}

export function traceFile({ kernel, process }: Thread, what: 'writes' | 'syncs', { name }: OpenFile): void {
  kernel.owner.world.tracer?.touches(
    kernel.host,
    `${what} ${relative(pathOfDirectory(process.directory), name) || '.'}`,
    true,
  );
}

export function tracePreemption({ kernel, tid }: Thread, ns: number): void {
  kernel.owner.world.tracer?.touches(kernel.host, `thread ${tid} is preempted for ${ns / 1e6} ms`, true);
}
