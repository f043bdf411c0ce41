// @module-tag long

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { workloadFrom } from '../../src/workloads/from-definition.ts';
import { initialContext } from '../../src/workloads/generator/context.ts';
import {
  defineWorkload,
  filter,
  read,
  update,
  type CheckedRun,
  type InheritedOperations,
} from '../../src/public/workload.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { prepareTest } from '../../src/runner/run-test.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { shrinkListed } from '../../src/search/fuzz/shrink/shrink-listed.ts';
import { formatPlan } from '../../src/store/plan.ts';
import { planFrom } from '../../src/store/read-plan.ts';
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runDefinition } from '../verdicts/run-cell.ts';

const folder = temporaryFolder('suite');
const system = join(import.meta.dirname, 'suite/suite.clew.ts');
const short = { faults: ['restart'], timeLimitS: 5, rate: 10 };
const run = (workload: string, bug = 'none', more: Partial<TestOptions> = {}) =>
  runDefinition(system, { ...short, workload, ...more, settings: { bug, ...more.settings } });

let modules = 0;
function moduleWith(source: string): string {
  const path = join(folder, `workload-${++modules}.mjs`);
  writeFileSync(path, source);
  return path;
}

describe('a workload of defineWorkload', () => {
  it('keeps the results of its own client, whatever its operations are called', async () => {
    const { verdict, outcome } = await run('offsets', 'none', { settings: { first: 100 } });
    expect([verdict, outcome.verdicts['everywhere']?.valid]).toEqual(['valid', true]);
    const oks = outcome.history.filter(({ type }) => type === 'ok');
    expect([oks[0], oks.at(-1)]).toMatchObject([
      { f: 'read', value: { offset: 101 } },
      { f: 'cas', value: false },
    ]);
    expect(outcome.checks).toContainEqual(expect.objectContaining({ name: 'final-restart', status: 'passed' }));
  });

  it.each([
    ['its own client', 'client: () => ({ read: async () => [], add: async () => undefined }),'],
    ["the definition's client", ''],
  ])('is not taken for a set whose replicas can be compared, with %s', async (_, client) => {
    const workload = moduleWith(`import { defineWorkload, mix, read, repeat, update } from 'clew/workload';
      export const workload = defineWorkload({
        name: 'local',
        operations: { read: read(), add: update() },
        ${client}
        generator: ({ call }) => mix([repeat(call.read({ key: 'k' })), (_, input) => call.add({ key: 'k', input })]),
        checkers: { any: () => [] },
      });`);
    const { outcome } = await run(workload, 'none', { nodes: 2, faults: ['none'], timeLimitS: 2 });
    expect(outcome.failures).toEqual([]);
    expect(outcome.checks.map(({ name }) => name)).not.toContain('replicas-agree');
  });

  it('finds a bug with its own checker', async () => {
    const { verdict, reason } = await run('offsets', 'forgets');
    expect([verdict, reason]).toEqual(['invalid', expect.stringContaining('an offset repeats')]);
  });

  it('finds a server that stays read-only', { tags: ['exhaustive'] }, async () => {
    const { verdict, reason } = await run('offsets', 'read-only');
    expect([verdict, reason]).toEqual(['invalid', expect.stringContaining('unavailable')]);
  });

  it('extends a bundled one with an operation and a checker', async () => {
    const { verdict, outcome } = await run('counted');
    expect([verdict, outcome.verdicts['sizes']?.valid, outcome.verdicts['set-full']?.valid]).toEqual([
      'valid',
      true,
      true,
    ]);
    // At this rate, many reads follow an add to their key within the lag.
    expect((await run('counted', 'lags', { rate: 100 })).outcome.verdicts['linearizable']?.valid).toBe(false);
  });

  it('is shrunk to a run that passes on the correct server', async () => {
    const { plan, underTest } = (
      await prepareTest({ system, cluster: 'sim', seed: 1, ...short, settings: { bug: 'lags' } })
    ).next(0);
    const failing = await simulate(plan, underTest);
    const shrunk = await shrinkListed(failing, underTest, 'visible: violation', {
      budgetMs: 60_000,
      onProgress: () => undefined,
    });
    expect(shrunk.plan.course).toMatchObject({ operations: [{ f: 'put' }, { f: 'list' }], faults: [] });
    const stored = planFrom(JSON.parse(formatPlan(shrunk.plan)), 'the plan');
    const failuresWith = async (bug: string) =>
      (await simulate({ ...stored, settings: { bug } }, await systemUnderTestOf(stored))).failures.length;
    expect([await failuresWith('lags'), await failuresWith('none')]).toEqual([1, 0]);
  });

  it('is shrunk and replayed with the generators that follow results and times', async () => {
    const workload =
      moduleWith(`import { defineWorkload, delay, flipFlop, mix, phases, random, read, repeat, untilOk, update, weighted, zipf } from 'clew/workload';
      import { ask } from '${new URL('suite/server.ts', import.meta.url).href}';
      export const workload = defineWorkload({
        name: 'paced',
        operations: { put: update(), list: read() },
        client: (node) => ({ put: ({ key, input }) => ask(node, key, input), list: ({ key }) => ask(node, key) }),
        generator({ call }) {
          const puts = ({ seed }) => call.put({ key: 'k' + zipf(random(seed, 'key'), 9), input: weighted(random(seed, 'value'), [[3, 1], [1, 2]]) });
          const lists = repeat(call.list({ key: 'first' }));
          return phases(untilOk(repeat(call.put({ key: 'first', input: 0 }))), delay(0.05, flipFlop(lists, mix([puts, lists], { weights: [3, 1] }))));
        },
        checkers: { visible: (calls) => calls.filter(({ output }) => output?.length === 0).map((call) => ({ call, reason: 'a list is empty' })) },
      });`);
    const options = { system, workload, cluster: 'sim', seed: 1, ...short, rate: 100, concurrency: 1 } as const;
    const { plan, underTest } = (await prepareTest({ ...options, settings: { bug: 'lags' } })).next(0);
    const failing = await simulate(plan, underTest);
    expect((await simulate(plan, underTest)).history).toEqual(failing.history);
    const times = failing.history
      .filter(({ type, f }) => type === 'invoke' && /put|list/.test(f))
      .map(({ time }) => time);
    expect(Math.min(...times.slice(2).map((time, i) => time - (times[i + 1] ?? 0)))).toBeGreaterThanOrEqual(50e6);

    const shrinking = { budgetMs: 60_000, onProgress: () => undefined };
    const shrunk = await shrinkListed(failing, underTest, 'visible: violation', shrinking);
    expect(shrunk.plan.course).toMatchObject({ operations: [{ f: 'put' }, { f: 'list' }], faults: [] });
    expect((await simulate({ ...shrunk.plan, settings: { bug: 'none' } }, underTest)).failures).toEqual([]);
  });

  it('is drawn by campaigns', async () => {
    const draw = await drawFor((await resolveFuzz({ system, storeDirectory: folder })).requested);
    expect([1, 2, 3, 4].map((seed) => draw(seed).workload)).toEqual(['visible', 'offsets', 'counted', 'set']);
  });

  it('judges a history file', async () => {
    const lines = [1, 1].flatMap((offset, process) => [
      { process, type: 'invoke', f: 'read', key: 'log', value: process },
      { process, type: 'ok', f: 'read', key: 'log', value: { offset } },
    ]);
    const file = join(folder, 'history.jsonl');
    writeFileSync(file, lines.map((line, index) => `${JSON.stringify({ index, time: index, ...line })}\n`).join(''));
    const { code, stdout } = await clew(['check', file, '--checker', join(import.meta.dirname, 'suite/offsets.ts')]);
    expect([code, stdout]).toEqual([1, expect.stringContaining('an offset repeats')]);

    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"read"', '"get"'));
    const renamed = await clew(['check', file, '--checker', join(import.meta.dirname, 'suite/offsets.ts')]);
    expect([renamed.code, renamed.stderr]).toEqual([254, expect.stringContaining('line 1 has the operation "get"')]);
  });

  it('tells its checkers the faults by the same names in a minimal run', async () => {
    const seen: unknown[] = [];
    const checkers = { spy: (_: unknown, { faults }: CheckedRun<unknown>) => (seen.push(faults), []) };
    const definition = { name: 'spy', operations: { put: update() }, generator: () => null, checkers };
    const [checker] = workloadFrom(definition, null).checkers(0);
    const start = (f: string, value: Json) =>
      ({ index: 0, process: 'nemesis', type: 'info', f, value, time: 7 }) as const;
    checker?.check([start('start-back-up', { id: 0 })]);
    checker?.check([start('start-command', { id: 0, done: { name: 'back-up' } })]);
    expect(seen).toEqual(Array(2).fill([{ name: 'back-up', start: 7, end: Infinity }]));
  });

  it.each([
    [`generator: () => ({ f: 'pt' })`, {}, 'unknown operation of the workload mine "pt"; did you mean "put"?'],
    [`generator: ({ call }) => call.put({ value: 1 })`, {}, 'call.put takes "key" and "input", and not "value"'],
    ['client: () => ({})', {}, 'the client of the workload mine has no method "put"'],
    ['checkers: {}', {}, 'checks nothing'],
    ['chekers: {}', {}, 'did you mean "checkers"'],
    ["extends: 'sett'", {}, 'did you mean "set"'],
    ['settings: { keys: 1 }', { settings: { keys: 'many' } }, 'takes values such as 1'],
    ['minConcurrency: () => 4', { concurrency: 2 }, 'needs a --concurrency of at least 4'],
  ])('with %s is refused', async (field, options, message) => {
    const path = moduleWith(`import { defineWorkload, update } from 'clew/workload';
      const usual = { operations: { put: update() }, client: () => ({ async put() {} }), generator: ({ call }) => call.put(), checkers: { none: () => [] } };
      export const workload = defineWorkload({ name: 'mine', ...usual, ${field} });`);
    await expect(run(path, 'none', options)).rejects.toThrow(message);
  });

  it('has types that link its parts', () => {
    const workload = defineWorkload({
      name: 'typed',
      operations: { get: read<null, string>(), set: update<number>() },
      // @ts-expect-error the result has the wrong type
      client: () => ({ get: () => Promise.resolve(1), set: () => Promise.resolve() }),
      // @ts-expect-error the operation is misspelt
      generator: ({ call }) => call.sett as null,
      // @ts-expect-error the argument has the wrong type
      finalGenerator: ({ call }) => call.set({ input: 'one' }),
      // @ts-expect-error no call has that name
      checkers: { none: (calls) => ({ valid: calls.some(({ f }) => f === 'gett') }) },
    });
    const flagged = defineWorkload({
      name: 'flagged',
      settings: { weak: false },
      checkers: { none: (_, { settings }) => ({ valid: true as const satisfies typeof settings.weak }) },
    });
    expect([workload.name, flagged.name]).toEqual(['typed', 'flagged']);
  });

  it('has a filter that knows the names of the operations that it is given', () => {
    const operations = { get: read(), set: update() };
    const get = { f: 'get' };
    const filters = [
      filter<typeof operations>(({ f }) => f === 'get' && f in operations, get),
      // @ts-expect-error the operation is misspelt
      filter<typeof operations>(({ f }) => f === 'gett', get),
      // @ts-expect-error the operation is misspelt
      filter<InheritedOperations['register']>(({ f }) => f === 'raed', get),
      filter(({ f }) => f !== 'any name', get),
    ];
    expect(filters.map((one) => one.next(initialContext(1, 1)).kind)).toEqual([
      'operation',
      'done',
      'done',
      'operation',
    ]);
  });
});

describe('a workload that declares nothing', () => {
  const plain = (findsWrong: string, fields: string) =>
    moduleWith(`import { dataChecker, lift, mix, passes, repeat, requestClient } from 'clew';
      const checker = { name: 'own', check: (history) => ({ valid: !(${findsWrong})(history.filter(({ type }) => type === 'ok')), reason: 'own' }) };
      const adding = (f) => lift((_, n) => ({ f, key: 's', value: 10 * n }));
      export const workload = { name: 'plain', description: '', open: requestClient, promise: passes(checker), checkers: () => [checker],
        finalGenerator: () => lift({ f: 'read', key: 's' }), ${fields} };`);
  const repeats = `(oks) => oks.some((a, i) => a.f === 'append' && oks.slice(0, i).some((b) => b.value === a.value))`;
  const lost = `(oks) => oks.some(({ f, value }) => ['add', 'insert'].includes(f) && oks.at(-1).f !== f && !oks.at(-1).value.includes(value))`;

  it('gets the results of an append', async () => {
    const workload = plain(repeats, `generator: () => adding('append')`);
    expect([(await run(workload)).verdict, (await run(workload, 'forgets')).verdict]).toEqual(['valid', 'invalid']);
  });

  it('gets the argument of a call without a result', async () => {
    const { verdict, outcome } = await run(plain(lost, `generator: () => adding('insert')`));
    expect([verdict, outcome.verdicts['own']?.warning]).toEqual(['valid', undefined]);
  });

  it('has no verdict if its checker takes the result of an add for its argument', async () => {
    const { verdict, outcome } = await run(plain(lost, `generator: () => adding('add')`));
    expect([verdict, outcome.verdicts['own']?.reason]).toEqual([
      'unknown',
      expect.stringContaining('takes the argument of "add" from the completion'),
    ]);
  });

  it('lists operations-served as not checked if the server keeps refusing an operation', async () => {
    const workload = plain(
      lost,
      `generator: () => mix([adding('add'), repeat({ f: 'read', key: 's' })]), checkers: () => [dataChecker('set-full')]`,
    );
    const { notChecked, outcome } = await run(workload, 'read-only');
    expect([notChecked, outcome.verdicts['set-full']?.warning]).toEqual([
      expect.arrayContaining(['checker operations-served']),
      undefined,
    ]);
  });

  it('has no verdict if a final read of another name never succeeds', async () => {
    const workload = plain(
      '() => false',
      `generator: () => mix([adding('insert'), repeat({ f: 'scan', key: 's' })]), updates: ['insert'], finalGenerator: () => lift({ f: 'scan', key: 's' })`,
    );
    expect(await run(workload, 'unreadable')).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('no final read') as unknown,
    });
  });

  it('is read at every node of a system that has to converge, and judged alone under a level of isolation', async () => {
    const workload = plain('() => false', `generator: () => adding('insert'), updates: ['insert']`);
    const verdictUnder = async (fields: string) => {
      const changed = moduleWith(
        `import { system as base } from '${system}'; export const system = { ...base, workloads: ['set'], ${fields} };`,
      );
      return (await runDefinition(changed, { ...short, workload, faults: ['none'] })).verdict;
    };
    expect(await verdictUnder("sizes: [3], consistency: 'eventual'")).toBe('invalid');
    expect(await verdictUnder("consistency: 'snapshot-isolation'")).toBe('valid');
  });
});
