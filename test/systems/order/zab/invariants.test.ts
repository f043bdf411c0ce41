/** Each guarantee in the header of systems/order/zab/zab.ts, and the invariant that checks it. */

import { describe, expect, it } from 'vitest';
import type { DiskImage, Json, NodeId } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../../systems/machines/key-value.ts';
import { Deliveries } from '../../../../systems/parts/same-order.ts';
import { invariants } from '../../../../systems/order/zab/invariants.ts';
import type { Snapshot, Transaction } from '../../../../systems/order/zab/messages.ts';
import type { ZabState } from '../../../../systems/order/zab/process.ts';
import { reasonOf } from '../../reason.ts';

const transaction = (epoch: number, session = epoch): Transaction => {
  return { epoch, command: { f: 'write', key: 'x', value: 1, session, sequence: 1 } };
};

interface Some {
  readonly leads?: boolean;
  readonly epoch?: number;
  readonly promised?: number;
  readonly history?: readonly Transaction[];
  readonly delivered?: number;
}

function processOf(id: NodeId, { leads = false, epoch = 1, promised = epoch, history = [], delivered = 0 }: Some) {
  const deliveries = new Deliveries();
  for (const { command } of history.slice(0, delivered)) deliveries.add(command, ['']);
  const state: ZabState = {
    phase: 'broadcast',
    isLeader: leads,
    promised: { epoch: promised, leader: leads ? id : null },
    currentEpoch: epoch,
    history: {
      at: (counter) => history[counter - 1],
      forgotten: 0,
      last: [history.at(-1)?.epoch ?? 0, history.length],
      length: history.length,
      snapshot: { zxid: [0, 0], state: null },
    },
    deliveries,
    machine: new KeyValue(),
    saved: () => null,
    isOpen: () => true,
    known: () => undefined,
  };
  return state;
}

interface Stored {
  readonly promised?: number;
  readonly epoch?: number;
  readonly history?: readonly Transaction[];
  readonly first?: number;
  readonly snapshot?: Snapshot;
}

function diskOf({ promised = 1, epoch = 1, history = [], first = 0, snapshot }: Stored): DiskImage {
  const values: [string, Json][] = [
    ['accepted-epoch', { epoch: promised, leader: null }],
    ['current-epoch', epoch],
  ];
  if (snapshot !== undefined) values.push(['snapshot', snapshot]);
  return { values: new Map(values), logs: new Map([['history', { first, records: history }]]) };
}

/** Three processes whose state a test sets, watched by one invariant. */
function watched(name: string) {
  const states = new Map<NodeId, ZabState>();
  const disks = new Map<NodeId, DiskImage>();
  const invariant = invariants.find((each) => each.name === name);
  if (invariant === undefined) throw new Error(`no invariant ${name}`);
  const watch = invariant.watch({
    nodes: ['a', 'b', 'c'],
    node: (id) => states.get(id) ?? null,
    disk: (id) => disks.get(id) ?? diskOf({}),
  });
  return {
    is(id: NodeId, state: Some): string | null {
      states.set(id, processOf(id, state));
      return reasonOf(watch.onEvent?.(id));
    },
    stores(id: NodeId, stored: Stored): string | null {
      disks.set(id, diskOf(stored));
      return reasonOf(watch.onEvent?.(id));
    },
  };
}

describe('integrity', () => {
  it('lets processes deliver what a leader has broadcast', () => {
    const { is } = watched('integrity');
    expect(is('a', { leads: true, history: [transaction(1)] })).toBeNull();
    expect(is('b', { history: [transaction(1)], delivered: 1 })).toBeNull();
  });

  it('catches a transaction that no leader has broadcast, or a different one at that position', () => {
    const { is } = watched('integrity');
    expect(is('b', { history: [transaction(1)], delivered: 1 })).toBe(
      'b has delivered transaction 1 of epoch 1, and no leader has broadcast one',
    );
    is('a', { leads: true, history: [transaction(1)] });
    expect(is('c', { history: [transaction(1, 7)], delivered: 1 })).toContain('no leader has broadcast that');
  });
});

describe('agreement', () => {
  it('requires that a later leader has what was delivered before', () => {
    const { is } = watched('delivered-kept');
    expect(is('a', { leads: true, history: [transaction(1)], delivered: 1 })).toBeNull();
    expect(is('b', { leads: true, epoch: 2 })).toBe(
      'b leads epoch 2 without transaction 1, which was delivered in epoch 1',
    );
    expect(is('c', { leads: true, epoch: 3, history: [transaction(1)], delivered: 1 })).toBeNull();
  });
});

describe('primary order', () => {
  it('catches a transaction after one of a later epoch', () => {
    const { is } = watched('primary-order');
    expect(is('a', { history: [transaction(1), transaction(2)], delivered: 2 })).toBeNull();
    expect(is('b', { history: [transaction(2), transaction(1)], delivered: 2 })).toBe(
      'b has delivered transaction 2 of epoch 1 after one of epoch 2',
    );
  });

  it('catches two leaders in an epoch', () => {
    const { is } = watched('one-leader');
    is('a', { leads: true });
    expect(is('b', { leads: true, epoch: 2 })).toBeNull();
    expect(is('c', { leads: true })).toBe('a and c both lead epoch 1');
  });
});

describe('a delivered transaction', () => {
  const history = [transaction(1)];

  it('may be on the disks of just a quorum', () => {
    const { is, stores } = watched('delivered-durable');
    stores('a', { history });
    stores('b', { history });
    expect(is('a', { history, delivered: 1 })).toBeNull();
  });

  it('is reported if it is on one disk only, or lost in a gap after a snapshot', () => {
    const { is, stores } = watched('delivered-durable');
    stores('a', { history });
    stores('b', { history: [], first: 1 });
    expect(is('a', { history, delivered: 1 })).toBe(
      'a has delivered transaction 1 of epoch 1, which is on the disk of a only',
    );
  });
});

describe('epochs', () => {
  it('are promised before they are followed, and never given up', () => {
    const { stores } = watched('epochs-in-order');
    expect(stores('a', { promised: 3, epoch: 1 })).toBeNull();
    expect(stores('a', { promised: 2, epoch: 1 })).toBe('a went back from epoch 3 to 2');
    expect(stores('b', { promised: 1, epoch: 2 })).toBe('b follows epoch 2, and has promised epoch 1 only');
  });

  it('end for a process that has promised a later one', () => {
    const { is } = watched('promises-kept');
    const [one, two] = [transaction(1), transaction(1, 7)];
    expect(is('a', { history: [one] })).toBeNull();
    expect(is('a', { promised: 2, history: [one] })).toBeNull();
    expect(is('b', { epoch: 2, history: [one, two] })).toBeNull();
    expect(is('a', { promised: 2, history: [one, two] })).toBe(
      'a has accepted transaction 2 of epoch 1 after it had promised epoch 2',
    );
  });

  it('are on disk after the history that they begin with', () => {
    const { is, stores } = watched('history-first');
    const history = [transaction(1)];
    is('a', { leads: true, epoch: 2, history });
    expect(stores('b', { epoch: 2, history })).toBeNull();
    expect(stores('c', { epoch: 2 })).toBe(
      'the disk of c says that it follows epoch 2, and lacks transaction 1 of epoch 1, with which that began',
    );
  });
});
