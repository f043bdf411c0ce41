/**
 * Measures faults in the background while they last. A fault's own `observe` waits at its end until an effect shows,
 * which would ruin the timing of a scenario. Sampling does not wait, and leaves the hash of a simulated run unchanged.
 */

import type { Edge, FaultControl, PacketCause } from '../../src/cluster/faults.ts';
import type { Hold, Evidence, Holding, NemesisTarget } from '../fault.ts';
import { waysOf } from '../target/target.ts';
import type { Trouble } from '../target/primitive-faults.ts';
import { unlessBypassed } from './bypass.ts';
import { weigh } from './measure.ts';
import { packetCausesOf, probeOf, type Instruments, type Probe, type Sample } from './probes.ts';
import { stretched } from '../../src/cluster/timeouts.ts';

/** The interval between samples doubles, so that short faults get some and long ones few. */
const intervalsMs = { first: 25, most: 100 };
/** How long the last sample may delay the end of a fault. Simulated samples take no time. */
const lastSampleMs = 50;

/** The measurement of one fault. */
export interface Sampling {
  /** The fault has to act through this target. */
  readonly target: NemesisTarget;
  /**
   * Call it just before the fault ends. Null if none of its primitive faults can be sampled. It is never `absent`:
   * under other faults, and without waiting, a missing effect proves nothing.
   */
  evidence(): Promise<Evidence | null>;
}

export type Sampler = () => Sampling;

/** `isOver` ends all sampling. All network faults of the run have to be sampled, since they share the packet counters. */
export function effectSampler(target: NemesisTarget, control: FaultControl, isOver: () => boolean): Sampler {
  const { after, aside = after } = target.clock;
  const counters = packetCounters(control);
  const instruments: Instruments = {
    target: { ...target, observe: async (node) => (control.peek ?? control.observe)(node) },
    packetCounter: counters.reader,
    droppedByCuts: (edges) => control.dropped('cut', edges),
  };

  /** Samples until there is an effect, or the returned function is called. */
  const repeat = (probe: Probe, onEffect: (sample: Sample) => void): (() => void) => {
    let isStopped = false;
    let cancel = (): void => undefined;
    const take = async (nextMs: number): Promise<void> => {
      // A node may exit while it is asked.
      const sample = await probe().catch(() => null);
      if (isStopped || isOver()) return;
      if (sample === null) cancel = aside(nextMs, () => void take(Math.min(2 * nextMs, intervalsMs.most)));
      else onEffect(sample);
    };
    void take(intervalsMs.first);
    return () => {
      isStopped = true;
      cancel();
    };
  };

  const sampleOnce = async (probes: readonly Probe[]): Promise<readonly Sample[]> => {
    const timeout = Promise.withResolvers<null>();
    const cancel = aside(stretched(target.clock, lastSampleMs), () => timeout.resolve(null));
    const samples = await Promise.all(
      probes.map((probe) => Promise.race([probe().catch(() => null), timeout.promise])),
    );
    cancel();
    return samples.filter((sample) => sample !== null);
  };

  return () => {
    const samples: Sample[] = [];
    const active = new Set<Probe>();
    let hasProbe = false;
    const edges: Edge[] = [];
    let since: number | undefined;
    const hold = async (primitive: Trouble): Promise<Holding> => {
      // For a fault that strikes again and again, the first effect is enough.
      const probe = samples.length === 0 ? probeOf(primitive, instruments) : null;
      const unregister = counters.register(primitive);
      const held = await target.hold(primitive);
      hasProbe ||= probe !== null;
      if (probe !== null) edges.push(...edgesOf(primitive));
      since ??= target.clock.now();
      if (probe !== null) active.add(probe);
      const stop = probe && repeat(probe, (sample) => samples.push(sample));
      return {
        ...held,
        release() {
          stop?.();
          if (probe !== null) active.delete(probe);
          return held.release().finally(unregister);
        },
      };
    };
    return {
      target: { ...target, ...waysOf(hold as Hold) },
      async evidence() {
        if (samples.length === 0) samples.push(...(await sampleOnce([...active])));
        if (samples.length === 0)
          return hasProbe ? { effect: 'unknown', detail: 'showed no effect while it lasted' } : null;
        const seen = weigh(
          samples.map(({ subject, detail }) => ({ subject, finding: { effect: 'observed', detail } })),
        );
        // A node may exit while it is asked.
        return unlessBypassed(target, edges, since ?? 0, seen).catch(() => null);
      },
    };
  };
}

const edgesOf = (primitive: Trouble): readonly Edge[] =>
  'rules' in primitive ? primitive.rules.flatMap(({ edges }) => edges) : 'edges' in primitive ? primitive.edges : [];

/** The cluster counts packets by cause. A count belongs to a primitive fault only while no other has the same cause. */
function packetCounters(control: FaultControl) {
  /** Each change replaces the list, so an identical list means that there was none. */
  const users = new Map<PacketCause, readonly symbol[]>();
  return {
    register(primitive: Trouble): () => void {
      const user = Symbol();
      const change = (edit: (all: readonly symbol[]) => readonly symbol[]): void => {
        for (const cause of packetCausesOf(primitive)) users.set(cause, edit(users.get(cause) ?? []));
      };
      change((all) => [...all, user]);
      return () => change((all) => all.filter((one) => one !== user));
    },
    reader(cause: PacketCause): () => Promise<number> {
      let last: { readonly users: readonly symbol[]; readonly total: number } | null = null;
      return async () => {
        const present = users.get(cause);
        const total = present?.length === 1 ? await control.dropped(cause) : null;
        if (present === undefined || total === null || users.get(cause) !== present) return 0;
        const before = last?.users === present ? last.total : total;
        last = { users: present, total };
        return total - before;
      };
    },
  };
}
