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
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { PassThrough } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { innerName, type Inner } from '../server.ts';
import { isScript } from './maelstrom-program.ts';
import { services } from './maelstrom-services.ts';
import { linesOf, openWire, ports } from './maelstrom-wire.ts';

interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: { readonly type?: string };
}

const [hostsText = '{}', name = '', program = '', ...args] = process.argv.slice(2);
const hosts = JSON.parse(hostsText) as Readonly<Record<string, string>>;
const [logsSent, logsReceived] = ['CLEW_LOG_SENT' in process.env, 'CLEW_LOG_RECEIVED' in process.env];
/** Only the simulator names no program. */
const inner = program === '' ? (createRequire(import.meta.url)(innerName) as Inner) : null;

function giveUp(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(1);
}

/** By client, what takes the node's answers. */
const clients = new Map<string, (body: object) => void>();

/** What the program has printed. */
function send(line: string): void {
  if (logsSent) process.stderr.write(`sent ${line}\n`);
  let message: Partial<Message> | null;
  try {
    message = JSON.parse(line) as typeof message;
  } catch {
    giveUp(
      `${name} printed a line that is no JSON message (what is for people belongs to the standard error): ${line}`,
    );
  }
  const { dest, body } = message ?? {};
  if (typeof dest !== 'string' || typeof body?.type !== 'string')
    giveUp(`${name} printed a message without "dest", or without a "body" that has a "type": ${line}`);
  if (Object.hasOwn(hosts, dest)) wire.post(dest, line);
  else if (services.includes(dest)) wire.post('services', line);
  else if (/^c\d+$/.test(dest)) clients.get(dest)?.(body);
  else giveUp(`${name} sent a message to ${dest}, and there is no such node: ${line}`);
}

function ended(code: number | null, signal: string | null): never {
  const how = code === null ? (signal ?? 'a trap') : `code ${code}`;
  process.stderr.write(`${program === '' ? 'the node' : program} has ended with ${how}\n`);
  process.exit(code === null || code === 0 ? 1 : code);
}

/** Starts the program, and returns what writes to its standard input. */
function start(): (text: string) => void {
  const heard = linesOf(send);
  if (inner !== null) return inner.run(heard, (code) => ended(code, null));
  if (isScript(program)) {
    const input = new PassThrough();
    Object.defineProperty(process, 'stdin', { configurable: true, value: input });
    process.stdout.write = (chunk: string | Uint8Array, ...more: readonly unknown[]): boolean => {
      heard(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString());
      const done = more.findLast((one) => typeof one === 'function');
      if (done !== undefined) process.nextTick(done);
      return true;
    };
    process.argv = [process.argv[0] ?? '', program, ...args];
    void import(pathToFileURL(program).href);
    return (text) => void input.write(text);
  }
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdout.setEncoding('utf8').on('data', heard);
  child.stdin.on('error', () => undefined);
  process.on('exit', () => child.kill('SIGKILL'));
  child.on('error', ({ message }) => giveUp(`can't start ${program}: ${message}`));
  child.on('close', ended);
  return (text) => void child.stdin.write(text);
}

if (inner === null && !existsSync(program)) giveUp(`there is no program ${program}: --set bin=./node names one`);
const wire = await openWire(hosts, (line) => tell(`${line}\n`));
const input = start();

function tell(text: string): void {
  if (logsReceived) process.stderr.write(`received ${text}`);
  input(text);
}

/** Clients can connect once the node has answered its `init`. Each connection is one of Maelstrom's clients. */
clients.set('c0', (answer) => {
  const { type } = answer as Message['body'];
  if (type !== 'init_ok') giveUp(`${name} answered "init" with ${JSON.stringify(answer)}, not with "init_ok"`);
  let count = 0;
  const server = createServer((connection) => {
    const client = `c${++count}`;
    clients.set(client, (body) => void connection.write(`${JSON.stringify(body)}\n`));
    const ask = linesOf((body) => tell(`{"src":"${client}","dest":"${name}","body":${body}}\n`));
    connection.setNoDelay(true).setEncoding('utf8').on('data', ask);
    connection.on('error', () => undefined).on('close', () => clients.delete(client));
  });
  server.listen(ports.clients, hosts[name]);
});
const init = { type: 'init', msg_id: 1, node_id: name, node_ids: Object.keys(hosts) };
tell(`${JSON.stringify({ src: 'c0', dest: name, body: init })}\n`);
