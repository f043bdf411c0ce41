/** Draws what a run has whatever its profile is: the settings, the nodes and the workload. */

import type { FaultKind } from '../../../../nemesis/fault.ts';
import { faultKinds, faultsUnder, survivedFaults } from '../../../../nemesis/index.ts';
import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { machinesWithoutClients, nodeNames } from '../../../definitions/server.ts';
import { UsageError } from '../../../core/errors.ts';
import { random, type Random } from '../../../core/random.ts';
import { systemUnder, type ChosenFaults } from '../../../runner/resolve/extensions.ts';
import { drawVariations } from '../../../runner/plan/variations.ts';
import { simulatedCapabilities } from '../../../sim/capabilities.ts';
import type { Omission, RunPlan } from '../../../store/plan.ts';
import { campaignWorkloads, workloadOf } from '../../../workloads/index.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { swarm } from './swarm.ts';
import { featuresOf, type Features } from '../../../runner/resolve/features.ts';
import { baseName } from '../../../history/nemesis-record.ts';
import { scenarioGroups } from '../../../definitions/groups.ts';
import { hasLayer } from '../../../runner/plan/policy.ts';
import { placeInOpening, type OpeningSeeds } from '../../../store/opening.ts';
import { campaignPolicy, type CampaignPolicy } from './campaign-policy.ts';

interface ChosenWorkload {
  /** As the user named it: a name or a path. */
  readonly argument: string;
  readonly workload: Workload;
}

/** What a campaign fixes. Anything absent or null is drawn. */
export interface SwarmOptions extends OpeningSeeds {
  /** Default: `campaignPolicy`. */
  readonly policy?: CampaignPolicy;
  /** As the user named it: a name or a path. */
  readonly systemArgument: string;
  readonly system: Definition;
  readonly mutant: string | null;
  readonly workload?: ChosenWorkload | null;
  readonly nodes?: number | null;
  readonly concurrency?: number | string;
  /** Each run draws a subset of these. */
  readonly faults?: ChosenFaults | null;
  /** They were given as `all`. */
  readonly hasAllFaults?: boolean;
  readonly settings?: RunPlan['settings'];
  /** Allows more permanent damage than the system claims to survive. */
  readonly beyondBudget?: boolean;
  /**
   * False: draw the same plan as for the correct system, ignoring the faults, workload and settings that the mutant
   * needs.
   */
  readonly hints?: boolean;
  /** Only runs of trials, or none. Default: both. */
  readonly trials?: 'only' | 'none';
  /** The nodes run Linux programs, or Go programs that can be built as such. */
  readonly hasSites?: boolean;
  /** They run Linux programs in every run. */
  readonly hasLinuxPrograms?: boolean;
  /** All runs have the Linux build of its Go programs, which has no `stall`. */
  readonly isNativeGo?: boolean;
  readonly without?: readonly Omission[];
  readonly consistency?: string;
}

export interface Setup {
  readonly options: SwarmOptions;
  readonly policy: CampaignPolicy;
  readonly seed: number;
  /** In the opening, from 0. Infinity after it. */
  readonly place: number;
  readonly settings: RunPlan['settings'];
  /** Under these settings. */
  readonly system: SwarmOptions['system'];
  readonly nodes: readonly NodeId[];
  /** The nodes, and then the servers that they need. */
  readonly machines: readonly NodeId[];
  readonly workload: ChosenWorkload;
  readonly supports: Features;
  /** The kinds of fault that the campaign allows. */
  readonly allowedKinds: readonly FaultKind[];
  /** Those that have a shape on these machines. */
  readonly kinds: readonly FaultKind[];
  /** The names of the kinds that the mutant needs. */
  readonly hintedKinds: readonly string[];
  readonly shapesOf: (kind: FaultKind) => readonly string[];
  /** A new PRNG stream of this seed. */
  readonly draw: (...purpose: readonly string[]) => Random;
}

export function drawSetup(options: SwarmOptions, seed: number): Setup {
  const { policy = campaignPolicy } = options;
  const place = hasLayer(policy, 'opening') ? placeInOpening(options, seed) : Infinity;
  const draw: Setup['draw'] = (...purpose) => random(seed, 'plan', ...purpose);
  const hinted = options.hints === false ? null : options.mutant;
  const settings = drawVariations(options.system, {
    policy,
    seed,
    place,
    fixed: options.settings ?? {},
    mutant: hinted,
  });
  const system = systemUnder(options.system, settings);
  const hints = system.mutants.find(({ name }) => name === hinted);
  const nodes = nodeNames(system, options.nodes ?? draw('nodes').pick(system.sizes ?? swarm.sizes), settings);
  const machines = [...nodes, ...machinesWithoutClients(system, settings)];
  const workload = options.workload ?? drawWorkload(system, hints?.workload, place, draw('workload'));
  const shapesOf = (kind: FaultKind): readonly string[] => kind.shapes(machines, simulatedCapabilities(system));
  const chosenKinds = options.faults
    ? faultsUnder(system, options.faults.kinds)
    : survivedFaults(system, workload.workload).filter(({ name }) => name !== 'stall' || options.isNativeGo !== true);
  const allowedKinds = chosenKinds.filter(({ name }) => !policy.off.includes(name));
  // Only the scenarios for a bad disk damage files.
  const kinds = bundledFirst(allowedKinds).filter(
    (kind) => baseName(kind.name) !== 'damage' && shapesOf(kind).length > 0,
  );
  const hintedKinds = hints?.faults ?? [];
  return {
    options,
    policy,
    seed,
    place,
    settings,
    system,
    nodes,
    machines,
    workload,
    supports: featuresOf({
      system,
      workload: workload.workload,
      nodes: nodes.length,
      cluster: 'sim',
      isNative: options.hasSites === true,
      faults: kinds.map(({ name }) => name),
    }),
    allowedKinds,
    kinds,
    hintedKinds,
    shapesOf,
    draw,
  };
}

/** The same with the system's smallest size from `least` on, unless the campaign fixes the number of nodes. */
export function withFewestNodes(setup: Setup, least = 1): Setup {
  const { options, system, seed } = setup;
  const sizes = (system.sizes ?? swarm.sizes).filter((size) => size >= least);
  return sizes.length === 0 ? setup : drawSetup({ ...options, nodes: options.nodes ?? Math.min(...sizes) }, seed);
}

/** The same with the system's largest size, unless the campaign fixes the number of nodes. */
export const withMostNodes = ({ options, system, seed }: Setup): Setup =>
  drawSetup({ ...options, nodes: options.nodes ?? Math.max(...(system.sizes ?? swarm.sizes)) }, seed);

/** Whether a run has a feature that runs have with this probability. */
export const isEnabled = ({ policy, draw }: Setup, probability: number, ...feature: readonly string[]): boolean =>
  hasLayer(policy, 'swarm') ? draw('enabled', ...feature).next() < probability : probability > 0;

export const groupsOf = ({ system, nodes, machines }: Setup) =>
  scenarioGroups(system, { nodes, needs: machines.slice(nodes.length) });

export const kindsNamed = ({ kinds }: Setup, ...names: readonly string[]): readonly FaultKind[] =>
  kinds.filter(({ name }) => names.includes(name));

/** The workload that the mutant needs, or else one of the system's defaults and of those that its faults need. */
function drawWorkload(system: Definition, needed: string | undefined, place: number, draw: Random): ChosenWorkload {
  const named = (name: string): readonly Workload[] => [workloadOf(system, name) ?? []].flat();
  const ofFaults = survivedFaults(system).flatMap(({ workloads = [] }) =>
    workloads.filter((name) => system.workloads.includes(name)),
  );
  const possible = needed === undefined ? [...campaignWorkloads(system), ...ofFaults.flatMap(named)] : named(needed);
  if (possible.length === 0) {
    throw new UsageError(`no workload of ${system.name} comes with Clew: pass a workload module with --workload`);
  }
  // A campaign on servers may have time for only a few runs, so its first runs take the workloads in turn.
  const workload = (system.systemKind === 'servers' ? possible[place] : undefined) ?? draw.pick(possible);
  return { argument: workload.name, workload };
}

/** Makes runs independent of the order of the bundled faults on the command line. */
function bundledFirst(kinds: readonly FaultKind[]): readonly FaultKind[] {
  const bundled = faultKinds.flatMap(({ name }) => kinds.filter((kind) => kind.name === name));
  return [...bundled, ...kinds.filter((kind) => !bundled.includes(kind))];
}
