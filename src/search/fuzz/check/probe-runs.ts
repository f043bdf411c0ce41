/** Chooses the runs with wrong data that a campaign probes after its search. Probing all would cost several searches. */

import { listOf } from '../../../core/json.ts';
import { causeIn } from '../../../core/subclass.ts';
import { loadSimulated } from '../../../runner/resolve/extensions.ts';
import { acceptedFor, dependsOnCause } from '../../../store/acceptance.ts';
import { addSeedResults, sortSeedResults, type SeedResult } from '../../../store/seed-results.ts';
import type { CampaignOptions } from '../campaign-api.ts';
import type { CampaignState } from '../campaign-state.ts';
import { withProbeResult } from './seed-causes.ts';

/** Probes are counted, so that the classes don't depend on the machine. Time limits only systems with slow runs. */
const probesMax = (runs: number): number => Math.min(400, Math.max(60, runs / 2));
const budgetMinMs = 60_000;
const candidatesMax = 5000;
/** Further runs with the same traits mostly have the same causes. */
const alikeMax = 4;

/** Results may come from a file or a queue. */
const traitsOf = ({ traits }: SeedResult) => listOf(traits).filter((one) => typeof one === 'string');

/** Moves the probed runs to the classes of their causes, in the statistics and in the stored results. */
export async function probeRuns({ options, statistics, workers, onProgress, signal }: CampaignState): Promise<void> {
  const { directory, failFast, shrinkMs, probesCauses } = options;
  if (statistics.toShrink(false).length === 0) return;
  const aborted = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }));
  const { required, candidates, probed } = await readRuns(options);
  // With `--fail-fast`, the user waits for one report.
  let leftMs = failFast || !probesCauses ? 0 : Math.max(budgetMinMs, shrinkMs ?? 0);
  const probesSoFar = (): number => probed.reduce((all, { probes = 0 }) => all + probes, 0);
  const hasBudget = (): boolean => leftMs > 0 && probesSoFar() < probesMax(statistics.runs());
  const probedBefore = probed.length;
  while (!signal.aborted) {
    const run = required.shift() ?? (hasBudget() ? mostUnusual([...candidates], probed) : undefined);
    if (run === undefined) break;
    candidates.delete(run);
    onProgress({ kind: 'probing', seed: run.seed });
    const report = await Promise.race([workers.assign({ kind: 'probe', seed: run.seed }).catch(() => null), aborted]);
    // The program has changed since an earlier session, or its runs don't repeat.
    if (report?.kind !== 'probed' || report.hash !== run.hash) break;
    leftMs -= report.cpuMs;
    const result = withProbeResult(run, report);
    probed.push(result);
    statistics.reclassify(run, result);
    await addSeedResults(directory, [result]);
  }
  if (probed.length > probedBefore) await sortSeedResults(directory, options.requested);
}

interface RunsToProbe {
  /** The runs on whose cause `accept` depends, as when an entry was added before a merge. They ignore the budget. */
  readonly required: SeedResult[];
  /** The other runs with traits that have not been probed. */
  readonly candidates: Set<SeedResult>;
  /** The runs that have been probed. */
  readonly probed: SeedResult[];
}

async function readRuns(options: CampaignOptions): Promise<RunsToProbe> {
  const { system } = await loadSimulated(options.requested.system, options.requested.settings);
  const accept = acceptedFor(options.accept ?? [], system.name);
  const runs: RunsToProbe = { required: [], candidates: new Set(), probed: [] };
  await sortSeedResults(options.directory, options.requested, (result) => {
    const { probes, traits, failures } = result;
    if (probes !== undefined) {
      if (probes > 0 && runs.probed.length < candidatesMax) runs.probed.push(result);
    } else if (failures.some(({ failure }) => dependsOnCause(accept, failure))) runs.required.push(result);
    else if (traits !== undefined && runs.candidates.size < candidatesMax) runs.candidates.add(result);
  });
  return runs;
}

/** Prefers a run that no known cause can explain, then one whose traits were probed least, and then a cheap one. */
function mostUnusual(candidates: readonly SeedResult[], probed: readonly SeedResult[]): SeedResult | undefined {
  const known = probed.flatMap(({ failures }) => failures.flatMap(({ failure }) => causeIn(failure) ?? []));
  const byTrait = Map.groupBy(probed.flatMap(traitsOf), (trait) => trait);
  const byTraits = Map.groupBy(probed, (run) => traitsOf(run).join());
  const ranked = candidates.map((run) => {
    const traits = traitsOf(run);
    const explaining = known.filter(({ anomaly, needs }) =>
      [...needs, anomaly].every((one) => one === undefined || traits.includes(one)),
    );
    return {
      run,
      causes: new Set(explaining.map(({ needs }) => needs.join())).size,
      alike: byTraits.get(traits.join())?.length ?? 0,
      rarest: Math.min(...traits.map((trait) => byTrait.get(trait)?.length ?? 0)),
    };
  });
  return ranked
    .filter(({ alike }) => alike < alikeMax)
    .sort((a, b) => a.causes - b.causes || a.alike - b.alike || a.rarest - b.rarest || a.run.events - b.run.events)[0]
    ?.run;
}
