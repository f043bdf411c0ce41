/** Scenarios that aim at system calls, on small programs in C that need no quorum. */

// @module-tag long

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { ScenarioPlan } from '../../nemesis/scenarios/plan.ts';
import { siteHoldsIn } from '../../nemesis/target/primitive-faults.ts';
import type { ProfileName } from '../../src/search/fuzz/plan/campaign-policy.ts';
import type { ListedPlan } from '../../src/search/shrink/edits.ts';
import { withScenarioChanges } from '../../src/store/plan.ts';
import { run, trialPlan } from '../runner/check/races/runs.ts';
import { canCompile, compile } from '../sim/linux/compile.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const root = temporaryFolder('scenarios-at-sites');
const linux = join(import.meta.dirname, '../sim/linux');

/** Three nodes of which n2 leads. `fields` may use `program`. */
function define(name: string, source: string, flags: readonly string[], fields = ''): string {
  const folder = join(root, name);
  mkdirSync(folder);
  const system = join(folder, 'system.clew.ts');
  writeFileSync(
    system,
    `import { idCluster } from '${pathToFileURL(join(linux, 'id-cluster.ts')).href}';
    const program = '${compile(join(linux, 'programs', source), folder, ...flags)}';
    export const system = {
      ...idCluster(program),
      sizes: [3],
      survives: ['kill', 'power', 'pause', 'partition'],
      status: async ({ name }) => ({ role: name === 'n2' ? 'leader' : 'follower' }),
      ${fields}
    };`,
  );
  return system;
}

const correct = (name: string, fields?: string): string => define(name, 'compacting.c', ['-DFIXED'], fields);

async function play(system: string, profile: ProfileName, count: number, changes: Partial<ScenarioPlan> = {}) {
  const plan = await trialPlan({ system, policy: { opening: [profile], off: ['network'] } }, { count });
  const outcome = await run(withScenarioChanges(plan, changes));
  const { faults } = (outcome.listed() as ListedPlan).course;
  return { ...outcome, faults, holds: siteHoldsIn(faults) };
}

const responses = ({ history }: Awaited<ReturnType<typeof run>>) =>
  history.filter(({ type }) => type === 'ok').map(({ time, value }) => [time, value]);

describe.runIf(canCompile)('with sites', () => {
  it('storms stall threads, end all their faults, and replay from their list', async () => {
    const outcome = await play(correct('storms'), 'storms', 3, { first: [] });
    expect(outcome).toMatchObject({ failures: [], unknown: null });
    expect(outcome.holds.map(({ stops }) => stops)).toContain('thread');
    expect(outcome.faults.filter(({ untilMs }) => untilMs === null)).toEqual([]);
    expect(responses(await run(outcome.listed()))).toEqual(responses(outcome));
  });

  it("a scenario's own faults and those of the nemesis get different ids", async () => {
    const { history } = await play(correct('ids'), 'plainFailovers', 1, { first: ['muteNode'] });
    const starts = history.filter(({ f, type }) => f.startsWith('start-') && type !== 'invoke');
    const values = starts.map(({ value }) => value as { id: number; shape: string });
    expect(values.map(({ shape }) => shape)).toEqual(expect.arrayContaining(['listed', 'one-way-out']));
    // Otherwise the end of one would pass for that of the other, which then no longer excuses an outage.
    expect(new Set(values.map(({ id }) => id)).size).toBe(values.length);
  });

  it('the first crash between renames finds a log that is missing there', async () => {
    const { failures, holds } = await play(define('renames', 'compacting.c', []), 'renames', 2, {
      hasOptionalSteps: false,
    });
    expect(holds[0]?.site).toMatch(/^rename log/);
    expect(failures.map(({ check }) => check)).toEqual(['unique-ids']);
  });

  it('each pair of renames gets one crash', async () => {
    const { failures, faults } = await play(correct('pairs'), 'renames', 2, { hasOptionalSteps: false });
    expect([failures, faults.map(({ kind }) => kind)]).toEqual([[], ['hold', 'kill']]);
  });

  it('the first run at sites cuts the power of all nodes at once, right after an update', async () => {
    const { failures, faults, history } = await play(correct('outage'), 'sites', 1);
    expect([failures, faults.map(({ kind }) => kind)]).toEqual([[], ['power', 'power', 'power']]);
    const last = history[history.findIndex(({ f }) => f === 'start-power') - 1];
    expect(last?.type).toBe('ok');
    for (const { atMs } of faults) expect(atMs - (last?.time ?? 0) / 1e6).toBeLessThan(2);
  });

  it('single syncs stall, and each is listed', async () => {
    const { failures, holds } = await play(correct('syncs'), 'stalledSyncs', 8, {
      first: [],
      random: ['partialCut'],
    });
    expect(failures).toEqual([]);
    expect(new Set(holds.map(({ site, stops }) => `${site.split(' ')[0]} ${stops}`))).toEqual(
      new Set(['fsync thread']),
    );
  });

  it('a minority that is cut off keeps the links within itself', async () => {
    const first = ['bareMajority', 'connectedMinority'];
    const { faults } = await play(correct('minority', 'sizes: [5]'), 'connectedMinorities', 2, {
      first,
      firstAreHardest: true,
    });
    const cuts = faults.flatMap((fault) => (fault.kind === 'partition' ? [fault.edges.length] : []));
    expect(new Set(cuts)).toEqual(new Set([2 * 2 * 3]));
  });

  it('a voter crashes within an election that no status shows', async () => {
    const fields = `
      survives: ['kill'],
      run: ({ name, nodes }) => ({ command: [program, name.slice(1), ...nodes.map(({ host }) => host)] }),
      client: ((last) => () => ({ generate: async () => ++last }))(0)`;
    const { faults, holds } = await play(define('election', 'electing.c', [], fields), 'plainFailovers', 1, {
      first: ['interruptedElection'],
      hasOptionalSteps: false,
    });
    const [hold] = holds;
    const [, crash] = faults.filter(({ kind }) => kind === 'kill');
    expect(hold).toMatchObject({ stops: 'node', site: expect.stringContaining('elect') as string });
    expect(crash).toMatchObject({ node: hold?.node });
    expect(crash?.atMs).toBeLessThan(hold?.untilMs ?? 0);
  });

  it('interrupted background work ends all its faults and holds, and replays from its list', async () => {
    const outcome = await play(correct('snapshots'), 'interruptions', 3, {
      first: [],
      random: ['interruptedSnapshot'],
    });
    expect(outcome).toMatchObject({ failures: [], unknown: null });
    expect(outcome.holds.map(({ site }) => site).join()).toContain('compact');
    expect(outcome.faults.filter(({ untilMs }) => untilMs === null)).toEqual([]);
    expect(responses(await run(outcome.listed()))).toEqual(responses(outcome));
  });

  it('after some scenarios, the node that was hit restarts', async () => {
    const { faults, scenarios } = await play(correct('restarts'), 'interruptions', 25, {
      first: [],
      random: ['suspend'],
    });
    const crashes = faults.filter(({ kind }) => kind === 'kill' || kind === 'power');
    const following = scenarios
      .slice(1)
      .filter(({ fromMs }, i) => crashes.some(({ atMs }) => atMs > (scenarios[i]?.toMs ?? 0) && atMs < fromMs));
    expect(following.length).toBeGreaterThan(0);
    expect(following.length).toBeLessThan(scenarios.length / 2);
  });
});
