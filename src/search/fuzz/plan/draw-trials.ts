/** Draws the plan of a run of trials on a server or service. */

import { needSurvives } from '../../../../nemesis/index.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import type { RunPlan, Trials } from '../../../store/plan.ts';
import { drawPlan } from './draw-plan.ts';
import { isEnabled, type Setup } from './draw-setup.ts';
import { swarm } from './swarm.ts';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import { valueOffsetFor } from '../../../runner/plan/value-offset.ts';

export type Moves = Trials['moves'];

interface TrialChoices {
  readonly moves: Moves;
  readonly count?: number;
  /** The trials are these scenarios. */
  readonly scenarios?: ScenarioPlan;
  readonly tornPerMille?: number;
}

const { moveProbability } = swarm.trials;

export const raceMoves: Moves = ['together', 'stall', 'overtake', 'cross'];
export const connectionMoves: Moves = ['lose', 'break', 'tear', 'reconnect', 'crash-peer', 'down'];
export const faultMoves: Moves = ['late', 'crash', 'disk', ...connectionMoves];

/** A random part of the moves, or all of them if that part is empty. */
export function someOf(setup: Setup, moves: Moves): Moves {
  const some = moves.filter((move) => isEnabled(setup, moveProbability, 'move', move));
  return some.length > 0 ? some : moves;
}

export function drawTrials(setup: Setup, isOpening: boolean, choices: TrialChoices): RunPlan {
  const { options, system, nodes, machines, policy } = setup;
  const { scenarios } = choices;
  const { clientsPerNode, statusMs, ...usual } =
    scenarios?.checksReplicas === true ? swarm.failoverTrials : swarm.trials;
  const hasLongKeys = scenarios !== undefined && setup.workload.workload.reads?.showsAllUpdates === true;
  const operationsPerKey = hasLongKeys ? swarm.operationsPerList : usual.operationsPerKey;
  const plan = drawPlan(setup, { kinds: [] });
  const kinds = setup.allowedKinds.map(({ name }) => name);
  const ofNeeds = Object.entries(system.needs ?? {}).map(
    ([name, need]) => [name, kinds.filter((kind) => needSurvives(need, kind))] as const,
  );
  const trials: Trials = {
    count: choices.count ?? swarm.trials.count,
    violations: isOpening ? 1 : swarm.trials.violations,
    moves: kinds.length === 0 ? ['together'] : choices.moves.filter((move) => !policy.off.includes(move)),
    faults: Object.fromEntries([...machines.map((node) => [node, kinds] as const), ...ofNeeds]),
  };
  const { simulator, progress } = plan;
  const tornPerMille = choices.tornPerMille ?? simulator.disk?.tornPerMille;
  const os = setup.supports.readStatus ? { ...simulator.os, statusMs } : simulator.os;
  // On a single key, transactions could show no anomaly between keys.
  const activeKeys = setup.workload.workload.mixes?.includes('transactionLength') === true ? 3 : 1;
  return {
    ...plan,
    concurrency: options.concurrency === undefined ? clientsPerNode * nodes.length : plan.concurrency,
    // Trials choose their own delays, and random ones would blur them.
    simulator: omitUndefined({ os, disk: tornPerMille === undefined ? undefined : { tornPerMille } }),
    progress: progress === null ? null : { ...progress, fromMs: 0 },
    course: {
      kind: 'drawn',
      nemesis: 'trials',
      rate: 0,
      mix: { activeKeys, operationsPerKey },
      schedule: [],
      lasting: [],
      ...valueOffsetFor(setup.system),
      trials,
      ...omitUndefined({ scenarios }),
    },
  };
}
