/**
 * A pass lists what the user has supplied and the run has not used.
 * @module-tag long
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { clew } from '../../cli/clew.ts';
import { describe, expect, it } from 'vitest';
import { searchSeeds } from '../../seeds.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { testStore, writeStore } from './definitions.ts';

const folder = temporaryFolder('unused');

async function linesOf(...args: [fields: string, options?: Parameters<typeof testStore>[2]]) {
  const { lines, exitCode, reason } = await testStore(folder, ...args);
  expect([exitCode, reason]).toEqual([0, null]);
  return lines;
}

describe('methods and operations', () => {
  it('a definition that is used completely gets no line', async () => {
    expect(await linesOf('')).toEqual([]);
  });

  it('a method with a wrong name is listed, and so is the operation that lacks it', async () => {
    const client = `client(node) { const { cas, ...rest } = registerClient(node); return { ...rest, compareAndSet: cas, erase() {} }; }`;
    expect(await linesOf(client)).toEqual([
      'operation cas: the client has no such method',
      'methods compareAndSet, erase: in the client, but never called',
    ]);
  });

  it.each([
    ['hooks', `(node) => ({ ...registerClient(node), sessionToken() {}, resumeSession() {}, close() {} })`],
    [
      'a helper that the client calls',
      `(node) => ({ ...registerClient(node), send: (...call) => ask(node, ...call), read(key) { return this.send('read', key); } })`,
    ],
    [
      'the helpers of a class',
      `(node) => new (class {
        #client;
        constructor() { this.connect(); }
        connect() { this.#client = registerClient(node); }
        reconnect() {}
        read(key) { return this.#client.read(key); }
        write(key, value) { return this.#client.write(key, value); }
        cas(...args) { return this.#client.cas(...args); }
      })()`,
    ],
    ['the methods of a frozen client', `(node) => Object.freeze(registerClient(node))`],
  ])('%s get no line', async (_what, client) => {
    expect(await linesOf(`client: ${client}`)).toEqual([]);
  });

  it('a read that never finds a value leaves the test unknown, if it is the only one', async () => {
    const generator = `generator: ({ call }) => mix([() => call.read({ key: 'y' }), () => call.write({ key: 'x', input: 1 })])`;
    const model = `model: { init: null, step: stepWith(impossible), partition: ({ key }) => key }`;
    const { exitCode, lines } = await testStore(folder, `workloads: [cell({ ${generator}, ${model} })]`);
    expect([exitCode, lines]).toEqual([2, expect.arrayContaining(['operation read: no call returned a value'])]);
  });

  it('an operation that the generator leaves out is listed', async () => {
    const workload = `cell({
      operations: { read: read(), write: update(), erase: update() },
      client: (node) => ({ ...cell().client(node), erase() {} }),
    })`;
    expect(await linesOf(`workloads: [${workload}]`)).toEqual(['operation erase: never called']);
  });
});

describe('workloads', () => {
  const fields = `workloads: ['register', 'set', cell()], client: (node) => ({ ...registerClient(node), add() {} })`;

  it('a test lists the other workloads, but not their methods', async () => {
    expect(await linesOf(fields)).toEqual([
      'workloads set, cell: a test runs only the first; use --workload, or the command test-all',
    ]);
  });

  it('a test of a named workload lists no others', async () => {
    expect(await linesOf(fields, { workload: 'cell' })).toEqual([]);
  });

  it('a consistency model that no checker applies leaves the test unknown', async () => {
    const workload = `withFinalRead('increment', (updates, total) => total === updates.length)`;
    expect(await testStore(folder, `consistency: 'causal', workloads: [${workload}]`)).toMatchObject({
      exitCode: 2,
      lines: ['claim consistency: it applies to a workload of your own only with "operatesOn"'],
    });
  });

  it('a generator that ends is named as the cause of the missing verdict', async () => {
    const generator = `generator: ({ call }) => mix([call.read({ key: 'x' }), call.write({ key: 'x', input: 1 })])`;
    const { valid, reason, lines } = await testStore(folder, `workloads: [cell({ ${generator} })]`);
    expect(valid).toBe('unknown');
    expect(reason).toMatch(/^the workload's generator ended after 2 calls, and no operation was tried/);
    expect(lines).toContain('callback generator: it ended after 2 calls, so the rest of the run had no load');
  });

  it.each([
    ['sleeps', 'repeat(sleep(1000))', 'it only slept or waited'],
    ['sleeps once', 'sleep(1000)', 'it ended after 0 calls'],
    ['has ended', `call.write({ key: 'x', input: 1 })`, 'it ended after 1 call'],
  ])('a generator that %s during all faults leaves the test unknown', async (_name, calls, reason) => {
    const fields = `generator: ({ call }) => ${calls}, finalGenerator: ({ call }) => call.read({ key: 'x' })`;
    const { exitCode, lines } = await testStore(folder, `workloads: [cell({ ${fields} })]`, {
      faults: ['kill'],
      timeLimitS: 8,
    });
    expect([exitCode, lines]).toEqual([
      2,
      expect.arrayContaining([`callback generator: ${reason}, so no fault met a call`]),
    ]);
  });
});

describe('callbacks', () => {
  const mock = `needs: { 'bank.example.com': () => new Response('') }`;

  it('a mock is listed unless it gets a request', async () => {
    expect(await linesOf(mock)).toEqual(['callback needs.bank.example.com: in the definition, but never called']);
    expect(await linesOf(`${mock}, setup: ([node]) => ask(node, 'pay')`)).toEqual([]);
  });

  it('a function that the roles replace is listed, and one for a rare event is not', async () => {
    const fields = `files: () => ({}), ready: async () => {}, restarts: () => false, reset: async () => {},
      roles: { main: { port: 8080, files: () => ({}) } }`;
    expect(await linesOf(fields)).toEqual(['callbacks files, ready: in the definition, but never called']);
  });
});

describe('settings', () => {
  const readsBatch = `files: ({ settings }) => ({ config: String(settings.batch) })`;

  it('a setting that is given or varied, and never read, is listed', async () => {
    const fields = `${readsBatch}, settingNames: ['colour'], variations: { batch: [1, 8], cache: [true, false] }`;
    expect(await linesOf(fields, { settings: { colour: 'red' } })).toEqual([
      'settings cache, colour: never read by the definition',
    ]);
  });

  it("a workload's setting is listed unless its code reads it", async () => {
    const workload = `cell({ settings: { keys: 1, size: 1 }, setup: async (_nodes, { size }) => size })`;
    expect(await linesOf(`workloads: [${workload}]`, { settings: { keys: 2, size: 2 } })).toEqual([
      'setting keys: never read by the definition',
    ]);
  });

  it.each([
    ['8,bug=stale', ['setting bug=stale: only a part of the value of "batch": give each setting its own --set']],
    ['size=8,wait=2', []],
    ['8,16', []],
  ])('the value %s gets the lines %j', async (batch, lines) => {
    expect(await linesOf(readsBatch, { settings: { batch } })).toEqual(lines);
  });

  const readsBoth = `files: ({ settings }) => ({ config: String([settings.batch, settings.bug]) })`;

  it.each(['8,bug=stale', 'size=8,bug=stale'])('%s is no pass if the definition reads "bug"', async (batch) => {
    const { exitCode, reason } = await testStore(folder, readsBoth, { settings: { batch } });
    expect([exitCode, reason]).toEqual([
      2,
      expect.stringContaining('bug=stale is only a part of the value of "batch"'),
    ]);
    expect(await testStore(folder, readsBoth, { settings: { batch, bug: 'none' } })).toMatchObject({ exitCode: 0 });
  });
});

describe('disks', () => {
  // This checker overlooks the loss of the data, so the run passes.
  const workload = `workloads: [cell({ model: undefined, checkers: { any: () => [] } })]`;
  const ofDisks = async (fields: string, faults: string) =>
    (
      await linesOf(`${workload}, ${fields}`, {
        faults: [faults],
        timeLimitS: 8,
        rate: 20,
        requireChecks: ['-checker:any'],
      })
    ).filter((line) => line.startsWith('disk'));

  it('a node that writes no file after its start is listed if it has power cuts', async () => {
    expect(await ofDisks('run: () => storeWith()', 'power')).toEqual([
      'disk n1: no file was written after the start, so power cuts and disk faults reached no data',
    ]);
    expect(await ofDisks('run: () => storeWith()', 'pause')).toEqual([]);
    expect(await ofDisks('', 'power')).toEqual([]);
  });
});

it('a call that a generator delays beyond the time limit does not prolong the run', async () => {
  const generator = `generator: ({ call }) => delay(500, repeat(call.write({ key: 'x', input: 1 })))`;
  const { runs } = await testStore(folder, `workloads: [cell({ ${generator} })]`);
  const lines = readFileSync(join(runs[0]?.directory ?? '', 'history.jsonl'), 'utf8')
    .trim()
    .split('\n');
  expect((JSON.parse(lines.at(-1) ?? '') as { time: number }).time).toBeLessThan(100e9);
});

it("doctor calls a workload's teardown while the nodes still run", async () => {
  const system = writeStore(folder, `workloads: [cell({ teardown: ([node]) => ask(node, 'read', 'x') })]`);
  const { stdout } = await clew(['doctor', system, '--cluster', 'sim', '--seed', '1']);
  expect(stdout).toMatch(/^. errors /m);
  expect(stdout).not.toContain('teardown');
});

describe('nodes', () => {
  const kills = { faults: ['kill:n2'], faultIntervalS: 1, timeLimitS: 5 };
  const toFirst = `sizes: [3], client: ({ nodes }) => ({ ...registerClient(nodes[0]), ...hooks(nodes) })`;
  // The other shapes restart the node too soon for several reads.
  const testWith = (hooks: string) =>
    searchSeeds(
      { count: 20 },
      (seed) => testStore(folder, toFirst.replace('hooks', `(${hooks})`), { ...kills, seed }),
      ({ runs }) => readFileSync(join(runs[0]?.directory ?? '', 'history.jsonl'), 'utf8').includes('"shape":"one"'),
    );
  const ofNodes = (lines: readonly string[]) => lines.filter((line) => line.startsWith('node'));

  it('a node whose reads succeed while it is down is listed, and is not said to agree', async () => {
    const { lines, exitCode, runs } = await testWith('() => ({})');
    expect([exitCode, ofNodes(lines)]).toEqual([
      0,
      [expect.stringMatching(/^node n2: reads succeeded while the node/)],
    ]);
    const results = readFileSync(join(runs[0]?.directory ?? '', 'results.json'), 'utf8');
    expect(results).toContain('The clients of n1, n2, n3 read the same values');
  });

  it.each([
    ['names the node that has responded', `(nodes) => ({ host: () => nodes[0].host })`],
    ['has another method for the final reads', `(nodes) => ({ final: registerClient(nodes[0]).read })`],
  ])('a client that %s gets no such line', async (_what, hooks) => {
    expect(ofNodes((await testWith(hooks)).lines)).toEqual([]);
  });

  it('a node whose reads fail while it is down has been used', async () => {
    const { checks } = await testStore(folder, `sizes: [3], consistency: 'eventual', settlesWithinS: 1`, {
      ...kills,
      timeLimitS: 12,
    });
    expect(checks.filter(({ kind }) => (kind as string) === 'node')).toMatchObject([{ name: 'n2', status: 'passed' }]);
  });
});
