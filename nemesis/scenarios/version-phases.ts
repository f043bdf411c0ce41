/** Plays the scenarios of a plan once in each phase of an upgrade, and changes the nodes' versions between the phases. */

import { key, random } from '../../src/core/random.ts';
import type { NodeId } from '../../systems/protocol.ts';
import type { VersionPhase } from '../../systems/version-phases.ts';
import { eachKindWithinMs, ScenarioDriver, type DriverOptions } from './driver.ts';
import type { ScenarioPlan } from './plan.ts';
import type { Stage } from './stage.ts';

export interface PhaseOptions {
  readonly phases: readonly VersionPhase[];
  /** Whether the node has become ready with this version. */
  readonly hasVersion: (node: NodeId, version: VersionPhase['to']) => Promise<boolean>;
  /** Later updates go to other keys, so that they don't overwrite what the phase has written. */
  readonly retireKeys: () => void;
  /** Reads the data of earlier phases. With `leavesSome`, half of the keys stay unread, since a read may repair its key. */
  readonly readEarlierData: (options: { readonly leavesSome: boolean }) => Promise<void>;
  /** Each kind of fault counts as untried again. */
  readonly forgetTriedKinds: () => void;
}

/** That the old process gets a clean shutdown, and that another fault interrupts the first start of the new one. */
const stepOdds = { cleanShutdown: 0.5, strike: 0.3 } as const;

/** The length of each phase in a run that may overrun, as a share of the run's time. */
const shareOfPhase = 0.5;

/** Resolves when all faults have ended. It leaves out the remaining phases if the time is over, or a node stays down. */
export async function playVersionPhases(stage: Stage, options: DriverOptions & PhaseOptions): Promise<void> {
  const { plan, phases, nowMs, untilMs } = options;
  const { mayOverrun = false } = plan.ending;
  const played = new Set<string>();
  for (const [index, phase] of phases.entries()) {
    const seed = key(options.seed, 'phase', index);
    if (index > 0 && !(await enter(stage, phase, { ...options, seed }))) return;
    const remaining = phases.length - index;
    const isLast = remaining === 1;
    const fromMs = nowMs();
    // Under a time limit, only the last phase tries each kind of fault.
    const reservedMs = isLast ? 0 : Math.min(eachKindWithinMs(options.untried().length), untilMs - fromMs) / 3;
    const lengthMs = mayOverrun ? shareOfPhase * untilMs : Math.max(0, untilMs - fromMs - reservedMs) / remaining;
    if (mayOverrun) options.forgetTriedKinds();
    const goesOn = await new ScenarioDriver(stage, {
      ...options,
      seed,
      fromMs,
      untilMs: fromMs + lengthMs,
      plan: planOfPhase(plan, played, isLast),
      untried: mayOverrun || isLast ? options.untried : () => [],
      onPlay(name) {
        played.add(name);
        options.onPlay(name);
      },
    }).run();
    if (!goesOn) return;
    // Without other faults there are no scenarios, and clients still have to meet these versions.
    await stage.load.run('any', fromMs + lengthMs - nowMs());
  }
}

/** A phase has time for only a few of the first scenarios, so it begins with those that earlier phases have left out. */
function planOfPhase({ last, ...plan }: ScenarioPlan, played: ReadonlySet<string>, isLast: boolean): ScenarioPlan {
  const first = plan.first.toSorted((a, b) => Number(played.has(a)) - Number(played.has(b)));
  // One long wait for a failover is enough to learn the system's timeouts.
  const essentials = plan.essentials.filter((name) => name !== 'outlastLease' || !played.has(name));
  return { ...plan, essentials, first, ...(isLast && last !== undefined && { last }) };
}

/** Resolves to whether the phase was reached. */
async function enter(stage: Stage, { name, nodes, to }: VersionPhase, options: DriverOptions & PhaseOptions) {
  const { plan, nowMs, untilMs, recoveryMs } = options;
  const extendDeadline = (): void => {
    const deadlineMs = plan.ending.mayOverrun === true ? nowMs() + 3 * recoveryMs : untilMs;
    for (const { wait } of stage.groups) wait.deadlineMs = deadlineMs;
  };
  extendDeadline();
  // An operator does not upgrade in an outage, and the new version would get the blame for it.
  if (!(await stage.wait.recovery())) return false;
  options.retireKeys();
  for (const node of nodes) {
    extendDeadline();
    if (stage.wait.isOver()) return false;
    const prng = random(options.seed, node);
    const { release } = await options.inject('upgrade', {
      shape: 'one',
      order: [node],
      to,
      seed: prng.int(2 ** 31),
      isClean: prng.next() < stepOdds.cleanShutdown,
      isStruck: prng.next() < stepOdds.strike,
    });
    await release();
    extendDeadline();
    const goesOn = await options.afterScenario({ ...stage, struck: new Set([node]) });
    if (!goesOn || !(await options.hasVersion(node, to))) return false;
  }
  extendDeadline();
  await options.readEarlierData({ leavesSome: name === 'mixed' });
  return true;
}
