/**
 * A replica of registers, sets and merged lists, in memory. It polls its peers for their updates, and refuses a session
 * that is ahead of it. `BUG` names the one session guarantee that it does not enforce.
 */

import { connect, createServer } from 'node:net';
import { onMessages, port, send, type Response } from '../switches/wire.ts';

/** By node: a number of its updates. */
type Vector = Readonly<Record<string, number>>;

interface Token {
  readonly wrote?: Vector;
  readonly read?: Vector;
  /** What the updates that were read depend on. */
  readonly implied?: Vector;
}

interface Update {
  readonly origin: string;
  readonly number: number;
  readonly time: number;
  readonly dependencies: Vector;
  readonly f: string;
  readonly key: string;
  readonly value: number;
}

const { NAME: self = '', PEERS: peers = '', BUG: bug } = process.env;
const pollMs = 100;
const applied: Record<string, number> = {};
const own: Update[] = [];
const byKey = new Map<string, readonly Update[]>();
let time = 0;

function join(...vectors: readonly (Vector | undefined)[]): Vector {
  const joined: Record<string, number> = {};
  for (const [node, count] of vectors.flatMap((vector = {}) => Object.entries(vector)))
    joined[node] = Math.max(count, joined[node] ?? 0);
  return joined;
}

const has = (vector: Vector): boolean => Object.entries(vector).every(([node, count]) => count <= (applied[node] ?? 0));
const idOf = ({ origin, number }: Update): Vector => ({ [origin]: number });
const enforced = (guarantee: string, vector: Vector = {}): Vector => (bug === guarantee ? {} : vector);

function apply(update: Update): void {
  if (update.number !== (applied[update.origin] ?? 0) + 1 || !has(update.dependencies)) return;
  applied[update.origin] = update.number;
  time = Math.max(time, update.time);
  byKey.set(update.key, [...(byKey.get(update.key) ?? []), update]);
}

function read(key: string, token: Token): Response {
  if (!has(join(enforced('RYW', token.wrote), enforced('MR', token.read), token.implied))) return { refusal: 'behind' };
  const ordered = (byKey.get(key) ?? []).toSorted((a, b) => a.time - b.time || (a.origin < b.origin ? -1 : 1));
  const isRegister = (ordered[0]?.f ?? 'write') === 'write';
  const seen = isRegister ? ordered.slice(-1) : ordered;
  const next = {
    ...token,
    read: join(token.read, ...seen.map(idOf)),
    implied: join(token.implied, ...seen.map(({ dependencies }) => dependencies)),
  };
  const values = seen.map(({ value }) => value);
  return { result: [isRegister ? (values[0] ?? null) : values, next] };
}

function update(f: string, key: string, token: Token, value: number): Response {
  const dependencies = join(enforced('MW', token.wrote), enforced('WFR', token.read));
  if (!has(dependencies)) return { refusal: 'behind' };
  const made = { origin: self, number: own.length + 1, time: time + 1, dependencies, f, key, value };
  own.push(made);
  apply(made);
  return { result: [null, { ...token, wrote: join(token.wrote, idOf(made)) }] };
}

createServer((socket) => {
  onMessages(socket, (request) => {
    const [f, key, token, value] = request as [string, string, Token | null, number];
    if (f === 'poll') send(socket, { result: own.slice(value) });
    else send(socket, f === 'read' ? read(key, token ?? {}) : update(f, key, token ?? {}, value));
  });
}).listen(port);

function follow(peer: string): void {
  const socket = connect(port, peer);
  const poll = () => send(socket, ['poll', '', null, applied[peer] ?? 0]);
  socket.setTimeout(1000, () => socket.destroy());
  socket.on('close', () => setTimeout(follow, pollMs, peer));
  onMessages(socket, (response) => {
    ((response as Response).result as readonly Update[]).forEach(apply);
    setTimeout(poll, 2 * pollMs * Math.random());
  });
  poll();
}

peers.split(',').forEach(follow);
