/**
 * Selects the steps behind a violation that no update of a client explains, such as that of an invariant. A system
 * describes such a violation only in a sentence, so its subject is whatever that names: a slot, a key, a round or a node.
 */

import { fieldsOf, type Json } from '../../src/core/json.ts';
import { wentWrong } from '../../src/store/trace.ts';
import { naming, thingsIn, wordsIn } from '../space-time/named.ts';
import type { ClusterEvent } from './events.ts';
import {
  describeEarlierVotes,
  describeState,
  removedBy,
  stepEvent,
  type Focus,
  type ProtocolTrace,
} from './step-text.ts';
import { contains, earlierSteps, hasKey, isOfOtherKey, stateAfter, typeOf, type NodeStep } from './steps.ts';
import { explainedSteps } from './explanations.ts';
import { isLeading } from '../../src/core/roles.ts';
import { rareSteps } from './updates.ts';

const stepsMax = 14;
const stepsMin = 5;
const chainMax = 5;
const recentNs = 2e9;

/** After other words, a number is more likely a count. */
const placeWords = ['index', 'entry', 'slot', 'position', 'number', 'command', 'operation'];

/** The places that the sentence names, or else the first at which nodes have decided differently. */
function placesIn(text: string, { steps, placeName }: ProtocolTrace): ReadonlySet<string> {
  const changes = steps.flatMap((step) => step.changes);
  const byPlace = Map.groupBy(changes, ({ place }) => place);
  // A session numbers its own commands.
  const numbers = thingsIn(text.replaceAll(/\d+ of session/g, ''))
    .filter(({ name }) => name === placeName || placeWords.includes(name))
    .sort((a, b) => Number(b.name === placeName) - Number(a.name === placeName))
    .map(({ number }) => String(number));
  const named = [
    ...[...numbers, ...(text.match(/(?<=\b(?:at|up to|committed|delivered|applied) )\d+\b(?!\.\d| m?s\b)/g) ?? [])]
      .filter((number) => byPlace.has(number))
      .slice(0, 1),
    // A place may be a key with a round, as in `k0, 5`.
    ...[...byPlace.keys()].filter((place) => /^\D/.test(place) && naming(wordsIn(place)[0] ?? place)(text)),
  ];
  const conflicting = [...byPlace]
    .filter(
      ([, some]) =>
        new Set(some.flatMap(({ after }) => after.filter(({ isDecided }) => isDecided).map(({ what }) => what))).size >
        1,
    )
    .map(([place]) => place);
  return new Set(named.length > 0 ? named.slice(-4) : conflicting.slice(0, 1));
}

/** A key of a client's request that the sentence names. */
export function keyIn(text: string, { keys }: ProtocolTrace): string | undefined {
  return wordsIn(text).find((word) => keys.has(word));
}

/** The most specific subject that messages have: a numbered command such as `n2.7`, a key, or a field such as `step 6`. */
function focusOf(text: string, trace: ProtocolTrace): Focus {
  const ids = new Set<Json>(text.match(/\b[a-z]+\d+\.\d+\b/g));
  const key = keyIn(text, trace);
  const places = placesIn(text, trace);
  // Nearly every message has the term, so a place says more.
  const things = thingsIn(text).filter(({ name }) => name !== trace.termName || places.size === 0);
  const tests: readonly Focus['isRelevant'][] = [
    (body) => ids.size > 0 && contains(body, (part) => ids.has(part)),
    (body) => key !== undefined && hasKey(body, key),
    (body) => contains(body, (part, field) => things.some(({ name, number }) => field === name && part === number)),
  ];
  const isRelevant = tests.find((test) => trace.steps.some(({ sent }) => sent.some(({ body }) => test(body))));
  return { places, key, isRelevant: isRelevant ?? (() => false) };
}

/** The steps that first sent each relevant message to several nodes, the latest first. Each begins a phase of the protocol. */
function broadcastsIn(steps: readonly NodeStep[], { isRelevant }: Focus): readonly NodeStep[] {
  const first = new Map<string, NodeStep>();
  for (const step of steps) {
    const [message, ...copies] = step.sent.filter(({ body }) => isRelevant(body));
    if (
      message !== undefined &&
      copies.some(({ to, content }) => to !== message.to && content === message.content) &&
      !first.has(message.content)
    )
      first.set(message.content, step);
  }
  return [...first.values()].reverse();
}

/** A node's last steps that had an effect, apart from serving clients, and without repetitions. */
function lastActivity(steps: readonly NodeStep[], node: string): readonly NodeStep[] {
  const active = steps.filter(
    (step) =>
      step.node === node &&
      step.input?.kind !== 'request' &&
      (step.isDuplicate || step.sent.length + step.records.length > 0),
  );
  const kinds = Map.groupBy(active.slice(-200).reverse(), ({ received, isDuplicate, sent, records }) =>
    JSON.stringify([received?.brief, isDuplicate, sent[0]?.brief, records.map(({ name }) => name)]),
  );
  return [...kinds.values()].flatMap((alike) => alike.slice(0, 1));
}

/** The step, and those whose messages led to it. A response that waited for a sync follows from its receiver's last message. */
function chainTo(last: NodeStep | undefined, steps: readonly NodeStep[], { key }: Focus): readonly NodeStep[] {
  const chain: NodeStep[] = [];
  for (let step = last; step !== undefined && chain.length < chainMax;) {
    const receivers = new Set(step.sent.map(({ to }) => to));
    chain.push(step);
    step =
      step.input?.kind === 'sync'
        ? earlierSteps(steps, step)
            .slice(0, 40)
            .filter(({ input }) => !isOfOtherKey(input?.detail ?? null, key))
            .find(({ received, sent, input, changes, records }) =>
              receivers.size === 1
                ? receivers.has(received?.from ?? '') && sent.length === 0
                : input?.kind === 'request' || changes.length + records.length > 0,
            )
        : (step.sender ?? undefined);
  }
  return chain;
}

/** Where each value at these places first appeared, was first decided, and was first dropped. The latest come first. */
function milestonesOf(steps: readonly NodeStep[], places: ReadonlySet<string>): readonly NodeStep[] {
  const first = new Map<string, NodeStep>();
  for (const step of steps) {
    for (const change of step.changes.filter(({ place }) => places.has(place))) {
      const facts = [
        ...change.after.map(({ what, round, isDecided }) => `${what} ${isDecided ? 'decided' : round}`),
        ...removedBy(change).map(({ what }) => `${what} dropped`),
      ];
      for (const fact of facts) if (!first.has(`${change.place} ${fact}`)) first.set(`${change.place} ${fact}`, step);
    }
  }
  return [...new Set(first.values())].reverse();
}

const hasProbe = ({ records }: NodeStep, name: string): boolean =>
  records.some((record) => record.kind === 'probe' && record.name === name);
const hasReply = ({ records }: NodeStep): boolean => records.some(({ kind }) => kind === 'reply');

/** The same node's previous message of each type that this step sends, which it may contradict or repeat. One of an earlier term can't. */
function previousAlike(
  { node, index, sent }: NodeStep,
  { steps, termName }: ProtocolTrace,
  { key }: Focus,
): NodeStep | undefined {
  const kindOf = (body: Json): string => JSON.stringify([typeOf(body), fieldsOf(body)['key']]);
  const kinds = new Set(sent.filter(({ body }) => !isOfOtherKey(body, key)).map(({ body }) => kindOf(body)));
  const termOf = (body: Json = null): number => Number(fieldsOf(body)[termName] ?? 0);
  return steps.findLast(
    (step) =>
      step.index < index &&
      step.node === node &&
      step.sent.some(({ body }) => kinds.has(kindOf(body)) && !(termOf(body) < termOf(sent[0]?.body))),
  );
}

export interface NamedSteps {
  /** The most telling first. */
  readonly events: readonly ClusterEvent[];
  /** What the nodes held at the named places in the end. */
  readonly state: readonly string[];
}

/** The trace ends with the violation that `text` describes. `responder` gave the wrong response, if there is one. `invariant` describes the broken one. */
export function namedSteps(
  text: string,
  trace: ProtocolTrace,
  responder: string | null = null,
  invariant = '',
): NamedSteps {
  const { steps, nodes } = trace;
  const focus = focusOf(text, trace);
  const broken = steps.find(({ records }) => records.some(wentWrong));
  const named = [
    ...new Set([
      ...(broken === undefined ? [] : [broken.node]),
      ...wordsIn(text).filter((word) => nodes.includes(word)),
    ]),
  ].slice(0, 3);
  const lastAt = (node: string, test: (step: NodeStep) => boolean) =>
    steps.findLast((step) => step.node === node && test(step));
  const chain = chainTo(broken, steps, focus);
  const milestones = milestonesOf(steps, focus.places).slice(0, 6);
  const relevant = steps.filter(
    ({ input, sent }) => focus.isRelevant(input?.detail ?? null) || sent.some(({ body }) => focus.isRelevant(body)),
  );
  const roleChanges = named.map((node) => lastAt(node, (step) => step.ns > 0 && hasProbe(step, 'role')));
  const firstReply = (focus.key === undefined ? [] : relevant).find(
    (step) => hasReply(step) && step.input?.kind !== 'request',
  );
  const broadcasts = focus.places.size > 0 ? [] : broadcastsIn(relevant, focus).slice(0, 6);
  const [subject = responder ?? '', ...others] = named;
  const senderRole = lastAt(
    chain.find(({ node }) => node !== subject)?.node ?? '',
    (step) => step.ns > 0 && hasProbe(step, 'role'),
  );
  const sinceNs = (relevant.at(-1)?.ns ?? 0) - recentNs;
  const ranked = [
    ...chain.slice(0, 3),
    ...milestones,
    ...roleChanges,
    ...(broken === undefined ? [] : [firstReply]),
    ...others.flatMap((other) => [
      ...steps
        .filter(
          ({ node, records }) =>
            node === subject && records.some(({ kind, detail }) => kind === 'probe' && detail === other),
        )
        .slice(-2),
      lastAt(subject, ({ received }) => received?.from === other),
      relevant.findLast((step) => step.node === other && hasReply(step)),
    ]),
    ...broadcasts,
    ...chain.slice(0, 2).map((step) => previousAlike(step, trace, focus)),
    // How the sender of the last message came to lead.
    senderRole?.records.some(({ name, detail }) => name === 'role' && isLeading(detail)) === true
      ? senderRole
      : undefined,
    ...chain.slice(3),
    ...milestones.flatMap((step) => chainTo(step, steps, focus).slice(1, 2)),
    ...relevant.filter((step) => step.isDuplicate && step.sent.length > 0).slice(0, 2),
    ...named.flatMap((node) => lastActivity(relevant, node).slice(0, 6)).filter(({ ns }) => ns >= sinceNs),
  ].filter((step) => step !== undefined);
  if (broken === undefined && ranked.length < stepsMin)
    ranked.push(...lastActivity(steps, subject).slice(0, 2 * stepsMin));
  const decisions = new Set([broken, firstReply, ...roleChanges, ...milestones, ...broadcasts.slice(0, 3)]);
  const explained = explainedSteps(
    { reason: text, context: invariant, nodes: [subject, ...others], handling: [], firstReply },
    trace,
  );
  const traced = [...new Set(ranked)].slice(0, stepsMax - Math.floor(explained.length / 2)).map((step) => ({
    ...stepEvent(step, trace, focus),
    details: decisions.has(step) ? describeEarlierVotes(step, trace, focus) : [],
  }));
  const rare = named
    .flatMap((node) => rareSteps(trace, node, (steps.at(-1)?.ns ?? 0) - recentNs / 4).slice(0, 1))
    .filter(({ order }) => focus.key === undefined && !explained.some((one) => one.order === order));
  const inFull = (event: ClusterEvent): ClusterEvent => traced.find(({ order }) => order === event.order) ?? event;
  const events = [...new Set([...traced.slice(0, 3), ...explained.map(inFull), ...traced, ...rare.map(inFull)])];
  const last = steps.at(-1);
  return {
    events,
    state:
      last === undefined
        ? []
        : [...focus.places].slice(-3).map((place) => describeState(place, stateAfter(steps, last, place), trace)),
  };
}
