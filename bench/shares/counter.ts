/**
 * Records what each run and each of its scenarios costs and finds. Each thread of a campaign preloads it as `counter.ts?log=FILE`.
 * It extends modules as they are loaded, so that Clew's results need no times, and stay the same on every machine.
 */

import { appendFileSync } from 'node:fs';
import type { playComposed } from '../../nemesis/scenarios/compose.ts';
import type { seedFailures } from '../../src/search/fuzz/check/seed-failures.ts';
import type { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import type { profileOf } from '../../src/search/fuzz/plan/plan-of-seed.ts';
import { extendModules } from '../lib/extend-modules.ts';
import type { Find, RunCost } from './costs.ts';

const log = new URL(import.meta.url).searchParams.get('log') ?? '';

/** Bound now, since a simulated run replaces parts of `process`. */
const threadCpuUsage = process.threadCpuUsage.bind(process);

function cpuSeconds(): number {
  const { user, system } = threadCpuUsage();
  return (user + system) / 1e6;
}

/** Of the plan that was drawn last, until its run begins. */
let drawnProfile: string | null = null;
let profile: string | null = null;
/** Their times are values of `cpuSeconds`. A failure may end the run before its last scenario. */
let scenarios: { readonly name: string; readonly start: number; end?: number }[] = [];

const record = (line: RunCost | Find): void => appendFileSync(log, `${JSON.stringify(line)}\n`);

/** By default a find belongs to the scenario that began last, since the recovery from that may be what shows it. */
export function noteFind(kind: Find['kind'], name: string, scenario = scenarios.at(-1)?.name ?? null): void {
  record({ kind, name, profile, scenario });
}

export const trackProfiles =
  (original: typeof profileOf): typeof profileOf =>
  (setup) => {
    const drawn = original(setup);
    drawnProfile = drawn.name;
    return drawn;
  };

export const timeScenarios =
  (original: typeof playComposed): typeof playComposed =>
  (context, name, options) => {
    const scenario: (typeof scenarios)[number] = { name, start: cpuSeconds() };
    scenarios.push(scenario);
    const played = original(context, name, options);
    const end = (): void => void (scenario.end = cpuSeconds());
    played.then(end, end);
    return played;
  };

export const timeRuns =
  (original: typeof simulate): typeof simulate =>
  async (plan, ...rest) => {
    const start = cpuSeconds();
    [profile, drawnProfile, scenarios] = [drawnProfile, null, []];
    const outcome = await original(plan, ...rest);
    const end = cpuSeconds();
    const played = scenarios.map((one) => ({ name: one.name, cpuSeconds: (one.end ?? end) - one.start }));
    record({ kind: 'run', profile, cpuSeconds: end - start, scenarios: played });
    if (plan.mutant !== null && outcome.failures.length > 0) noteFind('mutant', `${plan.system} ${plan.mutant}`);
    return outcome;
  };

/** A cluster's run goes on after a failure, so the last scenario may have nothing to do with it. */
export const noteFailures =
  (original: typeof seedFailures): typeof seedFailures =>
  (...args) => {
    const failures = original(...args);
    for (const { failure, after = [] } of failures)
      noteFind('failure', failure, after.find((name) => scenarios.some((one) => one.name === name)) ?? null);
    return failures;
  };

extendModules(import.meta.url, [
  { path: '/nemesis/scenarios/compose.ts', code: 'playComposed = counter.timeScenarios(playComposed);' },
  { path: '/src/search/fuzz/check/seed-failures.ts', code: 'seedFailures = counter.noteFailures(seedFailures);' },
  { path: '/src/search/fuzz/execute/simulate.ts', code: 'simulate = counter.timeRuns(simulate);' },
  { path: '/src/search/fuzz/plan/plan-of-seed.ts', code: 'profileOf = counter.trackProfiles(profileOf);' },
]);
