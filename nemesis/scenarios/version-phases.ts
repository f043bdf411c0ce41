/** Plays the scenarios of a plan once in each phase of an upgrade, and changes the nodes' versions between the phases. */

import { key, random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { VersionPhase } from '../../src/definitions/version-phases.ts';
import { eachKindWithinMs, ScenarioDriver, type DriverOptions } from './driver.ts';
import type { ScenarioPlan } from './plan.ts';
import type { ScenarioContext } from './context.ts';

export interface PhaseOptions {
  readonly phases: readonly VersionPhase[];
  /** Whether the node has become ready with this version. */
  readonly hasVersion: (node: NodeId, version: VersionPhase['to']) => Promise<boolean>;
  /** Later updates go to other keys, so that they don't overwrite what the phase has written. */
  readonly retireKeys: () => void;
  /** Reads the data of earlier phases. With `leavesSome`, half of the keys stay unread, since a read may repair its key. */
  readonly readEarlierData: (options: { readonly leavesSome: boolean }) => Promise<void>;
  /** The final checks of a phase. Resolves to whether the run goes on. */
  readonly checkPhase: () => Promise<boolean>;
  /** Each kind of fault counts as untried again. */
  readonly forgetTriedKinds: () => void;
}

/** That the old process gets a clean shutdown, and that another fault interrupts the first start of the new one. */
const stepProbabilities = { cleanShutdown: 0.5, interruption: 0.3 } as const;

/** The length of each phase in a run that may overrun, as a share of the run's time. */
const shareOfPhase = 0.5;
/** How long one node takes to change its version, before the run has measured it. */
const assumedRestartMs = 1000;

/** Resolves when all faults have ended. It leaves out the remaining phases if the time is over, or a node stays down. */
export async function playVersionPhases(
  context: ScenarioContext,
  options: DriverOptions & PhaseOptions,
): Promise<void> {
  const { plan, phases, nowMs } = options;
  const { mayOverrun = false } = plan.ending;
  const played = new Set<string>();
  let restartMs = assumedRestartMs;
  for (const [index, phase] of phases.entries()) {
    const seed = key(options.seed, 'phase', index);
    const later = phases.slice(index + 1);
    const isLast = later.length === 0;
    const beganMs = nowMs();
    if (index > 0) {
      if (!(await enter(context, phase, { ...options, seed }))) return;
      restartMs = (nowMs() - beganMs) / phase.nodes.length;
      if (!mayOverrun) context.wait.deadlineMs = nowMs() + lengthOfPhase(options, later, restartMs) / 2;
      await options.readEarlierData({ leavesSome: phase.name === 'mixed' });
    }
    const fromMs = nowMs();
    const lengthMs = lengthOfPhase(options, later, restartMs);
    if (mayOverrun) options.forgetTriedKinds();
    const goesOn = await new ScenarioDriver(context, {
      ...options,
      seed,
      fromMs,
      untilMs: fromMs + lengthMs,
      plan: planOfPhase(plan, phase, played, isLast),
      untried: mayOverrun || isLast ? options.untried : () => [],
      onPlay(name) {
        played.add(name);
        options.onPlay(name);
      },
    }).run();
    if (!goesOn) return;
    // Without other faults there are no scenarios, and clients still have to meet these versions.
    await context.load.run('any', fromMs + lengthMs - nowMs());
    // The checks of the last phase are those of the run.
    if (isLast || !(await options.checkPhase())) return;
  }
}

/** Under a time limit, phases share what the restarts leave. Only the last one then tries each kind of fault. */
function lengthOfPhase(
  { plan, nowMs, untilMs, untried }: DriverOptions,
  later: readonly VersionPhase[],
  restartMs: number,
): number {
  if (plan.ending.mayOverrun === true) return shareOfPhase * untilMs;
  const leftMs = Math.max(0, untilMs - nowMs());
  if (later.length === 0) return leftMs;
  const reservedMs = restartMs * later.flatMap(({ nodes }) => nodes).length + eachKindWithinMs(untried().length) / 4;
  return Math.max(leftMs / 3, leftMs - reservedMs) / (1 + later.length);
}

/** A phase has time for only a few of the first scenarios, so it begins with those that earlier phases have left out. */
function planOfPhase(
  { last, ...plan }: ScenarioPlan,
  phase: VersionPhase,
  played: ReadonlySet<string>,
  isLast: boolean,
): ScenarioPlan {
  const first = plan.first.toSorted((a, b) => Number(played.has(a)) - Number(played.has(b)));
  // Under a time limit, the same essentials would fill each phase. One long wait is enough to learn the system's timeouts.
  const isRepeated = (name: string): boolean =>
    (plan.ending.mayOverrun === true || phase.name === 'new') && name !== 'outlastLease';
  const essentials = plan.essentials.filter((name) => isRepeated(name) || !played.has(name));
  return { ...plan, essentials, first, ...(isLast && last !== undefined && { last }) };
}

/** Resolves to whether the phase was reached. */
async function enter(context: ScenarioContext, { nodes, to }: VersionPhase, options: DriverOptions & PhaseOptions) {
  const { plan, nowMs, untilMs, recoveryMs } = options;
  const extendDeadline = (): void => {
    const deadlineMs = plan.ending.mayOverrun === true ? nowMs() + 3 * recoveryMs : untilMs;
    for (const { wait } of context.groups) wait.deadlineMs = deadlineMs;
  };
  extendDeadline();
  // An operator does not upgrade in an outage, and the new version would get the blame for it.
  if (!(await context.wait.recovery())) return false;
  options.retireKeys();
  for (const node of nodes) {
    extendDeadline();
    if (context.wait.isOver()) return false;
    const prng = random(options.seed, node);
    const { release } = await options.inject('upgrade', {
      shape: 'one',
      order: [node],
      to,
      seed: prng.int(2 ** 31),
      isClean: prng.next() < stepProbabilities.cleanShutdown,
      isStruck: prng.next() < stepProbabilities.interruption,
    });
    await release();
    extendDeadline();
    const goesOn = await options.afterScenario({ ...context, affected: new Set([node]) });
    if (!goesOn || !(await options.hasVersion(node, to))) return false;
  }
  extendDeadline();
  return true;
}
