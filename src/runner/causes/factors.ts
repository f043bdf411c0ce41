/** Finds the factors of a listed run, and removes them from its plan. */

import { isDeepStrictEqual } from 'node:util';
import { siteHoldsIn, type Trouble, type FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { Definition } from '../../definitions/definition.ts';
import { edgesOf } from '../../../nemesis/topology.ts';
import { frameSeparator } from '../../cluster/sites.ts';
import { machinesOf, type ListedSchedule, type RunPlan } from '../../store/plan.ts';
import { featuresOfSystem } from '../resolve/features.ts';

export type Plan = RunPlan & { readonly course: ListedSchedule };

/**
 * A factor is something in a run's plan that its failure may need, and that can be removed as a whole: a kind of fault, the
 * site of a crash, or a setting. For example, removing the factor `power` turns each power cut into a kill. The factors
 * that a failure does need are its cause. Faults that only delay or drop messages are no factors. They can stand in for
 * each other, so one bug would get a name for each.
 */
export interface Factor {
  /** As in the name of a class. */
  readonly name: string;
  /** Until then, a run without it is the same. */
  readonly fromMs: number;
  /** The name of the factor of which it is a special case, and with which it is removed. */
  readonly refines?: string;
  /** Returns the plan without it. */
  readonly remove: (plan: Plan) => Plan;
}

/** About how long a simulated node takes to serve again. */
const restartMs = 200;
export const timingKinds: ReadonlySet<string> = new Set([
  'partition',
  'packet',
  'answer',
  'pause',
  'stall',
  'hold',
  'quiet',
  'adversary',
]);
const isCrash = ({ kind }: Trouble): boolean => ['kill', 'power', 'reboot'].includes(kind);

/** Null for crashes, and for faults of timing. */
function factorName(fault: Trouble): string | null {
  if ('fails' in fault) return 'disk';
  if (fault.kind === 'command') return fault.name;
  if (fault.kind === 'repair') return 'damage';
  const isSlow = 'trouble' in fault && fault.trouble.kind === 'slow';
  return isSlow || isCrash(fault) || timingKinds.has(fault.kind) ? null : fault.kind;
}

/** The least likely first. `standIns` are the kinds of fault that may take a node out in place of a crash. */
export function factorsOf(
  plan: Plan,
  system: Definition,
  standIns: readonly string[] = system.survives,
): readonly Factor[] {
  const names = new Set(plan.course.faults.flatMap((fault) => factorName(fault) ?? []));
  const power = faultFactor(
    plan,
    'power',
    ({ kind }) => kind === 'power',
    (fault) => [{ ...fault, kind: 'kill' } as FaultRecord],
  );
  return [
    ...settingFactors(plan, system),
    ...[...names].sort().flatMap((name) => faultFactor(plan, name, (fault) => factorName(fault) === name)),
    ...faultFactor(plan, 'kill', isCrash, (crash) =>
      outageLike(crash, plan).filter(({ kind }) => standIns.includes(kind)),
    ),
    ...[...siteFactor(plan), ...power].map((factor) => ({ ...factor, refines: 'kill' })),
  ];
}

export const withoutFactors = (plan: Plan, factors: readonly Factor[]): Plan =>
  factors.reduce((rest, { remove }) => remove(rest), plan);

/** Empty if the plan has no such fault. */
function faultFactor(
  { course }: Plan,
  name: string,
  isOwn: (fault: FaultRecord) => boolean,
  replace: (fault: FaultRecord) => readonly FaultRecord[] = () => [],
): readonly Factor[] {
  const times = course.faults.filter(isOwn).map(({ atMs }) => atMs);
  const remove = (plan: Plan): Plan => ({
    ...plan,
    course: { ...plan.course, faults: plan.course.faults.flatMap((fault) => (isOwn(fault) ? replace(fault) : fault)) },
  });
  return times.length === 0 ? [] : [{ name, fromMs: Math.min(...times), remove }];
}

/** The node misses as much as in the crash, but keeps its memory. A bug that needs only a lagging node then still shows. */
function outageLike(crash: FaultRecord, plan: Plan): readonly FaultRecord[] {
  if (!('node' in crash)) return [];
  const { node, atMs } = crash;
  const untilMs = crash.untilMs === null ? null : crash.untilMs + restartMs;
  const edges = edgesOf(node, machinesOf(plan));
  const pause = { kind: 'pause', node, atMs, untilMs } as const;
  return edges.length === 0 ? [pause] : [pause, { kind: 'partition', edges, atMs, untilMs }];
}

/** Where the last node that crashed during a hold was held. A search at sites ends soon after its first violation. */
function siteFactor(plan: Plan): readonly Factor[] {
  const crashes = plan.course.faults.filter(isCrash);
  const hold = siteHoldsIn(plan.course.faults).findLast(
    ({ node, atMs, untilMs, fails }) =>
      fails === undefined &&
      crashes.some(
        (one) => 'node' in one && one.node === node && one.atMs >= atMs && one.atMs <= (untilMs ?? Infinity),
      ),
  );
  if (hold === undefined) return [];
  const [call = ''] = hold.site.split(frameSeparator);
  // The offsets in a stripped program change with each build.
  const name = `a crash before ${call.replace(/ in \S*0x[\da-f]+$/, '')}`;
  return faultFactor(plan, name, (fault) => 'site' in fault && fault.site === hold.site);
}

function settingFactors({ settings }: Plan, system: Definition): readonly Factor[] {
  return Object.entries(system.variations).flatMap(([name, [first]]) => {
    const value = settings[name];
    // A protocol has its defaults in its code.
    const isDefault = featuresOfSystem(system).runPrograms && isDeepStrictEqual(value, first);
    if (value === undefined || isDefault) return [];
    const remove = (plan: Plan): Plan => {
      const { [name]: _removed, ...rest } = plan.settings;
      return { ...plan, settings: rest };
    };
    // A bug that needs a low threshold shows with several numbers.
    const isChoice = typeof value === 'string' || typeof value === 'boolean';
    return [{ name: isChoice ? `${name}=${String(value)}` : `setting ${name}`, fromMs: 0, remove }];
  });
}
