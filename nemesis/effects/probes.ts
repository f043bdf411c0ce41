/** What shows the effect of each kind of primitive fault at a single moment, for `sampler.ts`. */

import {
  packetCauses,
  packetEffectNames,
  packetEffects,
  type Edge,
  type Observation,
  type PacketCause,
} from '../../src/cluster/faults.ts';
import { count } from '../../src/history/format.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { NemesisTarget } from '../fault.ts';
import { primitiveFaultName, type Trouble, type TroubleName, type Troubles } from '../target/primitive-faults.ts';
import { durationText } from './measure.ts';
import { roundTrips } from './round-trips.ts';
import { silenceMs, silenceNow } from './silence.ts';

/** An effect, as the two parts of a sentence. */
export interface Sample {
  readonly subject: string;
  readonly detail: string;
}

/** Resolves to null while no effect shows. It is made before its primitive fault begins, and first called when it has. */
export type Probe = () => Promise<Sample | null>;

export interface Instruments {
  readonly target: NemesisTarget;
  /** Each call of the result gives the packets that the caller's primitive fault alone has affected since the last call. */
  readonly packetCounter: (cause: PacketCause) => () => Promise<number>;
  /** Since the cluster's start; null if it does not count. */
  readonly droppedByCuts: (edges: readonly Edge[]) => Promise<number | null>;
}

const participles: Readonly<Record<PacketCause, string>> = {
  cut: 'dropped on the cut links',
  loss: 'dropped',
  bandwidth: 'dropped',
  duplicate: 'doubled',
  reorder: 'held back',
};

export function packetCausesOf(primitive: Trouble): readonly PacketCause[] {
  if (!('rules' in primitive)) return [];
  const effects = packetEffectNames.filter((effect) => primitive.rules.some((rule) => (rule[effect] ?? 0) > 0));
  return packetCauses.filter((cause) => effects.some((effect) => packetEffects[effect].capability === cause));
}

const firstOf =
  (...probes: readonly Probe[]): Probe =>
  async () => {
    for (const probe of probes) {
      const sample = await probe();
      if (sample !== null) return sample;
    }
    return null;
  };

const isAlive = (target: NemesisTarget, node: NodeId): boolean =>
  ['running', 'paused'].includes(target.state(node).status) && target.isUp?.(node) !== false;

const observeRunning = async (target: NemesisTarget, node: NodeId): Promise<Observation | null> =>
  target.state(node).status === 'running' ? target.observe(node) : null;

function packetSample(
  target: NemesisTarget,
  packets: number,
  cause: PacketCause,
  edges: readonly Edge[],
): Sample | null {
  // Packets to a dead node would have been lost anyway.
  if (packets <= 0 || !edges.some((edge) => edge.every((node) => isAlive(target, node)))) return null;
  return { subject: `at least ${count(packets, 'packet')}`, detail: participles[cause] };
}

function counted({ target, packetCounter }: Instruments, cause: PacketCause, edges: readonly Edge[]): Probe {
  const read = packetCounter(cause);
  return async () => packetSample(target, await read(), cause, edges);
}

function cutOff({ target, droppedByCuts }: Instruments, edges: readonly Edge[]): Probe {
  let first: number | undefined;
  return async () => {
    const total = (await droppedByCuts(edges)) ?? 0;
    first ??= total;
    return packetSample(target, total - first, 'cut', edges);
  };
}

/** The receivers count by link, so other faults of the same kind do no harm. */
function heldUp(target: NemesisTarget, edges: readonly Edge[]): Probe {
  let first: readonly number[] | undefined;
  return async () => {
    const counts = await Promise.all(
      [...Map.groupBy(edges, ([, to]) => to)].map(async ([to, incoming]) => {
        const byPeer = (await observeRunning(target, to))?.heldUp;
        return incoming.map(([from]) => byPeer?.[from] ?? 0);
      }),
    );
    const before = (first ??= counts.flat());
    const grown = counts.flat().reduce((sum, n, i) => sum + Math.max(0, n - (before[i] ?? 0)), 0);
    if (grown === 0) return null;
    return {
      subject: `at least ${count(grown, 'message')}`,
      detail: 'held up',
    };
  };
}

function silent(target: NemesisTarget, edges: readonly Edge[], past: string, event: string): Probe {
  let since: number | undefined;
  return async () => {
    since ??= target.clock.now();
    if (target.clock.now() - since < silenceMs) return null;
    const { effect, detail } = await silenceNow(target, edges, since, { past, event });
    return effect === 'observed' ? { subject: '', detail } : null;
  };
}

/** A short delay may be below the usual round trip, so that must also have grown since the primitive fault began. */
function delayed(target: NemesisTarget, edges: readonly Edge[], delayMs: number): Probe {
  const baseline = roundTrips(target, edges).catch(() => []);
  return async () => {
    const usualMs = new Map((await baseline).map(({ link, rttMs }) => [link, rttMs]));
    const trips = (await roundTrips(target, edges)).filter(({ link }) => usualMs.has(link));
    const late = trips.filter((trip) => trip.late && trip.rttMs - (usualMs.get(trip.link) ?? 0) >= 0.9 * delayMs);
    if (2 * late.length <= trips.length) return null;
    return { subject: `${late.length} of ${count(trips.length, 'round trip')}`, detail: 'had become late' };
  };
}

/** A sync that is pending for this long shows a slow disk, even if a crash comes before its end. */
const longWaitMs = 50;

type Reading = Observation & { readonly atMs: number };

/** `check` also gets the previous reading of the same process. */
function atNode(target: NemesisTarget, node: NodeId, check: (now: Reading, before: Reading) => string | null): Probe {
  let last: Reading | undefined;
  return async () => {
    const observation = await observeRunning(target, node);
    if (observation === null) return null;
    const now = { ...observation, atMs: target.clock.now() };
    const detail = check(now, last?.incarnation === now.incarnation ? last : now);
    last = now;
    return detail === null ? null : { subject: node, detail };
  };
}

const probes: { readonly [Name in TroubleName]?: (fault: Troubles[Name], instruments: Instruments) => Probe | null } = {
  partition: ({ edges }, instruments) =>
    firstOf(cutOff(instruments, edges), silent(instruments.target, edges, 'cut', 'cut')),
  'packet.clogged': ({ clogged }, { target }) =>
    firstOf(heldUp(target, clogged), silent(target, clogged, 'clogged', 'clog')),
  'packet.rules'(primitive, instruments) {
    const all = primitive.rules.flatMap(({ edges }) => edges);
    return firstOf(
      ...packetCausesOf(primitive).map((cause) => counted(instruments, cause, all)),
      ...primitive.rules.flatMap(({ edges, delayMs = 0 }) =>
        delayMs > 0 ? delayed(instruments.target, edges, delayMs) : [],
      ),
    );
  },
  kill({ node }, { target }) {
    if (target.isUp?.(node) !== true) return null;
    return () =>
      Promise.resolve(target.isUp?.(node) === false ? { subject: node, detail: 'had no process left' } : null);
  },
  pause:
    ({ node }, { target }) =>
    async () => {
      const isPaused = (): boolean => target.state(node).status === 'paused' && isAlive(target, node);
      const isSilent = isPaused() && (await target.observe(node)) === null && isPaused();
      return isSilent ? { subject: node, detail: 'fell silent' } : null;
    },
  'pause.perEventMs': ({ node, perEventMs }, { target }) =>
    atNode(target, node, ({ lateMs = 0, handled }, before) =>
      handled !== before.handled && lateMs >= perEventMs ? `was late by ${perEventMs} ms or more` : null,
    ),
  'disk.trouble'({ node, trouble }, { target }) {
    if (trouble.kind !== 'slow' && trouble.kind !== 'stall') return null;
    const syncMs = trouble.kind === 'slow' ? trouble.syncMs : Infinity;
    return atNode(target, node, ({ disk }, before) => {
      if (disk === undefined) return null;
      const tookMs = disk.syncs === before.disk?.syncs ? 0 : (disk.lastSyncMs ?? 0);
      if (tookMs >= syncMs) return `took ${durationText(tookMs)} for a sync`;
      return disk.waitingMs >= Math.min(syncMs, longWaitMs)
        ? `had a sync wait for ${durationText(disk.waitingMs)}`
        : null;
    });
  },
  'clock.skew': ({ node }, { target }) =>
    atNode(target, node, ({ skewMs }) => {
      const expectedMs = target.skewMs(node);
      const isClose = Math.abs(expectedMs) >= 1 && Math.abs(skewMs / expectedMs - 1) < 0.1;
      return isClose ? `was off by ${durationText(skewMs)} as asked` : null;
    }),
  'clock.timerRate': ({ node, timerRate }, { target }) =>
    atNode(target, node, ({ monotonicMs, atMs }, before) => {
      if (monotonicMs === undefined || before.monotonicMs === undefined || atMs === before.atMs) return null;
      const rate = (monotonicMs - before.monotonicMs) / (atMs - before.atMs);
      const isClose = Math.abs(rate - target.timerRate(node)) < Math.abs(timerRate - 1) / 2;
      return isClose ? `had timers run ${rate.toFixed(2)} times as fast` : null;
    }),
};

/** Null if samples can't show this primitive fault's effect. */
export function probeOf(primitive: Trouble, instruments: Instruments): Probe | null {
  const make = probes[primitiveFaultName(primitive)] as
    | ((...given: [Trouble, Instruments]) => Probe | null)
    | undefined;
  return make?.(primitive, instruments) ?? null;
}
