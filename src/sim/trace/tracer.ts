/**
 * Records the TCP and UDP traffic between machines as trace events, and pairs responses with their requests. It never
 * affects a run.
 */

import type { Json } from '../../definitions/protocol.ts';
import type { NodeEvent, Origin } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { describeEvent, type ProgramEvent } from '../../core/program-event.ts';
import { makeOrigins, type Origins } from './origins.ts';
import { exportReader } from './spans/exports.ts';
import type { Span } from './spans/formats.ts';
import { Decoder, isGreeting, Protocols, summariseBinary } from './decoders.ts';
import { recoveryTracer, type RecoveryTracer } from './recovery.ts';

/** A machine. */
interface TracedHost {
  readonly name: string;
  wallUs(): number;
}

/** One decoded message between two machines. */
export interface TracedMessage {
  readonly from: TracedHost;
  readonly to: TracedHost;
  readonly text: string;
  /** For a write that could not be decoded: what the trace has in place of the text. */
  readonly summary?: Json;
  /** For a response: the text of its request. */
  readonly about: string | null;
  /** The source line that sent it; for a response without one, the line that sent its request. */
  readonly at: string | undefined;
  readonly sentUs: number;
  /** Its latency; null until that is known. */
  latencyUs: number | null;
}

/** Traces one connection. */
export interface ConnectionTracer {
  /** Returns the messages that a write completes, except those that are not worth showing. */
  wrote(from: TracedHost, chunk: Buffer): readonly TracedMessage[];
  /** Called when this end stops writing. Returns a message that ends with the connection, or is cut off by it. */
  ended(from: TracedHost): readonly TracedMessage[];
  /** The receiving program has read the message. */
  delivered(message: TracedMessage): void;
  lost(message: TracedMessage): void;
  /** Runs `action`, and attributes all that follows from it to the client of this connection's request. */
  serve(action: () => void): void;
  /** The client that sends requests on this connection, or on whose behalf a node sends them. */
  client(): string | null;
}

type TraceEvent = Omit<NodeEvent, 'node' | 'at'>;
type Emit = (node: string, event: TraceEvent) => void;

export interface Tracer extends Origins, RecoveryTracer {
  /**
   * Starts to trace a connection. `user` names the client, on the machine that hosts all clients. Returns null if the
   * connection is not traced.
   */
  listen(requester: TracedHost, responder: TracedHost, user: string): ConnectionTracer | null;
  /** Records a file access, such as `reads seats.json`. `isNative`: the program has no source lines to show. */
  touches(host: TracedHost, event: ProgramEvent, isNative?: boolean): void;
  /** Records that an unhandled rejection ends a process. Node prints it like any uncaught error. */
  rejects(host: TracedHost): void;
  /** Emits all recorded events. Called between the turns of programs. */
  flush(emit: Emit): void;
}

export const recordOf = (event: ProgramEvent) => ({ kind: 'file', name: describeEvent(event), detail: event }) as const;

export interface TracerOptions {
  /** Whether this is the machine that hosts the clients. */
  readonly isClients: (host: TracedHost) => boolean;
  /** Whether this is a node of the tested system. Between two nodes, undecoded traffic is recorded too. */
  readonly isNode: (host: TracedHost) => boolean;
  readonly nowUs: () => number;
  /** File names in origins are relative to this directory. */
  readonly directory: string;
}

/**
 * `process 2, 0` is the first connection of process 2, and `anna, 0` that of a client in a scenario. Other users are
 * health checks.
 */
const clientIn = (user: string): string | null => /^(.+), \d+$/.exec(user)?.[1] ?? null;

const keyOf = (from: TracedHost, to: TracedHost, text: string): string => JSON.stringify([from.name, to.name, text]);

/**
 * Remembers the origin of each request. Libraries defer requests, or retry them on another connection, with no line of
 * the program on the stack. Such a request gets the lines of the last identical one.
 */
function makeRequestOrigins() {
  const last = new Map<string, { readonly origin: Origin; readonly on: object; isAnswered: boolean }>();
  return {
    /** `on`: the connection. */
    of(from: TracedHost, to: TracedHost, text: string, on: object, own: Origin): Origin {
      const key = keyOf(from, to, text);
      const same = last.get(key);
      let origin = own;
      if (own.lines.length === 0 && same !== undefined) {
        const { lines, client } = same.origin;
        const isAgain = !same.isAnswered && same.on !== on;
        origin = isAgain ? { ...own, lines, ...omitUndefined({ client }), isAgain } : { ...own, lines };
      }
      last.set(key, { origin, on, isAnswered: false });
      return origin;
    },
    /** Marks the request of this response as answered. */
    markAnswered({ from, to, about }: TracedMessage): void {
      const request = about === null ? undefined : last.get(keyOf(to, from, about));
      if (request !== undefined) request.isAnswered = true;
    },
  };
}

interface PendingRequest {
  readonly text: string;
  readonly number: number;
  at?: string | undefined;
}

type Fate = 'send' | 'deliver' | 'drop';
/** A trace event and its node. It is built lazily, because a message's latency is known only later. */
type Note = () => readonly [node: string, event: TraceEvent] | null;

const bodyOf = ({ text, about, summary }: TracedMessage): Json => summary ?? (about === null ? text : { text, about });

/**
 * Different sessions send identical statements, such as `commit`, so only the request's number shows which one arrived.
 */
const ofStatement = ({ origin }: Pick<TraceEvent, 'origin'>): Pick<TraceEvent, 'origin'> =>
  origin?.session === undefined ? {} : { origin: { lines: [], ...omitUndefined({ number: origin.number }) } };

/** Between two nodes, the sender records the send or drop, and the receiver the delivery. */
function ofNodes(fate: Fate, message: TracedMessage, origin: Pick<TraceEvent, 'origin'>): Note {
  const [node, other] = fate === 'deliver' ? [message.to, message.from] : [message.from, message.to];
  return () => [node.name, { kind: fate, name: other.name, detail: bodyOf(message), ...origin }];
}

/**
 * Clients have no trace of their own. The server's node records a request when it arrives, and a response when it
 * leaves.
 */
function ofClient(
  name: string,
  fate: Fate,
  message: TracedMessage,
  origin: Pick<TraceEvent, 'origin'>,
  nowUs: number,
): Note {
  const { from, to, about, sentUs } = message;
  const body = bodyOf(message);
  if (about !== null) {
    return () => {
      const latency = message.latencyUs === null ? {} : { latencyMs: message.latencyUs / 1000 };
      return fate === 'send' ? [from.name, { kind: 'reply', name, detail: { body, ...latency }, ...origin }] : null;
    };
  }
  const detail = { body, latencyMs: (nowUs - sentUs) / 1000 };
  return () =>
    fate === 'send' ? null : [to.name, { kind: fate === 'drop' ? 'refuse' : 'request', name, detail, ...origin }];
}

/** Traces use true time, and a machine's clock may be skewed, so the event says how long ago the span began. */
function ofSpan(host: TracedHost, { name, startNs, endNs, ...span }: Span): Note {
  const agoMs = (host.wallUs() - Number(startNs / 1000n)) / 1000;
  const detail = { ...span, agoMs, durationMs: Number(endNs - startNs) / 1e6 };
  return () => [host.name, { kind: 'span', name, detail }];
}

/** One direction of a connection. A message that takes several writes has the origin of the first. */
function direction(origins: Origins, decoder: Decoder) {
  let begunBy: Origin | null = null;
  const withOrigin = (texts: readonly string[], origin: Origin | null) =>
    texts.map((text) => ({ text, origin: origin ?? origins.now() }));
  return {
    begunBy: (): Origin | null => begunBy,
    read(chunk: Buffer) {
      const messages = withOrigin(decoder.read(chunk), begunBy);
      if (messages.length > 0 || !decoder.isPartial) begunBy = null;
      else begunBy ??= origins.now();
      return messages;
    },
    flush: () => withOrigin(decoder.flush(), begunBy),
  };
}
type Decoded = ReturnType<ReturnType<typeof direction>['read']>[number];

/** What the tracers of all connections share. */
interface Tracing {
  readonly origins: Origins;
  readonly requestOrigins: ReturnType<typeof makeRequestOrigins>;
  readonly nowUs: () => number;
  readonly add: (note: Note) => void;
  /** Numbers the requests of a run. */
  readonly nextNumber: () => number;
}

function traceConnection(
  tracing: Tracing,
  requester: TracedHost,
  responder: TracedHost,
  client: string | null,
): ConnectionTracer {
  const { origins, requestOrigins, nowUs, add, nextNumber } = tracing;
  /** A connection that was opened for a client holds back its first request until it is established. */
  let madeFor: Origin | null = origins.now();
  /** Requests without a response; null for those that are not worth showing. */
  const pending: (PendingRequest | null)[] = [];
  let answered: PendingRequest | null = null;
  let currentClient = client;
  const protocols = new Protocols();
  const sentBy = new WeakMap<TracedMessage, Pick<TraceEvent, 'origin'>>();
  const note = (fate: Fate, message: TracedMessage): void => {
    const sent = sentBy.get(message) ?? {};
    const origin = fate === 'send' || client !== null ? sent : ofStatement(sent);
    add(client === null ? ofNodes(fate, message, origin) : ofClient(client, fate, message, origin, nowUs()));
  };
  const send = (
    from: TracedHost,
    to: TracedHost,
    text: string,
    about: string | null,
    origin: Origin,
  ): TracedMessage => {
    const at = origin.lines[0]?.at ?? (about === null ? undefined : answered?.at);
    const message: TracedMessage = { from, to, text, about, at, sentUs: nowUs(), latencyUs: null };
    sentBy.set(message, { origin });
    note('send', message);
    return message;
  };
  const traceRequest = ({ text, origin: writer }: Decoded): readonly TracedMessage[] => {
    const request: PendingRequest | null = isGreeting(text) ? null : { text, number: nextNumber() };
    pending.push(request);
    if (request === null) return [];
    const found = requestOrigins.of(requester, responder, text, pending, writer);
    const hasWaited = found.lines.length === 0 && (client !== null || madeFor?.client !== undefined);
    const origin = (hasWaited ? madeFor : null) ?? found;
    madeFor = null;
    request.at = origin.lines[0]?.at;
    currentClient = client ?? origin.client ?? null;
    const session = protocols.latest?.session?.();
    return [
      send(requester, responder, text, null, { ...origin, number: request.number, ...omitUndefined({ session }) }),
    ];
  };
  const answer = ({ text, origin }: Decoded): readonly TracedMessage[] => {
    // A stream answers one request many times.
    const request = (answered = pending.length === 0 ? answered : (pending.shift() ?? null));
    if (request === null) return [];
    return [send(responder, requester, text, request.text, { ...origin, number: request.number })];
  };
  const requests = direction(origins, new Decoder(protocols, 'requests'));
  const responses = direction(origins, new Decoder(protocols, 'responses', () => pending[0]?.text));
  const spansIn = exportReader();
  const readRequests = (chunk: Buffer): readonly TracedMessage[] => {
    const spans = spansIn(chunk);
    if (spans !== null) {
      // Neither the export nor its response is shown.
      answered = null;
      for (const span of spans) add(ofSpan(requester, span));
      return [];
    }
    const messages = requests.read(chunk).flatMap(traceRequest);
    // The server may start on a request as soon as it has the head.
    const begunBy = requests.begunBy();
    if (begunBy !== null) currentClient = client ?? begunBy.client ?? madeFor?.client ?? null;
    return messages;
  };
  const answerAll = (decoded: readonly Decoded[]): readonly TracedMessage[] => {
    // A server may respond before the request is complete.
    if (decoded.length > 0 && pending.length === 0)
      for (const one of requests.flush().flatMap(traceRequest)) note('deliver', one);
    return decoded.flatMap(answer);
  };
  const whom = (): string | null => currentClient;
  return {
    wrote: (from, chunk) => (from === requester ? readRequests(chunk) : answerAll(responses.read(chunk))),
    ended: (from) => (from === requester ? requests.flush().flatMap(traceRequest) : answerAll(responses.flush())),
    delivered(message) {
      requestOrigins.markAnswered(message);
      note('deliver', message);
    },
    lost: (message) => note('drop', message),
    serve: (action) => origins.arrive(whom, action),
    client: whom,
  };
}

/** Also records each binary write that completes no decoded message. It is neither a request nor a response. */
function tracePeers(tracing: Tracing, requester: TracedHost, responder: TracedHost): ConnectionTracer {
  const decoding = traceConnection(tracing, requester, responder, null);
  return {
    ...decoding,
    wrote(from, chunk) {
      const decoded = decoding.wrote(from, chunk);
      const summary = decoded.length === 0 ? summariseBinary(chunk) : null;
      if (summary === null) return decoded;
      const to = from === requester ? responder : requester;
      const origin = tracing.origins.now();
      const at = origin.lines[0]?.at;
      const message = {
        from,
        to,
        text: 'binary data',
        summary,
        about: null,
        at,
        sentUs: tracing.nowUs(),
        latencyUs: null,
      };
      tracing.add(ofNodes('send', message, { origin }));
      return [message];
    },
  };
}

export function makeTracer({ isClients, isNode, nowUs, directory }: TracerOptions): Tracer {
  const origins = makeOrigins(directory);
  let notes: Note[] = [];
  let count = 0;
  const add = (note: Note): void => void notes.push(note);
  const tracing: Tracing = { origins, requestOrigins: makeRequestOrigins(), nowUs, add, nextNumber: () => ++count };
  const recovery = recoveryTracer(add, nowUs);
  return {
    ...origins,
    ...recovery,
    listen(requester, responder, user) {
      if (requester === responder || isClients(responder)) return null;
      if (isNode(requester) && isNode(responder)) return tracePeers(tracing, requester, responder);
      if (!isClients(requester)) return traceConnection(tracing, requester, responder, null);
      const client = clientIn(user);
      return client === null ? null : traceConnection(tracing, requester, responder, client);
    },
    touches({ name: node }, event, isNative = false) {
      recovery.accesses(node, event);
      const found = origins.now();
      const library = found.lines.length > 0 || isNative ? undefined : (origins.schedulingLibrary() ?? undefined);
      const origin = { ...omitUndefined({ library }), ...found };
      // What it reads by itself, as when it starts, is no news; nor are the files of Clew's own servers, which have no lines.
      const isOwn = !isNative && origin.lines.length === 0 && origin.library === undefined;
      if (origin.client !== undefined && !isOwn) notes.push(() => [node, { ...recordOf(event), origin }]);
    },
    rejects(host) {
      if (!isClients(host)) add(() => [host.name, recordOf({ verb: 'rejects' })]);
    },
    flush(emit) {
      if (notes.length === 0) return;
      const all = notes;
      notes = [];
      for (const one of all) {
        const event = one();
        if (event !== null) emit(...event);
      }
    },
  };
}
