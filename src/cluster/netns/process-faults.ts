/** The faults of a machine whose processes an agent runs, in a namespace or on a host. */

import { observeHost } from '../host-client.ts';
import type { ServerMachine } from '../machines/platform.ts';
import type { ProcessSignal } from '../process-tree.ts';
import type { Address } from '../protocol-host/config.ts';
import type { AgentClient } from './agent-client.ts';

/** `node` and `companion` are groups of the agent. The companion, or the protocol's host, listens at `address`. */
export function processFaults(
  orders: Pick<AgentClient['orders'], 'signal' | 'isAwake' | 'skewMs'>,
  { node, companion }: { readonly node: string; readonly companion: string },
  address: Address,
): Pick<ServerMachine, 'hears' | 'kill' | 'terminate' | 'pause' | 'resume' | 'skewMs'> {
  const signal = async (toNode: ProcessSignal, toCompanion: ProcessSignal): Promise<void> => {
    await Promise.all([orders.signal(node, toNode), orders.signal(companion, toCompanion)]);
  };
  return {
    hears: async () => ((await orders.isAwake(node)) ? observeHost(address) : null),
    // The companion keeps running, so resume it in case the node was paused.
    kill: () => signal('SIGKILL', 'SIGCONT'),
    terminate: () => orders.signal(node, 'SIGTERM'),
    // Pause the companion too, so that peers receive nothing from the node.
    pause: () => signal('SIGSTOP', 'SIGSTOP'),
    resume: () => signal('SIGCONT', 'SIGCONT'),
    skewMs: () => orders.skewMs(node),
  };
}
