import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FaultKind } from '../../nemesis/fault.ts';
import { faultKinds } from '../../nemesis/index.ts';
import { rowsOf } from '../../src/cli/catalogue.ts';
import { drawFor, runSeed } from '../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../src/search/fuzz/resolve/campaign-options.ts';
import { edgesOf, planNode } from '../../src/public/fault.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { replay } from '../../src/runner/replay/replay.ts';
import { runTest } from '../../src/runner/run-test.ts';
import { scenario } from '../../src/public/scenario.ts';
import { readRun } from '../../src/store/read.ts';
import { system as raft } from '../../systems/order/raft/system.ts';

const example = resolve(import.meta.dirname, '../../examples/rolling-restart.ts');
let store: string;

/** Cuts off one node, and says nothing that a bundled fault says. */
const hermit: FaultKind = {
  name: 'hermit',
  description: 'sends one node into the woods',
  colour: '#123456',
  needs: ['cut'],
  coveredBy: ['partition'],
  shapes: (_nodes, { cut }) => (cut === true ? ['alone'] : []),
  draw: (random, nodes, shape) => ({ shape, node: random.pick(nodes) }),
  async apply(plan, target) {
    const node = planNode(plan, 'node', target.nodes);
    const undo = await target.addCut(edgesOf(node, target.nodes));
    return {
      done: { nodes: [node] },
      observe: () => Promise.resolve({ effect: 'observed', detail: 'birds were heard' }),
      undo: async () => {
        await undo();
        return undefined;
      },
    };
  },
};

const test = (options: Partial<TestOptions>) =>
  runTest(
    { system: 'raft', cluster: 'sim', timeLimitS: 15, seed: 1, storeDirectory: store, ...options },
    silentObserver,
    new AbortController().signal,
  );

beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'clew-fault-'));
});
afterAll(() => rm(store, { recursive: true, force: true }));

describe('a fault that is added to the list in nemesis/index.ts, and nowhere else,', () => {
  const bundled = faultKinds as FaultKind[];
  beforeAll(() => void bundled.push(hermit));
  afterAll(() => void bundled.pop());

  it('is listed, with the clusters that can do it', async () => {
    expect(await rowsOf('faults')).toContainEqual({
      name: 'hermit',
      description: 'sends one node into the woods',
      needs: ['cut'],
      clusters: ['sim', 'netns', 'docker'],
    });
  });

  it('is part of --faults all for systems that survive its coveredBy faults', async () => {
    const { faults } = await resolveOptions({ system: 'raft' });
    expect(faults).toContain(hermit);
    await expect(resolveOptions({ system: 'raft', faults: ['hermet'] })).rejects.toThrow('did you mean "hermit"?');
  });

  it(
    'is in the schedule of a run, and in its report with colour, description and evidence',
    { tags: ['long'] },
    async () => {
      const { runs, exitCode } = await test({ faults: ['hermit', 'kill'] });
      expect(exitCode).toBe(0);
      const directory = runs[0]?.directory ?? '';
      expect((await readRun(directory)).test.schedule.map(({ kind }) => kind)).toContain('hermit');
      const report = await readFile(join(directory, 'report.html'), 'utf8');
      for (const text of ['#123456', 'sends one node into the woods', 'birds were heard'])
        expect(report).toContain(text);
    },
  );

  it('is used by campaigns', async () => {
    const { requested } = await resolveFuzz({ system: 'raft', faults: ['all'] });
    const draw = await drawFor(requested);
    const kinds = Array.from({ length: 20 }, (_, seed) => {
      const { course } = draw(seed);
      return course.kind === 'drawn' ? course.schedule.map(({ kind }) => kind) : [];
    });
    expect(kinds.flat()).toContain('hermit');
  });

  it('can be injected in a scenario, by name or as a value', async () => {
    for (const fault of ['hermit', hermit]) {
      const { transcript } = await scenario({ system: raft, nodes: 3 }, async (t) => {
        const old = await t.leader();
        const inflicted = await t.inflict(fault, { shape: 'alone', node: old.id });
        await t.leaderOtherThan(old);
        await inflicted.end();
        await t.write('x', 1).isAcknowledged();
      });
      expect(transcript).toContain('hermit alone');
      expect(transcript).toContain('hermit alone: over');
    }
    await expect(
      scenario({ system: raft }, async (t) => {
        await t.inflict('hermit', 'together');
      }),
    ).rejects.toThrow('unknown shape of hermit "together"');
  });
});

describe('a user-defined fault', () => {
  it('runs together with bundled faults, and the run can be replayed', { tags: ['long'] }, async () => {
    const { runs, exitCode } = await test({ faults: [example, 'partition'] });
    expect(exitCode).toBe(0);
    const directory = runs[0]?.directory ?? '';
    const { test: record, results } = await readRun(directory);
    expect(record.faults).toEqual(['rolling-restart', 'partition']);
    expect(record.command).toContain(`--faults ${example},partition`);
    const evidence = (results?.checkers['faults'] as unknown as { faults: { kind: string; detail: string }[] }).faults;
    expect(evidence.find(({ kind }) => kind === 'rolling-restart')?.detail).toMatch(/came back as another process$/);
    const again = await replay({ run: directory, storeDirectory: store }, silentObserver, new AbortController().signal);
    expect(again.runs[0]?.hash).toBe(runs[0]?.hash);
  });

  it('is used by campaigns, whose workers load it by its path', async () => {
    const { requested } = await resolveFuzz({ system: 'raft', faults: [example] });
    const draw = await drawFor(structuredClone(requested));
    const seeds = Array.from({ length: 20 }, (_, seed) => seed).filter((seed) => {
      const { course } = draw(seed);
      return course.kind === 'drawn' && course.schedule.some(({ kind }) => kind === 'rolling-restart');
    });
    expect(seeds.length).toBeGreaterThan(3);
    expect(await runSeed(draw, seeds[0] ?? 0)).toMatchObject({ failures: [] });
  });

  const parts = `name: 'mine', description: '', colour: '#fff', shapes: () => [], draw: () => ({ shape: 'a' })`;
  it.each([
    ['that is not there', null, 'no such fault file'],
    ['without a fault', 'export const system = {};', 'does not export "fault"'],
    ['that lacks parts', `export const fault = { ${parts} };`, '"apply" is missing, and has to be a function'],
    [
      'that takes the name of a bundled one',
      `export const fault = { ${parts}, needs: [], apply() {}, name: 'kill' };`,
      'has the name kill, which is taken',
    ],
    [
      'that only real clusters can do',
      `export const fault = { ${parts}, needs: ['real'], apply() {} };`,
      "the sim cluster can't do the fault mine here: only on real clusters",
    ],
  ])('is refused in one line by tests and campaigns: one %s', async (what, text, message) => {
    const module = join(store, `${what.replaceAll(' ', '-')}.ts`);
    if (text !== null) await writeFile(module, text);
    await expect(test({ faults: [module] })).rejects.toThrow(message);
    await expect(resolveFuzz({ system: 'raft', faults: [module] })).rejects.toThrow(message);
  });
});
