/** A client of Maelstrom's nodes: it turns operations into messages, and errors into outcomes. */

import { isObject, jsonText } from '../../src/core/json.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused, type ServerClient, type ServerNode } from '../../src/definitions/server.ts';
import { makeCaller } from './maelstrom-connections.ts';
import { whyMalformed, type Body as ExactBody } from './maelstrom-responses.ts';
import { neighbours } from './maelstrom-topologies.ts';

/** The codes of definite errors: the operation has not happened, and never will. */
const definite = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30]);
const [unavailable, noKey, otherValue] = [11, 20, 22];

type Body = Readonly<Record<string, Json>>;

const textOf = (value: Json | undefined, otherwise = ''): string => (typeof value === 'string' ? value : otherwise);
const codeOf = (thrown: unknown): unknown => (thrown as { readonly code?: unknown } | null)?.code;

/** Clients return plain JSON, so an integer that a double would round becomes the string of its digits. */
function plain(value: unknown): Json {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (!isObject(value)) return value as Json;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}

/** Throws for an error. As in Maelstrom, the outcome is unknown after a malformed response. */
function accepted(request: Body, response: ExactBody): Body {
  const malformed = whyMalformed(request, response);
  if (malformed !== null) throw new Error(malformed);
  const body = plain(response) as Body;
  if (body['type'] !== 'error') return body;
  const code = Number(body['code'] ?? 13);
  const message = `${code} ${textOf(body['text'])}`;
  throw Object.assign(definite.has(code) ? new Refused(message) : new Error(message), { code });
}

/** Maelstrom's keys are numbers. */
const numberOf = (key: string): number => Number(/\d+$/.exec(key)?.[0] ?? 0);

const fieldOf = (response: Body, name: string): Json => response[name] ?? null;

/** Nodes may list their elements in any order. */
const sorted = (value: Json): Json =>
  Array.isArray(value) ? (value as readonly Json[]).toSorted((a, b) => Number(a) - Number(b)) : value;

type Offsets = Readonly<Record<string, number>>;
/** For each log, its `[offset, message]` pairs in order. */
type Polled = Readonly<Record<string, readonly (readonly [offset: Json, message: Json])[] | null>>;

/** Maelstrom names logs by numbers in strings, which nodes may parse to choose an owner. */
const nameOfLog = (key: string): string => String(numberOf(key));
const byNames = (offsets: Offsets): Offsets =>
  Object.fromEntries(Object.entries(offsets).map(([key, offset]) => [nameOfLog(key), offset]));

function offsetOf(value: Json): number {
  if (Number.isSafeInteger(value)) return value as number;
  throw new Error(`the offset ${textOf(value, jsonText(value))} is too large: Clew checks offsets below 2^53`);
}

/** A consumer of Maelstrom's `kafka`: it starts at the committed offsets, and commits what it has read. */
function consumer(ask: (body: Body) => Promise<Body>) {
  let next: Offsets = {};
  return {
    async assign(keys: readonly string[]): Promise<void> {
      const response = await ask({ type: 'list_committed_offsets', keys: keys.map(nameOfLog) });
      const listed = fieldOf(response, 'offsets') as Body;
      // It polls the listed offset again, since nodes may list 0 or -1 for a log without a commit.
      const firstOf = (key: string): number => Math.max(0, offsetOf(listed[nameOfLog(key)] ?? 0));
      next = Object.fromEntries(keys.map((key) => [key, next[key] ?? firstOf(key)]));
    },
    async poll(): Promise<Json> {
      if (Object.keys(next).length === 0) return [['poll', {}]];
      const keys = new Map(Object.keys(next).map((key) => [nameOfLog(key), key]));
      const response = fieldOf(await ask({ type: 'poll', offsets: byNames(next) }), 'msgs') as unknown as Polled;
      const polled = Object.entries(response).flatMap(([name, messages]) =>
        messages === null || messages.length === 0 ? [] : [[keys.get(name) ?? `log${name}`, messages] as const],
      );
      const last = polled.map(([key, messages]) => [key, offsetOf(messages.at(-1)?.[0] ?? 0)] as const);
      next = { ...next, ...Object.fromEntries(last.map(([key, offset]) => [key, offset + 1])) };
      if (last.length > 0) await ask({ type: 'commit_offsets', offsets: byNames(Object.fromEntries(last)) });
      return [['poll', Object.fromEntries(polled)]];
    },
    async send([[, key, msg]]: readonly [readonly [string, string, Json]]): Promise<Json> {
      const response = await ask({ type: 'send', key: nameOfLog(key), msg });
      return [['send', key, [offsetOf(fieldOf(response, 'offset')), msg]]];
    },
  };
}

export interface MaelstromClient extends ServerClient {
  echo(value: Json): Promise<Json>;
  broadcast(message: Json): Promise<unknown>;
  /** Sends the topology to all nodes. */
  topology(): Promise<unknown>;
  send(sent: readonly [readonly [string, string, Json]]): Promise<Json>;
  poll(): Promise<Json>;
  /** Selects the logs that `poll` reads from now on. */
  assign(keys: readonly string[]): Promise<unknown>;
}

export async function maelstromClient({ host, nodes, index, settings }: ServerNode): Promise<MaelstromClient> {
  const caller = makeCaller(nodes.map((node) => node.host));
  await caller.connect(host);
  let answered = host;
  const askAt = async (at: string, body: Body): Promise<Body> => accepted(body, await caller.request(at, body));
  const ask = (body: Body): Promise<Body> => askAt(host, body);
  /** For nodes that share one log: an unavailable node has done nothing, so try the next one. */
  const askLeader = async (body: Body): Promise<Body> => {
    for (let tried = 1; ; tried++) {
      try {
        return await askAt(answered, body);
      } catch (thrown) {
        if (codeOf(thrown) !== unavailable || tried >= nodes.length) throw thrown;
        answered = nodes[(index + tried) % nodes.length]?.host ?? host;
      }
    }
  };
  return {
    /** Sets and counters have no keys. */
    async read(key: string | null) {
      if (key === null) {
        const answer = await ask({ type: 'read' });
        return sorted('messages' in answer ? (answer['messages'] ?? []) : fieldOf(answer, 'value'));
      }
      try {
        return fieldOf(await askLeader({ type: 'read', key: numberOf(key) }), 'value');
      } catch (thrown) {
        if (codeOf(thrown) === noKey) return null;
        throw thrown;
      }
    },
    write: (key, value) => askLeader({ type: 'write', key: numberOf(key), value }),
    async cas(key, from, to) {
      try {
        await askLeader({ type: 'cas', key: numberOf(key), from, to });
        return true;
      } catch (thrown) {
        if (codeOf(thrown) === noKey || codeOf(thrown) === otherValue) return false;
        throw thrown;
      }
    },
    async txn(operations) {
      const txn = operations.map(([f, key, value]) => [f, numberOf(key), value]);
      const answer = (fieldOf(await ask({ type: 'txn', txn }), 'txn') ?? []) as readonly (readonly Json[])[];
      return answer.map(([f, , value], i) => [f, operations[i]?.[1], value]) as Json;
    },
    generate: async () => fieldOf(await ask({ type: 'generate' }), 'id'),
    echo: async (value) => fieldOf(await ask({ type: 'echo', echo: value }), 'echo'),
    broadcast: (message) => ask({ type: 'broadcast', message }),
    async topology() {
      const names = nodes.map(({ name }) => name);
      const topology = neighbours(textOf(settings['topology'], 'grid'), names);
      for (const node of nodes) await askAt(node.host, { type: 'topology', topology });
    },
    add: (element) => ask({ type: 'add', element }),
    increment: (delta) => ask({ type: 'add', delta: Number(delta) }),
    ...consumer(ask),
    host: () => answered,
    close: caller.close,
  };
}
