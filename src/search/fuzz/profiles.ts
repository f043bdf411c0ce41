/**
 * The kinds of run that a campaign has. Its first seeds take the profiles of a fixed opening, and later seeds take all
 * that apply, by their weights. A profile is for situations that the random mix would reach too seldom.
 */

import { removals } from '../../../nemesis/reactive/episodes.ts';
import { isModelFree } from '../../../systems/operations/promises.ts';
import { neededBy } from '../../../systems/server.ts';
import { withReactiveFaults, type RunPlan } from '../../store/plan.ts';
import type { WorkloadMix } from '../../workloads/workload.ts';
import { drawPlan, withShapes, type Choices } from './draw-plan.ts';
import { drawSetup, kindsNamed, withFewestNodes, type Setup, type SwarmOptions } from './draw-setup.ts';
import { connectionMoves, drawSiteTrials, drawTrials, faultMoves, raceMoves, someOf } from './draw-trials.ts';
import { isReplicated } from '../../runner/reactive-faults.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { swarm } from './swarm.ts';
import { drawTests } from './draw-tests.ts';
import { isClaimed } from '../../runner/claims.ts';

interface Profile {
  /** Its share of the seeds after the opening, relative to the other profiles that apply. */
  readonly weight: number;
  readonly appliesTo: (setup: Setup) => boolean;
  readonly draw: (setup: Setup, isOpening: boolean) => RunPlan;
}

/** The kinds of fault for which trials have moves. */
export const faultsOfMoves = ['packet', 'partition', 'pause', 'kill', 'power', 'answer', 'connection', 'stall'];
/** Only two or three power cuts of a run come between a write and its sync, and half of the drawn disks never tear. */
const tornPerMille = 800;

const hasNoModel = ({ system }: Setup): boolean => system.systemKind === 'servers' && isModelFree(system.promises);
const hasNeeds = ({ system }: Setup): boolean => neededBy(system).length > 0;
const hasFault = (setup: Setup, ...names: readonly string[]): boolean => kindsNamed(setup, ...names).length > 0;

const hasTestCommands = ({ workload }: Setup): boolean => workload.workload.name === testsWorkload;

/** Without a model, only the few calls of a trial can be judged. */
const allowsLoad = (setup: Setup): boolean =>
  setup.options.trials !== 'only' && !hasNoModel(setup) && !hasTestCommands(setup);

function allowsTrials(setup: Setup): boolean {
  if (hasTestCommands(setup)) return false;
  const { trials, faults } = setup.options;
  const named = faults?.kinds ?? [];
  const hasMoves = named.length === 0 || named.some(({ name }) => faultsOfMoves.includes(name));
  return setup.system.systemKind === 'servers' && (!allowsLoad(setup) || (trials !== 'none' && hasMoves));
}

const failoverFaults: readonly string[] = removals.any;

const allowsFailovers = (setup: Setup): boolean =>
  allowsLoad(setup) && isReplicated(setup.system, setup.nodes.length) && hasFault(setup, ...failoverFaults);

/** The calls of a service with a model have holds at their own steps. */
const allowsSites = (setup: Setup): boolean =>
  setup.options.hasSites === true &&
  setup.system.promises === undefined &&
  isReplicated(setup.system, setup.nodes.length) &&
  allowsTrials(setup) &&
  hasFault(setup, ...failoverFaults);

export const profiles = {
  /** Timed faults are mostly over before a real system's timeouts. These wait for it. */
  failovers: { weight: 2, appliesTo: allowsFailovers, draw: (setup, isOpening) => drawFailovers(setup, 0, !isOpening) },
  /** The same under other faults. Protocols have such short timeouts that the mixed runs already do this for them. */
  disturbedFailovers: {
    weight: 30,
    appliesTo: (setup) => allowsFailovers(setup) && setup.system.systemKind === 'servers',
    draw: (setup) => drawFailovers(setup, 0.5, true),
  },
  /** Faults at single lines of native programs. */
  sites: {
    weight: 100,
    appliesTo: allowsSites,
    draw: (setup, isOpening) => drawSiteTrials(withFewestNodes(setup, 3), isOpening),
  },
  /** The same while the leader changes. */
  failoversAtSites: {
    weight: 250,
    appliesTo: (setup) => allowsSites(setup) && setup.nodes.length >= 3,
    draw: (setup, isOpening) => drawSiteTrials(withFewestNodes(setup, 3), isOpening, { failovers: true }),
  },
  /** The only profile for the tests of a compose project. */
  testCommands: { weight: 1, appliesTo: hasTestCommands, draw: (setup) => drawTests(setup) },
  mixed: { weight: 14, appliesTo: allowsLoad, draw: (setup) => drawPlan(setup) },
  unusualClients: { weight: 4, appliesTo: allowsLoad, draw: (setup) => drawPlan(setup, { mix: unusualMix(setup) }) },
  /** For bugs that show only in a store that has filled. At a protocol's rate, a server would take a CPU minute. */
  long: {
    weight: 2,
    appliesTo: allowsLoad,
    draw: (setup) =>
      drawPlan(setup, {
        lengthMs: 40_000,
        rate: setup.system.systemKind === 'servers' ? 80 : 320,
        mix: unusualMix(setup),
      }),
  },
  /** One precisely targeted fault, which other faults would only disturb. */
  singleFault: {
    weight: 3,
    appliesTo: (setup) => allowsLoad(setup) && targetedFaults(setup, 'campaigns').length > 0,
    draw: (setup) => drawPlan(setup, setup.draw('alone').pick(targetedFaults(setup, 'campaigns'))),
  },
  /**
   * The same for nodes that lose their state in a crash. The smaller the quorum, the fewer of them have to forget
   * something. The messages of a restarted node may overtake those that it sent before.
   */
  amnesia: {
    weight: 3,
    appliesTo: (setup) =>
      allowsLoad(setup) &&
      setup.system.budget?.amnesia !== undefined &&
      targetedFaults(setup, 'amnesiaCampaigns').length > 0,
    draw(setup) {
      const fault = setup.draw('alone').pick(targetedFaults(setup, 'amnesiaCampaigns'));
      return drawPlan(withFewestNodes(setup, 3), { ...fault, network: { inOrder: false } });
    },
  },
  /** Connections to needed servers break again and again, and no other fault restarts a node that is stuck. */
  connections: {
    weight: 7,
    appliesTo: (setup) => allowsLoad(setup) && hasNeeds(setup) && hasFault(setup, 'connection'),
    draw(setup) {
      const kinds = kindsNamed(setup, 'connection').map((kind) => withShapes(kind, ['both']));
      return drawPlan(setup, { kinds, lengthMs: 15_000, rate: 20 });
    },
  },
  /** A needed server is away for seconds. Neither a restart nor a second node hides a node that is stuck afterwards. */
  downtime: {
    weight: 3,
    appliesTo: (setup) => allowsLoad(setup) && hasFault(setup, 'downtime'),
    draw: (setup) => drawPlan(withFewestNodes(setup), { kinds: kindsNamed(setup, 'downtime') }),
  },
  /** Clients write many keys, so that maps grow and stores compact. It takes no runs from faults that the user named. */
  fullStore: {
    weight: 5,
    appliesTo(setup) {
      const { mixes = [] } = setup.workload.workload;
      const hasKeys = mixes.includes('activeKeys') && mixes.includes('operationsPerKey');
      return allowsLoad(setup) && setup.system.systemKind === 'servers' && hasKeys && !setup.options.faults;
    },
    draw: (setup) => drawPlan(setup, fullStore(setup)),
  },
  /**
   * Breaks no connection and kills nothing, since a common bug in the handling of faults would hide the races. Without
   * a model, trials are judged only after their run, so the opening has a short one.
   */
  races: {
    weight: 12,
    appliesTo: allowsTrials,
    draw: (setup, isOpening) =>
      drawTrials(setup, isOpening, {
        moves: [...raceMoves, 'late'],
        ...(isOpening && hasNoModel(setup) ? { count: 15 } : {}),
      }),
  },
  allMoves: {
    weight: 16,
    appliesTo: allowsTrials,
    draw: (setup, isOpening) => drawTrials(setup, isOpening, { moves: [...raceMoves, ...faultMoves] }),
  },
  /** Without a fault or a hold, every error response is a finding. */
  noFaults: {
    weight: 2,
    appliesTo: allowsTrials,
    draw: (setup, isOpening) => drawTrials(setup, isOpening, { moves: ['together'] }),
  },
  /** Disturbs only the needed servers. Neither a restart nor a second node hides a node that is stuck. */
  recovery: {
    weight: 12,
    appliesTo: (setup) =>
      allowsTrials(setup) && hasNeeds(setup) && hasFault(setup, 'kill', 'power', 'answer', 'connection'),
    draw(setup, isOpening) {
      // A frequent bug that one of these moves shows would hide those of the others in every run.
      const moves = isOpening ? connectionMoves : someOf(setup, connectionMoves);
      return drawTrials(withFewestNodes(setup), isOpening, { moves: ['together', ...moves] });
    },
  },
  /** Only kills nodes and fails their disks. */
  crashes: {
    weight: 4,
    appliesTo: (setup) => allowsTrials(setup) && hasFault(setup, 'kill', 'power'),
    draw: (setup, isOpening) => drawTrials(setup, isOpening, { moves: ['together', 'crash', 'disk'], tornPerMille }),
  },
  /** A profile of its own, because a run has few restarts and the simpler moves need them. */
  crashesInRaces: {
    weight: 4,
    appliesTo: (setup) => allowsTrials(setup) && hasFault(setup, 'kill', 'power'),
    draw: (setup, isOpening) =>
      drawTrials(setup, isOpening, { moves: ['together', 'crash', 'disk', 'overtake-crash'], tornPerMille }),
  },
} satisfies Record<string, Profile>;

export type ProfileName = keyof typeof profiles;

/** The profiles of seeds 1, 2 and so on: those that find the most for their cost. One that does not apply is skipped. */
function openingOf(setup: Setup): readonly ProfileName[] {
  // A campaign on such a cluster may have time for only a few runs.
  if (profiles.failoversAtSites.appliesTo(setup))
    return ['failovers', 'sites', 'failoversAtSites', 'failoversAtSites', 'sites', 'failoversAtSites', 'races'];
  return setup.system.systemKind === 'servers'
    ? [
        'failovers',
        'sites',
        'races',
        'disturbedFailovers',
        'allMoves',
        'recovery',
        'crashes',
        'connections',
        'downtime',
        'fullStore',
        'mixed',
      ]
    : ['failovers', 'mixed', 'mixed', 'mixed', 'unusualClients', 'amnesia', 'singleFault'];
}

export function profileOf(setup: Setup): { readonly name: ProfileName; readonly isOpening: boolean } {
  const names = (Object.keys(profiles) as ProfileName[]).filter((name) => profiles[name].appliesTo(setup));
  const opening = openingOf(setup).filter((name) => names.includes(name))[setup.seed - 1];
  if (opening !== undefined) return { name: opening, isOpening: true };
  const slots = names.flatMap((name) => Array<ProfileName>(profiles[name].weight).fill(name));
  // Fibonacci hashing spreads a short range of seeds evenly, and also every n-th seed, which is what a shard gets.
  const fraction = (Math.imul(setup.seed, 0x9e3779b9) >>> 0) / 2 ** 32;
  const name = slots[Math.floor(fraction * slots.length)];
  if (name === undefined) throw new RangeError(`no run profile applies to ${setup.system.name}`);
  return { name, isOpening: false };
}

/** The plan that a campaign with these options runs for the seed. */
export function planOfSeed(options: SwarmOptions, seed: number): RunPlan {
  const setup = drawSetup(options, seed);
  const { name, isOpening } = profileOf(setup);
  const plan = profiles[name].draw(setup, isOpening);
  const { groupSize, ownEvery } = swarm.starts;
  const isNative = options.hasLinuxPrograms === true || plan.simulator.os?.nativeGo === true;
  if (!isNative || seed % ownEvery === 0) return plan;
  return { ...plan, version: 4, startSeed: Math.ceil(seed / groupSize) };
}

/** Many failovers for one start of the cluster, with few operations. Each other kind of fault has these odds. */
function drawFailovers(setup: Setup, odds: number, isShuffled: boolean): RunPlan {
  const prng = setup.draw('failovers');
  const isWanted = (name: string): boolean => failoverFaults.includes(name) || setup.hintedKinds.includes(name);
  const kinds = setup.kinds.filter(
    ({ name, isSolitary, takesMs }) =>
      isSolitary !== true && takesMs === undefined && (isWanted(name) || prng.next() < odds),
  );
  const lengthMs = setup.system.systemKind === 'servers' ? 30_000 : 15_000;
  // So that the first run of a campaign checks this claim.
  const hasBareQuorum = !isShuffled && isClaimed(setup.system, 'majority-progress');
  const plan = drawPlan(setup, {
    kinds,
    hasBareQuorum,
    lengthMs,
    intervalMs: 1500,
    rate: 20,
    clients: 2 * setup.nodes.length,
  });
  // Without a share of readers, each node gets one.
  const { reads: _reads, readers: _readers, ...mix } = plan.course.mix;
  return withReactiveFaults(
    { ...plan, course: { ...plan.course, mix } },
    { untilMs: plan.progress?.fromMs ?? lengthMs, isShuffled },
  );
}

/** Clients with uncommon behaviour, and long transactions. */
function unusualMix({ workload, draw }: Setup): WorkloadMix {
  const prng = draw('variety');
  const unusual = prng.pick([0.2, 0.4]);
  const hasTransactions = workload.workload.mixes?.includes('transactionLength') === true;
  return hasTransactions ? { unusual, transactionLength: prng.pick([4, 12, 24]) } : { unusual };
}

/** The shapes in this field of the fault kinds, if the run may also have the kinds whose effects they include. */
function targetedFaults(setup: Setup, field: 'campaigns' | 'amnesiaCampaigns'): readonly Choices[] {
  if (setup.machines.length < 3) return [];
  return setup.kinds.flatMap((kind) =>
    Object.entries(kind[field] ?? {})
      .filter(([, included]) => included.every((name) => hasFault(setup, name)))
      .map(([shape, included]) => ({ shape, kinds: [kind, ...kindsNamed(setup, ...included)] })),
  );
}

/** About 1,200 operations, with only the faults that let the store fill: stalls, and a restart every few seconds. */
function fullStore(setup: Setup): Choices {
  const prng = setup.draw('service run');
  // New keys all the time, or the same keys overwritten.
  const keys = prng.pick([
    { activeKeys: 20, operationsPerKey: 3 },
    { activeKeys: 200, operationsPerKey: 50 },
  ]);
  // A workload with a list of its own needs that many operations on a key, or can't check more.
  const operationsPerKey = Math.min(...(setup.workload.workload.operationsPerKey ?? [keys.operationsPerKey]));
  const kinds = [
    ...kindsNamed(setup, 'kill').map((kind) => withShapes(kind, ['bounce'])),
    ...kindsNamed(setup, 'stall'),
  ];
  return {
    ...prng.pick([
      { lengthMs: 4000, rate: 320 },
      { lengthMs: 15_000, rate: 80 },
    ]),
    ...(kinds.length === 0 ? {} : { kinds, intervalMs: 5000 }),
    clients: 8,
    mix: { reads: 0.2, readers: 0, activeKeys: keys.activeKeys, operationsPerKey },
  };
}
