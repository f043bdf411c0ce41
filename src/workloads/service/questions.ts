/** The final reads of a service: after all faults, its read-only operations are called again. */

import { isDeepStrictEqual } from 'node:util';
import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { whileChoosing, type ResultOf } from '../../definitions/operations/helpers.ts';
import { isObject, type Json } from '../../core/json.ts';
import { key, random } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { untilFinished } from '../final-work.ts';
import type { WorkloadOptions } from '../workload.ts';
import { parseResponse, userOf } from './calls.ts';
import { lastRoundsOf } from './client-calls.ts';
import { drawArguments, operationDrawer } from './random-calls.ts';
import { withAnswers } from './earlier-answers.ts';
import type { WorkloadReads } from '../reads.ts';

interface Question {
  readonly f: string;
  readonly args: readonly Json[];
  readonly node?: string;
}

/** The length of the random walk that finds out which operations change the model. */
const stepsMax = 300;
/** An operation with arguments is called with this many sets of arguments. */
const argumentSetsMax = 3;

interface Walked {
  readonly observers: readonly string[];
  /** Those of them that were not always refused. */
  readonly certain: readonly string[];
}

const known = new WeakMap<AnyPromises, Walked>();

/** The read-only operations, as far as a random walk on the model shows. */
export const observersOf = (promises: AnyPromises): readonly string[] => walked(promises).observers;

/** The same without the operations that the walk never got to succeed, which may be updates of a state that lies deep. */
export const certainObserversOf = (promises: AnyPromises): readonly string[] => walked(promises).certain;

export const modelReads = (promises: AnyPromises): WorkloadReads => ({
  isRead: ({ f }) => certainObserversOf(promises).includes(f),
  of(name, seed) {
    const observers = certainObserversOf(promises);
    const f = observers[seed % observers.length] ?? '';
    const operation = promises.operations[f];
    if (operation === undefined) return null;
    return { f, key: name, value: { n: 0, args: drawArguments(operation, seed, 0), user: userOf(0, 1) } };
  },
  needsFinalReads: promises.inTheEnd !== undefined || promises.holds === 'in the end',
});

function walked(promises: AnyPromises): Walked {
  return known.getOrInsertComputed(promises, () => walk(promises));
}

function walk(promises: AnyPromises): Walked {
  const { operations, promise: Class } = promises;
  const names = Object.keys(operations);
  // Without a model, assume that operations without arguments are read-only.
  if ((Class as unknown) === undefined)
    return { observers: names.filter((name) => (operations[name]?.arguments ?? []).length === 0), certain: [] };
  const draw = operationDrawer(promises);
  const rng = random(key(1, 'walk'));
  const answers = new Map<string, unknown[]>();
  const changing = new Set<string>();
  const earlier = ({ $resultOf: f }: ResultOf) => {
    const all = answers.get(f) ?? [];
    return { answer: all.length === 0 ? 'none' : all[rng.int(all.length)] };
  };
  let ids = 0;
  const choosing = { newId: () => `id${++ids}`, oneOf: (all: readonly unknown[]) => all[rng.int(all.length)] };
  let object = new Class() as Readonly<Record<string, (...given: unknown[]) => unknown>>;
  for (let step = 0; step < stepsMax; step++) {
    // Restart regularly: some operations have an effect only in early states.
    if (step % 30 === 0) object = new Class() as typeof object;
    const f = draw(1, step);
    const operation = operations[f];
    if (operation === undefined) continue;
    const args = drawArguments(operation, 1, step).map((value) => withAnswers(value, earlier).resolved);
    const before = structuredClone({ ...object });
    try {
      const answer = whileChoosing(choosing, () => object[f]?.(...args));
      answers.set(f, [...(answers.get(f) ?? []), answer]);
    } catch {
      // A refusal.
    }
    if (!isDeepStrictEqual(before, structuredClone({ ...object }))) changing.add(f);
  }
  const observers = names.filter((name) => !changing.has(name));
  return { observers, certain: observers.filter((name) => answers.has(name)) };
}

/**
 * The pauses between rounds, in s, across which responses must stay the same. Background work may be waiting for a
 * timer.
 */
const pausesS = [0.5, 1, 2.5] as const;

interface Asking {
  /** The index of the next call. */
  readonly at: number;
  readonly round: number;
  readonly answers: readonly Json[];
  /** The responses of the previous round. */
  readonly before: readonly Json[] | null;
  /** How many rounds in a row were the same. */
  readonly same: number;
  /** When the first round and the previous one ended, in ns. */
  readonly ended?: { readonly first: number; readonly last: number };
}

/**
 * Reads everything observable about each key. If the definition has guarantees about the final state, reads at every
 * node, in rounds, until the responses stop changing and background work is therefore done, or its time to settle is over.
 */
export function lastQuestions(promises: AnyPromises, options: WorkloadOptions, keys: readonly string[]): Generator {
  const { operations, inTheEnd, holds } = promises;
  const { seed, nodes, settlesWithinS: timeoutS = 30 } = options;
  const settles = inTheEnd !== undefined || holds === 'in the end';
  const observers = observersOf(promises);
  const calls = Object.entries(operations).flatMap(([f, operation]): readonly Question[] => {
    if (!(operation.atTheEnd ?? observers.includes(f))) return [];
    const count = (operation.arguments ?? []).length === 0 ? 1 : argumentSetsMax;
    return Array.from({ length: count }, (_, i) => ({ f, args: drawArguments(operation, key(seed, 'end', f), i) }));
  });
  const questions = settles ? nodes.flatMap((node) => calls.map((question) => ({ ...question, node }))) : calls;
  // The highest round counts as the final state.
  const earlier = options.isAfterRestart === true ? [...lastRoundsOf(options.history ?? []).values()] : [];
  const firstRound = 1 + earlier.reduce((most, round) => Math.max(most, round), 0);
  return untilFinished<Asking>(
    {
      first: { at: 0, round: firstRound, answers: [], before: null, same: 0 },
      timeoutS,
      next({ at, round }, process) {
        const { f = '', args = [], node } = questions[at] ?? {};
        const user = userOf(process, options.concurrency);
        return { f, value: { n: 0, args, user, round }, ...(node === undefined ? {} : { node }) };
      },
      after(state, { type, value, time }) {
        // An argument referred to a result that does not exist, so the call is skipped.
        const isOpen = type === 'fail' && isObject(value) && value['isOpen'] === true;
        if (type !== 'ok' && !isOpen) return { state, isProgress: false };
        const answers = [...state.answers, isOpen ? null : (parseResponse(value) as Json)];
        const at = state.at + 1;
        if (at < questions.length) return { state: { ...state, at, answers }, isProgress: true };
        if (!settles) return null;
        const same = isDeepStrictEqual(answers, state.before) ? state.same + 1 : 0;
        const { first = time, last = time } = state.ended ?? {};
        // The last round counts as the final state, so it has to be whole, and to begin after the time to settle.
        if (same === 0 && last - first >= timeoutS * 1e9) return null;
        const restS = pausesS[same];
        const next = {
          at: 0,
          round: state.round + 1,
          answers: [],
          before: answers,
          same,
          ended: { first, last: time },
        };
        return restS === undefined ? null : { state: next, isProgress: true, restS };
      },
    },
    questions.length === 0 ? [] : keys,
  );
}
