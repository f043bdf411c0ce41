/**
 * Hosts one node of a bundled protocol as a server. Clients use the wire format of `server.ts`; peers use UDP. The
 * arguments are the protocol's folder under `systems/`, the node's name and the names of its peers. Nothing is durable.
 */

import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { canonical } from '../../../src/core/json.ts';
import type { Env, Json, Request, Response, System } from '../../../src/definitions/protocol.ts';

const [folder = '', self = '', ...peers] = process.argv.slice(2);
const { system } = (await import(`../../../systems/${folder}/system.ts`)) as { system: System };

const udp = createSocket('udp4').bind(7001);
const timers = new Map<string, NodeJS.Timeout>();
const pending = new Map<number, (response: Response) => void>();
let lastId = 0;

const ignore = (): void => undefined;
const digest = (value: Json): string => createHash('sha256').update(canonical(value)).digest('hex');

const env: Env<Json> = {
  self,
  peers,
  send: (to, message) => udp.send(JSON.stringify([self, message]), 7001, to),
  setTimer(name, afterMs) {
    clearTimeout(timers.get(name));
    timers.set(
      name,
      setTimeout(() => node.onTimer(name), afterMs),
    );
  },
  cancelTimer: (name) => clearTimeout(timers.get(name)),
  monotonicNow: () => performance.now(),
  wallNow: () => Date.now(),
  random: () => Math.random(),
  disk: {
    put: ignore,
    append: ignore,
    truncate: ignore,
    trim: ignore,
    sync() {
      const ticket = ++lastId;
      setImmediate(() => node.onSynced(ticket));
      return ticket;
    },
  },
  sign: (value) => digest([self, value]),
  verify: (signer, value, signature) => signature === digest([signer, value]),
  digest,
  reply(id, response) {
    pending.get(id)?.(response);
    pending.delete(id);
  },
  probe: ignore,
  buggify: () => false,
};

const node = system.create(env);
node.start({ values: new Map(), logs: new Map() });
udp.on('message', (data) => node.onMessage(...(JSON.parse(data.toString()) as [string, Json])));

function lineOf(response: Response): object {
  if (response.type === 'ok') return { result: response.value };
  if (response.type === 'fail') return { refusal: response.error };
  throw new Error(`unexpected response: ${response.type}`);
}

createServer((socket) => {
  // The interface stops listening at the end of its input, and a response may come later.
  socket.on('error', () => socket.destroy());
  createInterface(socket)
    .on('error', () => socket.destroy())
    .on('line', (line) => {
      const [f, ...given] = JSON.parse(line) as [string, Json] | [string, string, Json];
      const request: Request = given.length === 1 ? { f, value: given[0] } : { f, key: given[0], value: given[1] };
      pending.set(++lastId, (response) => socket.write(`${JSON.stringify(lineOf(response))}\n`));
      node.onRequest(lastId, request);
    });
}).listen(7000);
