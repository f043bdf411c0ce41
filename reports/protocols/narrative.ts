/**
 * Follows the subject of a wrong response, such as a transaction, through the steps that the nodes of a simulated run
 * reported (`systems/parts/narrator.ts`), and finds the first incorrect step.
 */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isNarrated } from '../../src/store/trace.ts';
import { answeringNode, clientOf, type Call } from '../run/operations.ts';
import { withProcesses } from '../space-time/diagram.ts';
import { compare, type Moment } from '../space-time/messages.ts';
import { naming, wordsIn } from '../space-time/named.ts';
import type { Violation } from '../space-time/section.ts';
import { clientsIn } from './removals.ts';
import { moment } from '../format/values.ts';

/** One thing that a node did. */
export interface Step {
  readonly at: Moment;
  readonly node: string;
  readonly about: string;
  readonly text: string;
  /** The process whose operation starts with this step. */
  readonly client: string | null;
  /** Why the step is incorrect, as a clause; null if it is correct. */
  readonly flaw: string | null;
  readonly otherFlaws: readonly string[];
  readonly from: string | null;
  readonly refers: readonly Json[];
  readonly read: Json;
  /** The replica's value before and after the step. */
  readonly values: readonly (string | null)[];
}

export interface Narrative {
  /** The transactions, sagas or objects that it follows. */
  readonly subjects: readonly string[];
  readonly steps: readonly Step[];
  /** How many other steps of these subjects are omitted. */
  readonly leftOut: number;
  /** A sentence about the first incorrect step; null if none is known. */
  readonly cause: string | null;
}

export interface NarrativeInput extends Pick<Violation, 'violated' | 'shownBy'> {
  readonly records: readonly TraceRecord[];
  readonly calls: readonly Call[];
  /** Explains why a read of this key must not return that value; null if it may, or if that is unknown. */
  readonly objectionsOf: (key: string) => (read: Json) => string | null;
}

const stepsMax = 28;
const firstMax = 8;
/** How many changes of a replica are shown before the wrong one. */
const beforeMax = 3;
const originsMax = 6;

const textOf = (json: Json | undefined): string | null => (typeof json === 'string' ? json : null);

function stepsIn(records: readonly TraceRecord[], calls: readonly Call[]): readonly Step[] {
  if (!records.some(isNarrated)) return [];
  const clients = clientsIn(withProcesses(records, calls));
  return records.flatMap((record, seq): readonly Step[] => {
    if (!isNarrated(record)) return [];
    const { text, session = null, flaw, otherFlaws, from, refers, read = null, values } = fieldsOf(record.detail);
    const step = {
      at: { seq, ns: record.time },
      node: record.node,
      about: record.name,
      text: textOf(text) ?? '',
      client: clients.get(session) ?? null,
      flaw: textOf(flaw),
      otherFlaws: listOf(otherFlaws).flatMap((other) => textOf(other) ?? []),
      from: textOf(from),
    };
    return [{ ...step, refers: listOf(refers), read, values: listOf(values).map(textOf) }];
  });
}

/** Null if the nodes reported no step related to the violation. */
export function narrativeOf(input: NarrativeInput): Narrative | null {
  const { records, calls, violated, shownBy } = input;
  if (violated === null) return null;
  const reported = stepsIn(records, calls).filter(({ at }) => compare(at, violated.at) <= 0);
  const begun = begunBy(shownBy, reported).map(naming);
  const all = reported.map((step) => ({
    ...step,
    flaw: step.otherFlaws.find((flaw) => begun.some((isIn) => isIn(flaw))) ?? step.flaw,
  }));
  const key = shownBy.at(-1)?.invocation.key;
  const ofKey = all.filter(({ about }) => about === key);
  const [subjects, steps] =
    key !== undefined && ofKey.length > 0
      ? [[key], ofCopies(ofKey, key, input)]
      : ofSubjects(all, violated.text, shownBy);
  if (steps.length === 0) return null;
  const leftOut = all.filter(({ about }) => subjects.includes(about)).length - steps.length;
  const wrong = firstWrongStep(steps, subjects, all);
  return { subjects, steps, leftOut, cause: wrong === undefined ? null : causeOf(wrong) };
}

/** The first incorrect step of these subjects, preferring one whose flaw names no other subject. */
function firstWrongStep(steps: readonly Step[], subjects: readonly string[], all: readonly Step[]): Step | undefined {
  const flawed = steps.filter(({ about, flaw }) => flaw !== null && subjects.includes(about));
  return flawed.find(({ flaw }) => namedIn(flaw ?? '', all).every((other) => subjects.includes(other))) ?? flawed[0];
}

function ofSubjects(
  all: readonly Step[],
  sentence: string,
  shownBy: readonly Call[],
): readonly [readonly string[], readonly Step[]] {
  const named = subjectsOf(all, sentence, shownBy);
  const subjects = [...named, ...referredBy(named, all, sentence)];
  return [subjects, fewOf(withoutRepeats(all.filter(({ about }) => subjects.includes(about))))];
}

/**
 * The first subject that was active among these, and on which their steps for a named key depend, directly or not. Of a shard's moves,
 * that is the one after the update.
 */
function referredBy(subjects: readonly string[], all: readonly Step[], sentence: string): readonly string[] {
  const keys = keysIn(sentence);
  const own = all.filter(({ about }) => subjects.includes(about));
  const since = all.filter(({ at }) => at.ns >= (own[0]?.at.ns ?? 0));
  const referred = new Set(own.filter((step) => mentions(step, keys)).flatMap(({ refers }) => refers));
  for (const { about, refers } of since.toReversed()) {
    if (referred.has(about)) for (const other of refers) referred.add(other);
  }
  const first = since.find(({ about }) => referred.has(about) && !subjects.includes(about));
  return first === undefined ? [] : [first.about];
}

const causeOf = ({ at, node, about, text, flaw }: Step): string =>
  `At ${moment(at.ns)}, ${about} at ${node}: ${text.split('. ')[0] ?? ''}. But ${flaw ?? ''}.`;

function namedIn(sentence: string, all: readonly Step[]): readonly string[] {
  return [...new Set(all.map(({ about }) => about))].filter((about) => {
    // A name such as `s8` says enough; a bare number could mean anything.
    const id = about.split(' ').at(-1) ?? '';
    return naming(/\D/.test(id) ? id : about)(sentence);
  });
}

const begunBy = (calls: readonly Call[], all: readonly Step[]): readonly string[] =>
  calls.flatMap((call) => {
    const { invocation, completion } = call;
    const isOfCall = ({ client, at }: Step): boolean =>
      client === clientOf(call) && at.ns >= invocation.time && at.ns <= (completion?.time ?? Infinity);
    return all.findLast(isOfCall)?.about ?? [];
  });

const keysIn = (sentence: string): readonly string[] => wordsIn(sentence).filter((word) => /^\D+\d+$/.test(word));
const mentions = ({ text }: Step, keys: readonly string[]): boolean =>
  wordsIn(text).some((word) => keys.includes(word));

/**
 * The subjects that the sentence names, and those started by the finding's operations. If none has an incorrect step,
 * adds the subject of the last incorrect step, on the same key if there is one.
 */
function subjectsOf(all: readonly Step[], sentence: string, shownBy: readonly Call[]): readonly string[] {
  const subjects = new Set([...namedIn(sentence, all), ...begunBy(shownBy, all)]);
  const flawed = all.filter(({ flaw }) => flaw !== null);
  const key = shownBy.at(-1)?.invocation.key;
  const own = firstWrongStep(flawed, [...subjects], all);
  const wrong = own ?? flawed.findLast(({ text }) => key === undefined || wordsIn(text).includes(key));
  // An invariant that concerns no subject, such as one about replication, has other causes.
  if (wrong === undefined || (own === undefined && shownBy.length === 0)) {
    // A proof may pass through transactions on other keys, which only establish an order.
    const keys = keysIn(sentence);
    const onKeys = [...subjects].filter((subject) =>
      all.some((step) => step.about === subject && mentions(step, keys)),
    );
    return onKeys.length > 1 ? onKeys : [...subjects];
  }
  const atIssue = own === undefined ? subjects : [...namedIn(sentence, all), ...begunBy(shownBy.slice(-1), all)];
  return [...new Set([...atIssue, wrong.about, ...namedIn(wrong.flaw ?? '', all)])];
}

/** Drops repeated steps: a retried call gets the same response again. */
function withoutRepeats(steps: readonly Step[]): readonly Step[] {
  const last = new Map<string, string>();
  return steps.filter(({ node, about, text }) => {
    const who = JSON.stringify([node, about]);
    const isRepeated = last.get(who) === text;
    last.set(who, text);
    return !isRepeated;
  });
}

/** The first steps, which have the update, the last ones, and the first incorrect ones. */
const fewOf = (steps: readonly Step[]): readonly Step[] => {
  const flawed = steps.filter(({ flaw }) => flaw !== null).slice(0, firstMax);
  return steps.filter((step, i) => flawed.includes(step) || i < firstMax || i >= steps.length - stepsMax + firstMax);
};

/**
 * For an object replicated at each node: the first change that made a replica wrong, the preceding changes of that
 * replica and of the sender, and the updates involved. If no checker can identify the wrong change, the last changes at
 * the nodes that responded.
 */
function ofCopies(steps: readonly Step[], key: string, { objectionsOf, shownBy }: NarrativeInput): readonly Step[] {
  const objection = objectionsOf(key);
  const lastAt = (node: string | null, some: readonly Step[], most: number): readonly Step[] =>
    some.filter((step) => step.node === node).slice(-most);
  const at = steps.findIndex(({ read }) => objection(read) !== null);
  const wrong = steps[at];
  const earlier = wrong === undefined ? steps : steps.slice(0, at);
  const ends = wrong === undefined ? shownBy.flatMap((call) => lastAt(answeringNode(call), steps, beforeMax)) : [wrong];
  const referred = new Set(ends.flatMap(({ refers }) => refers));
  const origins = earlier.filter(({ from, refers }) => from === null && refers.some((name) => referred.has(name)));
  const shown = new Set([...ends, ...origins.slice(-originsMax)]);
  if (wrong === undefined) return steps.filter((step) => shown.has(step));
  const own = lastAt(wrong.node, earlier, Infinity);
  const alike = own.filter(({ refers }) => refers.some((name) => referred.has(name)));
  const near = [...own.slice(-1), ...alike.slice(-beforeMax), ...lastAt(wrong.from, earlier, 1)];
  // The wrong response may have come from another replica, which went wrong later.
  const shownWrong = shownBy.slice(-1).flatMap((call) => {
    return steps.find(({ node, read }) => node === answeringNode(call) && objection(read) !== null) ?? [];
  });
  for (const step of [...near, ...shownWrong]) shown.add(step);
  return steps
    .filter((step) => shown.has(step))
    .map((step) => {
      const text = `${step.text}${lossBefore(step, steps)}`;
      return { ...step, text, flaw: step === wrong || shownWrong.includes(step) ? objection(step.read) : null };
    });
}

/** A sentence to append if the replica had lost state since its last change; otherwise empty. */
function lossBefore(step: Step, all: readonly Step[]): string {
  const [, left = null] = all.findLast(({ node, at }) => node === step.node && at.seq < step.at.seq)?.values ?? [];
  const [found = null] = step.values;
  return left === null || found === null || left === found
    ? ''
    : `. Before it went down, ${step.node} had the value ${left}, but its disk had only ${found}`;
}
