/**
 * Disk faults: syncs are slow, stall or fail; a crash tears the record that is being written; a durable record is damaged, or
 * overwritten by another. src/sim/engine/disk.ts defines what a disk may do and what it never does,
 * and src/cluster/storage has the disks of real servers.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Capability, DiskDamage, DiskObservation } from '../../src/cluster/faults.ts';
import type { Random } from '../../src/core/random.ts';
import { count } from '../../src/history/format.ts';
import { background } from '../background.ts';
import { durationText, untilObserved, weigh, type Finding } from '../effects/measure.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget, Release } from '../fault.ts';
import { someNodes } from '../selection/group.ts';
import { endAll, holdAll, holdTogether, releaseAll } from '../hold.ts';
import { planNode, planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { findReturn, killNode } from './victim.ts';

/**
 * `slow`: each sync takes longer. `stall`: none completes. `io-error`: the next one fails, and the process ends.
 * `torn`: nodes lose their power while they write. `bit-flip` and `misdirected`: a durable record of one node is damaged,
 * and the node restarts, so that it notices. `write-error` and `full`: programs can't write.
 */
const needed = {
  slow: 'disk',
  stall: 'disk',
  'io-error': 'disk',
  torn: 'records',
  'bit-flip': 'records',
  misdirected: 'records',
  'write-error': 'files',
  full: 'files',
} as const satisfies Readonly<Record<string, Capability>>;
type Shape = keyof typeof needed;
const shapes = Object.keys(needed) as readonly Shape[];

const syncsMs = [20, 50, 150, 400, 1000] as const;
/** How long to wait for an effect. */
const effectTimeoutMs = 3000;
/** The same once another node has shown it. A cluster that this has stopped attempts no sync, and waiting only prolongs its outage. */
const laterEffectTimeoutMs = 500;
/** Without the fault, no sync waits this long. */
const stalledMs = 100;

export const disk: FaultKind = {
  name: 'disk',
  description:
    'makes disks slow or full, stalls or fails syncs and writes, tears what is written in a crash, damages durable records',
  changesQuorum: true,
  colour: '#8a6d3b',
  needs: ['disk'],
  damaging: ['bit-flip', 'misdirected'],
  notFirst: ['torn', 'bit-flip', 'misdirected'],
  shapes(_nodes, capabilities) {
    // Real servers have a file system that can be filled. A protocol's host only interferes with its own syncs.
    const hasRealDisks = capabilities.real === true && capabilities.disk === true && capabilities.commands === true;
    return shapes.filter((shape) => capabilities[needed[shape]] === true || (shape === 'full' && hasRealDisks));
  },
  draw,
  async apply(plan, target) {
    switch (plan.shape as Shape) {
      case 'slow':
        return slow(plan, target);
      case 'stall':
        return stall(plan, target);
      case 'io-error':
      case 'write-error':
      case 'full':
        return fail(plan, plan.shape as FailingShape, target);
      case 'torn':
        return tear(plan, target);
      case 'bit-flip':
      case 'misdirected':
        return damage(plan, target);
      default:
        throw unknownShape('disk', plan, shapes);
    }
  },
};

function draw(random: Random, nodes: readonly NodeId[], shape: string): FaultPlan {
  const some = () => someNodes(random, nodes, 1 + random.int(nodes.length));
  switch (shape as Shape) {
    case 'slow':
      return { shape, nodes: some(), syncMs: random.pick(syncsMs) };
    case 'stall':
    case 'io-error':
    case 'write-error':
    case 'full':
      return { shape, nodes: some() };
    case 'torn':
      return { shape, nodes: some(), afterMs: 10 + random.int(190), downMs: random.int(200) };
    case 'bit-flip':
    case 'misdirected':
      return { shape, node: random.pick(nodes), place: random.next() };
    default:
      throw unknownShape('disk', { shape }, shapes);
  }
}

/** A node with a disk fault, and its process and disk as observed just before. */
interface FaultyNode {
  readonly node: NodeId;
  readonly incarnation: string | null;
  readonly before: DiskObservation | null;
  /** Null if the disk has data of the node. */
  readonly whyUnused: () => Promise<string | null>;
  readonly release: Release;
}

const noResponse: Finding = { effect: 'unknown', detail: 'was down or did not answer' };

/** Makes the node's disk faulty, and notes its state before that, with which the effect is compared. */
async function hold(target: NemesisTarget, node: NodeId, fault: Parameters<NemesisTarget['addDiskTrouble']>[1]) {
  const seen = target.state(node).status === 'running' ? await target.observe(node) : null;
  // Looking at a real disk suspends its faults, so one that has data now is not looked at again.
  const look = async () => (await target.whyDiskUnused?.(node)) ?? null;
  const whyUnused = (await look()) === null ? () => Promise.resolve(null) : look;
  const release = await target.addDiskTrouble(node, fault);
  const before = seen?.disk ?? null;
  // A real disk goes on while the fault is on its way to it. One that counts its failures is judged by those.
  const isLate = target.capabilities.real === true && before !== null && before.failed === undefined;
  const syncs = isLate ? (await target.observe(node))?.disk?.syncs : undefined;
  return {
    node,
    incarnation: seen?.incarnation ?? null,
    before: before && { ...before, syncs: syncs ?? before.syncs },
    whyUnused,
    release,
  } satisfies FaultyNode;
}

/** Polls the node's disk until `check` returns a finding. `isLast` is true for the final poll, at the timeout. */
async function watchDisk(
  target: NemesisTarget,
  { node, incarnation, before }: FaultyNode,
  check: (now: DiskObservation, syncsSince: number, isLast: boolean) => Finding | null,
  timeoutMs: () => number = () => effectTimeoutMs,
): Promise<Finding> {
  const startMs = target.clock.now();
  for (;;) {
    if (target.state(node).status !== 'running' || before === null) return noResponse;
    const seen = await target.observe(node);
    if (seen?.disk === undefined || seen.incarnation !== incarnation) return noResponse;
    const isLast = target.clock.now() >= startMs + timeoutMs();
    const finding = check(seen.disk, seen.disk.syncs - before.syncs, isLast);
    if (finding !== null) return finding;
    if (isLast) return { effect: 'unknown', detail: 'attempted no sync' };
    await target.clock.sleep(50);
  }
}

/** Faults reach their nodes one by one, so a sync that was pending just before may still complete. */
const syncedDespiteFault = ({ before }: FaultyNode, syncsSince: number): boolean =>
  syncsSince > ((before?.waitingMs ?? 0) > 0 ? 1 : 0);

async function slow(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const syncMs = planNumber(plan, 'syncMs');
  const held = await holdAll(nodes, (node) => hold(target, node, { kind: 'slow', syncMs }));
  return lastingFault(target, nodes, { syncMs }, held, (faulty) =>
    watchDisk(target, faulty, ({ lastSyncMs, waitingMs }, syncsSince, isLast) => {
      const tookMs = Math.max(syncsSince > 0 ? (lastSyncMs ?? 0) : 0, waitingMs);
      if (tookMs >= syncMs) return { effect: 'observed', detail: `took ${durationText(tookMs)} for a sync` };
      if (!isLast || syncsSince < 3) return null;
      return {
        effect: 'absent',
        detail: `took ${durationText(tookMs)} for a sync, expected ${durationText(syncMs)}`,
      };
    }),
  );
}

async function stall(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const diskFault = { kind: 'stall', ...(plan['mayExit'] === true && { mayExit: true }) } as const;
  const held = await holdAll(nodes, (node) => hold(target, node, diskFault));
  return lastingFault(target, nodes, {}, held, (faulty, timeoutMs) =>
    watchDisk(
      target,
      faulty,
      ({ waitingMs }, syncsSince) => {
        // A real disk goes on while the fault is on its way to it.
        if (syncedDespiteFault(faulty, syncsSince) && target.capabilities.real !== true)
          return { effect: 'absent', detail: `completed ${syncsSince} syncs despite the fault` };
        return waitingMs < stalledMs ? null : { effect: 'observed', detail: 'had syncs wait without end' };
      },
      timeoutMs,
    ),
  );
}

const noData = (why: string): Finding => ({ effect: 'unknown', detail: `${why}, so the fault reached no data` });

/** Undefined if some disk has data. It takes no virtual time, so campaigns know it too, though they measure no effects. */
async function evidenceOfNoData(held: readonly FaultyNode[]): Promise<Evidence | undefined> {
  const findings = [];
  for (const { node, whyUnused } of held) {
    const why = await whyUnused();
    if (why === null) return undefined;
    findings.push({ subject: node, finding: noData(why) });
  }
  return { ...weigh(findings), reachedNoData: true };
}

/** The fault of disks that stay faulty until it is undone. `find` measures the effect at one of them. */
function lastingFault(
  target: NemesisTarget,
  nodes: readonly NodeId[],
  requested: { readonly syncMs?: number },
  held: readonly FaultyNode[],
  find: (faulty: FaultyNode, timeoutMs: () => number) => Promise<Finding>,
): ActiveFault {
  let hasEffect = false;
  // Simulated tests keep their timing, which stored runs replay.
  const timeoutMs = (): number =>
    hasEffect && target.capabilities.real === true ? laterEffectTimeoutMs : effectTimeoutMs;
  const findOnData = async (faulty: FaultyNode): Promise<Finding> => {
    const finding = await find(faulty, timeoutMs);
    hasEffect ||= finding.effect === 'observed';
    const why = await faulty.whyUnused();
    return why === null ? finding : noData(why);
  };
  return {
    done: { nodes, ...requested },
    async observe() {
      const findings = await Promise.all(held.map(findOnData));
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    async undo() {
      await releaseAll(held);
      return evidenceOfNoData(held);
    },
  };
}

/** The operation that each shape fails, for messages. */
const failing = { 'io-error': 'sync', 'write-error': 'write', full: 'write' } as const;
type FailingShape = keyof typeof failing;

const noRoom: Finding = { effect: 'observed', detail: 'had no room for a trial write' };

async function fail(plan: FaultPlan, kind: FailingShape, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const what = failing[kind];
  const held = await holdAll(nodes, (node) => hold(target, node, { kind }));
  const find = async (faulty: FaultyNode, timeoutMs: () => number): Promise<Finding> => {
    const { node, incarnation, before } = faulty;
    const finding = await watchDisk(
      target,
      faulty,
      ({ failed, isFull }, syncsSince, isLast) => {
        if (kind === 'full' && isFull !== undefined)
          return isFull ? noRoom : { effect: 'absent', detail: 'still had room' };
        if (failed === undefined) {
          return syncedDespiteFault(faulty, syncsSince)
            ? { effect: 'absent', detail: `completed ${syncsSince} syncs despite the fault` }
            : null;
        }
        // A program may keep running after the failure.
        const since = failed - (before?.failed ?? 0);
        const detail =
          isFull === undefined
            ? count(since, `failed ${what}`)
            : `${count(since, 'write')} fail on the way to the disk`;
        if (since > 0) return { effect: 'observed', detail: `had ${detail}` };
        return isLast ? { effect: 'unknown', detail: `attempted no ${what}` } : null;
      },
      timeoutMs,
    );
    if (finding !== noResponse || incarnation === null || target.state(node).status !== 'running') return finding;
    // No fault holds the node down, yet it does not respond: the I/O error ended its process.
    return (await target.observe(node)) === null
      ? { effect: 'observed', detail: `ended when a ${what} failed` }
      : finding;
  };
  return {
    ...lastingFault(target, nodes, {}, held, find),
    async undo() {
      await releaseAll(held);
      await Promise.all(nodes.map((node) => restartIfDown(target, node)));
      return evidenceOfNoData(held);
    },
  };
}

/** Restarts a node that exited by itself, as soon as no other fault holds it down. */
async function restartIfDown(target: NemesisTarget, node: NodeId): Promise<void> {
  const { status } = target.state(node);
  if (status === 'dead' || status === 'lost') return;
  // A paused node can't be queried, and if it has exited, ending the pause would not bring it back.
  const isThere = status === 'paused' ? target.isUp?.(node) !== false : (await target.observe(node)) !== null;
  if (isThere) return;
  const release = await target.holdDead(node);
  await release();
}

/** Stalls syncs first, so that a record is being written when the power fails. */
async function tear(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const afterMs = planNumber(plan, 'afterMs');
  const downMs = planNumber(plan, 'downMs');
  const held = await holdAll(nodes, (node) =>
    holdTogether([
      () => target.addDiskTrouble(node, { kind: 'stall' }),
      () => target.addDiskTrouble(node, { kind: 'torn' }),
    ]),
  );
  let findings: readonly Finding[] = [];
  const work = background(target.clock, async (pause) => {
    await pause(afterMs);
    const victims = await holdAll(nodes, (node) => killNode(target, node));
    await pause(downMs);
    await releaseAll(held);
    await releaseAll(victims);
    const returns = await Promise.all(victims.map((victim) => findReturn(target, victim)));
    findings = await Promise.all(nodes.map((node, i) => findTear(target, node, returns[i] ?? noResponse)));
  });
  return {
    done: { nodes, afterMs, downMs },
    async observe() {
      await work.stop();
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    undo: () => endAll(work, held),
  };
}

async function findTear(target: NemesisTarget, node: NodeId, back: Finding): Promise<Finding> {
  if (back.effect !== 'observed') return back;
  const bytes = (await target.observe(node))?.disk?.droppedBytes ?? 0;
  if (bytes > 0) return { effect: 'observed', detail: `dropped ${bytes} bytes of an unfinished record` };
  return { effect: 'unknown', detail: 'was writing nothing' };
}

/** Damages a record and restarts the node. The record stays damaged: there is nothing to undo. */
async function damage(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const node = planNode(plan, 'node', target.nodes);
  const what: DiskDamage = { kind: plan.shape as DiskDamage['kind'], place: planNumber(plan, 'place') };
  const isDamaged = await target.damage(node, what);
  const release = isDamaged ? await target.holdDead(node) : () => Promise.resolve();
  const restart = background(target.clock, release);
  return {
    done: { nodes: isDamaged ? [node] : [], place: what.place },
    async observe() {
      await restart.stop();
      if (!isDamaged) return { effect: 'unknown', detail: `${node} had too little on its disk to damage` };
      const { status } = target.state(node);
      if (status === 'lost') return { effect: 'observed', detail: `${node} refuses to start` };
      if (status !== 'running') return { effect: 'unknown', detail: `${node} is held down by another fault` };
      const seen = await untilObserved(target, node, 2000);
      return seen === null
        ? { effect: 'unknown', detail: `${node} did not answer` }
        : { effect: 'absent', detail: `${node} runs although its disk is damaged` };
    },
    async undo() {
      await restart.stop();
      return undefined;
    },
  };
}
