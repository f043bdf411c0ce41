/** Ranks the steps of a protocol by what they say about the subject of a violation. */

import { equal, fieldsOf, type Json } from '../../../src/core/json.ts';
import { isLeading } from '../../../src/core/roles.ts';
import type { ViolationSubject } from '../../../src/history/violation-subject.ts';
import { wentWrong } from '../../../src/store/trace.ts';

import { wordsIn } from '../../space-time/named.ts';
import { chainTo, quorumOf, removedBy, typeOf, type NodeStep } from '../graph.ts';
import { contains, isOfOtherKey, type Focus, type ProtocolTrace } from './focus.ts';
import { isEventProbe, probeOf, respondsUndecided } from './step-text.ts';

type Steps = readonly NodeStep[];

const recentNs = 2e9;
const rareMax = 6;
const stepsMin = 5;

const distinct = (steps: readonly (NodeStep | null | undefined)[]): Steps => [
  ...new Set(steps.flatMap((step) => step ?? [])),
];

/** The first step of each kind. */
const onePer = (steps: Steps, kindOf: (step: NodeStep) => unknown): Steps =>
  distinct([...Map.groupBy(steps, kindOf).values()].map(([first]) => first));

/** A node's texts of one kind differ only in their values. */
export const kindOfText = (text: string): string =>
  wordsIn(text.replaceAll(/\([^)]*\)|“[^”]*”|\[[^\]]*\]|\{[^}]*\}/g, ''))
    .filter((word) => /^\D{2,}$/.test(word))
    .join(' ');

const hasReply = ({ records }: NodeStep): boolean => records.some(({ kind }) => kind === 'reply');

/** Leaves out the steps that only waited for a sync. */
const activeChain = (last: NodeStep | undefined, most: number): Steps =>
  chainTo(last, most).filter(
    ({ sent, changes, decisions }, i) => i < 2 || sent.length + changes.length + decisions.length > 0,
  );

/** Where each value at the places was first decided, first appeared and was first dropped. The latest come first. */
function milestonesOf({ steps }: ProtocolTrace, { places }: Focus): Steps {
  const first = new Map<string, NodeStep>();
  for (const step of steps) {
    for (const change of step.changes.filter(({ place }) => places.has(place))) {
      const facts = [
        ...change.after.map(({ what, isDecided }) => `${what} ${isDecided}`),
        ...removedBy(change).map(({ what }) => `${what} dropped`),
      ];
      for (const fact of facts) if (!first.has(fact)) first.set(fact, step);
    }
  }
  return distinct([...first.values()].reverse());
}

/** The first message with each value at issue. It stands in for the milestones of a protocol that does not describe its state. */
function firstSends({ steps }: ProtocolTrace, { isRelevant }: Focus, values: readonly Json[] = []): Steps {
  const first = (value: Json, test: Focus['isRelevant']) =>
    steps.find(({ sent }) => sent.some(({ body }) => test(body) && contains(body, (part) => equal(part, value))));
  // Messages may have another name for a slot. A number would then match any counter, but a string is distinctive.
  return distinct(
    values.slice(0, 2).map((value) => first(value, isRelevant) ?? first(value, () => typeof value === 'string')),
  );
}

/** The same node's previous message of a type that this step sends, which it may contradict or repeat. One of an earlier term can't. */
function previousAlike(
  { node, seq, sent }: NodeStep,
  { steps, termName }: ProtocolTrace,
  { keys }: Focus,
): NodeStep | undefined {
  const kindOf = (body: Json): string => JSON.stringify([typeOf(body), fieldsOf(body)['key']]);
  const kinds = new Set(sent.filter(({ body }) => !isOfOtherKey(body, keys)).map(({ body }) => kindOf(body)));
  const termOf = (body: Json = null): number => Number(fieldsOf(body)[termName] ?? 0);
  return steps.findLast(
    (step) =>
      step.seq < seq &&
      step.node === node &&
      step.sent.some(({ body }) => kinds.has(kindOf(body)) && !(termOf(body) < termOf(sent[0]?.body))),
  );
}

/**
 * Two quorums share a node, which should have prevented a conflict between their decisions. Returns what such a node sent
 * to each, and prefers one that restarted in between.
 */
export function sharedVotes(decisive: Steps): Steps {
  const quorums = distinct(decisive)
    .toSorted((a, b) => a.seq - b.seq)
    .map((step) => ({ step, votes: distinct(quorumOf(step).map(({ sender }) => sender)) }));
  const areRivals = (a: NodeStep, b: NodeStep): boolean =>
    a.node !== b.node && typeOf(a.input?.detail ?? null) === typeOf(b.input?.detail ?? null);
  const pairs = quorums.flatMap((early, i) =>
    quorums
      .slice(i + 1)
      .flatMap((late) =>
        early.votes.flatMap((first) =>
          late.votes
            .filter(
              ({ node, seq, starts }) =>
                node === first.node &&
                seq !== first.seq &&
                (starts !== first.starts || areRivals(early.step, late.step)),
            )
            .map((second) => [first, second] as const),
        ),
      ),
  );
  return pairs.find(([first, second]) => first.starts !== second.starts) ?? pairs.at(-1) ?? [];
}

/** The steps with the probes that a node reported least often, such as the installation of a snapshot. */
export function rareSteps({ steps }: ProtocolTrace, node: string | undefined, fromNs: number): Steps {
  const probes = steps
    .filter((step) => step.node === node && step.ns > fromNs && step.input !== null && step.input.kind !== 'start')
    .flatMap((step) => step.records.filter(isEventProbe).map(({ name }) => ({ name, step })));
  const kinds = [...Map.groupBy(probes.reverse(), ({ name }) => name).values()].filter(
    ({ length }) => length <= rareMax,
  );
  return distinct(kinds.sort((a, b) => a.length - b.length).map(([last]) => last?.step));
}

/** The steps with a decision about the subject, the latest first. */
export function decisionsAbout({ steps }: ProtocolTrace, { topics, valueTests }: Focus) {
  const textOf = ({ decisions }: NodeStep): string =>
    decisions.flatMap(({ about, text }) => (topics.has(about) ? text : [])).join('; ');
  const all = steps.filter((step) => step.ns >= 0 && textOf(step) !== '').reverse();
  const at = (node?: string): Steps => all.filter((step) => node === undefined || step.node === node);
  return {
    at,
    /** The last of each kind. */
    kindsAt: (node?: string): Steps => onePer(at(node), (step) => kindOfText(textOf(step))),
    /** The first with each value. */
    valuesAt: (node?: string): Steps =>
      distinct(valueTests.map((isIn) => at(node).findLast((step) => isIn(textOf(step))))),
    /** The earlier decisions of the same kind, with which it may conflict. */
    alike: (last: NodeStep | undefined): Steps =>
      all.filter(
        (step) => last !== undefined && step.seq < last.seq && kindOfText(textOf(step)) === kindOfText(textOf(last)),
      ),
    /** Where other nodes faced the same question, which is the text before its inputs, and went another way. */
    rivals(one: NodeStep | undefined): Steps {
      const questionOf = (step: NodeStep): string => textOf(step).split(' (')[0] ?? '';
      return all.filter(
        (step) =>
          one !== undefined &&
          step.node !== one.node &&
          questionOf(step) === questionOf(one) &&
          textOf(step) !== textOf(one),
      );
    },
  };
}

/** A node's last steps that had an effect, apart from serving clients, and without repetitions. */
function lastActivity(steps: Steps, node: string | undefined): Steps {
  const active = steps.filter(
    (step) =>
      (node === undefined || step.node === node) &&
      step.input?.kind !== 'request' &&
      (step.isDuplicate || step.sent.length + step.records.length + step.decisions.length > 0),
  );
  return onePer(active.slice(-200).reverse(), ({ received, isDuplicate, sent, decisions }) =>
    JSON.stringify([
      isDuplicate,
      ...[received?.brief, sent[0]?.brief, decisions[0]?.text].map((text) => kindOfText(text ?? '')),
    ]),
  );
}

/** A stall has no last step that explains it, only what the nodes keep doing. Their decisions come first. */
export function rankRepeated({ steps }: ProtocolTrace): Steps {
  const recent = lastActivity(
    steps.filter(({ ns }) => ns >= (steps.at(-1)?.ns ?? 0) - recentNs),
    undefined,
  );
  return distinct([...recent.filter(({ decisions }) => decisions.length > 0).slice(0, 3), ...recent]);
}

/** The step by which the node of `step` had come to lead. */
export function electionBefore(step: NodeStep | undefined, { steps }: ProtocolTrace): NodeStep | undefined {
  const last = steps.findLast(
    (one) => one.node === step?.node && one.seq <= step.seq && probeOf(one, 'role') !== undefined,
  );
  return last !== undefined && last.ns > 0 && isLeading(probeOf(last, 'role')) ? last : undefined;
}

/** For a violation that no update of a client explains, such as that of an invariant. The most relevant come first. */
export function rankBySubject(subject: ViolationSubject, trace: ProtocolTrace, focus: Focus): Steps {
  const { steps } = trace;
  const named = subject.nodes?.slice(0, 3) ?? [];
  const [node, ...others] = named;
  const broken = steps.findLast(({ records }) => records.some(wentWrong));
  const lastAt = (at: string | undefined, test: (step: NodeStep) => boolean) =>
    steps.findLast((step) => step.node === at && test(step));
  const chain = activeChain(broken, 6);
  const slotCount = subject.slots?.filter((slot) => focus.places.has(String(slot))).length ?? 0;
  const milestones = milestonesOf(trace, focus).slice(0, slotCount > 1 ? 6 : 4);
  const duplicate = chain.slice(0, 2).find(({ isDuplicate }) => isDuplicate);
  const decisions = decisionsAbout(trace, focus);
  const relevant = steps.filter(
    ({ input, sent }) => focus.isRelevant(input?.detail ?? null) || sent.some(({ body }) => focus.isRelevant(body)),
  );
  const roles = distinct(
    named.map((at) =>
      lastAt(at, (step) => step.ns > 0 && step.input?.kind !== 'start' && probeOf(step, 'role') !== undefined),
    ),
  );
  const elections = distinct([...milestones, ...chain, ...roles].map((step) => electionBefore(step, trace)));
  const firstReply =
    focus.keys.length === 0 || broken === undefined
      ? undefined
      : relevant.find((step) => hasReply(step) && step.input?.kind !== 'request');
  // Beside a duplicate, a similar message of its sender would look like the first of two attempts.
  const previous = chain
    .slice(0, 3)
    .filter((step) => step !== duplicate?.sender)
    .map((step) => ({ step, before: previousAlike(step, trace, focus) }));
  const sinceNs = Math.max(0, (steps.at(-1)?.ns ?? 0) - recentNs);
  const changing = steps.filter(({ changes }) => changes.some(({ place }) => focus.places.has(place)));
  const forgetting = changing.findLast(({ changes }) =>
    changes.some(({ place, after }) => focus.places.has(place) && after.some(({ isForgotten }) => isForgotten)),
  );
  const decisive = distinct([
    ...elections,
    ...milestones.filter((step) => step.decisions.length > 0),
    firstReply,
    ...decisions.kindsAt().slice(0, 2),
    decisions.alike(broken)[0],
  ]);
  const firstOfValues = decisions.valuesAt().slice(0, 2);
  const ranked = distinct([
    ...chain.slice(0, broken?.input?.kind === 'sync' ? 2 : 1),
    // A conflict of two values begins where each was first taken up.
    ...(firstOfValues.length > 1 ? firstOfValues : []),
    duplicate && steps.find(({ received }) => received === duplicate.received),
    forgetting,
    changing.find((step) => respondsUndecided(step, trace, focus)),
    ...(milestones.length + decisions.at().length > 0 ? milestones : firstSends(trace, focus, subject.values)),
    firstReply,
    ...decisions.rivals(firstReply).slice(0, 2),
    decisions.alike(broken)[0],
    ...previous
      .flatMap(({ step, before }) => (before !== undefined && before.starts !== step.starts ? [before, step] : []))
      .slice(0, 2),
    chain[1],
    ...decisions.kindsAt(node).slice(0, 2),
    ...others.flatMap((other) => decisions.kindsAt(other).slice(0, 1)),
    ...elections.slice(0, 2),
    ...sharedVotes(decisive),
    chain[2],
    ...named.map((at) => changing.findLast((step) => step.node === at)),
    ...decisions.kindsAt().slice(0, 4),
    ...firstOfValues,
    ...others.flatMap((other) => [
      lastAt(node, ({ received }) => received?.from === other)?.sender,
      relevant.findLast((step) => step.node === other && hasReply(step)),
    ]),
    ...relevant.filter((step) => step.isDuplicate && step.ns >= sinceNs).slice(0, 2),
    ...roles,
    // A series of decisions shows what does not change, such as a timeout.
    ...decisions.at(node).slice(0, 4),
    ...previous.slice(0, 2).map(({ before }) => before),
    ...(focus.keys.length > 0 ? [] : named.map((at) => rareSteps(trace, at, sinceNs)[0])),
    ...chain,
  ]);
  const recent = [
    ...named.flatMap((at) => lastActivity(relevant, at).slice(0, 3)),
    ...lastActivity(steps, node),
  ].filter(({ ns }) => ns >= sinceNs);
  return distinct([...ranked, ...recent]).slice(
    0,
    Math.max(ranked.length, broken === undefined ? 2 * stepsMin : stepsMin),
  );
}
