/**
 * Runs a node of Maelstrom in a cluster: what the program prints goes to other nodes, to services or to clients, and what arrives for it goes
 * to its standard input.
 *
 *     node maelstrom-seat.ts HOSTS NAME PROGRAM ARGUMENTS…
 *
 * HOSTS is JSON: addresses by the names of all nodes. Scripts for Node.js and WebAssembly run in this process, so that a simulator can run them. With
 * CLEW_LOG_SENT and CLEW_LOG_RECEIVED in the environment, messages go to the standard error, too.
 */

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire, runMain } from 'node:module';
import { createServer, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { parseExact, jsonText } from '../../src/core/json.ts';
import { innerName, type Inner } from '../../src/definitions/server.ts';
import { isScript } from './maelstrom-program.ts';
import { whyMalformed, type Body } from './maelstrom-responses.ts';
import { services } from './maelstrom-services.ts';
import { linesOf, openWire, ports, sharedGreeting, splitName } from './maelstrom-wire.ts';

interface Message {
  readonly id?: unknown;
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

const [hostsText = '{}', name = '', program = '', ...args] = process.argv.slice(2);
const hosts = JSON.parse(hostsText) as Readonly<Record<string, string>>;
const names = Object.keys(hosts);
const position = names.indexOf(name);
const [logsSent, logsReceived] = ['CLEW_LOG_SENT' in process.env, 'CLEW_LOG_RECEIVED' in process.env];
/** Only the simulator names no program. */
const inner = program === '' ? (createRequire(import.meta.url)(innerName) as Inner) : null;

function giveUp(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(1);
}

/** The response handler of each client. */
const clients = new Map<string, (body: Body) => void>();
/** For responses to the clients of other nodes. They wait while there is no such connection. */
let shared: Socket | null = null;
let waiting: string[] = [];
const maxWaiting = 1000;

const isClient = (dest: string): boolean => /^c\d+$/.test(dest);

function respond(client: string, body: Body): void {
  const own = clients.get(client);
  if (own !== undefined) {
    own(body);
    return;
  }
  const line = `${client} ${jsonText(body)}\n`;
  if (shared === null) waiting = [...waiting.slice(-maxWaiting), line];
  else shared.write(line);
}

/** Routes a line that the program has printed. */
function send(line: string): void {
  if (logsSent) process.stderr.write(`sent ${line}\n`);
  let message: Partial<Message> | null;
  try {
    message = parseExact(line) as typeof message;
  } catch {
    giveUp(
      `${name} printed a line that is no JSON message (what is for people belongs to the standard error): ${line}`,
    );
  }
  const { id, ...rest } = message ?? {};
  const { src = '', dest, body } = rest;
  if (typeof dest !== 'string' || typeof body?.['type'] !== 'string')
    giveUp(`${name} printed a message without "dest", or without a "body" that has a "type": ${line}`);
  // The receiver gets a new `id`, also where a node forwards a message.
  if (Object.hasOwn(hosts, dest)) wire.post(dest, id === undefined ? line.trim() : jsonText(rest));
  else if (services.includes(dest))
    wire.post('services', isClient(src) ? jsonText({ ...rest, via: name }) : line.trim());
  else if (isClient(dest)) respond(dest, body);
  else giveUp(`${name} sent a message to ${dest}, and there is no such node: ${line}`);
}

function ended(code: number | null, signal: string | null): never {
  const how = code === null ? (signal ?? 'a trap') : `code ${code}`;
  process.stderr.write(`${program === '' ? 'the node' : program} has ended with ${how}\n`);
  process.exit(code === null || code === 0 ? 1 : code);
}

/** Starts the program, and returns a function that writes to its standard input. */
function start(): (text: string) => void {
  const onOutput = linesOf(send);
  if (inner !== null) return inner.run(onOutput, (code) => ended(code, null));
  if (isScript(program)) {
    const input = new PassThrough();
    Object.defineProperty(process, 'stdin', { configurable: true, value: input });
    process.stdout.write = (chunk: string | Uint8Array, ...more: readonly unknown[]): boolean => {
      onOutput(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString());
      const done = more.findLast((one) => typeof one === 'function');
      if (done !== undefined) process.nextTick(done);
      return true;
    };
    process.argv = [process.argv[0] ?? '', program, ...args];
    // As the main module, since scripts may test `require.main` or `import.meta.main`.
    runMain(program);
    return (text) => void input.write(text);
  }
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdout.setEncoding('utf8').on('data', onOutput);
  child.stdin.on('error', () => undefined);
  process.on('exit', () => child.kill('SIGKILL'));
  child.on('error', ({ message }) => giveUp(`can't start ${program}: ${message}`));
  child.on('close', ended);
  return (text) => void child.stdin.write(text);
}

if (inner === null && !existsSync(program)) giveUp(`there is no program ${program}: --set bin=./node names one`);
const wire = await openWire(hosts, receive);
const input = start();
let delivered = 0;

/** Hands a message to the program, with an `id` that is unique in the network. */
function deliver(message: string): void {
  const text = `{"id":${delivered++ * names.length + position},${message.slice(1)}\n`;
  if (logsReceived) process.stderr.write(`received ${text}`);
  input(text);
}

function receive(line: string): void {
  // A service responds through this node to a client whose request the node has forwarded.
  const client = /^\{"src":"[^"]+","dest":"(c\d+)"/.exec(line)?.[1];
  if (client === undefined) deliver(line);
  else respond(client, (parseExact(line) as unknown as Message).body);
}

function serve(connection: Socket): void {
  let client = '';
  /** Maelstrom ends the test if `topology` gets a malformed response, whereas other requests only get an unknown outcome. */
  let topology: Body | null = null;
  const write = (body: Body): void => {
    const isTopology = topology !== null && body['in_reply_to'] === topology['msg_id'];
    const malformed = isTopology ? whyMalformed({ type: 'topology' }, body) : null;
    if (malformed !== null) giveUp(`${name} sent a ${malformed}`);
    connection.write(`${jsonText(body)}\n`);
  };
  const request = (line: string): void => {
    if (line === sharedGreeting) {
      shared = connection;
      for (const response of waiting.splice(0)) connection.write(response);
      return;
    }
    const [src, body] = splitName(line);
    clients.set((client = src), write);
    if (body.startsWith('{"type":"topology"')) topology = JSON.parse(body) as Body;
    deliver(`{"src":"${src}","dest":"${name}","body":${body}}`);
  };
  connection.setNoDelay(true).setEncoding('utf8').on('data', linesOf(request));
  connection
    .on('error', () => undefined)
    .on('close', () => {
      clients.delete(client);
      if (shared === connection) shared = null;
    });
}

// Clients can connect once the node has responded to `init`.
const initializer = `c${position}`;
clients.set(initializer, (response) => {
  if (response['type'] !== 'init_ok') giveUp(`${name} answered "init" with ${jsonText(response)}, not with "init_ok"`);
  clients.set(initializer, () => undefined);
  createServer(serve).listen(ports.clients, hosts[name]);
});
const init = { type: 'init', msg_id: 1, node_id: name, node_ids: names };
deliver(JSON.stringify({ src: initializer, dest: name, body: init }));
