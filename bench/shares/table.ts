/** The share of each profile and scenario in the CPU time of campaigns, and in their finds. */

import { markdown } from '../lib/format.ts';
import { sum } from '../lib/statistics.ts';
import type { CostLine, Find, RunCost } from './costs.ts';

export type Part = 'profile' | 'scenario';

const unnamed: Readonly<Record<Part, string>> = { profile: '(repeated runs)', scenario: '(no scenario)' };
const findTitles: Readonly<Record<Find['kind'], string>> = {
  canary: 'canaries',
  failure: 'failure classes',
  mutant: 'mutants',
};

function firstFinds(campaign: readonly CostLine[]): readonly Find[] {
  const finds = campaign.filter((line) => line.kind !== 'run');
  return [...Map.groupBy(finds, ({ kind, name }) => `${kind} ${name}`).values()].flatMap((all) => all.slice(0, 1));
}

function costsOf(part: Part, { profile, cpuSeconds, scenarios }: RunCost) {
  if (part === 'profile') return [{ name: profile, cpuSeconds }];
  return [...scenarios, { name: null, cpuSeconds: cpuSeconds - sum(scenarios.map((one) => one.cpuSeconds)) }];
}

/** Markdown, with the costliest part first. A find counts once in each campaign, for the part that had it first. */
export function shareTable(part: Part, campaigns: readonly (readonly CostLine[])[]): string {
  const costs = campaigns.flat().flatMap((line) => (line.kind === 'run' ? costsOf(part, line) : []));
  const finds = campaigns.flatMap(firstFinds);
  const kinds = (Object.keys(findTitles) as Find['kind'][]).filter((kind) => finds.some((one) => one.kind === kind));
  const total = sum(costs.map(({ cpuSeconds }) => cpuSeconds));
  const rows = [...Map.groupBy(costs, ({ name }) => name)]
    .map(([name, own]) => ({ name, times: own.length, seconds: sum(own.map(({ cpuSeconds }) => cpuSeconds)) }))
    .sort((a, b) => b.seconds - a.seconds)
    .map(({ name, times, seconds }) => [
      name ?? unnamed[part],
      name === null && part === 'scenario' ? '' : String(times),
      `${((100 * seconds) / total).toFixed(1)} %`,
      ...kinds.map((kind) => String(finds.filter((one) => one.kind === kind && one[part] === name).length)),
    ]);
  const columns = [part, part === 'profile' ? 'runs' : 'plays', 'CPU time', ...kinds.map((kind) => findTitles[kind])];
  return markdown({ columns, rows });
}
