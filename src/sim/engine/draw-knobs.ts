/**
 * Draws the simulator's knobs from the seed (swarm testing: Groce et al., ISSTA 2012). Most networks are local and some
 * are wide-area; some delay, duplicate, preserve the order of or reorder messages. Some disks, processes and clients
 * are slow, and some clocks drift. Each trait has its own PRNG stream, which decides whether the run has it and how
 * strongly, so adding a trait leaves the others unchanged. Every system must tolerate all of these.
 */

import { random, type Random } from '../../core/random.ts';
import { localNetwork } from '../../cluster/network-model/network.ts';
import { withDefaults, simulatorDefaults, wideNetwork, type SimulatorKnobs } from './knobs.ts';

/** Sync latencies of disks that are always slow. */
const slowSyncUs = [500, 900, 1500, 2500, 4000, 7000, 12_000, 20_000, 35_000, 60_000] as const;
/** Latencies of slow clients. They rarely reach a client's timeout, because that can leave a run inconclusive. */
const slowClientUs = [10_000, 20_000, 40_000, 80_000, 150_000, 250_000] as const;
/** Handler durations of busy processes. */
const handlersUs = [
  [20, 30, 50, 80, 120, 200],
  [50, 100, 200, 400, 800, 1600],
  [0, 0, 0, 0, 0, 0, 0, 0, 0, 20_000],
] as const;
/** Clock rates: from slightly inaccurate crystals to drift that is worse than any real one. */
const clockRates = [
  [0.9995, 0.9999, 1, 1.0001, 1.0005],
  [0.99, 0.995, 1, 1.005, 1.01],
  [0.95, 0.98, 1, 1.02, 1.05],
] as const;

/** TCP's default maximum segment size for an unknown path (RFC 9293). */
const smallSegmentBytes = 536;

/** The knobs of the run with this seed. */
export function drawKnobs(seed: number): SimulatorKnobs {
  /** Returns a drawn `strength` in a `share` of all runs, and `otherwise` in the rest. */
  const trait = <T>(name: string, share: number, strength: (draw: Random) => T, otherwise: T): T => {
    const draw = random(seed, 'swarm', name);
    return draw.next() < share ? strength(draw) : otherwise;
  };
  const perMille = (name: string, share: number, least: number, most: number): number =>
    trait(name, share, (draw) => least + draw.int(most - least + 1), 0);
  const always = (name: string, share: number): boolean => trait(name, share, () => true, false);

  const network = always('wide network', 0.3) ? wideNetwork : localNetwork;
  return {
    network: {
      ...network,
      slowPerMille: perMille('slow messages', 0.4, 5, 64),
      duplicatePerMille: perMille('duplicates', 0.3, 5, 54),
      inOrder: always('messages in order', 0.35),
      reorderPerMille: perMille('held back', 0.2, 5, 50),
    },
    client: {
      latencyUs: network.latencyUs,
      slowPerMille: perMille('slow clients', 0.25, 2, 30),
      slowUs: slowClientUs,
    },
    disk: {
      ...(always('slow disk', 0.35) ? { syncUs: slowSyncUs } : {}),
      slowPerMille: perMille('slow syncs', 0.3, 2, 40),
      tornPerMille: perMille('torn records', 0.5, 500, 500),
    },
    process: {
      handlerUs: trait<readonly number[]>('slow handlers', 0.2, (draw) => draw.pick(handlersUs), [0]),
      lateTimerPerMille: perMille('late timers', 0.2, 5, 50),
    },
    clock: { rates: trait<readonly number[]>('clock rates', 0.3, (draw) => draw.pick(clockRates), [1]) },
    os: {
      splitPerMille: trait('split writes', 0.5, (draw) => draw.pick([50, 250, 1000]), 0),
      segmentBytes: trait('segment size', 0.25, () => smallSegmentBytes, simulatorDefaults.os.segmentBytes),
      ...(always('syncs of single files', 0.25) ? { syncScope: 'file' } : {}),
    },
    buggify: {
      live: trait('buggify', 0.5, (draw) => draw.pick([0.25, 0.5, 1]), 0),
      perMille: trait('buggified', 1, (draw) => draw.pick([2, 10, 50, 250]), 0),
    },
    codec: always('codec', 0.1),
    freeze: always('frozen messages', 0.1),
  };
}

/**
 * `plain`: a local network, fast disks, exact clocks, and the system's default settings. `drawn`: these are drawn from
 * the seed.
 */
export const worldKinds = ['plain', 'drawn'] as const;
export type WorldKind = (typeof worldKinds)[number];

export const knobsOf = (world: WorldKind, seed: number): SimulatorKnobs => (world === 'plain' ? {} : drawKnobs(seed));

/** Describes how these knobs differ from a plain world: one phrase for each difference that can affect a run. */
export function traitsOf(knobs: SimulatorKnobs): readonly string[] {
  const { network, client, disk, process, clock, os, buggify } = withDefaults(knobs);
  const least = (us: readonly number[]): number => Math.min(...us);
  const traits: readonly (readonly [name: string, exists: boolean])[] = [
    ['wide network', least(network.latencyUs) >= least(wideNetwork.latencyUs)],
    ['slow disks', least(disk.syncUs) > least(simulatorDefaults.disk.syncUs)],
    ['slow messages', network.slowPerMille > 0],
    ['duplicated messages', network.duplicatePerMille > 0],
    ['reordered messages', network.reorderPerMille > 0],
    ['TCP writes in pieces', os.splitPerMille > 0],
    ['slow clients', client.slowPerMille > 0],
    ['slow syncs', disk.slowPerMille > 0],
    ['torn records', disk.tornPerMille > 0],
    [
      'a file system that syncs a rename or removal only with its file or folder, as btrfs does',
      os.syncScope === 'file',
    ],
    ['slow processes', process.handlerUs.some((us) => us > 0)],
    ['late timers', process.lateTimerPerMille > 0],
    ['kills between sending and syncing', process.killWaitMs > 0],
    ['clocks at different rates', clock.rates.some((rate) => rate !== 1)],
    ['rare protocol paths', buggify.live > 0],
  ];
  return traits.flatMap(([name, exists]) => (exists ? [name] : []));
}

/** The settings of a test. Pings measure its faults. */
export const measurable = (knobs: SimulatorKnobs): SimulatorKnobs => ({
  ...knobs,
  pingEveryUs: simulatorDefaults.pingEveryUs,
  client: { ...knobs.client, anonymous: true },
});
