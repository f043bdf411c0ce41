/** Follows operations through the trace of a protocol: who accepted each, who had it at the response, and where it went then. */

import { equal, fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { duration, listed, moment, value } from '../format/values.ts';
import { answeringNode, clientOf, type Call } from '../run/operations.ts';
import type { Message } from '../space-time/messages.ts';
import { naming } from '../space-time/named.ts';
import type { ClusterEvent } from './events.ts';
import {
  describeReceived,
  describeSent,
  describeState,
  fewClauses,
  nodeList,
  noFocus,
  removedBy,
  stepEvent,
  type Focus,
  type ProtocolTrace,
} from './step-text.ts';
import { bodyOf, contains, hasKey, isOfOtherKey, stateAfter, typeOf, type NodeStep } from './steps.ts';

/** An operation at the node that handled its last attempt. */
interface Handling {
  readonly request: NodeStep;
  readonly reply: NodeStep | undefined;
  /** The reply, or else the last step before the client gave up. */
  readonly end: NodeStep;
  /** The earlier attempts that were not redirected. */
  readonly attempts: readonly NodeStep[];
}

function handlingOf(call: Call, steps: readonly NodeStep[]): Handling | null {
  const { invocation, completion } = call;
  const during = steps.filter(({ ns }) => ns >= invocation.time && ns <= (completion?.time ?? Infinity));
  const requests = during.filter(({ input }) => input?.kind === 'request' && input.name === clientOf(call));
  const responder = answeringNode(call);
  const candidates = requests.filter(({ node }) => responder === null || node === responder);
  // A client may also open a session, or call the operation by another name.
  const own = candidates.filter(({ input }) => fieldsOf(bodyOf(input))['f'] === invocation.f);
  const request = own.at(-1) ?? candidates.at(-1);
  if (request === undefined) return null;
  const replyIn = ({ records }: NodeStep) =>
    records.find(({ kind, name }) => kind === 'reply' && name === clientOf(call));
  const reply = during.find(
    (step) => step.index >= request.index && step.node === request.node && replyIn(step) !== undefined,
  );
  const isRedirect = (step: NodeStep): boolean => fieldsOf(bodyOf(replyIn(step)))['type'] === 'redirect';
  // The client went on after a redirect, so that is not how the operation ended.
  if (reply !== undefined && isRedirect(reply)) return null;
  return {
    request,
    reply,
    end: reply ?? during.at(-1) ?? request,
    attempts: requests.filter(
      (step) => step.index < request.index && equal(bodyOf(step.input), bodyOf(request.input)) && !isRedirect(step),
    ),
  };
}

/** How an update is recognised in messages and in the state of nodes. */
interface UpdateMatcher {
  readonly isIn: (body: Json) => boolean;
  readonly isHeldAs: (what: string, place: string) => boolean;
}

/** In other fields, the same number is more likely a counter or a time. */
const valueFields = /^(?:values?|id|elements?)$/;

function matcherOf({ invocation }: Call, request: NodeStep): UpdateMatcher {
  const { session, sequence } = fieldsOf(bodyOf(request.input));
  if (typeof session === 'number' && typeof sequence === 'number') {
    return {
      isIn: (body) =>
        contains(body, (part) => fieldsOf(part)['session'] === session && fieldsOf(part)['sequence'] === sequence),
      isHeldAs: (what) => what.includes(`(${session}.${sequence})`),
    };
  }
  const { f, key, value: argument } = invocation;
  const written =
    fieldsOf(argument)['value'] ?? fieldsOf(argument)['id'] ?? listOf(argument)[f === 'cas' ? 1 : 0] ?? argument;
  if (f === 'read' || typeof written === 'object') return { isIn: () => false, isHeldAs: () => false };
  return {
    isIn: (body) =>
      (key === undefined || hasKey(body, key)) &&
      contains(body, (part, field) => part === written && valueFields.test(field)),
    isHeldAs: (what, place) => place === key && naming(value(written))(what.split(' ')[0] ?? ''),
  };
}

/** The steps between request and reply that the request has led to, with the messages that they sent for it. */
function consequencesOf({ request, reply }: Handling, { steps, nodes }: ProtocolTrace, focus: Focus) {
  const hasOnePeer = nodes.length <= 2;
  const sent = new Set<Message>();
  const received: NodeStep[] = [];
  /** By node: the senders to which it may respond after a sync. */
  const waiting = new Map<string, Set<string>>();
  for (const step of steps.slice(request.index, (reply ?? request).index + 1)) {
    const { node, input } = step;
    const isCaused = step === request || (step.received !== null && sent.has(step.received));
    if (step.received !== null && node === request.node && (isCaused || step === reply)) received.push(step);
    if (isCaused && step.sent.length === 0)
      waiting.set(node, (waiting.get(node) ?? new Set<string>()).add(input?.name ?? ''));
    for (const message of step.sent.filter(({ body }) => !isOfOtherKey(body, focus.key))) {
      const isResponse = input?.kind === 'sync' && waiting.get(node)?.delete(message.to) === true;
      // A node may send an update later, after a sync or when it retries.
      const isOwn =
        node === request.node &&
        input?.kind !== 'deliver' &&
        input?.kind !== 'request' &&
        focus.isRelevant(message.body) &&
        // A message to a single node after a sync is more likely a response to that node.
        (input?.kind !== 'sync' ||
          step.sent.some(({ to, body }) => to !== message.to && typeOf(body) === typeOf(message.body)) ||
          hasOnePeer);
      if (isCaused || isResponse || isOwn) sent.add(message);
    }
  }
  // Beside a protocol's messages, those without a type are acknowledgements of its transport.
  const hasTypes = [...sent].some(({ body }) => typeOf(body) !== '');
  const isShown = (body: Json = null): boolean => !hasTypes || typeOf(body) !== '';
  return {
    sent: [...sent].filter(({ from, body }) => from === request.node && isShown(body)),
    received: received.filter((step) => isShown(step.received?.body)),
  };
}

/** If the request `isLogged`, the nodes' logs say more than the messages that replicate it. */
function describeHandling(
  handling: Handling,
  trace: ProtocolTrace,
  focus: Focus,
  isLogged: boolean,
): readonly string[] {
  const { request, reply, attempts } = handling;
  const { node } = request;
  const { sent, received } = consequencesOf(handling, trace, focus);
  const hasDisk = trace.steps.some(({ input }) => input?.kind === 'sync');
  const timer = reply?.input?.kind === 'timer' ? `, on its timer “${reply.input.name}”` : '';
  const response =
    reply === undefined
      ? 'the trace has no response'
      : reply === request
        ? `responded at once, without waiting for ${hasDisk ? 'its disk or ' : ''}another node`
        : `responded ${duration(reply.ns - request.ns)} later${timer}${reply.input?.kind === 'sync' ? ', after a disk sync' : ''}`;
  const retries = attempts.slice(-3).map((step) => `${step.node} at ${moment(step.ns)}`);
  return [
    ...(retries.length === 0 ? [] : [`The same request had already reached ${retries.join(', ')}.`]),
    `${node} received it at ${moment(request.ns)}, and ${response}.`,
    ...(sent.length === 0 || isLogged ? [] : [`${node} sent ${fewClauses(describeSent(sent, focus), 2)}.`]),
    ...(received.length === 0 || isLogged
      ? []
      : [`${node} received ${fewClauses(describeReceived(received, focus), trace.nodes.length - 1)}.`]),
  ];
}

export interface FollowedCall {
  /** The node that accepted it, and when. */
  readonly at: NonNullable<ClusterEvent['at']>;
  readonly request: NodeStep;
  readonly reply: NodeStep | undefined;
  readonly details: readonly string[];
  /** Where it arrived, was replaced or was dropped, apart from its handling. */
  readonly events: readonly ClusterEvent[];
  /** The nodes that took part until the response. */
  readonly nodes: readonly string[];
}

/** `reader` is the node that gave the wrong response. Null if the trace lacks the attempt that ended the call. */
export function followCall(call: Call, trace: ProtocolTrace, reader: string | null): FollowedCall | null {
  const { steps } = trace;
  const handling = handlingOf(call, steps);
  if (handling === null) return null;
  const { request, end, attempts } = handling;
  const { key = '' } = call.invocation;
  const { isIn, isHeldAs } = matcherOf(call, request);
  const later = steps.slice((attempts[0] ?? request).index);
  const holdings = later.flatMap(({ changes }) =>
    changes.flatMap(({ place, after }) =>
      after.filter(({ what }) => isHeldAs(what, place)).map(({ isDecided }) => ({ place, isDecided })),
    ),
  );
  const places = new Set(holdings.map(({ place }) => place));
  const decided = new Set(holdings.filter(({ isDecided }) => isDecided).map(({ place }) => place));
  const isSent = later.some(({ sent }) => sent.some(({ body }) => isIn(body)));
  const focus: Focus = {
    places,
    key: call.invocation.key,
    isRelevant: isSent ? isIn : (part) => key !== '' && hasKey(part, key),
  };
  const arrivals = later.filter(
    ({ node, received }) => node !== request.node && received !== null && isIn(received.body),
  );
  const reached = new Set(arrivals.filter(({ index }) => index <= end.index).map(({ node }) => node));
  const states = [...new Set([...places, key])].flatMap((place) => {
    const state = stateAfter(steps, end, place);
    return state.size === 0 ? [] : [describeState(place, state, trace)];
  });
  const spread =
    isSent && handling.reply !== undefined
      ? [`By the response, it had reached ${nodeList(reached) || 'no other node'}.`]
      : [];
  const removals = later.filter(({ changes }) =>
    changes.some((change) => removedBy(change).some(({ what }) => isHeldAs(what, change.place))),
  );
  const atReader = later.filter(({ node, received }) => node === reader && received !== null && isIn(received.body));
  const notable = new Set([
    ...removals.slice(0, 1),
    ...removals.filter(({ node }) => node === reader).slice(0, 1),
    // Without the nodes' state, the arrivals are all that shows a late or a repeated update.
    ...(places.size > 0 && (reader === request.node || reached.has(reader ?? ''))
      ? []
      : [...atReader.slice(0, 1), ...atReader.slice(1).slice(-1)]),
  ]);
  const isUnseen = isSent && reader !== null && reader !== request.node && atReader.length === 0 && places.size === 0;
  return {
    at: { node: request.node, ns: request.ns },
    request,
    reply: handling.reply,
    details: [
      ...describeHandling(handling, trace, focus, places.size > 0 && !places.has(key)),
      ...(states.length > 0 ? states.slice(-2) : spread),
      ...(decided.size > 1
        ? [
            `The same request was decided at ${listed([...decided].slice(0, 4).map((place) => `${trace.placeName} ${place}`))}. That is normal after a retry, provided that it takes effect only once.`,
          ]
        : []),
      ...(isUnseen ? [`Until ${moment(steps.at(-1)?.ns ?? 0)}, no message that names it reached ${reader}.`] : []),
    ],
    events: [...notable].map((step) => stepEvent(step, trace, focus)),
    nodes: [
      request.node,
      ...reached,
      ...consequencesOf(handling, trace, focus).received.flatMap(({ received }) => received?.from ?? []),
    ],
  };
}

/** Where the value that a read returned first appeared in a message. */
export function originOf({ invocation: { key }, completion }: Call, trace: ProtocolTrace): readonly ClusterEvent[] {
  const result = completion?.value ?? null;
  if (typeof result === 'object') return [];
  const isRelevant = (body: Json): boolean =>
    (key === undefined || hasKey(body, key)) &&
    contains(body, (part, field) => part === result && valueFields.test(field));
  const [first] = trace.steps.filter(({ sent }) => sent.some(({ body }) => isRelevant(body)));
  const receiver = trace.steps.find(({ sender, received }) => sender === first && isRelevant(received?.body ?? null));
  return [first, receiver].flatMap((step) =>
    step === undefined ? [] : stepEvent(step, trace, { places: new Set(), isRelevant }),
  );
}

const rareMax = 3;

/**
 * A node's steps since `fromNs` with the probes that it reported least often, such as the installation of a snapshot. Those
 * may change its state without a message that names the update.
 */
export function rareSteps(trace: ProtocolTrace, node: string | null, fromNs: number): readonly ClusterEvent[] {
  const probes = trace.steps
    .filter((step) => step.node === node && step.ns > fromNs && step.input !== null && step.input.kind !== 'start')
    .flatMap((step) =>
      step.records
        .filter(({ kind, name }) => kind === 'probe' && !/(?:role|term|leader|activities)$/.test(name))
        .map(({ name }) => ({ name, step })),
    );
  return [...Map.groupBy(probes.reverse(), ({ name }) => name).values()]
    .filter(({ length }) => length <= 2 * rareMax)
    .sort((a, b) => a.length - b.length)
    .slice(0, rareMax)
    .flatMap(([last]) => (last === undefined ? [] : stepEvent(last.step, trace, noFocus)));
}
