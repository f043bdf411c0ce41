import { describe, expect, it } from 'vitest';
import { GroupState, type ClusterReadings } from '../../nemesis/activities/group-state.ts';
import { ActivityWatch } from '../../nemesis/activities/watch.ts';
import type { Membership } from '../../src/cluster/faults.ts';
import type { Fields } from '../../src/core/checks.ts';
import { versionProbe } from '../../src/core/roles.ts';
import type { Family } from '../../src/definitions/protocol.ts';

const nodes = ['n1', 'n2', 'n3'];
const follower = { role: 'follower', term: 1, commit: 5 };
const leader = { ...follower, role: 'leader' };

/** n1 leads, if the family has a leader. */
function group(isPolled: boolean, family: Family = 'leader', readings: Partial<ClusterReadings> = {}) {
  let nowMs = 0;
  const watch = new ActivityWatch(
    new GroupState(nodes, { clock: { now: () => nowMs }, ...readings }, isPolled),
    family,
  );
  const probe = (node: string, name: string, detail: unknown) =>
    watch.onNodeEvent({ node, kind: 'probe', name, detail });
  const report = (node: string, status: Fields, ageMs = 0): void => {
    if (isPolled) watch.onStatus(node, status, nowMs - ageMs);
    else for (const [name, detail] of Object.entries(status)) probe(node, name, detail);
  };
  if (family === 'leader') for (const node of nodes) report(node, node === 'n1' ? leader : follower);
  return {
    watch,
    probe,
    report,
    wait: (ms = 100) => void (nowMs += ms),
    kill(node: string): void {
      watch.onFault({ kind: 'kill', node });
      watch.onNodeEvent({ node, kind: 'exit', name: '' });
    },
    start: (node: string) => watch.onNodeEvent({ node, kind: 'start', name: '' }),
    isolate: (node: string) =>
      watch.onFault({ kind: 'cut', edges: nodes.filter((one) => one !== node).map((peer) => [node, peer]) }),
    heal: () => watch.onFault({ kind: 'cut', edges: [] }),
    proven: () => [...new Set(watch.result().proven)],
  };
}

describe('in a protocol', () => {
  it.each([
    [0, []],
    [100, ['election/nodeLoss']],
  ])('a crash %i ms after that of the leader gives %j', (ms, pairs) => {
    const { kill, wait, proven } = group(false);
    kill('n1');
    wait(ms);
    kill('n2');
    expect(proven()).toEqual(pairs);
  });

  it.each([
    [5, ['newLeader/nodeLoss']],
    [6, []],
  ])('a leader that is elected at commit 5 and lost at %i gives %j', (commit, pairs) => {
    const { kill, report, proven } = group(false);
    report('n2', { term: 2, role: 'leader', commit });
    kill('n2');
    expect(proven()).toEqual(pairs);
  });

  it.each([
    [1, []],
    [100, ['snapshot/stall']],
  ])('a stall of %i ms at the receiver of a snapshot gives %j', (ms, pairs) => {
    const { watch, report, wait, proven } = group(false);
    report('n1', { commit: 9, 'snapshot-sent': 'n2' });
    watch.onFault({ kind: 'disk', node: 'n2', isStalled: true });
    wait(ms);
    watch.onFault({ kind: 'disk', node: 'n2', isStalled: false });
    wait();
    expect(proven()).toEqual(pairs);
  });

  it('a change of members is at the node that leaves, until the response', () => {
    const { watch, probe } = group(false);
    const changing = () => nodes.filter((node) => watch.at('membership', node) !== null);
    watch.onFault({ kind: 'request', node: 'n1' });
    expect(changing()).toEqual([]);
    probe('n1', 'members', 'n1 n2 n3 → n1 n2');
    expect(changing()).toEqual(['n3']);
    watch.onFault({ kind: 'response', node: 'n1' });
    expect(changing()).toEqual([]);
  });

  it('a Byzantine node leads if others follow it', () => {
    const { probe, kill, proven } = group(false, 'byzantine');
    probe('n1', 'role', 'traitor');
    probe('n2', 'leader', 'n1');
    kill('n1');
    expect(proven()).toEqual(['byzantineLeader/leaderLoss']);
  });

  it.each([
    ['a', []],
    ['genesis', ['fork/nodeLoss']],
  ])('a block after %s, beside block a, gives %j', (parent, pairs) => {
    const { probe, kill, proven } = group(false, 'chain');
    probe('n1', 'block', { name: 'a', parent: 'genesis', state: 'in the chain' });
    probe('n2', 'block', { name: 'b', parent, state: 'in the chain' });
    kill('n1');
    expect(proven()).toEqual(pairs);
  });

  it('writes are behind a partition only until it heals', () => {
    const { watch, isolate, heal } = group(false, 'leaderless');
    const write = { index: 0, time: 0, process: 0, f: 'write', value: 1, node: 'n1' };
    const current = () => (['update', 'splitWrites'] as const).filter((name) => watch.at(name, 'n1') !== null);
    isolate('n1');
    watch.onOperation({ ...write, type: 'invoke' }, () => true);
    expect(current()).toEqual(['update']);
    watch.onOperation({ ...write, type: 'ok' }, () => true);
    expect(current()).toEqual(['splitWrites']);
    heal();
    isolate('n1');
    expect(current()).toEqual([]);
  });
});

describe('among servers', () => {
  it.each([
    { commit: 7, ageMs: 0, list: 'proven' },
    { commit: 9, ageMs: 0, list: 'uncertain' },
    { commit: 7, ageMs: 200, list: 'uncertain' },
  ])('a catch-up to 9 is $list if a poll that took $ageMs ms then shows $commit', ({ commit, ageMs, list }) => {
    const { watch, isolate, heal, report, kill, wait } = group(true);
    isolate('n3');
    report('n1', { ...leader, commit: 9 });
    heal();
    kill('n1');
    wait();
    report('n3', { ...follower, commit }, ageMs);
    expect(watch.result()).toMatchObject({ proven: [], uncertain: [], [list]: ['catchUp/leaderLoss'] });
  });

  it.each([
    { ageMs: 0, isReleased: false, isProven: true },
    { ageMs: 200, isReleased: false, isProven: false },
    { ageMs: 0, isReleased: true, isProven: false },
  ])(
    'a crash is in a catch-up if a poll during a waiting write showed the lag: %j',
    ({ ageMs, isReleased, isProven }) => {
      const { watch, isolate, heal, report, kill, wait, proven } = group(true);
      const held = { node: 'n3', site: 'write log', stops: 'thread', reachedMs: 0 } as const;
      isolate('n3');
      report('n1', { ...leader, commit: 9 });
      heal();
      watch.onHeld(held, { kind: 'write', name: held.site, onDisk: { call: 'write', path: '/log' } });
      wait();
      report('n3', follower, ageMs);
      if (isReleased) watch.onReleased(held);
      kill('n3');
      expect(proven().includes('catchUp/nodeLoss')).toBe(isProven);
    },
  );

  it.each([
    [1, ['election/nodeLoss']],
    [2, []],
  ])('a second crash, after which the survivor has term %i, gives %j', (term, pairs) => {
    const { kill, wait, report, proven } = group(true);
    kill('n1');
    wait();
    kill('n2');
    report('n3', { ...follower, term });
    expect(proven()).toEqual(pairs);
  });

  it.each([
    [false, ['recovery/nodeLoss']],
    [true, []],
  ])('a crash after a restart, with listens = %s, gives %j', (listensAgain, pairs) => {
    let listens = true;
    const { kill, start, wait, proven } = group(true, 'leader', { listens: () => listens });
    kill('n2');
    wait();
    start('n2');
    listens = listensAgain;
    kill('n2');
    expect(proven()).toEqual(pairs);
  });

  it.each([
    [false, ['recovery/nodeLoss']],
    [true, []],
  ])('a crash of a server that listens again, with a message since its restart = %s, gives %j', (hasSent, pairs) => {
    const { watch, kill, start, wait, proven } = group(true, 'leader', { listens: () => true });
    const send = () => watch.onSite('n2', { kind: 'message', name: 'send to port 1' });
    send();
    kill('n2');
    wait();
    start('n2');
    if (hasSent) send();
    kill('n2');
    expect(proven()).toEqual(pairs);
  });

  it.each([
    { commit: 5, isReleased: false, isProven: true },
    { commit: 6, isReleased: false, isProven: false },
    { commit: 5, isReleased: true, isProven: false },
  ])('a stall is that of a new leader if a poll during it shows one: %j', ({ commit, isReleased, isProven }) => {
    const { watch, report, kill, wait, proven } = group(true);
    const held = { node: 'n2', site: 'fsync log', stops: 'thread', reachedMs: 0 } as const;
    kill('n1');
    watch.onHeld(held, { kind: 'sync', name: held.site, onDisk: { call: 'fsync', path: '/log' } });
    wait();
    if (isReleased) watch.onReleased(held);
    report('n2', { role: 'leader', term: 2, commit });
    expect(proven().includes('newLeader/stall')).toBe(isProven);
  });

  it.each([
    ['fsync #.snap', ['snapshot/stall']],
    ['open #.snap', ['snapshot/stall']],
    ['unlink #.snap', []],
    ['fsync db', []],
  ])('a hold at %s gives %j', (name, pairs) => {
    const { watch, wait, proven } = group(true);
    watch.onHeld(
      { node: 'n2', site: name, stops: 'thread', reachedMs: 0 },
      { kind: 'sync', name, onDisk: { call: name.replace(/ .*/, ''), path: '/snap/file' } },
    );
    wait();
    expect(proven()).toEqual(pairs);
  });

  it.each([
    ['out', ['membership/partition']],
    ['member', []],
  ] as const)('a removal that leaves its node %s gives %j', (end, pairs) => {
    let state: Membership = 'leaving';
    const { watch, isolate, proven } = group(true, 'leader', {
      membershipOf: (node) => (node === 'n3' ? state : 'member'),
    });
    watch.onFault({ kind: 'request', node: 'n1' });
    isolate('n3');
    state = end;
    watch.onFault({ kind: 'response', node: 'n1' });
    expect(proven()).toEqual(pairs);
  });

  it.each([
    [['n2'], ['upgrade/leaderLoss']],
    [['n1', 'n2'], []],
  ])('the loss of n1 in an upgrade of %j gives %j', (upgraded, pairs) => {
    const { probe, kill, proven } = group(true, 'leader', {
      versions: {
        of: (node) => (upgraded.includes(node) ? 'new' : 'old'),
        set: () => undefined,
        serving: () => Promise.resolve(null),
      },
    });
    probe('n2', versionProbe, 'new');
    kill('n1');
    expect(proven()).toEqual(pairs);
  });
});
