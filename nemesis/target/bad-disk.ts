/** The primitive faults that change the disk of a server. Each keeps its node down itself, so shrinking can't separate the two. */

import type { FaultControl } from '../../src/cluster/faults.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Answered, Holding } from '../fault.ts';
import { unsupported } from './layer.ts';
import type { MergedProcesses } from './merged-processes.ts';
import type { Trouble, Troubles } from './primitive-faults.ts';

export function badDiskFaults(control: FaultControl, nodes: MergedProcesses) {
  const whileDown = async <Answer>(node: NodeId, action: () => Promise<Answer>): Promise<Answered<Answer>> => {
    const release = await nodes.holdDead(node);
    try {
      return { answer: await action(), release };
    } catch (thrown) {
      await release();
      throw thrown;
    }
  };
  return {
    async damage({ kind, node, how }: Troubles['damage']): Promise<Holding> {
      const held = await whileDown(node, () => (control.damageFiles ?? unsupported(control, 'damage'))(node, how));
      // A smaller plan leaves other files, and has to hit one of the same kind.
      const like = held.answer.length > 0 && how.files === 'any' ? control.lastDamaged?.(node) : undefined;
      const narrowed = (): Trouble => ({
        kind,
        node,
        how: { ...how, ...omitUndefined({ like }) },
        changes: held.answer,
      });
      return { ...held, narrowed };
    },
    reboot: ({ node }: Troubles['reboot']): Promise<Holding> =>
      whileDown(node, () => (control.reboot ?? unsupported(control, 'disk'))(node)),
    async repair({ node }: Troubles['repair']): Promise<Holding> {
      if ((await control.repair?.(node)) === true) await nodes.startRepaired(node);
      return { release: () => Promise.resolve() };
    },
  };
}
