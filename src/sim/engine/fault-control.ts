/** The nemesis's interface to a simulated cluster of protocols: injects faults, and observes their effect. */

import type { Json, NodeId } from '../../definitions/protocol.ts';
import {
  checkRules,
  RefusedToStart,
  type Capabilities,
  type FaultControl,
  type Observation,
} from '../../cluster/faults.ts';
import { choose, type Prng } from '../../core/prng.ts';
import type { RollingHash } from './hash.ts';
import type { LastReceived } from '../../cluster/network-model/last-received.ts';
import type { ProcessOptions } from './knobs.ts';
import type { SimulatedNetwork } from '../../cluster/network-model/network.ts';
import type { SimulatedNode } from './node.ts';
import type { Timeline } from './timeline.ts';
import type { Traffic } from './traffic.ts';

export const simulatorCapabilities: Capabilities = {
  cut: true,
  loss: true,
  delay: true,
  duplicate: true,
  reorder: true,
  bandwidth: 'simulated messages have no size',
  clog: true,
  kill: true,
  pause: true,
  slow: true,
  clock: true,
  timers: true,
  disk: true,
  records: true,
  files: 'protocols have no files of their own',
  adversary: true,
  answers: true,
  power: 'a simulated kill already loses unsynced writes',
  real: 'only on real clusters',
};

/** How long a node takes to report its state. */
const observeUs = 1000;

export interface FaultControlOptions {
  readonly time: Timeline;
  readonly hash: RollingHash;
  readonly rng: Prng;
  readonly net: SimulatedNetwork;
  readonly traffic: Traffic;
  readonly lastSeen: LastReceived;
  readonly nodes: readonly SimulatedNode[];
  readonly nodeOf: (id: NodeId) => SimulatedNode;
  readonly process: ProcessOptions;
  readonly early: ReadonlySet<string>;
  readonly pollsTogether: boolean;
}

export function faultControl(options: FaultControlOptions): FaultControl {
  const { time, hash, rng, net, lastSeen, nodes, nodeOf } = options;
  const { unclog, adversary } = options.traffic;
  const { startUs, killWaitMs } = options.process;
  const startFamilies = new Map(nodes.map((node) => [node, rng.family('start', node.id)]));
  const starts = new Map<SimulatedNode, number>();
  const kills = new Map<SimulatedNode, number>();

  const observationOf = (id: NodeId): Observation | null => {
    const node = nodeOf(id);
    if (!node.running() || node.paused()) return null;
    return { ...node.observation(), heardMs: lastSeen.heardMs(node), rttMs: lastSeen.rttMs(node) };
  };

  /** Applies a fault at once and adds it to the run's hash. The promise resolves in a control-side event. */
  const act = (name: string, detail: Json, action: () => void): Promise<void> => {
    action();
    hash.value(name);
    hash.value(detail);
    return time.sleep(0);
  };
  const killNow = (id: NodeId): Promise<void> => act('kill', id, nodeOf(id).kill);
  const killAfterUnsyncedSend = async (id: NodeId): Promise<void> => {
    const node = nodeOf(id);
    // Few kinds of messages are wrongly sent before a sync, so each kind gets the same probability, however rare it is.
    const ordinal = kills.get(node) ?? 0;
    kills.set(node, ordinal + 1);
    const kinds = [null, ...options.early];
    const kind = kinds[Math.floor(rng.draw(rng.family('last word', id), ordinal) * kinds.length)] ?? null;
    if (node.running() && !node.paused()) await node.untilUnsyncedSend(killWaitMs * 1000, kind);
    await killNow(id);
  };
  const start = async (node: SimulatedNode): Promise<void> => {
    if (node.running()) return;
    const ordinal = starts.get(node) ?? 0;
    starts.set(node, ordinal + 1);
    const afterUs = choose(startUs, rng.draw(startFamilies.get(node) ?? 0, ordinal));
    const refusal = await new Promise<string | null>((resolve) => {
      const started = (refused: string | null): void => {
        time.control(0, () => resolve(refused));
      };
      // A node event, so that control-side actions at the same instant come after it.
      time.push({ kind: 'start', node: node.position, started }, afterUs);
    });
    if (refusal !== null) throw new RefusedToStart(`${node.id} refuses to start: ${refusal}`);
  };

  return {
    nodes: nodes.map(({ id }) => id),
    clock: time.clock,
    capabilities: simulatorCapabilities,
    cut: (edges) => act('cut', edges, () => net.cut(edges)),
    clog: (edges) => act('clog', edges, () => net.clog(edges).forEach(unclog)),
    async shape(rules) {
      checkRules(rules, simulatorCapabilities);
      await act('shape', rules, () => net.shape(rules));
    },
    kill: (id) => (killWaitMs === 0 ? killNow(id) : killAfterUnsyncedSend(id)),
    start: (id) => start(nodeOf(id)),
    pause: (id) => act('pause', id, nodeOf(id).pause),
    resume: (id) => act('resume', id, nodeOf(id).resume),
    slow: (id, perEventMs) => act('slow', [id, perEventMs], () => nodeOf(id).setSlow(Math.round(perEventMs * 1000))),
    skew: (id, skew) => act('skew', [id, skew.offsetMs, skew.rate], () => nodeOf(id).setSkew(skew)),
    timers: (id, rate) => act('timers', [id, rate], () => nodeOf(id).setRate(rate)),
    disk: (id, faults) => act('disk', [id, faults], () => nodeOf(id).setDiskFaults(faults)),
    async damage(id, damage) {
      let isDamaged = false;
      await act('damage', [id, damage.kind, damage.place], () => {
        isDamaged = nodeOf(id).damage(damage);
      });
      return isDamaged;
    },
    async loseAnswers(id, share) {
      let lost = 0;
      await act('answers', [id, share], () => (lost = nodeOf(id).loseAnswers(share)));
      return lost;
    },
    async adversary(isActive) {
      await act('adversary', isActive, () => adversary.activate(isActive));
      return adversary.delayed();
    },
    isUp: (id) => nodeOf(id).running(),
    peek(id) {
      const observation = observationOf(id);
      return observation && { ...observation, heldUp: lastSeen.heldUp(nodeOf(id)) };
    },
    async observe(id) {
      await time.sleep(observeUs);
      return observationOf(id);
    },
    ...(options.pollsTogether && {
      async probesOf(ids) {
        await time.sleep(observeUs);
        return ids.map(nodeOf).map((node) => (node.running() && !node.paused() ? node.probes() : undefined));
      },
    }),
    async dropped(cause, edges) {
      if (cause === undefined) await time.sleep(0);
      return net.affected(cause, edges);
    },
  };
}
