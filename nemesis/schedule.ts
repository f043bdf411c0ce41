/** Generates a run's fault schedule from its seed, before the run starts. */

import type { NodeId } from '../src/definitions/protocol.ts';
import type { Capabilities } from '../src/cluster/faults.ts';
import { whyAbsent } from '../src/cluster/faults.ts';
import { UsageError } from '../src/core/errors.ts';
import { key, random, uniform } from '../src/core/random.ts';
import { count } from '../src/history/format.ts';
import { traitorsIn } from './faults/byzantine.ts';
import { scriptSchedule } from './scripts/schedule.ts';
import type { FaultKind, ScheduledFault } from './fault.ts';

export interface ScheduleOptions {
  readonly seed: number;
  /** Each of them occurs at least once. */
  readonly faults: readonly FaultKind[];
  /** Mean time from one start to the next. Made shorter where the time limit leaves too few starts for all faults. */
  readonly intervalMs: number;
  /** All faults end before it. */
  readonly timeLimitMs: number;
  /**
   * Converts the time available for faults to the run's `--time-limit`, in s. By default, faults may use the whole run.
   */
  readonly runOf?: (timeLimitMs: number) => number;
  readonly nodes: readonly NodeId[];
  readonly capabilities: Capabilities;
  readonly pace?: Pace;
  /**
   * How many nodes may have durable data damaged in the whole run. The seed chooses these nodes, and damaging shapes take
   * their targets only from them. Absent: none, and damaging shapes are left out.
   */
  readonly damageMax?: number;
  /** In place of `damageMax`: those of the `candidates` that may be damaged, where earlier ones are preferred. */
  readonly damageable?: (candidates: readonly NodeId[]) => readonly NodeId[];
  /**
   * No durable data is damaged before this time. Few systems repair such damage: the node stays down, and every later
   * fault then hits a cluster with no redundancy left.
   */
  readonly damageFromMs?: number;
  /** Keeps shapes that are `notFirst` out of the first round. */
  readonly surelyMeasured?: boolean;
}

/** How close together faults may be, in ms. */
export interface Pace {
  /** Time for a leader and some data before the first fault. */
  readonly firstAtMs: number;
  readonly shortestMs: number;
  readonly shortestIntervalMs: number;
  /** The gap between the end of the last fault and the time limit, so that the test covers the end of that fault. */
  readonly tailMs: number;
}

/**
 * For faults that are measured. Shorter ones could not be measured, and starts closer together would have to wait for the
 * measurements of earlier faults.
 */
const measuredPace: Pace = { firstAtMs: 1000, shortestMs: 500, shortestIntervalMs: 600, tailMs: 400 };

/**
 * Generates the faults that nodes start with, and the transient ones. Throws a UsageError if a kind is impossible on
 * this cluster or the time limit is too short.
 */
export function schedule(options: ScheduleOptions): readonly ScheduledFault[] {
  const { seed, nodes, capabilities, timeLimitMs, pace: { firstAtMs, tailMs } = measuredPace } = options;
  const [only, ...others] = options.faults;
  if (only?.bound !== undefined && others.length === 0)
    return scriptSchedule(only.name, only.bound, {
      seed,
      nodes,
      capabilities,
      fromMs: firstAtMs,
      untilMs: timeLimitMs - tailMs,
    });
  const faults = options.faults.filter(({ script }) => script === undefined);
  const inborn = faults
    .filter(({ isInborn = false }) => isInborn)
    .flatMap((kind) => {
      const plan = planOf(kind, shapesOf(kind, nodes, capabilities, false), seed, 0, { nodes, damageable: [] });
      return plan === undefined ? [] : [{ kind: kind.name, plan, atMs: 0, forMs: timeLimitMs }];
    });
  const passing = inRounds(
    { ...options, faults: faults.filter(({ isInborn = false }) => !isInborn) },
    Object.keys(traitorsIn(inborn)),
  );
  return [...inborn, ...passing].map((fault, id) => ({ id, ...fault }));
}

/**
 * Schedules transient faults in rounds: each round has every kind once, in shuffled order. The shapes of each kind also
 * come in rounds, alternating between those that target the leader and the others.
 * Starts are one interval apart, ± 40 %. Most faults last 0.4 to 1.2 intervals and one in five up to 3, so they
 * overlap. In the first round they don't, so that each kind's effect is measured once without another fault to explain
 * it.
 * The n-th fault of a kind has the same plan whichever other kinds are present, and removing a kind keeps the order of
 * the rest. Disk damage goes to Byzantine nodes (`traitors`) first, since they already count as faulty.
 */
function inRounds(options: ScheduleOptions, traitors: readonly NodeId[]): readonly Omit<ScheduledFault, 'id'>[] {
  const {
    seed,
    nodes,
    capabilities,
    timeLimitMs,
    pace = measuredPace,
    surelyMeasured = false,
    damageFromMs = 0,
    damageable: limited = (candidates: readonly NodeId[]) => candidates.slice(0, options.damageMax ?? 0),
  } = options;
  const { firstAtMs, shortestMs, tailMs } = pace;
  const requested = options.faults.map((kind) => (surelyMeasured ? kind : { ...kind, notFirst: [] }));
  const kinds = [...new Map(requested.map((kind) => [kind.name, kind])).values()];
  if (kinds.length === 0) return [];
  const victims = inOrder(nodes, (node) => (traitors.includes(node) ? -1 : key(seed, 'damageable', node)));
  /** A fault may be limited to some hosts. */
  const damageableBy = (kind: FaultKind): readonly NodeId[] =>
    kind.damaging === undefined ? [] : limited(victims.filter((node) => kind.shapes([node], capabilities).length > 0));
  const shapes = new Map(
    kinds.map((kind) => [kind.name, shapesOf(kind, nodes, capabilities, damageableBy(kind).length > 0)] as const),
  );
  const { slots, intervalMs } = slotsFor(kinds.length, options, pace);
  const lastEndMs = timeLimitMs - tailMs;

  const drawn = Array.from({ length: slots }, (_, slot) => {
    const round = Math.floor(slot / kinds.length);
    const kind = inOrder(kinds, ({ name }) => key(seed, 'round', round, name))[slot % kinds.length];
    if (kind === undefined) throw new RangeError(`no fault for slot ${slot}`);
    const family = key(seed, 'time', kind.name, round);
    const shift = (slot <= kinds.length ? 0.3 : 0.8) * (uniform(family, 0) - 0.5);
    const preferredAtMs = firstAtMs + (slot + shift) * intervalMs;
    const atMs = Math.floor(Math.min(Math.max(firstAtMs, preferredAtMs), lastEndMs - shortestMs));
    // A kind comes once a round, so its n-th fault is in round n.
    const ofKind = shapes.get(kind.name) ?? [];
    const damageable = damageableBy(kind);
    const drawn = planOf(kind, ofKind, seed, round, { nodes, damageable });
    if (drawn === undefined) throw new RangeError(`${kind.name} has no shape`);
    const isDamaging = (shape: string): boolean => kind.damaging?.includes(shape) === true;
    const instead = ofKind.filter((shape) => !isDamaging(shape));
    const isTooEarly = atMs < damageFromMs && isDamaging(drawn.shape);
    const plan = (isTooEarly ? planOf(kind, instead, seed, round, { nodes, damageable }) : null) ?? drawn;
    const preferredForMs = Math.max(shortestMs, lengthOf(uniform(family, 1)) * intervalMs);
    return { round, kind: kind.name, plan, atMs, forMs: Math.floor(Math.min(preferredForMs, lastEndMs - atMs)) };
  });
  const inTime = drawn.sort((a, b) => a.atMs - b.atMs);
  return inTime.map(({ round, forMs, ...fault }, i) => {
    const nextAtMs = inTime[i + 1]?.atMs ?? lastEndMs;
    const lastsMs = round === 0 ? Math.min(forMs, nextAtMs - fault.atMs) : forMs;
    const isOpening = i === 0 && kinds.some(({ name, opensRuns }) => name === fault.kind && opensRuns === true);
    return isOpening ? { ...fault, atMs: 0, forMs: fault.atMs + lastsMs } : { ...fault, forMs: lastsMs };
  });
}

/** The least `timeLimitMs` in which each of this many transient kinds has its turn. */
export const shortestLimitMs = (
  kinds: number,
  { firstAtMs, shortestIntervalMs, tailMs }: Pace = measuredPace,
): number => firstAtMs + kinds * shortestIntervalMs + tailMs;

/** How many faults fit, and how far apart. */
function slotsFor(
  kinds: number,
  { intervalMs, timeLimitMs, runOf = (ms) => Math.ceil(ms / 1000) }: ScheduleOptions,
  pace: Pace,
) {
  const { firstAtMs, shortestIntervalMs, tailMs } = pace;
  if (!(intervalMs > 0)) throw new UsageError(`the fault interval must be more than 0 s, not ${intervalMs / 1000} s`);
  const spanMs = timeLimitMs - firstAtMs - tailMs;
  const shortestMs = shortestLimitMs(kinds, pace);
  if (timeLimitMs < shortestMs) {
    const what = kinds === 1 ? 'a fault does' : `${kinds} kinds of faults, each once, do`;
    const enough = runOf(shortestMs);
    throw new UsageError(`${what} not fit into so short a run: ask for --time-limit ${enough}, or for fewer faults`);
  }
  const interval = Math.max(shortestIntervalMs, intervalMs);
  const slots = Math.floor(spanMs / interval);
  return slots >= kinds ? { slots, intervalMs: interval } : { slots: kinds, intervalMs: spanMs / kinds };
}

/** Maps a uniform number in [0, 1) to a fault's duration, in intervals. */
const lengthOf = (share: number): number => (share < 0.8 ? 0.4 + share : 1.2 + 9 * (share - 0.8));

/** The nodes whose durable data these faults damage permanently. */
export function damagedBy(faults: readonly ScheduledFault[], kinds: readonly FaultKind[]): readonly NodeId[] {
  const damaging = faults.filter(({ kind, plan }) =>
    kinds.some(({ name, damaging = [] }) => name === kind && damaging.includes(plan.shape)),
  );
  return [...new Set(damaging.flatMap(({ plan }) => (typeof plan['node'] === 'string' ? [plan['node']] : [])))];
}

function planOf(
  kind: FaultKind,
  shapes: readonly string[],
  seed: number,
  nth: number,
  { nodes, damageable }: { readonly nodes: readonly NodeId[]; readonly damageable: readonly NodeId[] },
) {
  const aimed = shapes.filter((shape) => kind.aimed?.includes(shape) === true);
  const blind = shapes.filter((shape) => !aimed.includes(shape));
  const byTurns = aimed.length > 0 && blind.length > 0;
  const turn = byTurns ? (nth % 2 === 0 ? blind : aimed) : shapes;
  const place = byTurns ? Math.floor(nth / 2) : nth;
  const round = Math.floor(place / turn.length);
  const order = inOrder(turn, (name) => key(seed, 'shape', kind.name, round, name));
  const first = nth === 0 ? order.find((name) => kind.notFirst?.includes(name) !== true) : undefined;
  const shape = first ?? order[place % turn.length];
  if (shape === undefined) return undefined;
  const targets = kind.damaging?.includes(shape) === true ? damageable : nodes;
  return kind.draw(random(seed, 'plan', kind.name, nth), targets, shape);
}

/** Sorts by a rank that depends on the item alone, so that leaving one out does not reorder the others. */
function inOrder<T>(items: readonly T[], rank: (item: T) => number): readonly T[] {
  return items
    .map((item) => ({ item, rank: rank(item) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}

function shapesOf(
  kind: FaultKind,
  nodes: readonly NodeId[],
  capabilities: Capabilities,
  mayDamage: boolean,
): readonly string[] {
  const shapes = kind
    .shapes(nodes, capabilities)
    .filter((shape) => mayDamage || kind.damaging?.includes(shape) !== true);
  if (shapes.length > 0) return shapes;
  if (kind.shapes(nodes, capabilities).length > 0) {
    throw new UsageError(
      `the fault ${kind.name} damages data for good, and so few nodes can spare none: add --nodes, or for a server set "nodes" in "damage"`,
    );
  }
  throw new UsageError(`the fault ${kind.name} is not possible here: ${whyImpossible(kind, nodes, capabilities)}`);
}

/** Explains why a fault has no possible shape on this cluster. */
export function whyImpossible(kind: FaultKind, nodes: readonly NodeId[], capabilities: Capabilities): string {
  const reasons = new Set(
    kind.needs.flatMap((need) => (capabilities[need] === true ? [] : (capabilities[need] ?? whyAbsent(need)))),
  );
  if (reasons.size > 0) return [...reasons].join('; ');
  const moreNodes = [...nodes, ...Array.from({ length: 9 }, (_, i) => `n${nodes.length + i + 1}`)];
  const tooFew = `it needs more than ${count(nodes.length, 'node')}`;
  return kind.shapes(moreNodes, capabilities).length > 0 ? tooFew : `${tooFew}, or its "shapes" is always empty`;
}
