/** Helpers to start and release several holds together. A hold is a fault's effect that lasts until it is released. */

import type { NodeId } from '../src/definitions/protocol.ts';
import { allDone, type Background } from './background.ts';
import type { Release } from './fault.ts';

/** Calls `hold` for all nodes at once. When one fails, the others are released, and the first error is thrown. */
export async function holdAll<T extends { readonly release: Release }>(
  nodes: readonly NodeId[],
  hold: (node: NodeId) => Promise<T>,
): Promise<readonly T[]> {
  const results = await Promise.allSettled(nodes.map(hold));
  const held = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed === undefined) return held;
  await Promise.allSettled(held.map(({ release }) => release()));
  throw failed.reason;
}

/** Begins several holds in order and returns them as one. When one fails, the holds before it are released. */
export async function holdTogether(holds: readonly (() => Promise<Release>)[]): Promise<{ readonly release: Release }> {
  const releases: Release[] = [];
  const release = async (): Promise<void> => {
    await releaseAll(releases.map((each) => ({ release: each })));
  };
  try {
    for (const hold of holds) releases.push(await hold());
  } catch (error) {
    await release().catch(() => undefined);
    throw error;
  }
  return { release };
}

/** Tries to release all holds, then throws the first error. A second call tries the failed ones again. */
export async function releaseAll(held: readonly { readonly release: Release }[]): Promise<void> {
  await allDone(held.map(({ release }) => release()));
}

/** Stops the work, then releases whatever is held by then, even if the work failed. */
export async function endAll(work: Background, held: Iterable<{ readonly release: Release }>): Promise<undefined> {
  try {
    await work.stop();
  } finally {
    await releaseAll([...held]);
  }
  return undefined;
}
