/** The options of a scenario. */

import { titleOf } from '../../../checkers/spectrum/lattice.ts';
import { consistency } from '../../../checkers/spectrum/spectrum.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import type { DiskImage, Idiom, Json, NodeId, System } from '../../definitions/protocol.ts';
import { hasRoles } from '../../definitions/roles.ts';
import { isServerSystem, neededBy, type ServerSystem } from '../../definitions/server.ts';
import type { SimulatorKnobs } from '../../sim/engine/knobs.ts';
import { UsageError } from '../../core/errors.ts';
import { checkersOfLess, requirementsOf, promisedBy } from '../../runner/resolve/requirements.ts';
import type { Acceptance } from '../../store/acceptance.ts';
import { defaultWorkloads } from '../../workloads/index.ts';
import { notRefuted, passes, type HistoryPromise } from '../../workloads/promises.ts';
import type { Workload } from '../../workloads/workload.ts';

/** How a system is shown. `name` is accepted and ignored. */
export interface ScenarioIdiom extends Idiom {
  readonly name?: string;
}

interface CommonOptions {
  /**
   * The number of nodes. They are called `n1`, `n2`, …, and picked by number from 1. Default: the system's default
   * size, or 3.
   */
  readonly nodes?: number;
  /** Seeds all random choices. Default: 1. */
  readonly seed?: number;
  readonly settings?: Readonly<Record<string, Json>>;
  /** Traits of the simulated world, on top of `calmWorld`. */
  readonly simulator?: SimulatorKnobs;
  /** How the system is shown, instead of its own idiom. */
  readonly idiom?: ScenarioIdiom;
  /** What must hold for the recorded history. Default: the guarantees of the system's workloads. */
  readonly promises?: readonly (Checker | HistoryPromise)[];
  /** Known failures, as in `clew.config.ts`. They do not fail the scenario; its own assertions still do. */
  readonly accept?: readonly Acceptance[] | undefined;
}

/** The options of a scripted test of a protocol. */
export interface ScenarioOptions extends CommonOptions {
  readonly system: System;
  /** The bug planted in all nodes. */
  readonly mutant?: string | null;
  /** The initial contents of the nodes' disks, by node number. Absent: empty. See `raftDisk`. */
  readonly disks?: Readonly<Record<number, DiskImage>>;
  /** Nothing happens by itself: no message arrives and no timer fires unless `t.follow` says so. */
  readonly still?: boolean;
}

/** The options for a server or a service whose programs run in the simulator. */
export interface ServiceScenarioOptions extends CommonOptions {
  readonly system: ServerSystem;
  /**
   * The path or `file:` URL of the module that exports `system`. Clients run in the simulator too, and are loaded from there. Default: the
   * module that called `defineSystem`.
   */
  readonly module?: string;
}

export type AnyScenarioOptions = ScenarioOptions | ServiceScenarioOptions;

const checkBudgetMs = 10_000;

/** The guarantees that the history must satisfy. Throws a UsageError if they can't be derived. */
export function promisesOf(options: AnyScenarioOptions): readonly HistoryPromise[] {
  const { system, promises, settings = {} } = options;
  if (promises !== undefined) return promises.map((each) => ('check' in each ? passes(each) : each));
  const served = defaultWorkloads(system);
  if (served.length === 0) {
    throw new UsageError(
      `no workload of ${system.name} comes with Clew: pass the promise of your own workload, as in promises: [workload.promise]`,
    );
  }
  // Scripted steps usually end before any response, so an undecided check passes.
  if ('still' in options && options.still) {
    return served.flatMap((workload) =>
      requirementsOf({ settings }, { system, workload }, checkBudgetMs).checkers.map(notRefuted),
    );
  }
  return [...new Set(served.flatMap((workload) => promisesBy(options, workload)))];
}

/** The guarantees of the system for this workload: the workload's own, or weaker ones if the system declares that. */
function promisesBy(options: AnyScenarioOptions, workload: Workload): readonly HistoryPromise[] {
  const { system, settings } = options;
  const { promise } = workload;
  const models = promisedBy(system, workload, settings);
  const checkers = workload.checkers(checkBudgetMs);
  const isFixed = workload.defaultConsistency === undefined && checkers.every(({ holdsIf }) => holdsIf === undefined);
  if (models.length === 0 || isFixed) {
    // A few requests to a service often leave the checks of ids or queues undecided.
    return [runsServices(options) ? (promise.ifDecided ?? promise) : promise];
  }
  const { mayLose = false } = system;
  const kept = checkersOfLess(checkers, { mayLose }).map(notRefuted);
  // Convergence can't be checked, because the scenario decides when faults end.
  const ofModels = models
    .filter((model) => model !== 'convergence')
    .map((model) => ({
      ...notRefuted(consistency(model, { timeBudgetMs: checkBudgetMs })),
      statement: `the history is ${titleOf(model, 'operations')}`,
    }));
  return [...ofModels, ...kept];
}

/** Simulator settings with little randomness: messages keep their order and take about half a millisecond. */
export const calmWorld: SimulatorKnobs = {
  network: { latencyUs: [400, 450, 500, 550, 600], inOrder: true },
  client: { latencyUs: [300] },
  disk: { syncUs: [200, 250, 300] },
  process: { startUs: [1000] },
};

export interface ScenarioSettings {
  /** The nodes that clients can call. */
  readonly ids: readonly NodeId[];
  /** The host names of their dependencies. */
  readonly needs: readonly NodeId[];
  readonly seed: number;
  readonly simulator: SimulatorKnobs;
}

const nodesMax = 64;

export function scenarioSettings({
  system,
  nodes = system.sizes?.[0] ?? 3,
  seed = 1,
  simulator = {},
}: AnyScenarioOptions): ScenarioSettings {
  if (!Number.isSafeInteger(nodes) || nodes < 1 || nodes > nodesMax) {
    throw new UsageError(`a scenario has from 1 to ${nodesMax} nodes, not ${nodes}`);
  }
  if (hasRoles(system)) throw new UsageError(`${system.name} has roles, which scenarios lack: use fuzz, or test`);
  return {
    ids: Array.from({ length: nodes }, (_, i) => `n${i + 1}`),
    needs: neededBy(system),
    seed,
    simulator: {
      ...calmWorld,
      ...simulator,
      network: { ...calmWorld.network, ...simulator.network },
      client: { ...calmWorld.client, ...simulator.client },
      disk: { ...calmWorld.disk, ...simulator.disk },
      process: { ...calmWorld.process, ...simulator.process },
      pingEveryUs: null,
      trace: 'full',
    },
  };
}

/** The disks by the names of nodes. */
export function disksOf(
  disks: Readonly<Record<number, DiskImage>>,
  ids: readonly NodeId[],
): Readonly<Record<NodeId, DiskImage>> {
  for (const number of Object.keys(disks)) {
    if (!ids.includes(`n${number}`))
      throw new UsageError(`there is no node ${number}, but "disks" names it: nodes are 1 to ${ids.length}`);
  }
  return Object.fromEntries(Object.entries(disks).map(([number, disk]) => [`n${number}`, disk]));
}

export const runsServices = (options: AnyScenarioOptions): options is ServiceScenarioOptions =>
  isServerSystem(options.system);
