/**
 * The user's own models and checkers: they are tried on altered results, and their slips don't blame the server.
 * @module-tag long
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isTrial, tryChecker } from '../../../src/runner/check/altered-results.ts';
import { clewAlone } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { testStore, writeStore } from './definitions.ts';

const folder = temporaryFolder('own-checks');
const short = [...'--cluster sim --seed 1 --time-limit 2 --faults none'.split(' '), '--store', folder];
const lenientCell = `cell({ model: { init: null, step: stepWith(null) } })`;

async function triedOn(fields: string) {
  const { exitCode, checks } = await testStore(folder, fields);
  const trial = checks.find(isTrial);
  expect(exitCode).toBe(trial?.status === 'not-checked' ? 2 : 0);
  return trial;
}

it('a model that rejects nothing leaves the test unknown, with a line of the history that it would have let change', async () => {
  const { exitCode, lines, runs } = await testStore(folder, `workloads: [${lenientCell}]`);
  const example =
    /^checker linearizable \(altered results\): it objected to no .* "read" of x in line (\d+) returns \d+ in place of/;
  expect([exitCode, lines]).toEqual([2, [expect.stringMatching(example)]]);
  const history = readFileSync(join(runs[0]?.directory ?? '', 'history.jsonl'), 'utf8').split('\n');
  const line = history[Number(example.exec(lines[0] ?? '')?.[1]) - 1];
  expect(JSON.parse(line ?? '')).toMatchObject({ type: 'invoke', f: 'read' });
});

it.each([
  ['a model', 'cell()'],
  ['a checker of an upper bound', `withFinalRead('increment', (updates, total) => total <= updates.length)`],
  ['a checker of a lower bound', `withFinalRead('increment', (_updates, total) => total >= 0)`],
  ['a checker of lost elements', `withFinalRead('add', (updates, all) => all.length >= updates.length)`],
  [
    'a checker that throws',
    `withFinalRead('increment', (updates, total) => { if (total > 1e6) throw new Error('no'); return true; })`,
  ],
  [
    'a checker of repeated results',
    `cell({
      operations: { take: update() },
      client: (node) => ({ take: () => ask(node, 'increment', 'x') }),
      generator: ({ call }) => repeat(call.take()),
      model: undefined,
      checkers: { distinct: (calls) => ({ valid: new Set(calls.map(({ output }) => output)).size === calls.length }) },
    })`,
  ],
  [
    'a checker of a quota',
    `cell({
      operations: { buy: update({ refusals: ['sold out'] }) },
      client: (node) => ({ async buy() { if ((await ask(node, 'increment', 'x')) % 4 === 0) throw new Refused('sold out'); } }),
      generator: ({ call }) => repeat(call.buy()),
      model: undefined,
      checkers: { limited: (calls) => ({ valid: calls.some(({ outcome }) => outcome === 'fail') }) },
    })`,
  ],
])('%s objects to some alteration', async (_what, workload) => {
  expect(await triedOn(`workloads: [${workload}]`)).toMatchObject({ status: 'passed' });
});

it.each([
  ['reads a field that does not exist', `(updates, total) => !(total.count < updates.length)`],
  ['only throws a TypeError at a wrong value', `(_updates, total) => (total < 0 ? null.count : true)`],
])('a checker that %s leaves the test unknown', async (_what, isRight) => {
  const tried = await triedOn(`workloads: [withFinalRead('increment', ${isRight})]`);
  expect(tried).toMatchObject({ status: 'not-checked', isRequired: true });
});

it('the checkers of a bundled workload are not tried, but those that a workload adds to them are', async () => {
  expect(await triedOn('')).toBeUndefined();
  const extension = `defineWorkload({ name: 'more', extends: 'register', checkers: { any: () => [] } })`;
  expect(await triedOn(`workloads: [${extension}]`)).toMatchObject({
    name: 'any (altered results)',
    status: 'not-checked',
  });
});

const noneAbsent = (ok: string) =>
  `{ name: 'none-absent', check: (history) => ({ valid: history.every(({ type, f, value }) => type !== '${ok}' || f !== 'read' || !(value < 0)) }) }`;

it.each([
  ['ok', 'passed'],
  ['OK', 'not-checked'],
])('a checker of the definition that looks for "%s" is tried, although the workload objects', async (ok, status) => {
  expect(await triedOn(`checkers: [${noneAbsent(ok)}]`)).toMatchObject({
    name: 'none-absent (altered results)',
    status,
  });
});

it('a checker that objects to nothing is not listed as passed, and can be waived by its name', async () => {
  const fields = `checkers: [${noneAbsent('OK')}]`;
  const { exitCode, checks } = await testStore(folder, fields, { requireChecks: ['-checker:none-absent'] });
  expect([exitCode, checks.filter(({ name }) => name.startsWith('none-absent'))]).toMatchObject([
    0,
    [{ status: 'not-checked' }],
  ]);
});

it('a checker of times is enough beside a checker of the data, but not alone', async () => {
  const checkers = `checkers: { fast: (calls) => ({ valid: calls.every(({ start, end }) => !(end - start > 10e9)) }) }`;
  const exitCodeOf = async (more: string) =>
    (await testStore(folder, `workloads: [cell({ ${checkers}, ${more} })]`)).exitCode;
  expect([await exitCodeOf(''), await exitCodeOf('model: undefined')]).toEqual([0, 2]);
});

it('a checker that states its own evidence is not tried', async () => {
  const timing = `{ name: 'fast', check: ({ length }) => ({ valid: true, passEvidence: { count: length, unit: 'event' } }) }`;
  expect(await triedOn(`checkers: [${timing}]`)).toBeUndefined();
});

const onNothing = `() => ({ valid: true, passEvidence: { count: 0, unit: 'timeout' } })`;

it.each([
  ['the definition', `checkers: [{ name: 'late', check: ${onNothing} }]`],
  ['a workload', `workloads: [cell({ checkers: { late: ${onNothing} } })]`],
  ['a workload, as an object', `workloads: [cell({ checkers: { late: { name: 'late', check: ${onNothing} } } })]`],
])('a pass on no observations leaves the test unknown, for a checker of %s', async (_whose, fields) => {
  const { exitCode, lines } = await testStore(folder, fields);
  expect([exitCode, lines]).toEqual([2, ['checker late: it had no timeout to judge']]);
});

it('a pass on no observations leaves the verdict on a history file unknown', async () => {
  const [checker, history] = [join(folder, 'late.mjs'), join(folder, 'late.jsonl')];
  writeFileSync(checker, `export const checker = { name: 'late', check: ${onNothing} };`);
  const events = ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'write', value: 1 }));
  writeFileSync(history, events.join('\n'));
  const { code, stdout } = await clewAlone(['check', history, '--checker', checker]);
  expect([code, stdout]).toEqual([2, expect.stringContaining('no timeout to judge')]);
});

it('a test whose calls have no results is unknown, since no checker can object to its data', async () => {
  const workload = `cell({
    operations: { write: update() },
    client: (node) => ({ write: cell().client(node).write }),
    generator: ({ call }) => repeat(call.write({ key: 'x', input: 1 })),
    model: undefined,
    checkers: { found: (calls) => ({ valid: calls.every(({ error }) => error !== 'no such key') }) },
  })`;
  expect(await triedOn(`workloads: [${workload}]`)).toMatchObject({ status: 'not-checked' });
});

it('no further history is tried once the time is up, and the line says so', () => {
  const lenient = { name: 'lenient', check: () => ({ valid: true }) };
  const histories = ['first', 'second'].map((change) => ({ change, history: [] }));
  expect(tryChecker(lenient, histories, 0)).toEqual({
    status: 'not-checked',
    isRequired: false,
    reason: 'it objected to no wrong history (1 tried before the time was up), such as one where first',
  });
  const repeats = histories.map((wrong) => ({ ...wrong, isRepeat: true as const }));
  expect(tryChecker(lenient, repeats, 0)).toMatchObject({ isRequired: true });
  expect(tryChecker(lenient, histories, Infinity)).toMatchObject({
    isRequired: true,
    reason: expect.stringContaining('(2 tried)') as unknown,
  });
});

it('the runs of a test try the checkers only until they have objected', async () => {
  const { checks } = await testStore(folder, 'workloads: [cell()]', { runs: 3, timeLimitS: 1 });
  expect(checks.filter(isTrial)).toHaveLength(1);
});

it('a stored run that is checked again tries the corrected model', async () => {
  const system = writeStore(folder, `workloads: [${lenientCell}]`);
  const { directory } = JSON.parse((await clewAlone(['test', system, ...short, '--json'])).stdout) as {
    directory: string;
  };
  const recheck = async () => (await clewAlone(['check', directory, '--system', system])).stdout;
  expect(await recheck()).toContain('linearizable (altered results)');
  writeFileSync(system, readFileSync(system, 'utf8').replace('stepWith(null)', 'stepWith(impossible)'));
  const output = await recheck();
  expect(output).toContain('VALID');
  expect(output).not.toMatch(/objected to no|operations? read/);
});

it('a model may be an instance of a class with private fields', async () => {
  const model = `new (class { #step = stepWith(impossible); get init() { return null; } step(...args) { return this.#step(...args); } })()`;
  const { valid, lines } = await testStore(folder, `workloads: [cell({ model: ${model} })]`);
  expect([valid, lines]).toEqual([true, []]);
});

it('a step that changes its state leaves each run without a verdict, also after the live check has used it', async () => {
  const model = `{
    init: new Map(),
    step: (state, { f, input, output, outcome }) =>
      f === 'write' ? state.set('x', input) : outcome !== 'ok' || output === (state.get('x') ?? null) ? state : impossible,
  }`;
  // A read comes first, which the changed initial state can't explain.
  const generator = `(options) => [options.call.read({ key: 'x' }), cell().generator(options)]`;
  const workload = `cell({ model: ${model}, generator: ${generator} })`;
  const { runs } = await testStore(folder, `workloads: [${workload}]`, { failFast: true, runs: 2, concurrency: 1 });
  const refused = {
    valid: 'unknown',
    reason: expect.stringContaining('changed the state that it was given') as unknown,
  };
  expect(runs).toMatchObject([refused, refused]);
});

it("a workload's client with the arguments of a definition's client is refused", async () => {
  const stderrOf = async (workload: string) =>
    (await clewAlone(['test', writeStore(folder, `workloads: [${workload}]`), ...short])).stderr;
  expect(await stderrOf('cell({ client: registerClient })')).toContain(
    `"write" of the workload's client takes 2 arguments, but Clew passes one object: write "write({ key, input })"`,
  );
  expect(await stderrOf('cell()')).not.toContain('warning');
});
