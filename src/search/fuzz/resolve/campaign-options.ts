/** Validates the options of a campaign and fills in defaults, so that every mistake is found before anything starts. */

import { checkModels } from '../../../runner/resolve/checkable-models.ts';
import { defaultWorkloads } from '../../../workloads/index.ts';
import { lacksHere, settingsHere } from '../../../definitions/server.ts';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { isModelFree } from '../../../definitions/operations/promises.ts';
import type { Settings } from '../../../definitions/protocol.ts';
import { machinesWithoutClients, nodeNames } from '../../../definitions/server.ts';
import type { Definition } from '../../../definitions/definition.ts';
import { simulatedCapabilities } from '../../../sim/capabilities.ts';
import { modelNamed } from '../../../runner/resolve/requirements.ts';
import { parseDuration } from '../../../core/duration.ts';
import { UsageError } from '../../../core/errors.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import {
  chooseFaults,
  checkSettingNames,
  loadSimulated,
  loadSystemAndWorkload,
} from '../../../runner/resolve/extensions.ts';
import { moduleRecords } from '../../../runner/resolve/modules.ts';
import { concurrencyOf, defaults, tooFewNodes, within } from '../../../runner/resolve/test-options.ts';
import { requireInjectable } from '../../../runner/resolve/fault-selection.ts';
import { checkRequired } from '../../../store/required-checks.ts';
import type { Acceptance } from '../../../store/acceptance.ts';
import type { Omission } from '../../../store/plan.ts';
import { seedCount, type RequestedCampaign, type PolicyChanges, type Shard } from '../../../store/campaign.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { testsWorkload } from '../../../core/tests-workload.ts';
import { isServerCluster, featuresOfSystem } from '../../../runner/resolve/features.ts';
import { buildForCampaign } from '../../../runner/build/programs.ts';
import { checkPolicyChanges } from '../plan/campaign-policy.ts';
import { faultKindsOf } from '../../../../nemesis/index.ts';

/** The options as given. Everything but the system has a default. */
export interface FuzzOptions {
  readonly system: string;
  readonly mutant?: string;
  /** `1..1000`. One number repeats that run of a campaign from seed 1. */
  readonly seeds?: string;
  /** `3/20`: the third of twenty equal parts of the seeds. */
  readonly shard?: string;
  readonly workload?: string;
  readonly nodes?: number;
  /** The number of clients, or a number for each node such as `2n`. */
  readonly concurrency?: number | string;
  /** Names of bundled faults, paths of modules that export `fault`, `['all']` or `['none']`. */
  readonly faults?: readonly string[];
  /** Fixed for all runs; other settings are drawn. */
  readonly settings?: Settings;
  readonly beyondBudget?: boolean;
  /** False: runs ignore the faults, workload and settings that the mutant says it needs. */
  readonly hints?: boolean;
  /** For a server or service: only runs of trials, or only long runs. Default: both. */
  readonly trials?: 'only' | 'none';
  /** True: for a protocol, some runs vary an earlier one. By default each seed draws its own plan. */
  readonly feedback?: boolean;
  /** False: runs don't note which functions of Linux programs they enter, which takes breakpoints in their code. */
  readonly functionCoverage?: boolean;
  readonly without?: Omission;
  /** The consistency model that must hold, in place of the one that the system promises. */
  readonly consistency?: string;
  /** For benchmarks of the search. */
  readonly policy?: PolicyChanges;
  readonly jobs?: number;
  /** `90s`, `10m`, `8h`; no runs are started after this time. */
  readonly budget?: string;
  readonly failFast?: boolean;
  /** Known failures. They are counted and shown, but do not fail the campaign. */
  readonly accept?: readonly Acceptance[];
  /** The checks that some run has to make, as in a test. */
  readonly requireChecks?: readonly string[];
  readonly shrink?: boolean;
  /** CPU time for shrinking each class of failure, in s. */
  readonly shrinkBudgetS?: number;
  readonly storeDirectory?: string;
}

export type ResolvedFuzz = Awaited<ReturnType<typeof resolveFuzz>>;

export const fuzzDefaults = { seeds: '1..1000', shrinkBudgetS: 60, clusterShrinkBudgetS: 300 } as const;

const seedsMax = 10_000_000;
const nodesMax = 20;
/** A run draws at most this many nodes, unless its system declares larger sizes. */
const nodesMost = 7;

/** Throws a UsageError for an invalid option, with a suggestion if a name is misspelt. */
export async function resolveFuzz(options: FuzzOptions) {
  const { mutant = null, workload = null, nodes = null, faults, settings = {} } = options;
  const loaded = await loadSimulated(options.system, settings);
  const { system, workload: defaultWorkload } = await loadSystemAndWorkload({
    system: options.system,
    mutant,
    workload,
    settings,
  });
  checkSettingNames(system, settings, defaultWorkload);
  for (const one of workload === null ? defaultWorkloads(system) : [defaultWorkload])
    checkModels({ settings, consistency: { atLeast: options.consistency ?? null } }, system, one);
  const supports = featuresOfSystem(system);
  if (options.trials === 'only' && !supports.runPrograms)
    throw new UsageError(`--trials only: ${system.name} is a protocol, and trials are for servers and services`);
  if (options.trials === 'only' && defaultWorkload.name === testsWorkload)
    throw new UsageError('--trials only: trials need the operations of a definition, and not test commands');
  if (nodes !== null && system.compose !== undefined && nodes !== system.compose.nodes.length)
    throw new UsageError(`${system.name} has ${system.compose.nodes.length} nodes, which it names`);
  if (nodes !== null) within('nodes', nodes, 1, nodesMax, true);
  if (options.concurrency !== undefined) concurrencyOf(options.concurrency, nodes ?? nodesMost);
  const [firstSeed, lastSeed] = seedRange(options.seeds ?? fuzzDefaults.seeds);
  const shard = options.shard === undefined ? {} : { shard: parseShard(options.shard) };
  if (seedCount({ firstSeed, lastSeed, ...shard }) === 0) {
    throw new UsageError(`--shard ${options.shard ?? ''}: there are only ${lastSeed - firstSeed + 1} seeds`);
  }
  const chosen = faults === undefined ? null : await faultsOf(faults, system, defaultWorkload, nodes);
  checkPolicyChanges(
    options.policy ?? {},
    faultKindsOf(system).map(({ name }) => name),
  );
  const here = settingsHere(system, settings);
  const few = nodes === null ? null : tooFewNodes(system, nodes);
  const warnings = [...(few === null ? [] : [few]), ...lacksHere(system, here), ...ineffectiveOptions(options, system)];
  const requested: RequestedCampaign = {
    system: options.system,
    ...(await moduleRecords({ system: options.system, workload, faults: chosen ?? [] })),
    mutant,
    workload,
    nodes,
    faults: chosen,
    ...(faults?.[0] === 'all' && { hasAllFaults: true }),
    beyondBudget: options.beyondBudget ?? false,
    ...(options.hints === false ? { hints: false } : {}),
    ...(options.functionCoverage === false ? { functionCoverage: false } : {}),
    // Milestones are states of protocols.
    ...(options.feedback !== true || !supports.inspectState ? {} : { feedback: 1 }),
    ...omitUndefined({ concurrency: options.concurrency, without: options.without && [options.without] }),
    ...omitUndefined({ trials: options.trials, consistency: options.consistency && modelNamed(options.consistency) }),
    settings: here,
    ...omitUndefined({ policy: options.policy }),
    ...(firstSeed !== 1 && options.seeds?.includes('..') === false && { openingSeeds: [1] }),
    firstSeed,
    lastSeed,
    ...shard,
  };
  await buildForCampaign(loaded, requested);
  const shrinkBudgetS = fuzzDefaults[isServerCluster(system, nodes) ? 'clusterShrinkBudgetS' : 'shrinkBudgetS'];
  return {
    requested,
    jobs: options.jobs ?? availableParallelism(),
    budgetMs: options.budget === undefined ? null : parseDuration(options.budget),
    failFast: options.failFast ?? false,
    accept: options.accept ?? [],
    requiredChecks: checkRequired(options.requireChecks),
    shrinkMs: options.shrink === false ? null : (options.shrinkBudgetS ?? shrinkBudgetS) * 1000,
    probesCauses: options.shrink !== false,
    storeDirectory: resolve(options.storeDirectory ?? defaults.storeDirectory),
    /** What the user should know before it starts. */
    warning: warnings.length === 0 ? null : warnings.join('\n'),
  };
}

function* ineffectiveOptions({ feedback, trials }: FuzzOptions, system: Definition) {
  const { name, promises } = system;
  if (feedback === true && !featuresOfSystem(system).inspectState)
    yield `--feedback has no effect: ${name} is not a protocol`;
  if (trials === 'none' && isModelFree(promises))
    yield `--trials none has no effect: ${name} has no model, so only trials can be judged`;
}

/** Names and paths for the record. Throws a UsageError for a fault that the simulator can't do. */
async function faultsOf(
  requested: readonly string[],
  system: Definition,
  workload: Workload,
  nodes: number | null,
): Promise<readonly string[]> {
  const { kinds, modules } = await chooseFaults(requested, system, workload);
  const most = nodeNames(system, nodes ?? Math.max(nodesMost, ...(system.sizes ?? [])));
  const machines = [...most, ...machinesWithoutClients(system, {})];
  if (requested[0] !== 'all')
    requireInjectable(kinds, { kind: 'sim', machines, capabilities: simulatedCapabilities(system) });
  return kinds.map(({ name }) => modules[name] ?? name);
}

/** `17` is one seed, `1..1000` are all from the first to the last. */
export function seedRange(text: string): readonly [first: number, last: number] {
  const match = /^(\d+)(?:\.\.(\d+))?$/.exec(text.trim());
  const first = Number(match?.[1]);
  const last = Number(match?.[2] ?? match?.[1]);
  if (match === null || !Number.isSafeInteger(first) || !Number.isSafeInteger(last)) {
    throw new UsageError(`--seeds ${text}: expected a number, or a range such as 1..1000`);
  }
  if (last < first) throw new UsageError(`--seeds ${text}: the last seed is before the first`);
  if (last - first >= seedsMax) throw new UsageError(`--seeds ${text}: at most ${seedsMax} seeds at a time`);
  return [first, last];
}

/** `3/20`. */
function parseShard(text: string): Shard {
  const [, index, of] = /^(\d+)\/(\d+)$/.exec(text.trim())?.map(Number) ?? [];
  if (index === undefined || of === undefined || index < 1 || index > of) {
    throw new UsageError(`--shard ${text}: expected index/total, such as 3/20, with an index from 1 to the total`);
  }
  return { index, of };
}
