/**
 * The subset of plans that Clew 0.1.0 knew. Programs written for it read `plan` in `test.json` and switch on each kind
 * of course and fault, so plans with newer kinds are stored in another field.
 */

import type { FaultRecord, Trouble } from '../../nemesis/target/troubles.ts';
import type { DiskTrouble } from '../cluster/faults.ts';
import type { DrawnCourse, ListedCourse, OriginalPlan, RunPlan } from './plan.ts';
import type { OptionalCheck, RunRules } from './rules.ts';

const firstTroubles = ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'client', 'move', 'byzantine'] as const;
const laterDiskTroubles = ['write-error', 'full'] as const;

type FirstDiskTrouble = Exclude<DiskTrouble, { readonly kind: (typeof laterDiskTroubles)[number] }>;
type OfDisk = Extract<Trouble, { readonly kind: 'disk'; readonly trouble: DiskTrouble }>;
type FirstTrouble =
  | Exclude<Extract<Trouble, { readonly kind: (typeof firstTroubles)[number] }>, OfDisk>
  | (OfDisk & { readonly trouble: FirstDiskTrouble });

interface FirstDrawn extends DrawnCourse {
  readonly lasting: readonly FirstTrouble[];
}
interface FirstListed extends ListedCourse {
  readonly faults: readonly (FirstTrouble & FaultRecord)[];
}

export interface FirstPlan extends LaterPlan {
  readonly version: 1;
  readonly course: FirstDrawn | FirstListed;
}

const has = (kinds: readonly string[], kind: string): boolean => kinds.includes(kind);
const isLater = (trouble: Trouble): boolean =>
  !has(firstTroubles, trouble.kind) || ('trouble' in trouble && has(laterDiskTroubles, trouble.trouble.kind));

export function isFirstPlan(plan: RunPlan): plan is FirstPlan {
  const { course } = plan;
  if (course.kind === 'steps') return false;
  return !(course.kind === 'drawn' ? course.lasting : course.faults).some(isLater);
}

/** Like the version, the checks keep the type that 0.8.0 gave them. A later plan has further names. */
interface ReleasedRules extends RunRules {
  readonly checks: readonly Exclude<
    OptionalCheck,
    'service' | 'final-restart' | 'asks-nodes' | 'extended-defaults' | 'polls-starts' | 'stops-waiting'
  >[];
}

/** A plan as programs for Clew 0.2.0 and 0.3.0 know it. */
export interface LaterPlan extends RunPlan {
  readonly version: 1 | 2;
  readonly rules?: ReleasedRules;
  /** Like `planVersion`, its version keeps the type that was released, and may be higher. */
  readonly scenario?: Omit<OriginalPlan, 'version' | 'rules'> & {
    readonly rules?: ReleasedRules;
    readonly version: 1 | 2 | 3 | 4 | 5;
  };
}

/**
 * The fields of `test.json` that hold the plan. Later versions have the shape of version 1 or 2, so released programs can read
 * them as that. The real version, which only a replay needs, is stored beside the plan, with the type that 0.4.0 gave it.
 */
export function planFields({ pack: _pack, ...plan }: RunPlan): {
  plan?: FirstPlan;
  laterPlan?: LaterPlan;
  planVersion?: 3;
} {
  const readable = { ...plan, version: plan.course.kind === 'steps' ? 2 : 1 } as LaterPlan;
  return {
    ...(isFirstPlan(readable) ? { plan: readable } : { laterPlan: readable }),
    ...(plan.version >= 3 ? { planVersion: plan.version as 3 } : {}),
  };
}
