import { describe, expect, it } from 'vitest';
import type { Call } from '../../checkers/server-errors.ts';
import { callsBeforeFaults, slowdown, unexpectedErrors, type RealMachine } from '../../checkers/without-faults.ts';
import { random } from '../../src/core/random.ts';
import type { Json, Operation } from '../../src/history/operation.ts';
import { compactOf } from '../../src/history/compact-history.ts';

type Response = (atS: number) => { readonly ms?: number; readonly error?: string; readonly value?: Json };

/** Ten calls a second. */
const timedCalls = (respond: Response, seconds = 30): readonly Call[] =>
  Array.from({ length: 10 * seconds }, (_, i) => {
    const { ms = 2, error, value = null } = respond(i / 10);
    const invocation = { index: 2 * i, process: i, type: 'invoke', f: 'read', value: null, time: i * 1e8 } as const;
    const outcome = error === undefined ? ({ type: 'ok' } as const) : ({ type: 'fail', error } as const);
    return { invocation, completion: { ...invocation, ...outcome, index: 2 * i + 1, value, time: i * 1e8 + ms * 1e6 } };
  });

const eventsOf = (calls: readonly Call[]) => calls.flatMap(({ invocation, completion }) => [invocation, completion]);
const callsOf = (respond: Response, seconds?: number) =>
  callsBeforeFaults(compactOf(eventsOf(timedCalls(respond, seconds))), Infinity);

const starved = (fromS: number, toS: number): RealMachine => ({
  starvedNs: (fromNs, toNs) => Math.max(0, Math.min(toNs, toS * 1e9) - Math.max(fromNs, fromS * 1e9)),
  recoveryNs: 5e9,
});
const idle = starved(0, 0);

describe('unexpected errors', () => {
  const isUnexpected = ({ error }: Operation): boolean => error !== undefined && error !== 'refused';
  const at =
    (when: number, error: string): Response =>
    (s) =>
      s === when ? { error } : {};

  it.each<[string, boolean | 'unknown', Response, RealMachine]>([
    ['one error', false, at(10, 'internal'), idle],
    ['a refusal', true, at(10, 'refused'), idle],
    ['errors while the node starts', true, (s) => (s < 3 ? { error: 'no leader' } : {}), null],
    ['a call that waits too long', true, at(10, 'n1: no answer within 5000 ms'), null],
    ['an error soon after starvation', true, at(10, 'no leader'), starved(6, 8)],
    ['an error long after starvation', false, at(20, 'no leader'), starved(6, 8)],
    ['a machine that is always starved', 'unknown', at(10, 'no leader'), starved(0, 40)],
    [
      'errors after a timeout on a real machine',
      true,
      (s) => (s >= 10 && s < 13 ? { error: 'e', ms: s === 10 ? 900 : 1 } : {}),
      idle,
    ],
  ])('the verdict on %s is %s', (_name, valid, respond, machine) => {
    expect(unexpectedErrors(callsOf(respond), isUnexpected, machine).valid).toBe(valid);
  });

  it.each([
    ['never succeeds', false, 'no such table', Infinity],
    ['always refuses', true, 'refused', Infinity],
    ['first succeeds during the faults', true, 'starting', 25],
  ])('the verdict with one node that %s is %s', (_name, valid, error, startS) => {
    const calls = timedCalls((s) => (Number.isInteger(s) && s < startS ? { error } : {})).map((call, i) => ({
      ...call,
      invocation: { ...call.invocation, node: i % 10 === 0 ? 'n2' : 'n1' },
    }));
    const early = callsBeforeFaults(compactOf(eventsOf(calls)), 20e9);
    expect(unexpectedErrors(early, isUnexpected, idle).valid).toBe(valid);
  });
});

describe('a slowdown', () => {
  it.each<[string, boolean | 'unknown', Response, RealMachine]>([
    ['steady growth', false, (s) => ({ ms: 40 * s }), idle],
    ['growth in the second half', false, (s) => ({ ms: Math.max(2, 100 * (s - 15)) }), idle],
    ['growth on a starved machine', 'unknown', (s) => ({ ms: 40 * s }), starved(20, 30)],
    ['one jump', true, (s) => ({ ms: s < 15 ? 2 : 900 }), idle],
    ['growth that recovers', true, (s) => ({ ms: s < 25 ? 400 * s : 7000 }), idle],
    ['growth by a few milliseconds', true, (s) => ({ ms: s }), idle],
    ['responses that grow as well', true, (s) => ({ ms: 40 * s, value: 'x'.repeat(100 * s) }), idle],
  ])('the verdict on %s is %s', (_name, valid, respond, machine) => {
    expect(slowdown(callsOf(respond), machine).valid).toBe(valid);
  });

  it('is not checked in a few seconds', () => {
    expect(
      slowdown(
        callsOf((s) => ({ ms: 400 * s }), 5),
        null,
      ).isChecked,
    ).toBe(false);
  });

  it('is not found in random waits for a lock', () => {
    for (let seed = 0; seed < 300; seed++) {
      const draw = random(seed, 'waits');
      expect(
        slowdown(
          callsOf(() => ({ ms: 4000 ** draw.next() }), 10),
          null,
        ).valid,
      ).toBe(true);
    }
  });
});

it('calls count only until the first fault or crash', () => {
  const fault = { index: 600, process: 'nemesis', type: 'invoke', f: 'start-kill', value: null, time: 2e9 } as const;
  const history = compactOf([...eventsOf(timedCalls(() => ({}))), fault]);
  expect([Infinity, 1e9].map((crashNs) => callsBeforeFaults(history, crashNs).rows.length)).toEqual([20, 10]);
});
