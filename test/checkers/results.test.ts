/** What refusals, counts, 64-bit integers and fractions mean to the models and checkers. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkLinearizable, linearizable } from '../../checkers/linearizability/linearizable.ts';
import { streaming } from '../../checkers/linearizability/streaming.ts';
import { models } from '../../checkers/models/index.ts';
import { impossible, withInit, type Model } from '../../checkers/models/model.ts';
import { checkSpectrum, consistency, promising } from '../../checkers/spectrum/spectrum.ts';
import type { Valid } from '../../checkers/verdict.ts';
import { ofConsistency } from '../../src/cli/check/of-consistency.ts';
import { ofData } from '../../src/cli/check/of-data.ts';
import { ofModel } from '../../src/cli/check/of-model.ts';
import type { Question } from '../../src/cli/check/question.ts';
import { jsonText, type Json } from '../../src/core/json.ts';
import { random } from '../../src/core/random.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { pairs, type Pair } from '../../src/history/pairs.ts';
import { readColumns, type ReadColumnsOptions } from '../../src/history/read-columns.ts';
import { dataChecker } from '../../src/workloads/index.ts';
import { history, type Line } from './build.ts';
import { historyOf, large, verdictOf, type Call, type Subject } from './results.ts';
import { corpusTest } from '../corpus.ts';
import { verdictOn } from '../history/verdict-on.ts';

const read = (value: Json): Call => ['read', null, value];

// prettier-ignore
test.each<[Subject, string, Valid, readonly Call[]]>([
  ['--model register', 'a refused swap of the right value', false, [['write', 3], ['cas', [3, 4], false]]],
  ['--model register', 'counts of swapped rows', true, [['write', 3], ['cas', [5, 6], 0], ['cas', [3, 4], 1], read(4)]],
  ['--model register', 'a 0 that may be the old value', 'unknown', [['write', 0], ['cas', [0, 4], 0], read(4)]],
  ['--model register', 'swaps that return the new value', true, [['write', 3], ['cas', [3, 4], 4], ['cas', [4, 0], 0], read(0)]],
  ['--model set', 'counts that equal their elements', false, [['add', 3, 1], ['add', 1, 1], ['add', 1, 1]]],
  ['--model set', 'repeated elements', true, [['add', 3], ['add', 0], ['add', 1], ['add', 1], read([0, 1, 3])]],
  ['--model set', 'the status 0', 'unknown', [['add', 3, 0], read([3])]],
  ['--model fifo-queue', 'false as an element', true, [['enqueue', false], ['dequeue', null, false], ['dequeue', null]]],
  ['--model mutex', 'a strange result after a refusal', 'unknown', [['lock', null], ['lock', null, false], ['lock', null, 'busy']]],
  ['--model fenced-lock', 'a large token that prints like a double', true, [['lock', null, 445566778899001099n], ['unlock', null], ['lock', null, 445566778899001100]]],
  ['--model counter', 'a sum that passes 2^53', true, [['add', 2 ** 53 - 1], ['add', 2], read(2n ** 53n + 1n)]],
  ['--checker counter', 'a sum that passes 2^53', 'unknown', [['add', 2 ** 53 - 1], ['add', 2], read(2n ** 53n + 1n)]],
  ['--checker counter', 'fractions', true, [['add', 0.1], ['add', 0.2], read(0.3)]],
  ['--checker pn-counter', 'fractions', true, [['add', 0.1], ['add', 0.2], read(0.3)]],
  ['--checker pn-counter', 'a wrong fraction', false, [['add', 0.1], ['add', 0.2], read(0.300001)]],
  ['--checker counter', 'a returned sum', 'unknown', [['add-and-get', 3, 9], read(3)]],
  ['--checker bank', 'a lost cent in billions', false, [read([5e9, 0.02]), read([5e9, 0.01])]],
  ['--checker bank', 'large balances', true, [read([large, 1]), read([large - 1n, 2])]],
  ['--checker bank', 'a loss from large balances', false, [read([large, 1]), read([large - 1n, 1])]],
  ['--checker holders', 'a large token that goes back', false, [['acquire', null, large], ['release', null], ['acquire', null, large - 1n]]],
  ['--checker holders', 'a release with an old token', false, [['acquire', null, 3], ['acquire', null, 4], ['release', 3, true]]],
  ['--checker holders', 'a refused release with an old token', true, [['acquire', null, 3], ['acquire', null, 4], ['release', 3, false]]],
  ['--checker total-queue', 'a full and an empty queue', true, [['enqueue', 3], ['enqueue', 4, false], ['dequeue', null, 3], ['dequeue', null, false]]],
  ['--checker set', 'a membership test', 'unknown', [['add', 3], ['contains', 3, false], read([3])]],
  ['--checker unique-ids', 'two refusals', true, [['generate', null, 3], ['generate', null, false], ['generate', null, false]]],
  ['--checker kafka', 'a large offset', 'unknown', [['send', [['send', 'p', 3]], [['send', 'p', [large, 3]]]], ['poll', [['poll']], [['poll', { p: [[large, 3]] }]]]]],
  ['--checker all-or-compensated', 'fractions', true, [read({ a: { left: 0.3, taken: {} } }), ['saga', { saga: 's', steps: [['a', 0.1]] }], read({ a: { left: 0.2, taken: { 's/0': 0.1 } } })]],
])('%s judges %s as %s', (subject, _what, valid, calls) => {
  expect(verdictOf(subject, calls)).toMatchObject({ valid });
});

test.each(['fifo-queue', 'unordered-queue', 'priority-queue'] as const)(
  '%s knows refusals from any initial state',
  (name) => {
    const calls: readonly Call[] = [['enqueue', 4, false], ['dequeue', null, 3], ['dequeue', null]]; // prettier-ignore
    expect(checkLinearizable(historyOf(calls), withInit(models[name] as Model<unknown>, [3])).valid).toBe(true);
  },
);

test.each([3, 6])('weaker models and the streaming check know that a swap was refused before a read of %i', (value) => {
  const operations = historyOf([['write', 3], ['cas', [5, 6], false], read(value)]);
  expect(promising(checkSpectrum(columnsOf(operations), { only: ['CC'] }), 'CC').valid).toBe(value === 3);
  let time = 0;
  const check = streaming(models.register, { share: 1, now: () => time });
  for (const operation of operations) check.record(operation);
  time = 1000;
  expect(check.check() === null).toBe(value === 3);
});

async function answerTo(question: Question, calls: readonly Call[], options: ReadColumnsOptions = {}) {
  const text = `\n${historyOf(calls).map(jsonText).join('\n')}`;
  return question.decide(await readColumns([Buffer.from(text)], { ...question.read, ...options }), {});
}

const ofRegister = ofModel({ model: { name: 'register' }, read: {}, check: {} });
const withVersion: readonly Call[] = [['write', 3, { version: 8 }], read(3)];

test.each([
  ['--model', ofRegister],
  ['--checker', ofData({ checker: 'causal-reverse', read: {}, options: {} })],
  ['--consistency', ofConsistency({ read: {}, only: ['CC'], atLeast: 'CC' })],
])('%s names the line of an unclear result, unless the user ignores it', async (_option, question) => {
  const { verdict } = await answerTo(question, withVersion);
  expect(verdict.valid).toBe('unknown');
  expect(verdict.reason).toMatch(/\{"version":8\}.* \(line 3\)$/);
  expect(verdict.advice).toContain('--ignore update-results');
  expect((await answerTo(question, withVersion, { ignore: ['update-results'] })).verdict.valid).toBe(true);
});

test('the user can override what true and false are taken to mean', async () => {
  const spurious: readonly Call[] = [['write', 3], ['cas', [3, 4], false], read(3)];
  expect((await answerTo(ofRegister, spurious, { failedCas: 'nothing' })).verdict.valid).toBe(true);
  const add: Call = ['add', 3, true];
  const { verdict, hints } = await answerTo(ofModel({ model: { name: 'set' }, read: {}, check: {} }), [add, add]);
  expect(verdict.valid).toBe(false);
  expect(hints.join()).toContain('--ignore update-results');
  expect(checkLinearizable(historyOf([add, add]), models.set, { ignoresUpdateResults: true }).valid).toBe(true);
});

test('the client of a run may return more than its workload uses', () => {
  const operations = historyOf(withVersion);
  const lenient = checkLinearizable(operations, models.register);
  expect([lenient.valid, lenient.warning]).toEqual([true, expect.stringContaining('{"version":8}')]);
  for (const refusal of [false, 0, -1, 'busy', { ok: false }, { error: 'full' }])
    expect(checkLinearizable(historyOf([['write', 3, refusal]]), models.register)).toMatchObject({
      valid: 'unknown',
      objectedAt: 1,
    });
  expect(linearizable(models.register, { budgetMs: 10_000 }).check(operations).valid).toBe(true);
  expect(consistency('CC').check(operations).valid).toBe(true);
  const { valid, warning } = dataChecker('causal-reverse').check(operations);
  expect(valid).toBe(true);
  expect(warning).toContain('{"version":8}');
});

test("a user's model gets its results as they were written", () => {
  const checking: Model<Json>['step'] = (state, { output }) => (output === false ? state : impossible);
  const delegating: Model<Json>['step'] = (state, operation) => models.register.step(state, operation);
  const refused = historyOf([['cas', [null, 4], false]]);
  const verdicts = [checking, delegating].map((step) => checkLinearizable(refused, { ...models.register, step }).valid);
  expect(verdicts).toEqual([true, 'unknown']);
});

/** The result of a call on a set of the elements `held`, and its elements afterwards. */
function onSet(held: readonly Json[], f: string, element: Json): readonly [Json, readonly Json[]] {
  const [has, others] = [held.includes(element), held.filter((one) => one !== element)];
  if (f === 'add') return [!has, [3, 4].filter((one) => one === element || held.includes(one))];
  return [f === 'read' ? held : has, f === 'remove' ? others : held];
}

function hasOrder(left: readonly Pair[], held: readonly Json[]): boolean {
  const end = Math.min(...left.map(({ completion }) => (completion?.type === 'ok' ? completion.index : Infinity)));
  return (
    end === Infinity ||
    left.some(({ invocation: { f, value, index }, completion }, i) => {
      const [result, after] = onSet(held, f, value);
      const fits = (completion?.value ?? null) === null || jsonText(completion?.value) === jsonText(result);
      return index < end && fits && hasOrder(left.toSpliced(i, 1), after);
    })
  );
}

test('the methods for sets agree with brute force on the results of updates', () => {
  const verdicts = new Set<string>();
  for (let seed = 0; seed < 1000; seed++) {
    const draw = random(seed, 'set results');
    const names = [
      'add',
      'add',
      'contains',
      ...(seed % 3 > 0 ? ['remove', 'remove'] : []),
      ...(seed % 2 > 0 ? ['read'] : []),
    ];
    const lines: Line[] = [];
    const open: Line[] = [];
    const init = seed % 5 === 0 ? [3] : [];
    let held: readonly Json[] = init;
    for (let process = 0; process < 2 + (seed % 7); process++) {
      const f = names[draw.int(names.length)] as string;
      const element = f === 'read' ? null : 3 + draw.int(2);
      const [result, after] = onSet(held, f, element);
      if (draw.int(6) > 0) held = after;
      const isUnknown = draw.int(6) === 0;
      const isSilent = isUnknown || ((f === 'add' || f === 'remove') && draw.int(6) === 0);
      lines.push([process, 'invoke', f, element]);
      open.push([
        process,
        isUnknown ? 'info' : 'ok',
        f,
        isSilent ? null : f !== 'read' && draw.int(8) === 0 ? result === false : result,
      ]);
      while (open.length > 0 && draw.int(3) > 0) lines.push(...open.splice(draw.int(open.length), 1));
    }
    const operations = history(...lines, ...open);
    const { valid, method, witnesses, failures } = checkLinearizable(operations, withInit(models.set, init), {
      replayWitnesses: true,
    });
    expect([seed, valid, witnesses?.refuted ?? []]).toEqual([seed, hasOrder(pairs(operations), init), []]);
    const shrunk = failures[0]?.shrunk?.operations;
    expect([seed, shrunk !== undefined && hasOrder(pairs(shrunk), init)]).toEqual([seed, false]);
    verdicts.add(`${method} ${valid}`);
  }
  expect([...verdicts]).toEqual(
    expect.arrayContaining(['set-chain true', 'set-chain false', 'set-by-element true', 'set-by-element false']),
  );
});

for (const name of ['results', 'jepsen'])
  corpusTest(name, `the histories of the folder ${name} get their verdicts`, async (folder) => {
    for (const line of readFileSync(join(folder, 'cases.tsv'), 'utf8').trim().split('\n')) {
      const [file = '', options = '', code] = line.split('\t');
      expect
        .soft(await verdictOn(join(folder, file), options.split(' ')), file)
        .toBe([true, false, 'unknown'][Number(code)]);
    }
  });
