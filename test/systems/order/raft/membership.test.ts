import { describe, expect, it } from 'vitest';
import { idiom } from '../../../../systems/order/raft/idiom.ts';
import type { Json, NodeId } from '../../../../src/definitions/protocol.ts';
import { testCluster, type ClusterOptions, type TestCluster } from './cluster.ts';

const five = ['a', 'b', 'c', 'd', 'e'];
const change = (voters: readonly NodeId[], learners: readonly NodeId[] = []) => ({
  f: 'change-members',
  value: { voters, learners },
});
const whoVotes = { f: 'change-members', value: null };
const write = (value: Json) => ({ f: 'write', key: 'x', value });
const read = { f: 'read', key: 'x' };

/** Five servers of whom `founders` vote at first; one of them leads. */
function founded(founders: number, options: ClusterOptions = {}): { cluster: TestCluster; leader: NodeId } {
  const cluster = testCluster({ nodes: five, ...options, settings: { founders, ...options.settings } });
  return { cluster, leader: cluster.elect() };
}

describe('the voters', () => {
  it('are all servers, unless founders is set', () => {
    const all = founded(0);
    expect(all.cluster.ask(all.leader, whoVotes)).toEqual({ type: 'ok', value: five });
    const { cluster, leader } = founded(3);
    expect(cluster.ask(leader, whoVotes)).toEqual({ type: 'ok', value: ['a', 'b', 'c'] });
    expect(['a', 'b', 'c']).toContain(leader);
    cluster.crash(leader);
    expect(['a', 'b', 'c']).toContain(cluster.elect(leader));
  });

  it('are the only servers that count in a quorum', () => {
    const { cluster, leader } = founded(3);
    for (const other of ['a', 'b', 'c']) if (other !== leader) cluster.crash(other);
    expect(cluster.ask(leader, write(1))).not.toEqual({ type: 'ok' });
  });

  it('change one by one, and several at a time by a joint configuration', () => {
    const { cluster, leader } = founded(3);
    const seen: (Json | undefined)[] = [];
    const ask = (voters: readonly NodeId[]) => {
      const call = cluster.call(leader, change(voters));
      cluster.run(2000, () => {
        const members = cluster.probe(leader, 'members');
        if (seen.at(-1) !== members) seen.push(members);
        return call.response !== null;
      });
      return call.response;
    };
    expect(ask(['a', 'b', 'c', 'd'])).toEqual({ type: 'ok', value: ['a', 'b', 'c', 'd'] });
    const others = ['a', 'b', 'c'].filter((id) => id !== leader);
    const next = [leader, 'd', 'e'].sort();
    expect(ask(next)).toEqual({ type: 'ok', value: next });
    expect(seen.filter((members) => members !== undefined)).toEqual([
      'a b c (d)',
      'a b c d',
      'a b c d (e)',
      `a b c d → ${next.join(' ')}`,
      next.join(' '),
    ]);
    for (const id of others) cluster.crash(id);
    expect(cluster.ask(leader, write(2))).toEqual({ type: 'ok' });
    cluster.crash(leader);
    expect(['d', 'e']).toContain(cluster.elect(leader));
    expect(cluster.ask(cluster.elect(leader), read)).toEqual({ type: 'ok', value: 2 });
  });

  it('are recovered after a restart, from the log or a snapshot', () => {
    for (const snapshotEvery of [5, 1000]) {
      const { cluster, leader } = founded(3, { settings: { snapshotEvery, snapshotRetain: 0 } });
      expect(cluster.ask(leader, change(['a', 'b', 'c', 'd']))?.type).toBe('ok');
      for (let i = 0; i < 10; i++) cluster.ask(leader, write(i));
      for (const id of five) cluster.crash(id);
      for (const id of five) cluster.restart(id);
      expect(cluster.ask(cluster.elect(), whoVotes)).toEqual({ type: 'ok', value: ['a', 'b', 'c', 'd'] });
    }
  });

  it('revert when the change is truncated from the log', () => {
    const { cluster, leader } = founded(5);
    cluster.ask(leader, write(0));
    cluster.isolate(leader);
    const call = cluster.call(leader, change([leader]));
    expect(cluster.probe(leader, 'members')).toBe(`a b c d e → ${leader}`);
    const next = cluster.elect(leader);
    cluster.heal();
    expect(cluster.ask(next, write(1))).toEqual({ type: 'ok' });
    cluster.run(500);
    expect(call.response?.type).toBe('info');
    expect(cluster.probe(leader, 'members')).toBe('a b c d e');
    expect(cluster.ask(next, whoVotes)).toEqual({ type: 'ok', value: five });
  });
});

describe('a new server', () => {
  it('does not vote before it has caught up, and does not block commits', () => {
    const { cluster, leader } = founded(3);
    cluster.crash('d');
    const call = cluster.call(leader, change(['a', 'b', 'c', 'd']));
    cluster.run(1000);
    expect(cluster.probe(leader, 'members')).toBe('a b c (d)');
    expect(cluster.ask(leader, write(1))).toEqual({ type: 'ok' });
    cluster.run(5000, () => call.response !== null);
    expect(call.response).toEqual({ type: 'fail', error: 'not caught up: d' });
    cluster.restart('d');
    expect(cluster.ask(leader, change(['a', 'b', 'c', 'd']))?.type).toBe('ok');
  });

  it('may stay a learner, which gets all entries and is never asked to vote', () => {
    const { cluster, leader } = founded(3);
    expect(cluster.ask(leader, change(['a', 'b', 'c'], ['d']))?.type).toBe('ok');
    expect(cluster.ask(leader, write(1))?.type).toBe('ok');
    cluster.run(200);
    expect(cluster.probe('d', 'commit')).toBe(cluster.probe(leader, 'commit'));
    for (const id of ['a', 'b', 'c']) if (id !== leader) cluster.crash(id);
    expect(cluster.ask(leader, write(2))).not.toEqual({ type: 'ok' });
  });
});

describe('a server that is removed', () => {
  it('leads until that is committed, and hands over', () => {
    const { cluster, leader } = founded(0);
    const rest = five.filter((id) => id !== leader);
    expect(cluster.ask(leader, change(rest))).toEqual({ type: 'ok', value: rest });
    cluster.run(100);
    expect(cluster.probe(leader, 'role')).toBe('follower');
    expect(rest).toContain(cluster.leader());
    expect(cluster.run(5000, () => cluster.leader() === leader)).toBe(false);
  });

  it('does not disrupt the others, though it never learned of its removal', () => {
    const { cluster, leader } = founded(0);
    const [one = '', two = ''] = five.filter((id) => id !== leader);
    const rest = five.filter((id) => id !== one && id !== two);
    cluster.isolate(one);
    expect(cluster.ask(leader, change(rest))?.type).toBe('ok');
    const term = cluster.probe(leader, 'term');
    cluster.heal();
    cluster.run(10_000);
    expect(cluster.probe(one, 'members')).toBeUndefined();
    expect([cluster.leader(), cluster.probe(leader, 'term')]).toEqual([leader, term]);
    expect(cluster.ask(leader, change(five))).toEqual({ type: 'ok', value: five });
  });
});

describe('an administrator', () => {
  it('is redirected to the leader, and gets errors for invalid requests', () => {
    const { cluster, leader } = founded(0);
    cluster.run(100);
    const other = five.find((id) => id !== leader) ?? '';
    expect(cluster.ask(other, whoVotes)).toEqual({ type: 'redirect', leader });
    const nobody = { type: 'fail', error: 'at least one node has to vote' };
    expect(cluster.ask(leader, change([]))).toEqual(nobody);
    for (const voters of [['a', 'x'], ['a', 'a'], 'a', [1]]) {
      expect(cluster.ask(leader, { f: 'change-members', value: { voters } })).toMatchObject({ type: 'fail' });
    }
    expect(cluster.ask(leader, change(['a'], ['a']))).toEqual({
      type: 'fail',
      error: 'a node cannot be both a voter and a learner',
    });
    expect(cluster.ask(leader, { f: 'transfer-leadership', value: 'x' })).toMatchObject({ type: 'fail' });
  });

  it('gets an error while another change is in progress', () => {
    const { cluster, leader } = founded(3);
    cluster.crash('d');
    cluster.call(leader, change(['a', 'b', 'c', 'd']));
    cluster.run(100);
    expect(cluster.ask(leader, change(['a', 'b']))).toMatchObject({ type: 'fail' });
  });

  it('names the next leader, which takes over at once', () => {
    const { cluster, leader } = founded(0);
    const next = five.find((id) => id !== leader) ?? '';
    cluster.ask(leader, write(1));
    const before = cluster.now();
    expect(cluster.ask(leader, { f: 'transfer-leadership', value: next })).toEqual({ type: 'ok', value: next });
    expect(cluster.now() - before).toBeLessThan(50);
    expect(cluster.leader()).toBe(next);
    expect(cluster.ask(next, read)).toEqual({ type: 'ok', value: 1 });
  });

  it('keeps the current leader if the next one is down', () => {
    const { cluster, leader } = founded(0);
    const next = five.find((id) => id !== leader) ?? '';
    cluster.crash(next);
    expect(cluster.ask(leader, { f: 'transfer-leadership', value: next })).toMatchObject({ type: 'info' });
    expect(cluster.ask(leader, write(1))).toEqual({ type: 'ok' });
  });
});

it('reports show a change of members as that, not as a no-op', () => {
  const entry = () => ({ term: 1, command: null, members: { voters: ['a', 'b'], learners: [] } });
  const held = idiom.holdings?.look({ log: { first: 0, lastIndex: 1, entry }, commitIndex: 0 }, 1);
  expect(held?.places.get(1)?.[0]?.what).toBe('members a b');
});
