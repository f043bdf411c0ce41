/**
 * Converts node events to trace records, adding the system's summary of each message and changes in the nodes' state.
 */

import type { Narrator } from '../../../systems/parts/narrator.ts';
import type { ReplicaState } from '../../../systems/parts/same-order.ts';
import type { ClusterState, DiskImage, Holding, Idiom, Json, NodeId, SystemFace } from '../../definitions/protocol.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import type { TraceRecord } from '../../store/run.ts';
import { idiomOf } from '../../store/transcript/idiom.ts';

/**
 * After this many messages, the trace stops summarising messages and node state, which would take most of the run's
 * time. It resumes around a violation whose time is known.
 */
const describedMax = 200_000;
const describedAroundNs = 60e9;

/**
 * Returns the converter for one run; `atMs` is the time since the test started. `nodes` gives null if they can't be
 * inspected.
 */
export function traceRecords(
  system: SystemFace,
  nodes: () => ClusterState | null,
  violationNs: number | null = null,
): (event: NodeEvent, atMs: number) => readonly TraceRecord[] {
  const idiom = idiomOf(system);
  const changesAt = holdingsWatch(system.idiom);
  let messages = 0;
  let isDescribed = true;
  /** The node that is handling an event, and since when. */
  let busy: { readonly node: NodeId; readonly time: number } | null = null;

  const briefOf = ({ kind, detail = null }: NodeEvent): { readonly brief?: string } => {
    if (kind !== 'send' || !isDescribed) return {};
    try {
      return { brief: idiom.message(detail).brief };
    } catch {
      // If the system can't summarise a message, the report shows its type.
      return {};
    }
  };
  const held = ({ kind, node }: NodeEvent, time: number): readonly TraceRecord[] => {
    if (!isDescribed) busy = null;
    if (!beginnings.has(kind) || !isDescribed) return [];
    const done = busy;
    busy = { node, time };
    const all = nodes();
    const state = done === null ? null : (all?.node(done.node) ?? null);
    if (done === null || all === null || state === null) return [];
    return changesAt(done.node, state, () => all.disk(done.node)).map(([place, detail]) => ({
      ...done,
      kind: 'held',
      name: place,
      detail,
    }));
  };
  const changes = thingsWatch();
  return (event, atMs) => {
    const { node, kind, name, detail, origin, subject } = event;
    const time = Math.round(atMs * 1e6);
    if (kind === 'send') messages++;
    isDescribed = messages <= describedMax || Math.abs(time - (violationNs ?? Infinity)) < describedAroundNs;
    const changed = changes.news();
    changes.watch(node, isDescribed ? (nodes()?.node(node) ?? null) : null, time);
    const known = { ...(detail === undefined ? {} : { detail }), ...(origin === undefined ? {} : { origin }) };
    const record = { time, node, kind, name, ...known, ...briefOf(event), ...(subject && { subject }) };
    return [...changed, ...held(event, time), record];
  };
}

/**
 * Collects the items that each command adds and removes, and nodes' narration, from nodes whose state supports that.
 */
function thingsWatch() {
  const watched = new Map<NodeId, object>();
  let news: TraceRecord[] = [];
  let now = 0;
  return {
    /** The node acts at this time. From now on, its reports are collected. */
    watch(node: NodeId, state: object | null, time: number): void {
      now = time;
      const { observer, narrator } = (state ?? {}) as Partial<ReplicaState> & { readonly narrator?: Partial<Narrator> };
      // oxlint-disable-next-line typescript/prefer-nullish-coalescing -- without the field, it is no narrator
      if (narrator?.listener === null) {
        narrator.listener = ({ about, ...detail }) => {
          news.push({ time: now, node, kind: 'narrated', name: about, detail });
        };
      }
      if (observer === undefined || watched.get(node) === observer) return;
      watched.set(node, observer);
      observer.onThings = ({ key, by, came, went, state: after }) => {
        const { f, value = null, session, sequence } = by;
        const detail = { f, value, session, sequence, came, went, state: after } as unknown as Json;
        news.push({ time: now, node, kind: 'things', name: key, detail });
      };
    },
    news(): readonly TraceRecord[] {
      const collected = news;
      news = [];
      return collected;
    },
  };
}

/** Each of these events starts a new handler, so the previous one has finished. */
const beginnings: ReadonlySet<string> = new Set(['deliver', 'timer', 'sync', 'request', 'start', 'exit', 'violation']);

/** Only the end of a long log is inspected, since new entries are there. */
const placesMax = 24;

/** Reports the slots of a node's state that changed since it was last inspected. */
function holdingsWatch({ holdings }: Idiom = {}) {
  const known = new Map<NodeId, Map<number | string, readonly Holding[]>>();
  return (
    node: NodeId,
    state: object,
    disk: () => DiskImage,
  ): readonly (readonly [place: string, held: readonly Holding[]])[] => {
    if (holdings === undefined) return [];
    const { from, places } = holdings.look(state, placesMax, disk());
    const before = known.get(node) ?? new Map<number | string, readonly Holding[]>();
    known.set(node, before);
    const changed: [string, readonly Holding[]][] = [];
    for (const [place, now] of places) {
      if (areSame(before.get(place), now)) continue;
      before.set(place, now);
      changed.push([String(place), now]);
    }
    for (const place of before.keys()) {
      if (places.has(place)) continue;
      // Slots before `from` have only left the inspected window. A missing slot from there on was deleted.
      before.delete(place);
      if (typeof place === 'string' || place >= from) changed.push([String(place), []]);
    }
    return changed;
  };
}

function areSame(before: readonly Holding[] | undefined, now: readonly Holding[]): boolean {
  return (
    before?.length === now.length &&
    now.every(({ what, round, isDecided, by }, i) => {
      const other = before[i];
      return other?.what === what && other.round === round && other.isDecided === isDecided && other.by === by;
    })
  );
}
