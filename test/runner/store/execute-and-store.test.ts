/** The files and messages of a stored run, for a listed plan of one simulated node. */

// @module-tag long

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunEvent } from '../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../../src/runner/store/execute-and-store.ts';
import type { StoreOptions } from '../../../src/runner/store/open-run.ts';
import { runFile } from '../../../src/store/layout.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { scriptedPlan } from '../scripted-cluster.ts';

const folder = temporaryFolder('execute-and-store');
const operations = [
  { atMs: 100, thread: 0, f: 'write', key: 'k', value: 1 },
  { atMs: 200, thread: 0, f: 'read', key: 'k', value: null },
];
const losing = { settings: { losesValue: 1 } };

async function store(changes: object, options: StoreOptions = {}) {
  const plan = scriptedPlan({
    nodes: ['n1'],
    rules: { checks: [], checksIncrementally: false, measuresFaults: false, requiresCoverage: false },
    plan: {
      system: join(import.meta.dirname, '../causes/forgetful.ts'),
      course: { kind: 'listed', operations, faults: [], healMs: [] },
      ...changes,
    },
  });
  const messages: string[] = [];
  const onEvent = (event: RunEvent): void => {
    // Each list logs its own end.
    if (event.kind === 'message' && event.text !== 'the end') messages.push(event.text);
  };
  const directory = join(folder, 'run');
  const summary = await executeAndStore(plan, await systemUnderTestOf(plan), { directory }, { onEvent }, options);
  const text = (file: 'schedule' | 'trace') => readFileSync(runFile(directory, file), 'utf8');
  const files = readdirSync(directory).filter((name) =>
    /^(?:report\.html|failing.*|violations.*|listed.*)$/.test(name),
  );
  return {
    summary,
    messages,
    files,
    found: (JSON.parse(text('schedule')) as RunPlan).found?.failure,
    tracesRequests: text('trace').includes('"request"'),
  };
}

it('a single run gets a report and a full trace, and an invalid one also its failure and failing history', async () => {
  const valid = await store({}, { logs: true });
  expect(valid).toMatchObject({
    summary: { valid: true, broke: null },
    messages: [],
    files: ['report.html'],
    found: undefined,
    tracesRequests: true,
  });
  expect(Object.keys(valid.summary).toSorted()).toEqual([
    'broke',
    'checks',
    'directory',
    'hash',
    'reason',
    'seed',
    'valid',
  ]);
  expect(await store(losing)).toMatchObject({
    summary: { valid: false, failures: [{ failure: 'linearizable' }] },
    messages: [],
    files: ['failing.jsonl', 'report.html'],
    found: 'linearizable',
  });
});

it('of a series, only an invalid run gets them, by a silent repetition', async () => {
  const place = { number: 1, total: 2 };
  expect(await store({}, { place })).toMatchObject({ files: [], tracesRequests: false });
  expect(await store(losing, { place })).toMatchObject({
    messages: [],
    files: ['failing.jsonl', 'report.html'],
    tracesRequests: true,
  });
});

it('an accepted failure leaves the run valid, and a replay keeps the failure that its plan was stored for', async () => {
  const found = { failure: 'crashes', reason: 'earlier' };
  const accept = [{ failure: 'linearizable', reason: 'known' }];
  expect(await store({ ...losing, found }, { accept })).toMatchObject({
    summary: { valid: true, failures: [{ accepted: 'known' }] },
    found: 'crashes',
  });
});
