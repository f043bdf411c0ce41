/**
 * The generator shared by the lease workloads: clients acquire, use, renew and release. Some holders go silent until
 * their lease has expired, and then continue as if they had not noticed. Others renew just before or after it expires.
 */

import { fieldsOf } from '../../core/json.ts';
import { family, uniform } from '../../core/random.ts';
import type { Generator, Invocation, Thread } from '../generator/generator.ts';
import type { Json, Process } from '../../history/operation.ts';
import type { Doing } from '../typed-client.ts';
import { failoverNodesOf, settlingTimeout, untilFinished } from '../final-work.ts';
import { keyOf, mixedKeys, unfolded, useSlot, type KeyOptions, type Progress, type What } from '../mix.ts';
import { aNumber, refusesWith, type ExpectedResults } from '../results.ts';
import type { WorkloadOptions } from '../workload.ts';

/** One kind of leased resource. */
export interface Holdable {
  readonly keys: KeyOptions;
  /** The value of an `acquire`. `sample`, in [0, 1), decides any remaining choices. */
  acquireValue(leaseMs: number, process: Process, sample: number): Json;
  /** The value of the final `acquire`, which checks that the resource is not stuck. */
  lastAcquireValue(process: Process): Json;
  /** What a holder does between `acquire` and `release` besides renewing its lease; null: nothing. */
  use(token: Json, ordinal: number, sample: number): What | null;
  /** An operation for clients that only observe. Absent: there is nothing to observe, and all clients acquire. */
  look?(sample: number): What;
}

export const leaseResults: ExpectedResults = {
  acquire: aNumber('the token'),
  renew: refusesWith('not held'),
  release: refusesWith('not held'),
};

export const leasesMs = [400, 800, 1600] as const;
/** The share of holders that go silent for 1.5 times their lease. */
const sleepers = 0.1;
/** The share of holders whose next operation is a renewal at the end of the lease, ± `lateness` of its length. */
const lateRenewers = 0.15;
const lateness = 0.1;
/** Shares of a holder's operations; the rest are releases. */
const uses = 0.45;
const renewals = 0.15;
/** The share of observations among the operations of clients that hold nothing. */
const ownReads = 0.4;
const choices = family('leases');
const sleeps = family('sleeping holders');

interface Holder {
  readonly key: string;
  readonly token: Json;
  /** Until then it does nothing; ns since the start. */
  readonly silentUntil: number;
  /** Its next operation is to renew the lease. */
  readonly isRenewing: boolean;
}

interface State extends Progress {
  readonly holders: ReadonlyMap<Process, Holder>;
  /** The leases that clients wait for, in ms. */
  readonly awaited: ReadonlyMap<Process, number>;
}

/** An infinite generator of operations on this kind of resource. */
export function holdings(thing: Holdable, { seed, mix }: WorkloadOptions): Generator {
  const keys = mixedKeys(thing.keys, mix);
  const next = (state: State, _thread: Thread, process: Process): readonly [What, State] => {
    const { ordinal, used, holders } = state;
    const choice = uniform(choices(seed), ordinal);
    const held = holders.get(process);
    if (held !== undefined) {
      const { key, token, isRenewing } = held;
      const what = isRenewing ? { f: 'renew', value: token } : ofHolder(thing, choice, token, ordinal);
      return [
        { key, ...what },
        { ...state, ordinal: ordinal + 1 },
      ];
    }
    const { slot, name: key } = keyOf(seed, ordinal, used, keys);
    const what = wanted(thing, choice, process, mix?.reads ?? ownReads);
    return [
      { key, ...what },
      { ...state, ordinal: ordinal + 1, used: useSlot(used, slot, keys.active) },
    ];
  };
  return unfolded<State>({ ordinal: 1, used: [], holders: new Map(), awaited: new Map() }, next, {
    /** A client that is free and not silent. */
    choose: ({ free, processOf, time }, { holders }) =>
      free.find((thread) => thread !== 'nemesis' && (holders.get(processOf(thread))?.silentUntil ?? 0) <= time),
    onEvent(state, { type, process, f, key = '', value, time }) {
      const { ordinal, holders, awaited } = state;
      const heldAs = (holder: Holder): State => ({ ...state, holders: new Map(holders).set(process, holder) });
      if (f === 'acquire' && type === 'invoke') {
        return { ...state, awaited: new Map(awaited).set(process, leaseOf(value)) };
      }
      const held = holders.get(process);
      if (f === 'renew' && type === 'invoke' && held !== undefined) return heldAs({ ...held, isRenewing: false });
      const isOver = type === 'info' || (type === 'fail' && f === 'renew') || (type !== 'invoke' && f === 'release');
      if (isOver) {
        return held === undefined
          ? state
          : { ...state, holders: new Map([...holders].filter(([holder]) => holder !== process)) };
      }
      if (f !== 'acquire' || type !== 'ok') return state;
      const { leases, isRenewing } = silence(uniform(sleeps(seed), ordinal));
      return heldAs({ key, token: value, silentUntil: time + leases * (awaited.get(process) ?? 0) * 1e6, isRenewing });
    },
  });
}

/** How many lease lengths a holder stays silent, and whether it then renews. `sample` is in [0, 1). */
function silence(sample: number): { readonly leases: number; readonly isRenewing: boolean } {
  if (sample < sleepers) return { leases: 1.5, isRenewing: false };
  const late = (sample - sleepers) / lateRenewers;
  return late < 1 ? { leases: 1 + lateness * (2 * late - 1), isRenewing: true } : { leases: 0, isRenewing: false };
}

const leaseOf = (value: Json): number => (value as { readonly leaseMs: number }).leaseMs;

function wanted(thing: Holdable, choice: number, process: Process, reads: number): What {
  const looks = thing.look === undefined ? 0 : reads;
  if (thing.look !== undefined && choice < looks) return thing.look(choice / looks);
  const sample = ((choice - looks) / (1 - looks)) * leasesMs.length;
  const leaseMs = leasesMs[Math.floor(sample)] ?? leasesMs[0];
  return { f: 'acquire', value: thing.acquireValue(leaseMs, process, sample % 1) };
}

function ofHolder(thing: Holdable, choice: number, token: Json, ordinal: number): What {
  const used = choice < uses ? thing.use(token, ordinal, choice / uses) : null;
  if (used !== null) return used;
  return { f: choice < uses + renewals ? 'renew' : 'release', value: token };
}

/** How long the final acquire of each key is retried, since some systems refuse immediately. */
const timeoutS = 10;

/**
 * The final phase: acquires each key until it succeeds, since no lease lasts forever, and then observes it. Between the
 * attempts it asks who holds it.
 */
export const takenInTheEnd = (thing: Holdable, options: WorkloadOptions, used: readonly string[]): Generator =>
  untilFinished<'asking' | 'waiting' | 'looking'>(
    {
      first: 'asking',
      ...settlingTimeout(options, timeoutS),
      failoverNodes: failoverNodesOf(options),
      next(state, process) {
        if (state === 'waiting') return { f: 'observe', value: null };
        return (
          (state === 'looking' ? thing.look?.(0) : null) ?? { f: 'acquire', value: thing.lastAcquireValue(process) }
        );
      },
      after(state, { type }) {
        if (state === 'waiting') return { state: 'asking', isProgress: false, restS: 0 };
        if (type !== 'ok' && state === 'asking')
          return { state: thing.look === undefined ? state : 'waiting', isProgress: false, restS: 0 };
        return state === 'looking' || thing.look === undefined ? null : { state: 'looking', isProgress: true };
      },
    },
    used,
  );

/**
 * Makes a holder's invocations record the token that the typed client really sends. When a run is replayed with fewer
 * operations, that token may differ from the recorded one.
 */
export function byHolders(doing: Doing): Doing {
  return (client) => {
    const does = doing(client);
    const tokens = new Map<string, Json>();
    const act = async (operation: Invocation): Promise<Json | undefined> => {
      const { f, key = '' } = operation;
      if (f === 'acquire') tokens.delete(key);
      const result = await does(operation);
      if (f === 'acquire' && result !== undefined) tokens.set(key, result);
      return result;
    };
    const invocationOf = (operation: Invocation): Invocation => {
      const { f, key = '', value } = operation;
      const token = tokens.get(key);
      if (token === undefined) return operation;
      if (f === 'write') return { ...operation, value: { ...fieldsOf(value), token } };
      return f === 'renew' || f === 'release' ? { ...operation, value: token } : operation;
    };
    return Object.assign(act, { asked: invocationOf });
  };
}
