/** Registering a system or a workload in one list is enough for every command to support it. */

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { rowsOf } from '../../src/cli/catalogue.ts';
import { executeAndStore } from '../../src/runner/store/execute-and-store.ts';
import { systemUnderTestOf } from '../../src/runner/resolve/extensions.ts';
import { drawFor, runSeed, type Draw } from '../../src/search/fuzz/execute/work.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { scenario, ScenarioError } from '../../src/public/scenario.ts';
import { workloads } from '../../src/workloads/index.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { chapters, systems } from '../../systems/index.ts';
import type { System } from '../../src/definitions/protocol.ts';
import { system, workload } from './queue.ts';

/** Both lists of systems: by chapter, and all. */
const lists = [systems, chapters[0]?.systems] as System[][];

let directory: string;
beforeAll(async () => {
  for (const list of lists) list.push(system);
  (workloads as Workload[]).push(workload);
  directory = await mkdtemp(join(tmpdir(), 'clew-registered-'));
});
afterAll(async () => {
  for (const list of lists) list.pop();
  (workloads as Workload[]).pop();
  await rm(directory, { recursive: true });
});

const draw = (mutant: string | null): Promise<Draw> =>
  drawFor({
    system: 'one-queue',
    mutant,
    workload: null,
    nodes: null,
    faults: null,
    beyondBudget: false,
    settings: {},
    firstSeed: 1,
    lastSeed: 5,
  });

it('clew list names the system, its mutant, the workload and its checkers', async () => {
  const { name, description, workloads: served } = system;
  expect(await rowsOf('systems')).toContainEqual(expect.objectContaining({ name, description, workloads: served }));
  expect(await rowsOf('mutants')).toContainEqual(expect.objectContaining({ name: 'forgets-jobs', system: name }));
  expect(await rowsOf('workloads')).toContainEqual({
    name: 'jobs',
    description: workload.description,
    promise: 'the history is linearizable',
    checkers: ['linearizable', 'jobs'],
  });
  expect(await rowsOf('checkers')).toContainEqual({
    name: 'jobs',
    description: 'whether there was any work at all',
    workloads: ['jobs'],
  });
});

it('a scenario checks the workload’s guarantee, and uses the system’s own formatting', async () => {
  const { transcript } = await scenario({ system }, async (t) => {
    for (const job of [1, 2]) await t.ask('enqueue', 'jobs', job).isAcknowledged();
    await t.ask('dequeue', 'jobs').returns(1);
    await t.runFor('10ms');
  });
  expect(transcript).toMatch(/one-queue, 2 nodes/);
  expect(transcript).toMatch(/n2 .* ← .* n1: the queue has 2 jobs/);
  expect(transcript).toMatch(/= .* the history is linearizable/);

  const failure = await scenario({ system, mutant: 'forgets-jobs' }, async (t) => {
    for (let job = 1; job <= 10; job++) await t.ask('enqueue', 'jobs', job).isAcknowledged();
    for (let job = 1; job <= 10; job++) await t.ask('dequeue', 'jobs').outcome();
  }).catch((thrown: unknown) => thrown);
  expect(failure).toBeInstanceOf(ScenarioError);
  expect((failure as ScenarioError).statement).toBe('the history is linearizable');
});

it('a campaign uses the system’s workload and sizes, and finds the mutant', async () => {
  const [right, wrong] = [await draw(null), await draw('forgets-jobs')];
  for (const seed of [1, 2, 3]) {
    expect(system.sizes).toContain(right(seed).nodes.length);
    expect(right(seed).workload).toBe('jobs');
    expect((await runSeed(right, seed)).failures).toEqual([]);
  }
  expect((await runSeed(wrong, 1)).failures[0]?.failure).toBe('linearizable');
});

it('a report has the checkers’ summaries, and formats messages as the system defines', async () => {
  const plan = (await draw(null))(2);
  await executeAndStore(
    { ...plan, course: { ...plan.course, rate: 20 } as typeof plan.course },
    await systemUnderTestOf(plan),
    { directory },
    silentObserver,
  );
  const page = await readFile(join(directory, 'report.html'), 'utf8');
  for (const words of ['There was work to do.', 'have a valid linearization.', '1 in line', 'The line is the queue.']) {
    expect(page).toContain(words);
  }
});
