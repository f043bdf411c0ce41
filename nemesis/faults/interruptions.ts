/**
 * Interruptions: a kill, a power cut or a partition of one node, timed to hit an administrator's action. Faults on a
 * schedule of their own would hardly ever hit an action that takes milliseconds.
 */

import type { Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { roleOf } from '../../src/definitions/roles.ts';
import type { NemesisTarget, Release, Strikes } from '../fault.ts';
import { begin } from '../target/records.ts';
import { edgesOf } from '../topology.ts';

const effects = { kill: 'was killed', power: 'lost its power', partition: 'was cut off' } as const;
const kinds = Object.keys(effects) as readonly (keyof typeof effects)[];

/** The share of actions that are interrupted. The others show what follows from an action that completes. */
export const interruptedShare = 0.75;

export interface InterruptionOptions {
  /** The names of the run's faults, such as `kill` or `partition:n2`. */
  readonly selected: readonly string[];
  /** The machines that may be hit. */
  readonly nodes: readonly NodeId[];
  readonly system: object;
}

/** The interruptions of one run. They use only faults that the run has selected, on nodes that those may hit alone. */
export function interruptionsOf(target: NemesisTarget, { selected, nodes, system }: InterruptionOptions): Strikes {
  const kindsAt = (node: NodeId, leaders: readonly NodeId[]) => {
    const fitting = ['one', node, roleOf(system, node), ...(leaders.includes(node) ? ['leader', 'primaries'] : [])];
    return kinds.filter((kind) =>
      selected.some((name) => {
        const [base, ...limits] = name.split(':');
        return base === kind && limits.every((limit) => fitting.includes(limit));
      }),
    );
  };
  return {
    durationsMs: new Map(),
    async aim(preferred: NodeId, random: Random) {
      const leaders = await target.leaders();
      const node = [preferred, ...random.shuffle(nodes)].find(
        (one) => nodes.includes(one) && kindsAt(one, leaders).length > 0,
      );
      if (node === undefined) return null;
      const kind = random.pick(kindsAt(node, leaders));
      const primitive = kind === 'partition' ? { kind, edges: edgesOf(node, target.nodes) } : { kind, node };
      return { description: `${node} ${effects[kind]}`, begin: (): Promise<Release> => begin(primitive, target) };
    },
  };
}
