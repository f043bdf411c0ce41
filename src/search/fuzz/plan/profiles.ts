/**
 * The kinds of run that a campaign has. Its first seeds take the profiles of a fixed opening, and later seeds take all
 * that apply, by their weights. A profile is for situations that the random mix would reach too seldom.
 */

import { neededBy } from '../../../../systems/server.ts';
import { versionWith, type RunPlan } from '../../../store/plan.ts';
import type { WorkloadMix } from '../../../workloads/workload.ts';
import { drawPlan, withShapes, type Choices } from './draw-plan.ts';
import { drawSetup, groupsOf, kindsNamed, withFewestNodes, type Setup, type SwarmOptions } from './draw-setup.ts';
import { connectionMoves, drawTrials, faultMoves, raceMoves, someOf } from './draw-trials.ts';
import { withStartFault, drawEveryFault, drawFailovers, drawLongOutages, drawSiteSearch } from './draw-scenarios.ts';
import { swarm } from './swarm.ts';
import { drawTests } from './draw-tests.ts';
import { tour } from '../../../../nemesis/scenarios/library.ts';
import { badDiskClasses, drawBadDisk, namesBadDisk } from './draw-bad-disk.ts';

interface Profile {
  /** Its share of the seeds after the opening, relative to the other profiles that apply. */
  readonly weight: number | ((setup: Setup) => number);
  readonly appliesTo: (setup: Setup) => boolean;
  readonly draw: (setup: Setup, isOpening: boolean) => RunPlan;
}

/** The kinds of fault for which trials have moves. */
export const faultsOfMoves = ['packet', 'partition', 'pause', 'kill', 'power', 'answer', 'connection', 'stall'];
/** Only two or three power cuts of a run come between a write and its sync, and half of the drawn disks never tear. */
const tornPerMille = 800;

const hasNeeds = ({ system }: Setup): boolean => neededBy(system).length > 0;
const hasFault = (setup: Setup, ...names: readonly string[]): boolean => names.some(setup.can.inject);

const allowsLongRuns = ({ options, can }: Setup): boolean => options.trials !== 'only' && can.judgeLongRuns;
const allowsLoad = (setup: Setup): boolean => allowsLongRuns(setup) && setup.can.observeService;

function allowsTrials(setup: Setup): boolean {
  const { trials, faults } = setup.options;
  const named = faults?.kinds ?? [];
  const hasMoves = named.length === 0 || named.some(({ name }) => faultsOfMoves.includes(name));
  return setup.can.holdCalls && (!allowsLoad(setup) || (trials !== 'none' && hasMoves));
}

const allowsFailovers = (setup: Setup): boolean => allowsLongRuns(setup) && setup.can.failOver && setup.can.removeNodes;
const allowsSiteSearch = (setup: Setup): boolean => setup.options.trials !== 'none' && setup.can.removeNodes;

/** Most runs of such a cluster are at sites. Other systems also need their runs for races between calls. */
const isNativeCluster = ({ can, system }: Setup): boolean =>
  can.stopAtSites && can.failOver && can.observeService && (can.readStatus || system.promises === undefined);

function allowsDirectedFailovers(setup: Setup): boolean {
  const { failOver, checkByKey, stopAtSites, directLoad, readStatus } = setup.can;
  const isCluster = failOver && checkByKey && groupsOf(setup).some(({ nodes }) => nodes.length >= 3);
  return isCluster && allowsSiteSearch(setup) && (stopAtSites || (directLoad && readStatus));
}

export const profiles = {
  /** Timed faults are mostly over before a real system's timeouts. These wait for it. */
  failovers: {
    weight: 2,
    appliesTo: allowsFailovers,
    draw: (setup, isOpening) =>
      drawFailovers(isOpening && setup.can.runPrograms ? withFewestNodes(setup, 3) : setup, 0, !isOpening),
  },
  /** The same under other faults. Protocols have such short timeouts that the mixed runs already do this for them. */
  disturbedFailovers: {
    weight: 30,
    appliesTo: (setup) => allowsFailovers(setup) && allowsLoad(setup) && setup.can.runPrograms,
    draw: (setup) => drawFailovers(setup, 0.5, true),
  },
  /** Faults at single lines of native programs. */
  sites: {
    weight: (setup) => (isNativeCluster(setup) ? 100 : 15),
    appliesTo: (setup) => allowsSiteSearch(setup) && setup.can.stopAtSites,
    draw: (setup, isOpening) => drawSiteSearch(setup.can.failOver ? withFewestNodes(setup, 3) : setup, isOpening),
  },
  /** The same while the leader changes. A cluster without sites still gains from a directed load, if its leader is known. */
  failoversAtSites: {
    weight: (setup) => (isNativeCluster(setup) ? 150 : 10),
    appliesTo: allowsDirectedFailovers,
    draw: (setup, isOpening) => drawSiteSearch(withFewestNodes(setup, 3), isOpening, { failovers: true }),
  },
  /** A bug in a basic scenario may need twenty tries. Extra steps make each try cost more. */
  plainFailovers: {
    weight: (setup) => (isNativeCluster(setup) ? 150 : 0),
    appliesTo: allowsDirectedFailovers,
    draw: (setup, isOpening) =>
      drawSiteSearch(withFewestNodes(setup, 3), isOpening, { failovers: true, isPlain: true }),
  },
  /** Some errors in quorums and in changes of the members can't show on three nodes. */
  fiveNodes: {
    weight: (setup) => (isNativeCluster(setup) ? 50 : 3),
    appliesTo: (setup) =>
      allowsDirectedFailovers(setup) &&
      typeof setup.options.nodes !== 'number' &&
      (setup.system.sizes ?? swarm.sizes).some((size) => size >= 5),
    draw: (setup, isOpening) => drawSiteSearch(withFewestNodes(setup, 5), isOpening, { failovers: true }),
  },
  /** This and the next are only for the opening, so that a short campaign has tried all that the definition allows. */
  everyStep: {
    weight: 0,
    appliesTo: allowsDirectedFailovers,
    draw: (setup) => ({
      ...drawSiteSearch(withFewestNodes(setup, 3), true, { failovers: true }),
      version: 5,
      opening: tour,
    }),
  },
  everyFault: {
    weight: 0,
    appliesTo: (setup) => allowsLoad(setup) && setup.can.failOver && setup.kinds.length > 0,
    draw: (setup) => drawEveryFault(withFewestNodes(setup, 3)),
  },
  /** Errors, hangs and damage on the disk of one node. */
  badDisk: {
    weight: (setup) => (isNativeCluster(setup) ? 120 : 25) * (namesBadDisk(setup) ? 40 : 1),
    appliesTo: (setup) => badDiskClasses(setup).length > 0,
    draw: drawBadDisk,
  },
  /** Each of these runs takes minutes of virtual time. */
  longOutages: {
    weight: 3,
    appliesTo: (setup) => allowsLongRuns(setup) && setup.can.outlastTimeouts && setup.can.removeNodes,
    draw: (setup, isOpening) => drawLongOutages(withFewestNodes(setup, 3), isOpening),
  },
  /** Timed faults for the tests of a compose project. */
  testCommands: { weight: 30, appliesTo: ({ can }) => !can.observeService, draw: (setup) => drawTests(setup) },
  mixed: { weight: 14, appliesTo: allowsLoad, draw: (setup) => drawPlan(setup) },
  unusualClients: { weight: 4, appliesTo: allowsLoad, draw: (setup) => drawPlan(setup, { mix: unusualMix(setup) }) },
  /** For bugs that show only in a store that has filled. At a protocol's rate, a server would take a CPU minute. */
  long: {
    weight: 2,
    appliesTo: allowsLoad,
    draw: (setup) =>
      drawPlan(setup, {
        lengthMs: 40_000,
        rate: setup.can.runPrograms ? 80 : 320,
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
      return allowsLoad(setup) && setup.can.runPrograms && hasKeys && !setup.options.faults;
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
        ...(isOpening && !setup.can.judgeLongRuns ? { count: 15 } : {}),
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
  if (namesBadDisk(setup)) return ['badDisk'];
  if (!setup.can.runPrograms)
    return ['failovers', 'mixed', 'mixed', 'mixed', 'unusualClients', 'amnesia', 'singleFault', 'everyFault'];
  if (!setup.can.observeService)
    return [
      'testCommands',
      'testCommands',
      'testCommands',
      'sites',
      'failovers',
      'failoversAtSites',
      'sites',
      'longOutages',
    ];
  // A campaign on such a cluster may have time for only a few runs.
  if (isNativeCluster(setup) && profiles.sites.appliesTo(setup))
    return [
      'failovers',
      'sites',
      'plainFailovers',
      'failoversAtSites',
      'sites',
      profiles.longOutages.appliesTo(setup) ? 'longOutages' : 'plainFailovers',
      'badDisk',
      'everyStep',
      'fiveNodes',
      'everyFault',
      'plainFailovers',
      'races',
    ];
  // The first run of a cluster has faults, also if a guaranteed share of successes rules out scenarios.
  const needsTimedFaults = setup.nodes.length > 1 && setup.system.availability !== undefined;
  return [
    needsTimedFaults && !setup.can.failOver ? 'mixed' : 'failovers',
    'races',
    'disturbedFailovers',
    'allMoves',
    'recovery',
    'crashes',
    'badDisk',
    'connections',
    'downtime',
    'fullStore',
    'everyStep',
    'sites',
    'longOutages',
    'everyFault',
    'failoversAtSites',
    'fiveNodes',
    'mixed',
  ];
}

export function profileOf(setup: Setup): { readonly name: ProfileName; readonly isOpening: boolean } {
  const names = (Object.keys(profiles) as ProfileName[]).filter((name) => profiles[name].appliesTo(setup));
  const opening = openingOf(setup).filter((name) => names.includes(name))[setup.seed - 1];
  if (opening !== undefined) return { name: opening, isOpening: true };
  const slots = names.flatMap((name) => {
    const { weight }: Profile = profiles[name];
    return Array<ProfileName>(typeof weight === 'number' ? weight : weight(setup)).fill(name);
  });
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
  const drawn = profiles[name].draw(setup, isOpening);
  const { simulator } = drawn;
  const plan: RunPlan =
    options.isNativeGo === true
      ? {
          ...drawn,
          version: versionWith(drawn, 4),
          simulator: { ...simulator, os: { ...simulator.os, nativeGo: true } },
        }
      : drawn;
  const { groupSize, ownEvery } = swarm.starts;
  const isNative = options.hasLinuxPrograms === true || plan.simulator.os?.nativeGo === true;
  if (seed % ownEvery === 0) return withStartFault(plan, setup, isOpening);
  if (!isNative) return plan;
  return { ...plan, version: versionWith(plan, 4), startSeed: Math.ceil(seed / groupSize) };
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
