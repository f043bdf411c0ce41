/** Trials with failovers, on three nodes in C that need no quorum. Their definitions make up a status. */

// @module-tag long

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { siteHoldsIn } from '../../../../nemesis/target/primitive-faults.ts';
import { systemUnderTestOf } from '../../../../src/runner/resolve/extensions.ts';
import { lateAttemptsOf } from '../../../../src/runner/watch/service/majority-progress.ts';
import type { ScenarioName } from '../../../../nemesis/scenarios/library.ts';
import { simulate } from '../../../../src/search/fuzz/execute/simulate.ts';
import { shrinkListed } from '../../../../src/search/fuzz/shrink/shrink-listed.ts';
import type { ListedPlan } from '../../../../src/search/shrink/edits.ts';
import { formatPlan, withScenarioChanges, type RunPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { canCompile, compile } from '../../../sim/linux/compile.ts';
import { temporaryFolder } from '../../../temporary-folder.ts';
import { run, trialPlan } from '../../check/races/runs.ts';
import { scenariosOf } from '../../../../src/runner/plan/resolve-scenarios.ts';

const folder = temporaryFolder('failovers');
const linux = join(import.meta.dirname, '../../../sim/linux');
const count = 12;
const policy = { opening: ['failoversAtSites'], off: ['network'] };

const only = (name: ScenarioName, plan: RunPlan): RunPlan =>
  withScenarioChanges(plan, {
    first: [],
    random: [name],
    extraSteps: [],
    conditions: [],
  });

/** Registers that the clients keep themselves, so that the expression `read` decides what a node returns. */
const registers = (read: string): string => `
  workloads: ['register'],
  consistency: 'sequential',
  status: async ({ name }) => ({ role: name === 'n2' ? 'leader' : 'follower' }),
  client: ((data) => ({ name }) => ({
    write: async (key, value) => void data.set(key, value),
    read: async (key) => (${read}) ?? null,
  }))(new Map())`;

describe.runIf(canCompile)('trials with failovers', () => {
  let program: string;
  beforeAll(() => {
    program = compile(join(linux, 'programs/compacting.c'), folder, '-DFIXED');
  });

  /** `digest` is an expression that may use the node's `name`. */
  async function planWith(file: string, faults: readonly string[], digest = '0', moreFields = '') {
    const system = join(folder, `${file}.clew.ts`);
    writeFileSync(
      system,
      `import { idCluster } from '${pathToFileURL(join(linux, 'id-cluster.ts')).href}';
      let firstMs;
      const base = idCluster('${program}');
      export const system = {
        ...base,
        sizes: [3],
        claims: ['replicas-agree', 'majority-progress'],
        settlesWithinS: 1,
        upgrade: { run: base.run },
        status: async ({ name }) => ({ role: name === 'n2' ? 'leader' : 'follower', applied: 1, digest: ${digest} }),
        ${moreFields}
      };`,
    );
    const plan = await trialPlan({ system, faults, policy }, { count }, 1);
    expect(scenariosOf(plan)).toMatchObject({ load: 'directed', checksReplicas: true, triedSites: [] });
    return planFrom(JSON.parse(formatPlan(plan)), 'the plan');
  }
  const runWith = async (...args: Parameters<typeof planWith>) => run(await planWith(...args));
  type Outcome = Awaited<ReturnType<typeof runWith>>;
  const faultsOf = (outcome: Outcome) => (outcome.listed() as ListedPlan).course.faults;
  const responses = ({ history }: Outcome) =>
    history.filter(({ type }) => type === 'ok').map(({ time, value }) => [time, value]);

  it(
    'pass on a correct program, end all their faults, and replay from their listed plan',
    { tags: ['exhaustive'] },
    async () => {
      const drawn = await planWith('correct', ['kill', 'pause', 'partition']);
      const plan = { ...drawn, opening: ['deposedLeader', 'interruptedCatchUp'] } as const;
      const progress: string[] = [];
      const outcome = await simulate(plan, await systemUnderTestOf(plan), {
        onActivity: ({ text }) => progress.push(text),
      });
      expect(progress.slice(0, 2)).toEqual(['scenario 1', 'scenario 2']);
      expect(outcome).toMatchObject({ failures: [], unknown: null });
      expect(faultsOf(outcome)).toContainEqual(expect.objectContaining({ kind: 'hold', node: 'n2', stops: 'thread' }));
      expect(faultsOf(outcome).filter(({ untilMs }) => untilMs === null)).toEqual([]);
      expect(responses(await run(outcome.listed()))).toEqual(responses(outcome));
    },
  );

  it('inject only the faults that are allowed, and upgrade nodes that crash', async () => {
    const faults = faultsOf(await runWith('upgrading', ['kill', 'upgrade']));
    expect(new Set(['hold', ...faults.map(({ kind }) => kind)])).toEqual(new Set(['hold', 'kill', 'upgrade']));
    // Without pauses, a thread waits only until another fault has begun.
    for (const { stops, atMs, reachedMs = 0, untilMs } of siteHoldsIn(faults))
      if (stops === 'thread') expect((untilMs ?? Infinity) - atMs - reachedMs).toBeLessThan(10);
  });

  it('deliver late messages to the old leader link by link, the oldest last', async () => {
    const kinds = ['pause', 'partition', 'packet'];
    const outcome = await run(
      only('lateMessages', await planWith('clogged', kinds, '0', `survives: ${JSON.stringify(kinds)}`)),
    );
    expect(outcome).toMatchObject({ failures: [], unknown: null });
    const [slow, prompt, outgoing] = faultsOf(outcome).filter((fault) => 'clogged' in fault);
    expect([slow, prompt].map((fault) => fault?.clogged.join()).sort()).toEqual(['n1,n2', 'n3,n2']);
    expect(prompt?.untilMs).toBeLessThan(slow?.untilMs ?? 0);
    expect(slow?.untilMs).toBeLessThan(outgoing?.untilMs ?? 0);
    expect(responses(await run(outcome.listed()))).toEqual(responses(outcome));
  });

  it('clog no link of a system that does not survive partitions', async () => {
    const faults = faultsOf(await runWith('unclogged', ['pause', 'packet'], '0', "survives: ['pause', 'packet']"));
    expect(faults.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['hold', 'pause']));
    expect(faults.filter((fault) => fault.kind === 'partition' || 'clogged' in fault)).toEqual([]);
  });

  it("retry an administrator's command at the leader, and then take the leader out", async () => {
    const commands = "faultCommands: { transfer: { shapes: ['leader'], request: async () => {} } }";
    const outcome = await run(
      only('interruptedCommand', await planWith('commands', ['pause', 'transfer'], '0', commands)),
    );
    expect(outcome).toMatchObject({ failures: [], unknown: null });
    const atLeader = faultsOf(outcome).filter((fault) => 'node' in fault && fault.node === 'n2');
    expect(atLeader.map(({ kind }) => kind).join()).toContain('command,command,pause');
  });

  it.each([
    ['all nodes have the keys', 'data.get(key)', false, []],
    ['one node lacks them', "name === 'n3' ? null : data.get(key)", true, ['replicas-agree']],
    ['all nodes lack them', 'null', true, ['updates']],
  ])('compare the keys after each trial if the status has no digest: %s', async (name, read, endsEarly, checks) => {
    const plan = await planWith(name.replaceAll(' ', '-'), ['pause'], '0', registers(read));
    let made = 0;
    const { failures } = await simulate(only('laggardLeads', plan), await systemUnderTestOf(plan), {
      onActivity: () => made++,
    });
    expect(made === 1).toBe(endsEarly);
    expect(failures.map(({ check }) => check).filter((check) => check !== 'consistency')).toEqual(checks);
  });

  it('are not judged by statuses from before their end', async () => {
    const plan = await planWith('late', ['kill'], 'Date.now() - (firstMs ??= Date.now()) > 2000 ? name : 0');
    const course = { kind: 'listed', operations: [], faults: [], healMs: [3000] } as const;
    const outcome = await run({ ...plan, progress: null, simulator: { os: { statusMs: 5000 } }, course });
    expect(outcome.failures).toMatchObject([{ check: 'replicas-agree' }]);
  });

  it('fail if a majority serves nothing, although the whole cluster does', async () => {
    const needsAllNodes = `client: ({ nodes }) => ({
      generate: async () => (await Promise.all(nodes.map((node) => base.client(node).generate())))[0],
    })`;
    const outcome = await run(only('bareMajority', await planWith('unanimous', ['kill'], '0', needsAllNodes)));
    expect(outcome.failures).toMatchObject([{ check: 'majority-progress' }]);
    const options = { budgetMs: 1000, onProgress: () => undefined };
    const { plan } = await shrinkListed(
      outcome,
      await systemUnderTestOf(outcome.listed()),
      'majority-progress',
      options,
    );
    const evidence = ({ verdicts }: Outcome) => lateAttemptsOf(verdicts['majority-progress']);
    expect(evidence(outcome)).toBeGreaterThan(1);
    expect(evidence(await run(plan))).toBeGreaterThanOrEqual(evidence(outcome));
  });

  it('end with the first trial after which the replicas differ', async () => {
    const plan = await planWith('diverged', ['kill'], 'name');
    let made = 0;
    const { failures } = await simulate(plan, await systemUnderTestOf(plan), { onActivity: () => made++ });
    expect(failures).toMatchObject([{ check: 'replicas-agree' }]);
    expect(made).toBe(1);
  });
});
