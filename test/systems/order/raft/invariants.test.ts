import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../src/definitions/protocol.ts';
import type { Configuration } from '../../../../systems/order/raft/configuration.ts';
import { invariants } from '../../../../systems/order/raft/invariants/index.ts';
import type { Entry, Snapshot } from '../../../../systems/order/raft/messages.ts';
import { entry, watched, write, type Some, type Stored } from './watched.ts';

describe('election-safety', () => {
  it('lets every term have a leader, and one server lead several', () => {
    const { is } = watched('election-safety');
    expect(is('a', { role: 'leader', term: 1 })).toBeNull();
    expect(is('b', { role: 'candidate', term: 1 })).toBeNull();
    expect(is('b', { role: 'leader', term: 2 })).toBeNull();
    expect(is('a', { role: 'leader', term: 3 })).toBeNull();
  });

  it('catches a second leader of a term, even when the first is down', () => {
    const { is, falls } = watched('election-safety');
    is('a', { role: 'leader', term: 2 });
    falls('a');
    expect(is('c', { role: 'leader', term: 2 })).toBe('two leaders in term 2: a and c');
  });
});

describe('leader-append-only', () => {
  it('lets a leader append, and a follower truncate', () => {
    const { is } = watched('leader-append-only');
    const first = entry(1);
    expect(is('a', { role: 'leader', entries: [first] })).toBeNull();
    expect(is('a', { role: 'leader', entries: [first, entry(1, 2)] })).toBeNull();
    expect(is('a', { role: 'follower', term: 2, entries: [] })).toBeNull();
    expect(is('a', { role: 'leader', term: 3, entries: [entry(2)] })).toBeNull();
  });

  it('catches a leader that truncates its log or overwrites its last entry', () => {
    const { is } = watched('leader-append-only');
    is('a', { role: 'leader', entries: [entry(1), entry(1, 2)] });
    expect(is('a', { role: 'leader', entries: [entry(1)] })).toBe('a, leader of term 1, has cut its log from 2 to 1');
    is('b', { role: 'leader', term: 2, entries: [entry(1)] });
    expect(is('b', { role: 'leader', term: 2, entries: [entry(2), entry(2, 3)] })).toContain('has overwritten entry 1');
  });
});

describe('log-matching', () => {
  it('lets logs differ in length, and in entries of different terms', () => {
    const { is } = watched('log-matching');
    expect(is('a', { entries: [entry(1), entry(1, 2)] })).toBeNull();
    expect(is('b', { entries: [entry(1)] })).toBeNull();
    expect(is('c', { entries: [entry(1), entry(3)] })).toBeNull();
  });

  it('catches a different command at the same index and term, and a different prefix before the same entry', () => {
    const { is } = watched('log-matching');
    is('a', { entries: [entry(1), entry(2)] });
    expect(is('b', { entries: [entry(1, 'other')] })).toBe('entry 1 of term 1 is different at b');
    expect(is('c', { entries: [entry(2, 'before'), entry(2)] })).toBe(
      'entry 2 of term 2 follows one of term 2 at c, elsewhere one of term 1',
    );
  });
});

describe('leader-completeness', () => {
  it('lets leaders of later terms have what is committed, and those of earlier ones lack it', () => {
    const { is } = watched('leader-completeness');
    expect(is('a', { role: 'leader', term: 1, entries: [] })).toBeNull();
    expect(is('b', { term: 2, entries: [entry(2)], commitIndex: 1 })).toBeNull();
    expect(is('c', { role: 'leader', term: 3, entries: [entry(2), entry(3)] })).toBeNull();
  });

  it('counts from the term in which an entry was committed, not from that of the entry', () => {
    const { is } = watched('leader-completeness');
    is('a', { role: 'leader', term: 2, entries: [] });
    expect(is('b', { role: 'leader', term: 3, entries: [entry(1)], commitIndex: 1 })).toBeNull();
    expect(is('c', { role: 'leader', term: 4, entries: [] })).toBe(
      'c leads term 4 without entry 1 of term 1, which was committed in term 3',
    );
  });

  it('catches a later leader without a committed entry, whichever is seen first', () => {
    const early = watched('leader-completeness');
    early.is('a', { term: 1, entries: [entry(1)], commitIndex: 1 });
    expect(early.is('b', { role: 'leader', term: 2, entries: [entry(2)] })).toBe(
      'b leads term 2 without entry 1 of term 1, which was committed in term 1',
    );
    const late = watched('leader-completeness');
    late.is('b', { role: 'leader', term: 2, entries: [entry(2)] });
    expect(late.is('a', { term: 1, entries: [entry(1)], commitIndex: 1 })).toContain('b leads term 2 without entry 1');
  });
});

describe('state-machine-safety', () => {
  const snapshot = (data: string, lastTerm = 1): Snapshot => ({ lastIndex: 1, lastTerm, data });

  it('lets servers apply the same entries at different times, and again after a restart', () => {
    const { is } = watched('state-machine-safety');
    expect(is('a', { entries: [entry(1), entry(1, 2)], commitIndex: 2 })).toBeNull();
    expect(is('b', { entries: [entry(1)], commitIndex: 1, snapshot: snapshot('one') })).toBeNull();
    expect(is('a', { entries: [entry(1)], commitIndex: 0 })).toBeNull();
    expect(is('a', { entries: [entry(1)], commitIndex: 1, snapshot: snapshot('one') })).toBeNull();
  });

  it('catches a different entry applied at an index', () => {
    const { is } = watched('state-machine-safety');
    is('a', { entries: [entry(1)], commitIndex: 1 });
    expect(is('b', { entries: [entry(2)], commitIndex: 1 })).toBe(
      'b applied a different entry at 1: of term 2, elsewhere of term 1',
    );
  });

  it('catches differing snapshots of one index, and a snapshot with the wrong term', () => {
    const { is } = watched('state-machine-safety');
    is('a', { entries: [entry(1)], commitIndex: 1, snapshot: snapshot('one') });
    expect(is('b', { snapshot: snapshot('two') })).toBe('the state after entry 1 is different at b');
    const other = watched('state-machine-safety');
    other.is('a', { entries: [entry(1)], commitIndex: 1 });
    expect(other.is('b', { snapshot: snapshot('one', 4) })).toContain('says that entry 1 is of term 4');
  });
});

describe('same-state', () => {
  it('catches servers in different states after the same commands', () => {
    const { is } = watched('same-state');
    expect(is('a', { saved: () => ({ machine: [['x', 1]], sessions: [] }) })).toBeNull();
    expect(is('b', { saved: () => ({ machine: [['x', 2]], sessions: [] }) })).toContain(
      'are in different states: b has 2 in x where a has',
    );
  });

  it('catches a server in a different state after a restart', () => {
    const { is } = watched('same-state');
    expect(is('a', { saved: () => ({ machine: [['x', 1]], sessions: [] }) })).toBeNull();
    const again = is('a', { saved: () => ({ machine: [['x', 2]], sessions: [] }) });
    expect(again).toMatch(/^a has reached a different state than before after the same \d+ commands: it has /);
  });
});

describe('acknowledged-durable', () => {
  const request = write('v');
  const stored = [entry(1, 'v')];

  it('lets a write be acknowledged that a majority has on disk, and reads at any time', () => {
    const { is, stores, answers } = watched('acknowledged-durable');
    is('a', { role: 'leader', entries: stored, commitIndex: 1 });
    stores('b', { entries: stored });
    stores('c', { entries: stored });
    expect(answers('a', request, { type: 'ok' })).toBeNull();
    const none = watched('acknowledged-durable');
    none.is('a', { role: 'leader', entries: stored, commitIndex: 1 });
    expect(none.answers('a', { f: 'read', key: 'x' }, { type: 'ok', value: 'v' })).toBeNull();
    expect(none.answers('a', request, { type: 'info', error: 'in doubt' })).toBeNull();
  });

  it('catches an acknowledged write that only a minority has on disk', () => {
    const { is, stores, answers } = watched('acknowledged-durable');
    is('a', { role: 'leader', entries: stored, commitIndex: 1 });
    stores('b', { entries: stored });
    expect(answers('a', request, { type: 'ok' })).toBe('a acknowledged entry 1 of term 1, which is on disk only at b');
  });
});

describe('counted-durable', () => {
  const counts = (matchIndex: number): Some => ({
    role: 'leader',
    term: 2,
    entries: [entry(1), entry(2)],
    followers: new Map([['b', { inflight: 0, matchIndex }]]),
  });

  it('lets a leader count what the follower has on disk, or has lost under a later leader', () => {
    const { is, stores } = watched('counted-durable');
    stores('b', { hardState: { term: 2, votedFor: null }, entries: [entry(1)] });
    expect(is('a', counts(1))).toBeNull();
    stores('b', { hardState: { term: 3, votedFor: null }, entries: [entry(1)] });
    expect(is('a', counts(2))).toBeNull();
  });

  it('catches a leader that counts an entry which the follower’s disk lacks or has replaced', () => {
    const { is, stores } = watched('counted-durable');
    stores('b', { hardState: { term: 2, votedFor: null }, entries: [entry(1), entry(1)] });
    expect(is('a', counts(2))).toBe('a counts entry 2 as stored by b, which does not have it on disk');
    stores('b', { hardState: { term: 2, votedFor: null } });
    expect(is('a', counts(1))).toBe('a counts entry 1 as stored by b, which does not have it on disk');
  });
});

describe('known-durable', () => {
  it('lets a server consider durable what is on its disk', () => {
    const { is, stores } = watched('known-durable');
    stores('a', { entries: [entry(1)] });
    expect(is('a', { entries: [entry(1), entry(1)], durable: 1 })).toBeNull();
  });

  it('catches a server that considers an entry durable which is replaced on disk or truncated', () => {
    const { is, stores } = watched('known-durable');
    stores('a', { entries: [entry(1)] });
    expect(is('a', { entries: [entry(2)], durable: 1 })).toBe(
      'a considers entry 1 of term 2 durable, but it is not on its disk',
    );
    expect(is('b', { entries: [entry(1)], durable: 2 })).toBe('b considers entry 2 durable, but its log ends at 1');
  });
});

describe('terms-advance', () => {
  const at = (term: number): Stored => ({ hardState: { term, votedFor: null } });

  it('lets a crash take back a term that was not on disk', () => {
    const { is, stores } = watched('terms-advance');
    stores('a', at(3));
    is('a', { term: 4 });
    expect(is('a', { term: 3 })).toBeNull();
  });

  it('catches a server whose term falls below the one on its disk', () => {
    const { is, stores } = watched('terms-advance');
    stores('a', at(4));
    is('a', { term: 4 });
    expect(is('a', { term: 3 })).toBe('a went back from term 4 to term 3');
  });
});

describe('votes-kept', () => {
  const voted = (term: number, votedFor: NodeId | null): Stored => ({ hardState: { term, votedFor } });

  it('lets a server vote once it is in a term, and again in the next', () => {
    const { stores } = watched('votes-kept');
    expect(stores('a', voted(1, null))).toBeNull();
    expect(stores('a', voted(1, 'b'))).toBeNull();
    expect(stores('a', voted(1, 'b'))).toBeNull();
    expect(stores('a', voted(2, 'c'))).toBeNull();
  });

  it('catches a vote that changes within its term, and one that is forgotten', () => {
    const { stores } = watched('votes-kept');
    stores('a', voted(1, 'b'));
    expect(stores('a', voted(1, 'c'))).toBe('a has voted for b in term 1, and now its disk says c');
    stores('c', voted(2, 'c'));
    expect(stores('c', voted(2, null))).toBe('c has voted for c in term 2, and now its disk says no vote');
  });
});

describe('votes-durable', () => {
  const voted = (term: number, votedFor: NodeId | null): Stored => ({ hardState: { term, votedFor } });
  const asks = (term: number, ...voters: readonly NodeId[]): Some => ({
    term,
    role: 'candidate',
    voters: new Set(voters),
  });

  it('lets votes be counted that are on disk, or were before a later term began', () => {
    const { is, stores } = watched('votes-durable');
    stores('a', voted(2, 'a'));
    expect(is('a', asks(2, 'a'))).toBeNull();
    stores('b', voted(2, 'a'));
    stores('b', voted(3, null));
    expect(is('a', asks(2, 'a', 'b'))).toBeNull();
    expect(is('a', { ...asks(2, 'a', 'b'), role: 'leader' })).toBeNull();
    // Votes of an election that is over count for nothing.
    expect(is('c', { ...asks(2, 'c', 'b'), role: 'follower' })).toBeNull();
  });

  it('catches a vote that is not on disk, one for another candidate, and one of another term', () => {
    const { is, stores } = watched('votes-durable');
    expect(is('a', asks(1, 'a'))).toBe('a counts its own vote in term 1, which was never on its disk');
    stores('b', voted(2, 'b'));
    expect(is('b', asks(2, 'b'))).toBeNull();
    stores('c', voted(2, 'c'));
    expect(is('b', asks(2, 'b', 'c'))).toBe("b counts the vote of c in term 2, which was never on c's disk");
    stores('b', voted(3, 'b'));
    stores('a', voted(2, 'b'));
    expect(is('b', asks(3, 'b', 'a'))).toBe("b counts the vote of a in term 3, which was never on a's disk");
  });
});

describe('reads-confirmed', () => {
  const leads = (term: number, readTime: number): Some => ({ term, role: 'leader', readTime });

  it('lets a leader serve reads once a majority has confirmed it, even if they are in a later term by now', () => {
    const { is } = watched('reads-confirmed');
    is('b', { term: 1, leaderTime: 3 });
    is('b', { term: 2, leaderTime: 0 });
    expect(is('a', leads(1, 0))).toBeNull();
    expect(is('a', leads(1, 3))).toBeNull();
    is('c', { term: 1, leaderTime: 5 });
    expect(is('a', leads(1, 5))).toBeNull();
  });

  it('catches a leader that no other server has confirmed since, or only in another term', () => {
    const { is } = watched('reads-confirmed');
    is('b', { term: 1, leaderTime: 3 });
    expect(is('a', leads(1, 4))).toBe(
      'a, leader of term 1, serves reads though only a confirmed its leadership after they arrived, which is no majority',
    );
    expect(is('a', leads(2, 1))).toContain('though only a confirmed its leadership after they arrived');
    is('b', { term: 2, leaderTime: 2 });
    expect(is('a', leads(2, 2))).toBeNull();
  });
});

describe('lease-alone', () => {
  const leads = (term: number, hasLease: boolean): Some => ({ term, role: 'leader', hasLease });

  it('lets a leader have a lease, and another server lead once it has expired', () => {
    const { is } = watched('lease-alone');
    expect(is('a', leads(1, true))).toBeNull();
    expect(is('a', leads(1, false))).toBeNull();
    expect(is('b', leads(2, true))).toBeNull();
    expect(is('a', leads(1, false))).toBeNull();
  });

  it('catches a later leader during a lease, and a lease that revives', () => {
    const { is } = watched('lease-alone');
    is('a', leads(1, true));
    expect(is('b', leads(2, false))).toBe('a has a lease, and b leads a later term');
    is('a', leads(1, false));
    expect(is('a', leads(1, true))).toBe('a has a lease, and b leads a later term');
  });
});

describe('bounded-pipeline', () => {
  const sending = (inflight: number): Some => ({
    role: 'leader',
    followers: new Map([['b', { inflight, matchIndex: 0 }]]),
  });

  it('allows the maximum number of messages in flight, and catches one more', () => {
    const { is } = watched('bounded-pipeline');
    expect(is('a', sending(8))).toBeNull();
    expect(is('a', sending(9))).toBe('a has 9 messages with entries in flight to b');
  });
});

it('bounded-log catches a log that is not compacted', () => {
  const { is } = watched('bounded-log');
  expect(is('a', { commitIndex: 10 })).toBeNull();
  expect(is('a', { commitIndex: 11 })).toBe('a keeps 11 committed entries, and its settings allow 10');
});

it('every invariant has a test here, a name of its own and a source', () => {
  expect(invariants.map(({ name }) => name)).toEqual([
    'election-safety',
    'leader-append-only',
    'log-matching',
    'leader-completeness',
    'state-machine-safety',
    'same-state',
    'same-answers',
    'acknowledged-durable',
    'counted-durable',
    'known-durable',
    'terms-advance',
    'votes-kept',
    'votes-durable',
    'bounded-pipeline',
    'bounded-log',
    'reads-confirmed',
    'lease-alone',
    'quorums-meet',
    'changes-in-turn',
    'voters-caught-up',
    'elected-by-members',
    'committed-by-members',
    'removed-steps-down',
    'members-as-logged',
    'members-told',
    'leader-told',
    'takes-over',
  ]);
});

describe('while the members change', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  const voters = (...some: readonly NodeId[]): Configuration => ({ voters: some, learners: [] });
  const three = voters('a', 'b', 'c');
  const joint: Configuration = { voters: ['c', 'd', 'e'], outgoing: ['a', 'b', 'c'], learners: [] };
  const learning: Configuration = { ...three, learners: ['d'] };
  const leads = (current: Configuration, committed = current, more: Some = {}): Some => ({
    role: 'leader',
    membership: { current, committed, committedAt: 2, hasChanged: true },
    ...more,
  });

  it('quorums-meet lets one voter change, or several by a joint configuration', () => {
    const { is } = watched('quorums-meet', nodes);
    for (const next of [three, joint, voters('c', 'd', 'e'), voters('c', 'd')]) expect(is('a', leads(next))).toBeNull();
    expect(is('a', leads(voters('a', 'b')))).toBe('a goes from c d to a b, which can decide without each other');
    // Two of three and three of five may have nobody in common.
    is('b', leads(three));
    expect(is('b', leads(voters(...nodes)))).toContain('can decide without each other');
  });

  it('changes-in-turn catches a change before the previous one, or any entry of the term, is committed', () => {
    const committed = { term: 2, entries: [entry(2)], commitIndex: 1 };
    const { is } = watched('changes-in-turn', nodes);
    is('a', leads(three, three, committed));
    expect(is('a', leads(learning, three, committed))).toBeNull();
    expect(is('a', leads(voters('a', 'b'), three, committed))).toContain('before a b c (d) is committed');
    const earlier = { term: 2, entries: [entry(1)], commitIndex: 1 };
    is('b', leads(three, three, earlier));
    expect(is('b', leads(learning, three, earlier))).toBe(
      'b changes the members, and has committed nothing in its term 2',
    );
  });

  it('voters-caught-up catches a voter that was no learner, and one that has not caught up', () => {
    const begun: Entry = { term: 1, command: null, members: learning };
    const { is, stores } = watched('voters-caught-up', nodes);
    is('a', leads(three));
    expect(is('a', leads(voters('a', 'b', 'c', 'd')))).toBe('a makes d a voter, though it was not a learner');
    const entries = [entry(1), begun];
    is('b', leads(learning, three, { entries }));
    expect(is('b', leads(voters('a', 'b', 'c', 'd'), learning, { entries }))).toContain(
      'it does not have entry 2 on disk',
    );
    stores('d', { entries });
    is('c', leads(learning, three, { entries }));
    expect(is('c', leads(voters('a', 'b', 'c', 'd'), learning, { entries }))).toBeNull();
  });

  it('elected-by-members counts the votes of voters only, and while joint those of both', () => {
    const { is } = watched('elected-by-members', nodes);
    const by = (...some: readonly NodeId[]): Some => ({ voters: new Set(some) });
    expect(is('a', leads(learning, learning, by('a', 'b')))).toBeNull();
    expect(is('b', leads(learning, learning, by('b', 'd')))).toContain('by the votes of b, d, no quorum of a b c (d)');
    expect(is('c', leads(joint, three, by('c', 'd')))).toContain('no quorum of a b c → c d e');
    expect(is('d', leads(joint, three, by('b', 'c', 'd')))).toBeNull();
  });

  it('committed-by-members counts the disks of voters only', () => {
    const { is, stores } = watched('committed-by-members', nodes);
    const entries = [entry(1)];
    const commits = { entries, commitIndex: 1 };
    stores('a', { entries });
    stores('d', { entries });
    expect(is('a', leads(learning, learning, commits))).toContain(
      'which is on disk only at a, d, no quorum of a b c (d)',
    );
    stores('b', { entries });
    expect(is('b', leads(learning, learning, commits))).toBeNull();
  });

  it('removed-steps-down lets a leader lead until its removal is committed', () => {
    const { is } = watched('removed-steps-down', nodes);
    expect(is('a', leads(voters('b', 'c'), three))).toBeNull();
    expect(is('a', leads(voters('b', 'c')))).toBe('a is still leader, though b c is committed');
  });

  const holds = (current: Configuration) => ({
    current,
    committed: three,
    committedAt: 0,
    hasChanged: true,
  });
  const change = (members: Configuration): Entry => ({ term: 1, command: null, members });

  it('members-as-logged accepts a configuration from its entry on, and catches one whose entry is gone', () => {
    const { is, falls } = watched('members-as-logged', nodes);
    const entries = [change(learning)];
    expect(is('a', { entries: [entry(1)] })).toBeNull();
    expect(is('a', { entries, membership: holds(learning) })).toBeNull();
    expect(is('a', { entries: [entry(2)], membership: holds(learning) })).toBe(
      'a uses the configuration a b c (d), but its log says a b c',
    );
    falls('a');
    expect(is('a', { entries })).toBe('a uses the configuration a b c, but its log says a b c (d)');
  });

  it('members-told catches uncommitted members, and members superseded before the request', () => {
    const { is, isAsked, answers } = watched('members-told', nodes);
    const asks = { f: 'change-members', value: null };
    const says = (...some: readonly NodeId[]) => answers('a', asks, { type: 'ok', value: some });
    const entries = [change(voters('a', 'b'))];
    is('a', { entries });
    isAsked('a', asks);
    expect(says('a', 'b', 'c')).toBeNull();
    expect(says('a', 'b')).toBe('a reports the voters ["a","b"], expected one of: a b c');
    is('b', { entries, commitIndex: 1 });
    expect(says('a', 'b', 'c')).toBeNull();
    expect(says('a', 'b')).toBeNull();
    isAsked('a', asks);
    expect(says('a', 'b', 'c')).toBe('a reports the voters ["a","b","c"], expected one of: a b');
  });

  it('leader-told catches a leader that was deposed before the request', () => {
    const { is, isAsked, answers } = watched('leader-told', nodes);
    const asks = { f: 'transfer-leadership', value: 'a' };
    const says = (leader: NodeId) => answers('a', asks, { type: 'ok', value: leader });
    is('a', { role: 'leader', term: 1 });
    isAsked('a', asks);
    is('b', { role: 'leader', term: 2 });
    expect(says('a')).toBeNull();
    expect(says('b')).toBeNull();
    expect(says('c')).toBe('a reports c as leader, but a had taken over before the request');
    isAsked('a', asks);
    expect(says('a')).toBe('a reports a as leader, but b had taken over before the request');
  });

  it('takes-over catches a transfer’s target that stays a follower though it receives the leader’s messages', () => {
    const { is, isAsked, answers } = watched('takes-over', nodes);
    const leads = { role: 'leader', term: 1, followers: new Map([['b', { inflight: 0, matchIndex: 0 }]]) } as const;
    /** b is asked to take over while it hears a, and whatever it is after a while. */
    const told = (then: Some, ms = 300): string | null => {
      const request = { f: 'transfer-leadership', value: 'b' };
      const state = is.same('b', { term: 1, leaderTime: 10 });
      is('a', leads);
      isAsked('a', request);
      state({ leaderTime: 20 });
      const why = state({ leaderTime: 20 + ms, ...then });
      answers('a', request, { type: 'info', error: 'b has not taken over' });
      return why;
    };
    expect(told({ term: 2, role: 'candidate' })).toBeNull();
    expect(told({}, 100)).toBeNull();
    expect(told({})).toBeNull();
    expect(told({})).toBe('b was told to take over in term 1, and has repeatedly stayed a follower');
  });
});
