/** A slot as the machine of a node. */

import type { NodeId } from '../../definitions/protocol.ts';
import { isAbnormalExit } from '../../core/crash-output.ts';
import { noDisk } from '../disks.ts';
import type { Observation } from '../faults.ts';
import type { ServerMachine } from '../machines/platform.ts';
import { noVolumes } from './capabilities.ts';
import type { Slot } from './slot.ts';

async function observe({ process, pod }: Slot): Promise<Observation | null> {
  const network = pod?.network ?? null;
  if (process === null || network === null || !(await process.orders.isServerAwake())) return null;
  return { incarnation: '', skewMs: 0, heardMs: await network.orders.heardMs(), rttMs: {}, probes: {} };
}

export const podMachine = (
  name: NodeId,
  host: string,
  slot: Slot,
  execute: ServerMachine['execute'],
): ServerMachine => ({
  name,
  host,
  directory: '/',
  execute,
  ...noDisk(noVolumes),
  write: () => Promise.resolve(),
  runs: () => slot.isRunning,
  run: () => slot.start(),
  kill: () => slot.kill(),
  terminate: () => slot.terminate(),
  pause: () => slot.setPaused(true),
  resume: () => slot.setPaused(false),
  skew: (skew) => slot.setSkew(skew),
  // An agent may die with its server at any time.
  skewMs: async () => (await slot.process?.orders.serverSkewMs().catch(() => 0)) ?? 0,
  hears: () => observe(slot).catch(() => null),
  // Probes and operators stop servers as a matter of course, and a server may exit to give up its role.
  restartsAfter: (status, _restarts, printed) => status === 'SIGKILL' || !isAbnormalExit(status, printed),
});
