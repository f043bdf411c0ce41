/** A global setup of Vitest. Without an engine, each test would wait for its containers until its time limit. */

import { openEngine } from '../../src/cluster/docker/engine.ts';

export async function setup(): Promise<void> {
  await openEngine({ isBrief: true });
}
