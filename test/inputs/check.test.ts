import assert from 'node:assert';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { runChecker, readsAny, takesCompact } from '../../checkers/verdict.ts';
import { system as oneCopy } from '../../examples/one-copy.ts';
import { faultKinds } from '../../nemesis/index.ts';
import { unclearOutcome, clientMethod, doubtAbout, mistakeIn } from '../../src/cluster/servers/methods.ts';
import { checkInput } from '../../src/core/inputs/check.ts';
import type { TypeName } from '../../src/core/inputs/schemas.ts';
import { nonDataIn } from '../../src/core/inputs/values.ts';
import { checkOperations, impossible } from '../../src/public/check.ts';
import { dataChecker, invariant, lift, models, runTest, type Context } from '../../src/public/index.ts';
import { scenario, type Scenario } from '../../src/public/scenario.ts';
import { checkDefinition } from '../../src/runner/resolve/definition.ts';
import { workloads } from '../../src/workloads/index.ts';
import { servers, systems } from '../../systems/index.ts';
import type { ClusterState, CreateProtocol } from '../../src/definitions/protocol.ts';
import { remarksOf } from './remarks.ts';
import { answering } from '../../src/cluster/servers/calls.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';
import { defineSystem, Violation } from '../../src/public/system.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const checked = <Value>(type: TypeName, value: Value): Value => checkInput(type, value, { subject: 'it' });

it('a user can copy any bundled system, workload or fault without a warning', async () => {
  for (const system of [...systems, ...servers])
    expect.soft(await remarksOf(() => checkDefinition(system.name, system))).toBe('');
  for (const fault of faultKinds) expect.soft(await remarksOf(() => checked('FaultKind', fault))).toBe('');
  for (const workload of workloads) {
    const check = () =>
      checked('Workload', workload)
        .checkers(100)
        .map((checker) => runChecker(checker, []));
    expect.soft(await remarksOf(check), workload.name).toBe('');
  }
});

describe('an unknown name', () => {
  it.each([
    [{ timeLimit: 3 }, 'did you mean "timeLimitS"?'],
    [{ fail_fast: true }, 'did you mean "failFast"?'],
    [{ sede: 3 }, 'did you mean "seed"?'],
    [{ set: {} }, 'write "settings"'],
  ])('is refused in %o', async (more, advice) => {
    await expect(runTest({ system: 'none', ...more })).rejects.toThrow(advice);
  });

  it.each([{ owner: 'us' }, { seeds: [1, 2] }, { seed: 1, seeds: 2 }])('is refused in %o too', (more) => {
    expect(() => checked('TestOptions', { system: 'a', ...more })).toThrow(/unknown field "(owner|seeds)"/);
  });

  it("gets one warning in a callback's result", async () => {
    const { invoke } = checked('Client', { invoke: () => ({ type: 'ok', owner: 'us' }), close: () => undefined });
    expect(await remarksOf(() => [1, 2].map(invoke))).toMatch(/^warning: in it, Clew ignores the .*owner"\n$/);
  });

  it("is the user's own in a verdict", async () => {
    expect(await remarksOf(() => checked('Verdict', { valid: true, tickets: 3, checked: 3 }))).toBe('');
  });

  it('is refused among the options of a data checker', () => {
    expect(() => dataChecker('bank', { totl: 5 })).toThrow('did you mean "total"?');
  });
});

describe('a checked value', () => {
  it('has numbers for digits, and no field for null, while the original stays', () => {
    expect(checked('TestOptions', Object.freeze({ system: 'a', seed: '7', rate: null }))).toStrictEqual({
      system: 'a',
      seed: 7,
    });
  });

  it('shares the state of its original among all methods', () => {
    class Counting {
      #count = 0;
      close() {
        this.#count++;
      }
      invoke() {
        return { type: 'ok', value: this.#count };
      }
    }
    const client = checked('Client', new Counting());
    client.close();
    expect(client.invoke().value).toBe(1);
  });

  it('keeps the marks of its functions, and a shared function stays shared', () => {
    const checker = checked('Checker', { name: 'a', check: readsAny(() => ({ valid: true })) });
    expect(takesCompact(checker)).toBe(true);
    const invariant = { name: 'a', watch: () => ({}), changes: () => () => 1 };
    const [first, second] = checked('System', { ...oneCopy, invariants: [invariant, { ...invariant }] }).invariants;
    expect(first?.changes).toBe(second?.changes);
  });
});

it.each([
  ['oversold', /^refused/],
  [[], /^refused/],
  [{ valid: false }, /^refused/],
  [/a/.exec('a'), /^warning.*counts as true/],
  [undefined, /^warning.*counts as false/],
])('a statement that returns %o does not hold silently', async (result, remark) => {
  const { always } = checked('AnyPromises', { operations: {}, always: { sound: { left: () => result } } });
  expect(await remarksOf(always.sound.left)).toMatch(remark);
});

it('a verdict does not contradict itself', () => {
  expect(() => checked('Verdict', { valid: true, findings: [{ reason: 'twice' }] })).toThrow('the violation "twice"');
  expect(runChecker({ name: 'mine', check: () => ({ valid: false }) }, [])).toEqual({
    valid: false,
    reason: 'the checker mine returned "valid: false" without a reason',
  });
});

it('a value that JSON would empty is no data, at any depth', () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const lost of [
    new Map(),
    new Map().values(),
    new ArrayBuffer(1),
    createHash('sha1'),
    new WeakSet(),
    Object.assign(new Set(), { toJSON: () => 'Set()' }),
    /a/,
    1n,
    cycle,
  ])
    expect(nonDataIn({ a: [[[[[{ lost }]]]]] })).not.toBeNull();
  for (const kept of [Buffer.from('a'), new Uint8Array(), new Date(), {}, Object.create(null), [undefined]])
    expect(nonDataIn({ kept: kept as unknown })).toBeNull();
});

it('a deep value is not just called a cycle', () => {
  const deep = Array.from({ length: 100_000 }).reduce<unknown>((inner) => [inner], 1);
  expect(nonDataIn(deep)).toBe('a cycle, or more than 200 levels');
});

it("a client's result that the history would not show is reported", () => {
  expect(mistakeIn(clientMethod('write'), new Error('full'))).toContain('throw it');
  for (const result of [{ swapped: false }, undefined, null, 'OK'])
    expect(mistakeIn(clientMethod('cas'), result)).toContain('expected true or false');
  expect([false, true, 1].map((result) => mistakeIn(clientMethod('cas'), result))).toEqual([null, null, null]);
  expect(mistakeIn(clientMethod('transfer'), { id: 1 })).toBeNull();
  expect(doubtAbout(clientMethod('transfer'), { moved: false })).toContain('counts as true');
  expect(unclearOutcome(clientMethod('write'), new Response('', { status: 500 }))).toContain('status 500');
  expect(doubtAbout(clientMethod('read'), NaN)).toContain('recorded as null');
  expect(doubtAbout(clientMethod('scan'), new Set([1]))).toContain('a Set');
  expect([
    doubtAbout(clientMethod('cas'), true),
    unclearOutcome(clientMethod('write'), new Response('')),
    doubtAbout(clientMethod('add'), false),
  ]).toEqual([null, null, null]);
});

it('a template keeps its node, and anything else is refused', () => {
  const context: Context = { time: 0, threads: [0], free: [0], processOf: () => 0, seed: 1 };
  const next = (made: unknown) => lift(() => made as never).next(context);
  expect(next({ f: 'read', node: 'n2' })).toMatchObject({ operation: { node: 'n2' } });
  expect(() => next({ f: 'write', vaule: 1 })).toThrow('did you mean "value"?');
  expect(() => next({ f: 'write', value: new Set() })).toThrow('a Set');
  expect(() => next(Promise.resolve({ f: 'read' }))).toThrow('it is a promise');
  expect(() => next(undefined)).toThrow('it is undefined');
  expect(() => next([].values())).toThrow('"update" is missing');
});

it.each([
  [{ matters: () => undefined }, '"matters" returned undefined'],
  [{ equal: () => Promise.resolve(false) }, '"equal" returned a promise'],
  [{ key: () => undefined }, '"key" returned undefined'],
  [{ hash: () => ({}) }, '"hash" returned {}'],
  [{ partion: () => null }, 'did you mean "partition"?'],
])('a model with %o is reported', async (more, remark) => {
  const model = { init: 0, step: () => impossible, ...more };
  expect(
    await remarksOf(() => checkOperations([{ f: 'read', output: 1, start: 0, end: 1 }], model as never)),
  ).toContain(remark);
});

it("a model that rejects with the text 'impossible' gives no pass", () => {
  const verdict = checkOperations([{ f: 'read', output: 1, start: 0, end: 1 }], { init: '', step: () => 'impossible' });
  expect([verdict.valid, verdict.reason]).toEqual(['unknown', expect.stringContaining('rejected nothing')]);
});

describe('a scenario', () => {
  const write = (t: Scenario) => t.write('x', 1).isAcknowledged();
  const play = (body: (t: Scenario) => Promise<unknown>, fields = {}, settings = {}) =>
    remarksOf(() => scenario({ system: { ...oneCopy, ...fields }, settings }, (t) => body(t).then(() => write(t))));
  const watching = (watch: object, more = {}) => ({ invariants: [{ name: 'rule', watch: () => watch, ...more }] });

  it('fails with an assertion that it did not await, but not with one whose failure it caught', async () => {
    expect(await play((t) => (void t.read('x').returns(5), t.runFor('1s')))).toContain('read x returns 5');
    expect(
      await play((t) =>
        t
          .read('x')
          .returns(5)
          .catch(() => null),
      ),
    ).toBe('');
    expect(await play((t) => Promise.resolve(void t.until(() => false)))).toMatch(/^refused/);
  });

  it('refuses an assertion without its parentheses', async () => {
    expect(await play((t) => Promise.resolve(t.read('x').isRefused))).toContain('write isRefused()');
  });

  it('does not take a promise or a missing match for a true condition', async () => {
    expect(await play((t) => t.until(() => Promise.resolve(false)))).toContain('returned a promise');
    expect(await play((t) => t.until(() => t.nodes.find(({ id }) => id === 'n9')))).toContain('did not come true');
  });

  it.each([
    [{ onEvents: () => 'broken' }, 'did you mean "onEvent"?'],
    [{ check: () => 'broken' }, 'so it checks nothing'],
    [{ onEvent: () => false }, /^refused: the call of scenario is wrong: .*onEvent" returned false/],
    [{ onEvent: () => assert.fail('two leaders') }, 'an assertion failed: two leaders'],
  ])('does not pass with the invariant %o', async (watch, remark) => {
    expect(await play(write, watching(watch))).toMatch(remark);
  });

  it('fails if only the change detector reads the state that no node shows', async () => {
    const changes = (state: ClusterState) => (node: string) => Number(state.node(node) !== null);
    expect(await play(write, watching({ onEvent: () => null }, { changes }))).toContain(
      'none has the method "inspect"',
    );
  });

  it('reports a setting that nothing read', async () => {
    const create: CreateProtocol = (env, settings) => oneCopy.create(env, { bug: settings?.['bug'] ?? null });
    expect(await play(write, { create }, { bug: 1 })).toBe('');
    expect(await play(write, { create }, { bgu: 1 })).toMatch(/^refused.*did you mean "bug"/);
    expect(await play(write, { create }, { colour: 1 })).toMatch(/^warning.*"colour", which therefore had no effect/);
  });

  it('warns of a message or a response that a real cluster would lose', async () => {
    const create: CreateProtocol = (env) => ({
      ...oneCopy.create(env),
      onMessage: () => undefined,
      onRequest(id) {
        env.send(env.peers[0] ?? '', new Map() as never);
        env.reply(id, { type: 'ok', result: 1 } as never);
      },
    });
    expect(await play(write, { create })).toMatch(/unknown field "result"[^]*env.send .* a Map/);
  });
});

it('a call whose start and end have different units is refused', () => {
  const call = { f: 'read', output: null, start: 1.8e12, end: 1.8e15 + 900 };
  expect(() => checkOperations([call], models.register)).toThrow('different units');
  expect(() => readColumnsSync(Buffer.from(JSON.stringify(call)))).toThrow('in the unit of the beginning');
  expect(checkOperations([{ ...call, end: Number.MAX_SAFE_INTEGER }], models.register).valid).toBe(true);
});

it("a fault's request that returns its violation, or no text for its check, is noticed", async () => {
  const faultCommands = {
    returns: { request: () => Promise.resolve(new Violation('corrupt')) },
    silent: { request: () => Promise.resolve(), check: () => undefined },
  };
  const system = defineSystem({ name: 'audited', workloads: [], client: () => ({}), faultCommands });
  const answer = answering(system, { places: [{ name: 'n1', host: '', directory: '' }], settings: {} }, {} as never);
  expect(await answer({ what: 'request', node: 'n1', name: 'returns' })).toEqual({ violation: 'corrupt' });
  expect(await answer({ what: 'request', node: 'n1', name: 'silent' })).toMatchObject({
    result: { bug: 'returned no text for its "check"' },
  });
});

it('a node whose "ready" returns false is not ready', async () => {
  const results = [false, true, undefined];
  const ready = () => Promise.resolve(results.shift());
  const system = defineSystem({ name: 'late', workloads: [], client: () => ({}), ready });
  const answer = answering(system, { places: [{ name: 'n1', host: '', directory: '' }], settings: {} }, {} as never);
  const poll = () => answer({ what: 'ready', node: 'n1' });
  await expect(poll()).rejects.toThrow('"ready" returned false');
  await expect(Promise.all([poll(), poll()])).resolves.toHaveLength(2);
});

describe('a condition that would always hold', () => {
  const folder = temporaryFolder('conditions');

  it.each([() => false, Promise.resolve(false)])('is refused by invariant: %o', (condition) => {
    expect(() => invariant(condition as never, 'few')).toThrow('has to be true or false');
  });

  it('fails in clew/assert', async () => {
    const program = `import { always } from 'clew/assert'; always(Promise.resolve(), 'a'); always('b', true); always(1, 'c');`;
    const env = { ANTITHESIS_SDK_LOCAL_OUTPUT: `${folder}/lines` };
    await execa(process.execPath, ['--conditions=clew-source', '--input-type=module', '-e', program], { env });
    expect(readFileSync(`${folder}/lines`, 'utf8')).toMatch(
      /not a promise","condition":false.*\n.*follow its condition","condition":false.*\n.*"c","condition":true/,
    );
  });
});
