/**
 * The `damage` fault: files of a server are corrupted while it is down, and it restarts on them. The damage is never
 * undone, so a schedule limits it to as many nodes as the system can lose.
 */

import type { FileDamage } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import { andMore } from '../../src/history/format.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { roleOf } from '../../src/definitions/roles.ts';
import { neededBy, type ServerSystem } from '../../src/definitions/server.ts';
import { background } from '../background.ts';
import { planNode, planNumber, unknownShape } from '../fault-plan.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget } from '../fault.ts';
import { damageMaxOf } from './membership.ts';
import { minorityOf } from '../topology.ts';

const shapes = ['bit-flip', 'truncate', 'restore'] as const;

export const damage: FaultKind = {
  name: 'damage',
  description: 'flips bits in the files of a server, truncates them or restores an old copy, and restarts it',
  changesQuorum: true,
  colour: '#6b4226',
  needs: ['damage', 'kill'],
  damaging: shapes,
  // A server may write nothing between the copy and the restore.
  notFirst: ['restore'],
  shapes: (_nodes, capabilities) =>
    capabilities.damage === true && capabilities.kill === true
      ? shapes.filter((shape) => shape !== 'restore' || typeof capabilities.real !== 'string')
      : [],
  draw: (random, nodes, shape) => ({
    shape,
    node: random.pick(nodes),
    files: random.pick(['one', 'all']),
    seed: random.int(2 ** 31),
    ...(shape === 'bit-flip' ? { bits: random.pick([1, 1, 4, 16]) } : {}),
  }),
  async apply(plan, target) {
    const node = planNode(plan, 'node', target.nodes);
    const what = damageOf(plan);
    if (target.state(node).status === 'lost') {
      const detail = `${node} refuses to start since an earlier damage, and was left alone`;
      const nothing = (): Promise<undefined> => Promise.resolve(undefined);
      return { done: { nodes: [] }, observe: () => Promise.resolve({ effect: 'unknown', detail }), undo: nothing };
    }
    return what.kind === 'restore' ? restoreLater(target, node, what) : damageNow(target, node, what);
  },
};

/**
 * Chooses the nodes whose files may be damaged: as many as the definition says, or else a minority of each role, since each may
 * have a quorum of its own. `nodes` are all machines, and `faults` those of the run.
 */
export function damageableOf(system: ServerSystem, nodes: readonly NodeId[], faults: readonly FaultKind[]) {
  const own = nodes.filter((node) => !neededBy(system).includes(node));
  return (candidates: readonly NodeId[]): readonly NodeId[] => {
    const stated = system.damage?.nodes;
    if (stated !== undefined) return candidates.slice(0, stated);
    const byRole = Map.groupBy(candidates, (node) => roleOf(system, node));
    return [...byRole].flatMap(([role, ofRole]) => {
      const size = own.filter((node) => roleOf(system, node) === role).length;
      return ofRole.slice(0, Math.max(0, damageMaxOf({ damage: minorityOf }, size, faults)));
    });
  };
}

function damageOf(plan: FaultPlan): FileDamage {
  const kind = shapes.find((shape) => shape === plan.shape);
  if (kind === undefined) throw unknownShape('damage', plan, shapes);
  const bits = kind === 'bit-flip' ? Math.min(1024, planNumber(plan, 'bits')) : 0;
  return { kind, bits, seed: planNumber(plan, 'seed'), files: plan['files'] === 'all' ? 'all' : 'one' };
}

async function damageFiles(target: NemesisTarget, node: NodeId, what: FileDamage): Promise<readonly string[]> {
  if (target.damageFiles === undefined) throw new UsageError("this cluster can't damage files");
  return target.damageFiles(node, what);
}

/** Kills the node, and damages its files. `restart` starts it again. */
async function whileDown(target: NemesisTarget, node: NodeId, what: FileDamage) {
  const { answer, release } = await target.hold({ kind: 'damage', node, how: what });
  return { changes: answer, restart: release };
}

async function damageNow(target: NemesisTarget, node: NodeId, what: FileDamage): Promise<ActiveFault> {
  const { changes, restart } = await whileDown(target, node, what);
  const restarting = background(target.clock, restart);
  return {
    done: { nodes: [node], changes },
    async observe() {
      await restarting.stop();
      return evidenceOf(target, node, changes, 'had no data in files that match the patterns of "damage"');
    },
    async undo() {
      await restarting.stop();
      return undefined;
    },
  };
}

/** Copies the files when the fault begins, and puts the copies back when it ends. */
async function restoreLater(target: NemesisTarget, node: NodeId, what: FileDamage): Promise<ActiveFault> {
  const resume = await target.holdPaused(node);
  await damageFiles(target, node, { ...what, kind: 'copy' }).finally(resume);
  return {
    done: { nodes: [node] },
    observe: () => Promise.resolve({ effect: 'unknown', detail: 'the copy was not restored' }),
    async undo() {
      const { changes, restart } = await whileDown(target, node, what);
      await restart();
      return evidenceOf(target, node, changes, 'had changed none of the files that were copied');
    },
  };
}

function evidenceOf(target: NemesisTarget, node: NodeId, changes: readonly string[], otherwise: string): Evidence {
  const [first] = changes;
  if (first === undefined) return { effect: 'unknown', detail: `${node} ${otherwise}` };
  const { status } = target.state(node);
  const running = target.isUp?.(node) === false ? 'has exited' : 'runs again';
  const fate = status === 'lost' ? 'refuses to start' : status === 'running' ? running : 'is held by another fault';
  return { effect: 'observed', detail: `${first}${andMore(changes.length)}; ${node} ${fate}` };
}
