/** A cluster whose state a test sets, for one invariant of Raft to watch. */

import type { DiskImage, Json, NodeId, Request, Response } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../../systems/machines/key-value.ts';
import { Deliveries } from '../../../../systems/parts/same-order.ts';
import type { Configuration } from '../../../../systems/order/raft/configuration.ts';
import type { LogView, RaftState } from '../../../../systems/order/raft/inspection.ts';
import { invariants } from '../../../../systems/order/raft/invariants/index.ts';
import type { Entry, HardState } from '../../../../systems/order/raft/messages.ts';
import { reasonOf } from '../../reason.ts';

export const write = (value: Json): Request => ({ f: 'write', key: 'x', value });
export const entry = (term: number, value: Json = term): Entry => ({
  term,
  command: { session: 1, sequence: 0, f: 'write', key: 'x', value },
});

/** Entries from index 1 on, after a base at 0. */
function logOf(entries: readonly Entry[], durableIndex: number): LogView {
  const all = [{ term: 0, command: null }, ...entries];
  const at = (index: number): Entry => {
    const found = all[index];
    if (found === undefined) throw new RangeError(`no entry ${index}`);
    return found;
  };
  return {
    first: 0,
    lastIndex: entries.length,
    durableIndex,
    entry: at,
    matches: (index, term) => all[index]?.term === term,
  };
}

export const founders: Configuration = { voters: ['a', 'b', 'c'], learners: [] };

export type Some = Partial<Omit<RaftState, 'log'>> & {
  readonly entries?: readonly Entry[];
  /** So many of them are durable, as the server takes it. */
  readonly durable?: number;
};

function server({ entries = [], durable = 0, ...state }: Some = {}): RaftState {
  return {
    term: 1,
    votedFor: null,
    role: 'follower',
    commitIndex: 0,
    snapshot: null,
    logMax: 10,
    membership: { current: founders, committed: founders, committedAt: 0, hasChanged: false },
    voters: new Set(),
    followers: new Map(),
    leaderTime: 0,
    readTime: 0,
    hasLease: false,
    deliveries: new Deliveries(),
    saved: () => null,
    isOpen: () => true,
    known: () => undefined,
    machine: new KeyValue(),
    log: logOf(entries, durable),
    ...state,
  };
}

export interface Stored {
  readonly hardState?: HardState;
  readonly entries?: readonly Entry[];
}

function diskOf({ hardState, entries = [] }: Stored): DiskImage {
  return {
    values: new Map<string, Json>(hardState === undefined ? [] : [['hard-state', hardState]]),
    logs: new Map([['log', { first: 0, records: [{ term: 0, command: null }, ...entries] }]]),
  };
}

/** The node `is` so, and its disk `stores` that: both return what the invariant says. */
export function watched(name: string, nodes: readonly NodeId[] = ['a', 'b', 'c']) {
  const states = new Map<NodeId, RaftState>();
  const disks = new Map<NodeId, DiskImage>();
  const found = invariants.find((each) => each.name === name);
  if (found === undefined) throw new Error(`no invariant ${name}`);
  const watch = found.watch({
    nodes,
    node: (id) => states.get(id) ?? null,
    disk: (id) => disks.get(id) ?? diskOf({}),
  });
  /** The node has become so. */
  const is = (id: NodeId, state: Some): string | null => {
    states.set(id, server(state));
    return reasonOf(watch.onEvent?.(id));
  };
  /** The same, and then it changes without a restart. */
  is.same = (id: NodeId, first: Some): ((change: Some) => string | null) => {
    const state = server(first);
    states.set(id, state);
    return (change) => {
      Object.assign(state, change);
      return reasonOf(watch.onEvent?.(id));
    };
  };
  return {
    is,
    stores: (id: NodeId, stored: Stored): string | null => {
      disks.set(id, diskOf(stored));
      return reasonOf(watch.onEvent?.(id));
    },
    falls: (id: NodeId): void => {
      states.delete(id);
    },
    isAsked: (id: NodeId, request: Request): void => watch.onRequest?.(id, request),
    answers: (id: NodeId, request: Request, response: Response): string | null =>
      reasonOf(watch.onReply?.(id, request, response)),
  };
}
