/** Outages under a fault and after the healing, nodes that fail some of their calls, and nodes that keep exiting. */

import { describe, expect, it } from 'vitest';
import { restartProbe, versionProbe } from '../../../../src/core/roles.ts';
import { progressVerdict } from '../../../../src/runner/check/service.ts';
import { nodes, scripted, type Call } from './scripted.ts';

const writes = ({ f }: Call): boolean => f === 'write';
const claims = ['majority-progress'];

describe('a majority that takes no update', () => {
  it.each<[string, object, number, string, RegExp | undefined]>([
    ['for less than it has promised', { claims, recoversWithinS: 10 }, 9, 'valid', undefined],
    ['for longer', { claims, recoversWithinS: 10 }, 12, 'invalid', undefined],
    ['for less than the default', { claims }, 9, 'valid', undefined],
    [
      'for longer than the default',
      { claims },
      20,
      'valid',
      /^While n1, n2 were .* for 20 s.* 10 s. Set "recoversWithinS"/,
    ],
    ['for three times as long', { claims }, 32, 'invalid', undefined],
    ['and claims nothing', { status: () => null }, 12, 'warning', undefined],
  ])('%s', (_, fields, lastsS, expected, warning) => {
    const script = scripted({ fields });
    script.until(2);
    script.kill('n3');
    script.until(2 + lastsS, writes);
    script.until(4 + lastsS);
    const verdict = script.majority?.verdict();
    expect(verdict?.valid === false ? 'invalid' : verdict?.warning === undefined ? 'valid' : 'warning').toBe(expected);
    expect(verdict?.isChecked).toBeUndefined();
    expect(script.slow.verdict()?.warning).toEqual(warning && expect.stringMatching(warning));
  });

  it('is not checked if the fault ends within the grace of a default, which scenarios wait for', () => {
    const script = scripted({ fields: { claims } });
    script.until(2);
    script.kill('n3');
    script.until(20, writes);
    expect(script.majority?.needsTime(script.nowMs())).toBe(true);
    expect(script.majority?.needsTime(38_000)).toBe(false);
    script.restart('n3');
    expect(script.majority?.verdict()).toMatchObject({ isChecked: false });
    expect(script.majority?.verdict().reason).toContain('in 18 s');
  });

  it.each([
    ['is starting', 27, 'valid', true],
    ['has started 12 s ago', 15, 'invalid', false],
  ])('while one of them %s', (_, statusS, expected, needsTime) => {
    const script = scripted({ fields: { claims, recoversWithinS: 10 } });
    for (const node of nodes) script.status(node);
    script.until(2);
    script.kill('n2');
    script.restart('n2');
    script.kill('n3');
    script.until(statusS, writes);
    script.status('n2');
    script.until(27, writes);
    expect(script.majority?.needsTime(script.nowMs())).toBe(needsTime);
    script.until(29);
    expect(script.majority?.verdict().valid).toBe(expected === 'valid');
  });

  it('needs no more time than it has promised', () => {
    const script = scripted({ fields: { claims, recoversWithinS: 10 } });
    script.until(2);
    script.kill('n3');
    script.until(8, writes);
    expect(script.majority?.needsTime(script.nowMs())).toBe(false);
  });
});

describe('after the healing', () => {
  const progress = { fromMs: 0, settleMs: 30_000, quorum: nodes };
  it.each<[string, object, object, number, RegExp | undefined]>([
    ['a test accepts 10 s', {}, {}, 9, undefined],
    [
      'a test warns of more',
      {},
      {},
      14,
      /^After the faults, no update succeeded for 14 s, and Clew expects at most 10 s/,
    ],
    ['a promise needs no warning', { recoversWithinS: 20 }, {}, 14, undefined],
    ['a campaign accepts 20 s', {}, { progress }, 19, undefined],
    ['a campaign warns of more', {}, { progress }, 24, /for 24 s, and Clew expects at most 20 s/],
  ])('%s', (_, fields, plan, lastsS, warning) => {
    const script = scripted({ fields, plan });
    script.until(2);
    script.blip();
    script.wait(0.1);
    script.nemesis('heal', {});
    script.until(2 + lastsS, writes);
    script.until(4 + lastsS);
    expect(script.slow.verdict()?.warning).toEqual(warning && expect.stringMatching(warning));
  });

  it.each([
    ['within', 40, 20, undefined],
    ['beyond', 8, 20, /no update succeeded for 12 s/],
    ['without', undefined, 20, /no update succeeded for 20 s/],
  ])('a start %s "startsWithinS" of servers that have no status', (_, startsWithinS, lastsS, warning) => {
    const script = scripted({ fields: { startsWithinS } });
    script.until(2);
    for (const node of nodes) script.kill(node);
    for (const node of nodes) script.restart(node);
    script.wait(0.1);
    script.nemesis('heal', {});
    script.until(2 + lastsS, () => true);
    script.until(4 + lastsS);
    expect(script.slow.verdict()?.warning).toEqual(warning && expect.stringMatching(warning));
  });

  it.each([
    ['begins again for a node that is starting', 27, undefined],
    ['fails if that node has been ready for long', 3, 'no-progress'],
  ])('the liveness phase %s', (_, statusS, failure) => {
    const script = scripted({ fields: { recoversWithinS: 10 }, plan: { progress: { ...progress, settleMs: 10_000 } } });
    script.status('n2');
    script.until(2);
    script.kill('n2');
    script.restart('n2');
    script.wait(0.1);
    script.nemesis('heal', {});
    script.until(statusS, writes);
    script.status('n2');
    script.until(28, writes);
    script.until(60);
    expect(script.progress?.failure(script.nowMs())?.kind).toBe(failure);
  });
});

describe('a node that fails some of its calls', () => {
  const failing =
    (every: number) =>
    ({ node, s }: Call): boolean =>
      node === 'n3' && (4 * s) % every === 0;
  const never = (): boolean => false;

  it.each<[string, (call: Call) => boolean, (call: Call) => boolean, readonly string[]]>([
    ['is asked again if they are half', never, failing(2), ['n3']],
    ['is not if they are few', never, failing(12), []],
    ['is not if it failed as many before the faults', failing(2), failing(2), []],
    ['is not if it has only recovered late', never, ({ node, s }) => node === 'n3' && s < 8, []],
  ])('%s', (_, before, after, expected) => {
    const script = scripted();
    script.until(5, before);
    expect(script.reliability.suspects(2)).toEqual([]);
    script.blip();
    script.until(11, after);
    expect(script.reliability.suspects(2).map(({ node }) => node)).toEqual(expected);
  });

  it.each([
    [2, undefined],
    [3, /^n3 keeps failing calls without a fault: 3 of 12 calls of "read" in new sessions, the last with: broken pipe/],
    [12, undefined],
  ])('gets a warning if a quarter of those fail, but not all (%i of 12)', (failures, warning) => {
    const script = scripted();
    script.until(5);
    script.blip();
    const errors = Array.from({ length: failures }, () => 'broken pipe');
    script.reliability.onSample({ node: 'n3', operation: 'read', calls: 12, errors });
    expect(script.reliability.verdict()?.warning).toEqual(warning && expect.stringMatching(warning));
  });
});

it.each([
  [3, 10, 'n2 keeps exiting with code 1; its last words: lost the quorum'],
  [2, 10, null],
  [3, 40, null],
])('%i exits that are %i s apart are described as %j', (exits, gapS, expected) => {
  const script = scripted();
  for (let i = 0; i < exits; i++) {
    script.wait(gapS);
    script.event('n2', 'start');
    script.event('n2', 'log', 'lost the quorum');
    script.event('n2', 'exit');
    script.event('n2', 'probe', restartProbe, 'code 1');
  }
  expect(script.restarts.describeExitLoop(script.nowMs())).toBe(expected);
});

it.each([
  [1000, false],
  [3000, undefined],
])('a crash at %i ms leaves the stall of a phase that began at 2 s with the verdict %s', (atMs, valid) => {
  const progress = { fromMs: 0, settleMs: 2000, quorum: nodes };
  const service = scripted({ fields: { recoversWithinS: 2 }, plan: { progress } });
  service.until(2);
  service.nemesis('heal', {});
  service.until(8, () => true);
  const watchers = { service, replication: { groups: [] }, failures: { crashes: [{ atMs }] } };
  const run = { plan: {}, watchers, time: { nowMs: service.nowMs }, abort: { atMs: () => Infinity } };
  const verdict = progressVerdict(run as never);
  expect(verdict?.isChecked === false ? undefined : verdict?.valid).toBe(valid);
});

it('only a change of version begins a phase of an upgrade', () => {
  const script = scripted({ fields: { upgrade: { run: () => ({ command: ['new'] }) } } });
  script.event('n1', 'probe', 'role', 'leader');
  expect(script.table.phase.name).toBe('old');
  script.event('n1', 'probe', versionProbe, 'new');
  expect(script.table.phase.name).toBe('mixed');
});

describe('the start of an outage', () => {
  /** The key k1 is locked at 5 s. From 20 s on, all updates go to `retried`, after one of k0 that fails too. */
  function retrying(retried: string) {
    const script = scripted({ fields: { recoversWithinS: 10 } });
    script.until(5);
    script.blip();
    script.until(20, ({ f, key }) => f === 'write' && key === 'k1');
    script.call('write', 'n1', retried, 'locked');
    script.wait(0.25);
    script.call('write', 'n1', 'k2');
    script.call('write', 'n1', 'k0', 'refused');
    while (script.nowMs() < 45_000) {
      script.wait(0.25);
      script.call('read', 'n1', 'k0');
      for (const node of nodes) script.call('write', node, retried, 'locked');
    }
    return script.operations.violation;
  }

  it('of one key is when that key stopped, and not when Clew began to retry it', () => {
    const violation = retrying('k1');
    expect(violation?.reason).toMatch(/^"write" is not served for the key k1: /);
    expect(violation?.outageStart).toEqual({ fromMs: 5000, toMs: 5750 });
  });

  it('is unknown for a key that never took an update', () => {
    expect(retrying('k9')).toMatchObject({ valid: false });
    expect(retrying('k9')?.outageStart).toBeUndefined();
  });
});
