// @module-tag long
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Cluster } from '../../../../src/cluster/cluster.ts';
import type { RawObservation } from '../../../../src/core/value-search.ts';
import { silentObserver, type RunEvent } from '../../../../src/runner/execute/run-events.ts';
import { loadAnySystem } from '../../../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../../../src/runner/resolve/test-options.ts';
import { prepareTest, runTest } from '../../../../src/runner/run-test.ts';
import { followValues, type FailedRun } from '../../../../src/runner/store/values/follow.ts';
import { renumberedPlan, type ListedPlan } from '../../../../src/search/shrink/edits.ts';
import { readRun } from '../../../../src/store/read.ts';
import { system as etcd } from '../../../../systems/servers/etcd.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';
import { runDefinition, writeDefinition } from '../../../verdicts/run-cell.ts';

const folder = temporaryFolder('value-path');
const short = { cluster: 'sim', seed: 1, faults: ['none'], timeLimitS: 1, rate: 60 } as const;
const definition = (changes = ''): string => writeDefinition(folder, { workload: 'append', shape: 'equal' }, changes);

beforeEach(() => void vi.stubEnv('CLEW_FOLLOW_VALUES', '1'));
afterEach(() => void vi.unstubAllEnvs());

async function stored(bug: string, options: Partial<TestOptions> = {}, interruptsReplay = false) {
  const stop = new AbortController();
  let replays = 0;
  const onEvent = (event: RunEvent): void => {
    if (event.kind !== 'message' || !event.text.startsWith('repeating the run')) return;
    replays++;
    if (interruptsReplay) setImmediate(() => stop.abort());
  };
  const request = { ...short, system: definition(), settings: { bug }, storeDirectory: folder, ...options };
  const { runs } = await runTest(request, { onEvent }, stop.signal);
  expect(runs.at(-1)?.lost).toBeUndefined();
  return { ...(await readRun(runs.at(-1)?.directory ?? '')), replays };
}

it.each([1, 2])('a duplicate shows as a second write, and the run keeps its messages (--runs %i)', async (runs) => {
  const { valuePath, course, replays } = await stored('duplicate', { runs, failFast: true });
  const atStore = valuePath?.sightings.filter(
    ({ node, action, values }) => values[0] === valuePath.values[0] && node === 'n1' && action !== 'send',
  );
  expect(atStore?.map(({ action }) => action)).toEqual(['receive', 'write', 'sync', 'write', 'sync']);
  expect(atStore?.[0]?.excerpt).toBe(`${JSON.stringify(['append', valuePath?.key, valuePath?.values[0]])}·`);
  expect(course?.length).toBeGreaterThan(0);
  expect(replays).toBe(1);
});

it('a valid run is not repeated', async () => {
  const { results, valuePath, replays } = await stored('none');
  expect([results?.valid, valuePath, replays]).toEqual([true, undefined, 0]);
});

it('an interrupted replay leaves the verdict, and no sighting', async () => {
  const { results, valuePath } = await stored('duplicate', {}, true);
  expect(results?.valid).toBe(false);
  expect(valuePath).toMatchObject({ sightings: [], problem: 'the search was interrupted' });
});

it('without recognizableValues there is no search, and the file names that field', async () => {
  const { valuePath, replays } = await stored('duplicate', { system: definition('recognizableValues: undefined') });
  expect(valuePath).toMatchObject({ values: [], sightings: [] });
  expect(valuePath?.skipped[0]?.why).toContain('"recognizableValues: true"');
  expect(replays).toBe(0);
});

it('recognizable values change no call and no outcome, and survive shrinking', async () => {
  const run = async (changes: string) =>
    (await runDefinition(writeDefinition(folder, { workload: 'register', shape: 'equal' }, changes), short)).outcome;
  const [large, small] = [await run(''), await run('recognizableValues: undefined')];
  const withoutOffset = JSON.stringify(large.history).replaceAll(/(?<!"time":)\b970{2,}(\d+)/g, '$1');
  expect(JSON.parse(withoutOffset)).toEqual(small.history);
  expect(large.history.some(({ f, type }) => f === 'cas' && type === 'ok')).toBe(true);
  const { operations } = renumberedPlan(large.listed() as ListedPlan, { threads: false }).course;
  expect(operations.find(({ f }) => f === 'write')?.value).toBe(97_000_001);
});

it('a bundled server has recognizable values, and a copy of its module does not inherit them', async () => {
  expect((await loadAnySystem('etcd')).system).toMatchObject({ recognizableValues: true });
  expect((await loadAnySystem('maelstrom')).system).not.toHaveProperty('recognizableValues');
  expect(etcd).not.toHaveProperty('recognizableValues');
});

const value = 97_000_123;

async function follow(changes: Partial<FailedRun>) {
  const { plan, underTest } = (await prepareTest({ ...short, system: definition() })).next(0);
  const outcome = { hash: 'same', startMs: 0, cutoff: null, tookMs: { run: 1 } } as FailedRun['outcome'];
  const run = { plan, underTest, outcome, directory: folder, observer: silentObserver, isRepeatedAnyway: false };
  return followValues(
    { ...run, endNs: 1e9, kept: undefined, repeat: null, ...changes },
    { key: 'k1', values: [value], fromNs: 100 },
  );
}

const replayWith = (hash: string, observations: readonly RawObservation[]) =>
  follow({
    async repeat({ onCluster }) {
      onCluster?.({ followValues: () => () => ({ observations, omitted: 0 }) } as unknown as Cluster);
      return hash;
    },
  });
const sentAt = (ns: number): RawObservation => ({ ns, node: 'n1', action: 'send', peer: 'n2', value });

it('sightings are discarded if the replay differs, or if one precedes the update', async () => {
  expect(await replayWith('other', [sentAt(200)])).toMatchObject({
    sightings: [],
    problem: 'the replay differed from the run',
  });
  expect(await replayWith('same', [sentAt(99), sentAt(200)])).toMatchObject({ sightings: [], skipped: [{ value }] });
});

it('the limit on sightings keeps a late loss', async () => {
  const traffic = Array.from({ length: 1500 }, (_, i) => sentAt(100 + i));
  const { sightings: observations, omitted } = await replayWith('same', [
    ...traffic,
    { ns: 9000, node: 'n1', action: 'lost', value },
  ]);
  expect([observations.length, omitted, observations.at(-1)?.action]).toEqual([1000, 501, 'lost']);
});

it('kept files and logs are searched, and excerpts have no part of a secret', async () => {
  const secret = 'tr0ub4dor-and-3-horses';
  vi.stubEnv('STORE_PASSWORD', secret);
  for (const path of ['n1/data', 'n2']) mkdirSync(join(folder, path), { recursive: true });
  const table = Buffer.alloc(2 ** 21);
  table.writeInt32LE(value, 2 ** 20 - 2);
  writeFileSync(join(folder, 'n1/data/table'), table);
  writeFileSync(join(folder, 'n2/log.jsonl'), `${secret}${' '.repeat(70)}put ${value} ${secret}\n`);
  const data = { path: 'n1/data', files: 1, bytes: table.length };
  const nodes = [
    { node: 'n1', data, logs: [], omitted: [] },
    { node: 'n3', data: null, logs: [], omitted: [{ name: 'large', bytes: 1e7 }] },
  ];
  expect((await follow({})).problem).toBe('the run has kept no files of its nodes');
  expect(await follow({ kept: { limitMb: 9, nodes } })).toMatchObject({
    source: 'files',
    problem: 'the run has no complete copy of the data of n3',
    sightings: [
      { node: 'n1', action: 'stored', file: 'n1/data/table', encoding: 'little-endian integer' },
      { node: 'n2', action: 'logged', excerpt: `****** put ${value} ${'*'.repeat(secret.length)}·` },
    ],
  });
});

it('a short test is repeated, however slow the machine was', async () => {
  const slow = {
    outcome: { hash: 'same', startMs: 0, cutoff: null, tookMs: { run: 500_000 } },
    repeat: async () => 'same',
  };
  expect((await follow({ ...slow, endNs: 60e9 })).problem).toBeUndefined();
  expect((await follow({ ...slow, endNs: 3600e9 })).problem).toContain('too long to repeat');
});
