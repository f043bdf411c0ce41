import { describe, expect, it } from 'vitest';
import type { AppendEntries, LeaseRequest, RaftMessage, RequestVote } from '../../../../systems/order/raft/messages.ts';
import { system as raft } from '../../../../systems/order/raft/system.ts';
import type { CreateProtocol, Json } from '../../../../src/definitions/protocol.ts';
import { testCluster } from './cluster.ts';
import { alone, elect, write } from './one-server.ts';

const readAt = (level: string) => ({ f: 'read', key: 'x', value: { level } });
const ok = (value: number | null, level: string) => ({ type: 'ok', value: { value, level } });

const mutant = (name: string) => raft.mutants.find((each) => each.name === name)?.create;

/** Three servers, of which one leads, has written x = 1, and has a lease. */
function leased(create?: CreateProtocol<RaftMessage>) {
  const cluster = testCluster(create === undefined ? {} : { create });
  const leader = cluster.elect();
  expect(cluster.ask(leader, write('x', 1))).toEqual({ type: 'ok' });
  expect(cluster.ask(leader, readAt('lease'))).toEqual(ok(1, 'linearizable'));
  cluster.run(100);
  const [next = '', other = ''] = cluster.names.filter((id) => id !== leader);
  return { cluster, leader, next, other };
}

describe('a read with a level', () => {
  it('returns the level that was used', () => {
    const { cluster, leader, next } = leased();
    expect(cluster.ask(leader, readAt('linearizable'))).toEqual(ok(1, 'linearizable'));
    expect(cluster.call(leader, readAt('lease')).response).toEqual(ok(1, 'lease'));
    expect(cluster.ask(next, readAt('follower'))).toEqual(ok(1, 'follower'));
    expect(cluster.call(next, readAt('stale')).response).toEqual(ok(1, 'stale'));
    expect(cluster.ask(next, readAt('lease'))).toEqual({ type: 'redirect', leader });
    expect(cluster.ask(leader, readAt('best'))).toMatchObject({ type: 'fail' });
  });

  it('waits at a follower until it has applied the commit index, unless the level is stale', () => {
    const { cluster, leader, next } = leased();
    cluster.setNetwork((_from, to, { type }) => (to === next && type === 'append-entries' ? [] : [1]));
    expect(cluster.ask(leader, write('x', 2))).toEqual({ type: 'ok' });
    const latest = cluster.call(next, readAt('follower'));
    cluster.run(50);
    expect(latest.response).toBeNull();
    expect(cluster.call(next, readAt('stale')).response).toEqual(ok(1, 'stale'));
    cluster.setNetwork(() => [1]);
    cluster.run(200);
    expect(latest.response).toEqual(ok(2, 'follower'));
  });

  it('is redirected when the leader steps down first', () => {
    const { cluster, leader } = leased();
    cluster.isolate(leader);
    const waiting = cluster.call(leader, readAt('linearizable'));
    cluster.run(1000);
    expect(waiting.response).toEqual({ type: 'redirect', leader: null });
  });
});

describe('a lease', () => {
  /** The leader hands over and hears nothing of it; the next one writes x = 2. */
  function readAfterTransfer(create?: CreateProtocol<RaftMessage>) {
    const { cluster, leader, next } = leased(create);
    cluster.setNetwork((_from, to) => (to === leader ? [] : [1]));
    cluster.call(leader, { f: 'transfer-leadership', value: next });
    cluster.run(50, () => cluster.probe(next, 'role') === 'leader');
    expect(cluster.ask(next, write('x', 2), 20)).toEqual({ type: 'ok' });
    return cluster.call(leader, readAt('lease')).response;
  }

  it('ends when leadership is handed over', () => {
    expect(readAfterTransfer()).toBeNull();
    expect(readAfterTransfer(mutant('lease-after-transfer'))).toEqual(ok(1, 'lease'));
  });

  /** What a leader answers that has heard nobody for `ms` of its own time. */
  function readInSilence(ms: number, create?: CreateProtocol<RaftMessage>) {
    const { cluster, leader } = leased(create);
    cluster.isolate(leader);
    cluster.run(ms);
    return cluster.call(leader, readAt('lease')).response;
  }

  it('ends on the leader long before it does on the voters, whose clocks may run faster', () => {
    expect(readInSilence(30)).toEqual(ok(1, 'lease'));
    expect(readInSilence(250)).toBeNull();
    expect(readInSilence(250, mutant('lease-trusts-clocks'))).toEqual(ok(1, 'lease'));
  });

  const heartbeat: AppendEntries = {
    type: 'append-entries',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
    sentAt: 1,
  };
  const lease: LeaseRequest = { type: 'lease', term: 1, sentAt: 2, forMs: 400 };
  const candidate: RequestVote = { type: 'request-vote', term: 2, lastLogIndex: 9, lastLogTerm: 1 };

  function bound() {
    const server = alone();
    server.receive('b', heartbeat);
    server.settle();
    server.receive('b', lease);
    server.settle();
    return server;
  }

  it('keeps voters from voting for others, except in a leadership transfer', () => {
    const server = bound();
    server.receive('c', candidate);
    server.settle();
    expect(server.probe('term')).toBe(1);
    server.receive('c', { ...candidate, isAsked: true });
    expect(server.probe('term')).toBe(2);
    const later = bound();
    later.pass(401);
    later.receive('c', candidate);
    expect(later.probe('term')).toBe(2);
  });

  it('binds a voter even after a restart', () => {
    const values = new Map<string, Json>([
      ['hard-state', { term: 1, votedFor: null }],
      ['lease', 400],
    ]);
    const server = alone({ image: { values, logs: new Map() } });
    server.receive('c', candidate);
    expect(server.probe('term')).toBe(1);
    elect(server);
    expect(server.probe('term')).toBe(2);
  });
});
