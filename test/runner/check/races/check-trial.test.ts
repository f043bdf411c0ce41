/** The verdicts on small histories of a counter, whose sequential runs are computed. */

import { expect, it } from 'vitest';
import type { Json, Operation } from '../../../../src/history/operation.ts';
import { trialsIn, type Response, type Trial, type TrialCall } from '../../../../src/runner/check/races/calls.ts';
import { classOfViolation } from '../../../../src/runner/check/races/findings.ts';
import { checkTrial } from '../../../../src/runner/check/races/check-trial.ts';
import type { Reference } from '../../../../src/runner/check/races/reference.ts';
import type { AnyOperation, AnyPromises } from '../../../../src/definitions/operations/promises.ts';
import type { ServerSystem } from '../../../../src/definitions/server.ts';

function execute(order: readonly TrialCall[]) {
  let sum = 0;
  const responses = order.map(({ f }): Response => ({
    kind: 'result',
    value: f === 'add' ? ++sum : sum,
    isRead: f === 'read',
  }));
  return Promise.resolve({ key: 'trial1', responses });
}

/** `a:add` invokes, `a=1` returns, `a=409` is refused, `a=500` fails, `a=?` gets no response, `!` begins a fault, `.` ends it. */
function historyOf(text: string): readonly Operation[] {
  const names = new Map<string, string>();
  return text
    .replace('!', '! !!')
    .replace('.', '. ..')
    .split(' ')
    .map((word, index): Operation => {
      const [name = '', rest = ''] = word.split(/[:=]/);
      const common = { index, time: index * 1e6, process: name.charCodeAt(0), key: 'trial1' };
      if (/^[!.]/.test(word)) {
        const f = word.startsWith('!') ? 'start-kill' : 'stop-kill';
        return { ...common, process: 'nemesis', type: word.length === 1 ? 'invoke' : 'info', f, value: null };
      }
      if (word.includes(':')) names.set(name, rest);
      const f = names.get(name) ?? '';
      if (word.includes(':')) return { ...common, type: 'invoke', f, value: { n: index + 1, args: [], user: 'user1' } };
      if (rest === '?' || rest === '500') return { ...common, type: 'info', f, value: null, error: `n1: ${rest}` };
      const value: Json =
        Number(rest) >= 400 ? { refused: Number(rest) } : { answer: Number(rest), isRead: f === 'read' };
      return { ...common, type: 'ok', f, value };
    });
}

const trialOf = (text: string): Trial => trialsIn(historyOf(text), { hasObjects: false })[0] as Trial;
const verdictOf = (text: string, add: Partial<AnyOperation> = {}) => judged(trialOf(text), add, execute);

async function judged(trial: Trial, add: Partial<AnyOperation>, sequential: typeof execute): Promise<string> {
  const promises = { operations: { add, read: {} } } as unknown as AnyPromises;
  const reference = { startsFresh: true, execute: sequential } as unknown as Reference;
  const verdict = await checkTrial(
    trial,
    { promises, reference, noise: { rules: new Map(), used: new Map() } },
    {} as ServerSystem,
  );
  return verdict.kind === 'failed' ? classOfViolation(verdict.violation) : verdict.kind;
}

it.each([
  ['a:add b:add a=2 b=1 c:read c=2', 'passed'],
  ['a:add b:add a=1 b=1 c:read c=1', 'races: wrong state (add)'],
  ['a:add b:add a=2 b=2 c:read c=2', 'races: wrong response (add)'],
  ['a:add b:add a=1 b=409 c:read c=1', 'passed'],
  ['a:add b:add a=1 b=400 c:read c=1', 'races: wrong response (add)'],
  ['a:add b:add a=1 b=500 c:read c=1', 'races: server error (add)'],
  ['a:add b:read a=1 b=7 c:read c=1', 'races: inconsistent read (read)'],
  ['a:add ! a=? b:read b=0 c:read c=1', 'passed'],
  ['a:add ! a=500 b:read b=1', 'passed'],
  ['a:add ! a=400 b:read b=0', 'passed'],
  ['a:add ! a=400 b:read b=1', 'atomicity: refused but done (add)'],
  ['c:add c=5 a:add b:add a=6 b=7', 'undecided'],
])('%s: %s', async (history, verdict) => {
  expect(await verdictOf(history)).toBe(verdict);
});

it('a call that was repeated under a fault fails, unless its operation may happen again', async () => {
  const history = 'a:add ! a=2 b:read b=2';
  expect(await verdictOf(history)).toMatch(/^atomicity: wrong/);
  expect(await verdictOf(history, { mayHappenAgain: true })).toBe('passed');
});

it('a guess that a result is an error is reported, and "isError" replaces it', async () => {
  const trial = trialOf('a:add ! a=1 . b:read b=0');
  const judge = (value: Json, isError?: AnyPromises['isError']) => {
    const calls = trial.calls.map((call): TrialCall =>
      call.f === 'add' ? { ...call, response: { kind: 'result', value, isRead: false } } : call,
    );
    const promises = { operations: { add: {}, read: {} }, isError } as unknown as AnyPromises;
    const reference = { startsFresh: true, execute } as unknown as Reference;
    return checkTrial(
      { ...trial, calls },
      { promises, reference, noise: { rules: new Map(), used: new Map() } },
      {} as ServerSystem,
    );
  };
  expect(await judge('Danger zone')).toMatchObject({ kind: 'passed', excused: 'add' });
  expect(await judge('Danger zone', () => false)).toMatchObject({ kind: 'failed' });
  expect(await judge('Fehler')).toMatchObject({ kind: 'failed' });
  expect(await judge('Fehler', (result) => result === 'Fehler')).toEqual({
    kind: 'passed',
    witness: expect.anything() as unknown,
  });
});

/** Judges a site that shows each number as a page. `failure` is its response for the number 99. */
async function verdictOfSite(text: string, failure: Json, usesFirst = false): Promise<string> {
  const asPage = (response: Response): Response =>
    response.kind === 'result'
      ? {
          ...response,
          value: response.value === 99 ? failure : { status: 200, body: `<p>Sum: ${Number(response.value)}</p>` },
        }
      : response;
  const trial = trialOf(text);
  const calls = trial.calls.map((call, i) => ({
    ...call,
    response: asPage(call.response),
    args: usesFirst && i > 0 ? [{ $resultOf: 'add', part: 'id', n: 1 }] : [],
  }));
  return judged({ ...trial, calls }, {}, async (order) => {
    const { key, responses } = await execute(order);
    return { key, responses: responses.map(asPage) };
  });
}

const errorPage = { status: 200, body: '<p class="error">Bitte später</p>' };

it.each<Json>([
  errorPage,
  { status: 200, body: '<p>Bitte später</p>' },
  { status: 302, location: '/oops' },
  { status: 200, body: { data: null, errors: [{ message: 'no connection' }] } },
  { success: false },
])('during a fault, %j means that the call was done once or not at all', async (failure) => {
  expect(await verdictOfSite('a:add ! a=99 b:read b=0', failure)).toBe('passed');
  expect(await verdictOfSite('a:add ! a=99 b:read b=1', failure)).toBe('passed');
  expect(await verdictOfSite('a:add b:add a=1 b=99 c:read c=2', failure)).toBe('races: wrong response (add)');
});

it('a call that uses the result of an error page is not compared', async () => {
  expect(await verdictOfSite('a:add ! a=99 . b:read b=7', errorPage, true)).toBe('passed');
});

it('the pages after a fault still show a call that was lost or done twice', async () => {
  expect(await verdictOfSite('a:add ! a=1 . b:read b=0', errorPage)).toBe('atomicity: wrong state (add)');
  expect(await verdictOfSite('a:add ! a=99 . b:read b=2', errorPage)).toBe('atomicity: wrong state (add)');
  expect(await verdictOfSite('a:add ! a=1 . b:read b=99 c:read c=1', errorPage)).toBe('passed');
});

it.each([
  ['Server Error (500)', 'passed'],
  ['Error log', 'atomicity: wrong state (read)'],
])('after a fault, two different pages with the heading "%s": %s', async (heading, verdict) => {
  const page = (text: string): Response => ({ kind: 'result', value: `<h1>${heading}</h1> ${text}`, isRead: true });
  const trial = trialOf('! . a:read a=0');
  const calls = trial.calls.map((call) => ({ ...call, response: page('no database') }));
  const sequential = () => Promise.resolve({ key: 'trial1', responses: [page('no such link')] });
  expect(await judged({ ...trial, calls }, {}, sequential)).toBe(verdict);
});
