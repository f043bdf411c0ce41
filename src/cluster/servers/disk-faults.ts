/** The fault `disk` on real servers, and which exits it excuses. */

import type { NodeId } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import type { DiskTrouble, FaultControl } from '../faults.ts';
import type { ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import type { FaultyDisk } from '../storage/faulty-disk.ts';

const supported: readonly DiskTrouble['kind'][] = ['slow', 'stall', 'io-error', 'full'];

/** `isWanted`: the run has the fault, on a real cluster. */
export function serverDisks(site: () => Site<ServerMachines>, isWanted: boolean) {
  /** Nodes whose writes or syncs fail now, and those whose current programs may have seen such a failure. */
  const [failing, failed] = [new Set<NodeId>(), new Set<NodeId>()];
  const diskOf = (node: NodeId): FaultyDisk | undefined =>
    site().machines.all.find(({ name }) => name === node)?.faulty;
  const unhindered =
    (act: (node: NodeId) => Promise<void>) =>
    (node: NodeId): Promise<void> =>
      diskOf(node)?.unhindered(() => act(node)) ?? act(node);

  return {
    isFailing: (node: NodeId): boolean => failing.has(node),
    hasFailed: (node: NodeId): boolean => failed.has(node),
    faults(control: FaultControl): FaultControl {
      if (!isWanted) return control;
      return {
        ...control,
        get capabilities() {
          return control.capabilities;
        },
        kill: unhindered((node) => control.kill(node)),
        pause: unhindered((node) => control.pause(node)),
        start: unhindered(async (node) => {
          if (!failing.has(node) && site().look(node).status === 'down' && failed.delete(node))
            await diskOf(node)?.forgetErrors();
          await control.start(node);
        }),
        async observe(node) {
          const seen = await control.observe(node);
          // The device is replaced during a power cut.
          const disk = await diskOf(node)
            ?.observe()
            .catch(() => undefined);
          return seen === null || disk === undefined ? seen : { ...seen, disk };
        },
        async disk(node, faults) {
          const disk = diskOf(node);
          const lacking = faults.find(({ kind }) => disk === undefined || !supported.includes(kind));
          if (lacking !== undefined)
            throw new UsageError(`the disk of ${node} can't do ${lacking.kind} on this cluster`);
          const fails = faults.some(({ kind }) => kind === 'io-error' || kind === 'full');
          if (fails) for (const nodes of [failing, failed]) nodes.add(node);
          await disk?.setFaults(faults);
          if (!fails) failing.delete(node);
        },
      };
    },
  };
}
