/** What a cluster without faults owes, and for how long it may fail to serve that. */

import { describe, expect, it } from 'vitest';
import { nodes, scripted, type Call, type Script } from './scripted.ts';

type Refuses = (call: Call) => boolean;

/** The outcome at the end of a run: the reason of a violation or doubt, a warning, or `valid`. */
function outcome(script: Script): string {
  script.operations.check();
  script.operations.watchSuspects(script.nowMs, { isFinal: true }).isDecided();
  const verdict = script.operations.verdict();
  if (verdict === undefined) return 'undecided';
  if (verdict.valid !== true) return `${verdict.valid === false ? 'invalid' : 'unknown'}: ${verdict.reason}`;
  return verdict.warning ?? script.slow.verdict()?.warning ?? 'valid';
}

const atN3: Refuses = ({ node }) => node === 'n3';
const writesAtN3: Refuses = ({ node, f }) => node === 'n3' && f === 'write';
const writes: Refuses = ({ f }) => f === 'write';
const promised = { recoversWithinS: 10 };

describe('an outage that begins with a fault at 5 s', () => {
  it.each<[string, object, Refuses, number, RegExp]>([
    ['within twice the promise', promised, writesAtN3, 19, /^valid$/],
    ['beyond it', promised, writesAtN3, 21, /^invalid: "write" is not served at n3: 8\d calls in a row failed in 20 s/],
    ['of a node', promised, atN3, 21, /^invalid: no call is served at n3/],
    ['of an operation', promised, writes, 21, /^invalid: "write" is not served: /],
    ['of everything', promised, () => true, 21, /^invalid: (no call is served|the key k\d can't be read):/],
    ['of a key', promised, ({ f, key }) => f === 'read' && key === 'k1', 23, /^invalid: the key k1 can't be read/],
    ['within the default', {}, writesAtN3, 34, /^valid$/],
    [
      'beyond the default',
      {},
      writesAtN3,
      50,
      /^Without a fault, "write" was not served at n3 for 50 s.* 35 s.*"recoversWithinS"/,
    ],
    [
      'of a key, beyond the default',
      {},
      ({ f, key }) => f === 'read' && key === 'k1',
      50,
      /the key k1 couldn't be read for 5\d s/,
    ],
    ['just within three times the default', {}, writesAtN3, 104, /was not served at n3 for 1 min 44 s/],
    ['beyond that', {}, writesAtN3, 106, /^invalid: "write" is not served at n3/],
    ['within the time to settle', { ...promised, settlesWithinS: 40 }, writesAtN3, 39, /^valid$/],
    ['beyond a stated time to settle', { settlesWithinS: 40 }, writesAtN3, 41, /^invalid/],
    ['of a declared standby', { ...promised, everyNodeRecovers: false }, atN3, 30, /^valid$/],
    ['under a share of successes', { ...promised, availability: () => 0.5 }, atN3, 30, /^undecided$/],
  ])('%s', (_, fields, refuses, lastsS, expected) => {
    const script = scripted({ fields });
    script.standbys.learn(nodes);
    script.until(5);
    script.blip();
    script.until(5 + lastsS, refuses);
    script.until(7 + lastsS);
    expect(outcome(script)).toMatch(expected);
  });
});

describe('a node that stops taking updates', () => {
  const primary: Refuses = ({ node, f }) => node !== 'n1' && f === 'write';
  it.each<[string, readonly string[] | null, object, Refuses, Refuses, RegExp]>([
    [
      'had taken them beside another',
      ['n1', 'n3'],
      {},
      () => false,
      writesAtN3,
      /^invalid: "write" is not served at n3/,
    ],
    [
      'was the only one that took them',
      ['n1'],
      {},
      ({ node, f }) => node !== 'n1' && f === 'write',
      ({ node, f }) => node !== 'n3' && f === 'write',
      /^valid$/,
    ],
    [
      'took them when only one other did',
      ['n1'],
      {},
      () => false,
      writesAtN3,
      /at n3.*may be a standby.*everyNodeUpdates/,
    ],
    ['never took any, beside two that do', ['n1', 'n2'], {}, writesAtN3, writesAtN3, /may be a standby/],
    ['is a replica', ['n1'], {}, primary, primary, /^valid$/],
    ['is a replica, and has to serve', ['n1'], { everyNodeRecovers: true }, primary, primary, /^valid$/],
    [
      'is a replica, and has to update',
      ['n1'],
      { everyNodeUpdates: true },
      primary,
      primary,
      /^invalid: "write" is not served at n2/,
    ],
    [
      'stops reading too',
      ['n1'],
      {},
      primary,
      (call) => primary(call) || atN3(call),
      /at n3.*true makes it a violation/,
    ],
    [
      'stops reading too, and has to serve',
      ['n1'],
      { everyNodeRecovers: true },
      primary,
      atN3,
      /^invalid: no call is served at n3/,
    ],
    ['was not asked, and took nine in ten', null, {}, () => false, writesAtN3, /^invalid/],
    [
      'was not asked, and each node took half',
      null,
      {},
      ({ f, s }) => f === 'write' && s % 1 < 0.5,
      (call) => writesAtN3(call) || (call.f === 'write' && call.s % 1 < 0.5),
      /may be a standby/,
    ],
  ])('and %s', (_, writers, fields, before, after, expected) => {
    const script = scripted({ fields: { ...promised, ...fields } });
    if (writers !== null) script.standbys.learn(writers);
    script.until(5, before);
    script.wait(0.01);
    script.blip();
    script.until(30, after);
    expect(outcome(script)).toMatch(expected);
  });

  it.each<[string, object, RegExp]>([
    ['names its roles', { course: { kind: 'listed', rolesWithoutStandbys: [''] } }, /^invalid/],
    ['names none', { course: { kind: 'listed', rolesWithoutStandbys: [] } }, /standby/],
    ['lacks the field', { course: { kind: 'listed' } }, /standby/],
  ])('in a shrunk list that %s', (_, plan, expected) => {
    const script = scripted({ fields: promised, plan });
    script.until(0.5);
    script.blip();
    script.until(25, (call) => writesAtN3(call) || (call.f === 'write' && call.s % 1 < 0.5));
    expect(outcome(script)).toMatch(expected);
  });
});

describe('a restarted node that refuses calls for 40 s', () => {
  it.each<[string, object, number | null, RegExp]>([
    ['until its first status', {}, 45, /^valid$/],
    ['and has reported a status 15 s before', {}, 30, /^valid$/],
    ['and has reported a status at once', {}, 5, /^invalid: no call is served at n3/],
    ['and has no status', {}, null, /^valid$/],
    ['and has promised to start sooner', { startsWithinS: 10 }, null, /^invalid/],
    ['and has promised no more', { startsWithinS: 25 }, null, /^valid$/],
  ])('%s', (_, fields, statusS, expected) => {
    const script = scripted({ fields: { ...promised, ...fields } });
    if (statusS !== null) script.status('n3');
    script.until(4);
    script.kill('n3');
    script.until(5);
    script.restart('n3');
    script.until(statusS ?? 5, atN3);
    if (statusS !== null) script.status('n3');
    script.until(45, atN3);
    script.until(47);
    expect(outcome(script)).toMatch(expected);
  });

  it('gets a warning if it needs more than the default to start', () => {
    const script = scripted({ fields: promised });
    script.status('n3');
    script.until(4);
    script.kill('n3');
    script.wait(0.01);
    script.restart('n3');
    script.until(84, atN3);
    script.status('n3');
    script.until(86);
    expect(outcome(script)).toMatch(/^n3 was starting for 80 s, and Clew expects at most 60 s. Set "startsWithinS"/);
  });
});

it.each([
  [0, /^undecided$/],
  [100, /^invalid: "read" is not served at n3/],
])('a replica that refuses moving sessions is judged by a new one (process %i)', (process, expected) => {
  const script = scripted({ fields: promised, workload: { hasMovingSessions: true } });
  const readsAtN3: Refuses = ({ f, node }) => f === 'read' && node === 'n3';
  script.until(5);
  script.blip();
  script.until(30, readsAtN3);
  script.call('read', 'n3', 'k0', 'behind', process);
  expect(outcome(script)).toMatch(expected);
});

it('an operation that has never worked leaves the run without a verdict', () => {
  const script = scripted({ fields: promised });
  script.until(1, writes);
  const { isDecided } = script.operations.watchSuspects(script.nowMs, { isFinal: true });
  expect(isDecided()).toBe(false);
  script.until(22, writes);
  expect(isDecided()).toBe(true);
  expect(outcome(script)).toMatch(/^unknown: "write" is not/);
});

it('the reason names the key to which all failed updates went', () => {
  const script = scripted({ fields: promised });
  script.until(5);
  script.blip();
  for (let s = 6; s < 28; s++) {
    script.call('write', 'n1', 'k7');
    script.call('read', 'n3', 'k7');
    script.call('write', 'n3', 'k7', 'locked');
    script.wait(1);
  }
  expect(outcome(script)).toMatch(/^invalid: "write" is not served at n3 for the key k7/);
  expect([...script.table.failedKeys].map(([node, keys]) => [node, ...keys].join())).toEqual(['n1', 'n2', 'n3,k7']);
});

describe('the rows that the ending retries', () => {
  const open = (script: Script, options: object): readonly string[] =>
    script.operations
      .watchSuspects(script.nowMs, options)
      .open()
      .map(({ scope }) => `${scope.operation ?? 'any'}${scope.node === undefined ? '' : ` at ${scope.node}`}`);
  const asking = { isAsking: true };

  it.each<[string, object, Refuses, readonly string[]]>([
    ['are none if all is served', asking, () => false, []],
    ['include one that has failed once', asking, (call) => writesAtN3(call) && call.s > 6.9, ['write', 'write at n3']],
    ['need five failures if only the load can retry', {}, (call) => writesAtN3(call) && call.s > 6.1, []],
    ['have those after five', {}, (call) => writesAtN3(call) && call.s > 5.9, ['write at n3']],
    [
      'leave out a short outage between scenarios',
      { ...asking, failingMs: 1500 },
      (call) => writesAtN3(call) && call.s > 6,
      [],
    ],
    ['include a longer one', { ...asking, failingMs: 1500 }, writesAtN3, ['write at n3']],
    ['keep to the named operations', { ...asking, operations: ['read'] }, writesAtN3, []],
  ])('%s', (_, options, refuses, expected) => {
    const script = scripted({ fields: promised });
    script.standbys.learn(nodes);
    script.until(5);
    script.blip();
    script.until(7, refuses);
    expect(open(script, options)).toEqual(expected);
  });

  it.each([
    [nodes, ['write', 'write at n1', 'write at n2', 'read at n2', 'write at n3', 'read at n3']],
    [['n1'], ['write']],
  ])('include what is owed and has had no call since the faults, with the writers %j', (writers, expected) => {
    const script = scripted({ fields: promised });
    script.standbys.learn(writers);
    script.until(5);
    script.wait(1);
    script.blip();
    script.call('read', 'n1', 'k0');
    expect(open(script, asking).toSorted()).toEqual(expected.toSorted());
  });

  it('leave out a witness, which gets its warning without a wait', () => {
    const script = scripted({ fields: promised });
    script.standbys.learn(['n1', 'n2']);
    script.until(3, atN3);
    script.call('write', 'n1', 'k0');
    script.call('read', 'n1', 'k0');
    const { isDecided } = script.operations.watchSuspects(script.nowMs, { ...asking, isFinal: true });
    expect(isDecided()).toBe(true);
    expect(script.operations.verdict()?.warning).toMatch(/^no call is served at n3: .* since the start/);
  });

  it('are given up after twice the limit, and are then not checked', () => {
    const script = scripted({ fields: promised });
    script.until(5);
    script.call('write', 'n3', 'k0', 'busy');
    const { isDecided } = script.operations.watchSuspects(script.nowMs, { ...asking, isFinal: true });
    script.wait(39);
    expect(isDecided()).toBe(false);
    script.wait(2);
    expect(isDecided()).toBe(true);
    expect(script.operations.verdict()).toMatchObject({ isChecked: false });
  });
});

it.each<[string, Refuses, readonly string[] | null]>([
  ['the new primary', ({ node }) => node !== 'n2', ['n2']],
  ['all nodes while none serves', () => true, null],
])('the final reads go to %s', (_, refuses, expected) => {
  const script = scripted();
  script.until(2, ({ node }) => node !== 'n1');
  script.blip();
  script.until(4, refuses);
  expect(script.standbys.nodesServing('read', 2100)).toEqual(expected);
});

it.each<[string, Refuses, Refuses, readonly string[] | null]>([
  ['the only node that has ever served', ({ node }) => node !== 'n1', ({ node }) => node !== 'n1', ['n1']],
  ['all nodes if another has served once', ({ node }) => node !== 'n2', ({ node }) => node !== 'n1', null],
])('after a fault at the very start, the final reads go to %s', (_, refusesFirst, refusesLater, expected) => {
  const script = scripted();
  script.blip();
  script.until(2, refusesFirst);
  script.until(4, refusesLater);
  expect(script.standbys.nodesServing('read', 2100)).toEqual(expected);
});
