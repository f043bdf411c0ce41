import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../../src/runner/store/execute-and-store.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

const folder = temporaryFolder('shrunk-run');

/** A kill loses the write of k1. The proof of that does not need the write of k2. */
const written: RunPlan = planFrom(
  {
    format: 'clew-schedule',
    version: 1,
    clew: '0.1.0',
    system: './examples/one-copy.ts',
    mutant: 'answers-early',
    workload: 'register',
    nodes: ['n1'],
    concurrency: 2,
    seed: 740001,
    settings: {},
    simulator: {},
    progress: null,
    course: {
      kind: 'listed',
      operations: [
        { atMs: 0, thread: 0, f: 'write', key: 'k1', value: 1 },
        { atMs: 100, thread: 0, f: 'write', key: 'k2', value: 77 },
        { atMs: 200, thread: 1, f: 'read', key: 'k1', value: null },
      ],
      faults: [{ kind: 'kill', node: 'n1', atMs: 5, untilMs: 5 }],
      healMs: [],
    },
  },
  'the plan',
);

async function sectionsOf(plan: RunPlan, name: string) {
  const directory = join(folder, name);
  await executeAndStore(plan, await systemUnderTestOf(plan), { directory }, silentObserver);
  const page = await readFile(join(directory, 'report.html'), 'utf8');
  const section = (id: string) => new RegExp(`<section id="${id}">[^]*?</section>`).exec(page)?.[0] ?? '';
  return { page, symptom: section('failure'), explanation: section('sequence') };
}

it('a shrunk run on one node is drawn whole, below the timeline of its proof', async () => {
  const { symptom, explanation } = await sectionsOf(
    { ...written, found: { failure: 'linearizable', reason: '' } },
    'shrunk',
  );
  expect(explanation).toContain('>write 77</text>');
  expect(explanation).toContain('>down</text>');
  expect(symptom).toMatch(/Minimal failing history[^]*<summary>All operations of the shrunk run<[^]*>write k2 77</);
});

it('a shrunk run states the number of clients that it uses', async () => {
  const { page } = await sectionsOf({ ...written, concurrency: 10 }, 'idle-clients');
  expect(page).toContain('Clients: 2 ');
});

it('the card of a write skew names the required level before the weakest one that it violates', async () => {
  const operations = [
    ['k0', 'k1'],
    ['k1', 'k0'],
  ].map(([read = '', changed = ''], thread) => {
    const value = [
      ['r', read, null],
      ['w', changed, 1],
    ];
    return { atMs: 0, thread, f: 'txn', value };
  });
  const plan: RunPlan = {
    ...written,
    system: 'percolator',
    mutant: null,
    workload: 'txn-rw-register',
    consistency: { atLeast: 'serializable' },
    course: { kind: 'listed', operations, faults: [], healMs: [] },
  };
  expect((await sectionsOf(plan, 'write-skew')).symptom).toContain(': not serializable, nor repeatable read');
});

it('a short schedule that no search has shrunk shows only the operations of its proof', async () => {
  const { symptom } = await sectionsOf(written, 'written');
  expect(symptom).toContain('Minimal failing history');
  expect(symptom).not.toContain('k2 77');
});
