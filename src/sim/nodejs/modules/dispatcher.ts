/**
 * The undici dispatcher that sends the requests of `fetch` over simulated sockets. Each client in a process (see
 * `Process.user`) has its own connections. Timeouts are implemented here, since undici has one clock for all
 * connections of a thread.
 */

import { createRequire } from 'node:module';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import type { Dispatcher } from 'undici';
import { withoutStack } from '../../../core/errors.ts';
import { caller, contextNow, running, type Process } from '../../os/process.ts';
import type { Replaced } from '../../os/isolation/replace.ts';
import { symbolNamed } from './stream-handle.ts';
import { hurried } from './timers.ts';

/** What `fetch` needs of a dispatcher. */
export interface Dispatching extends Pick<Dispatcher, 'dispatch'> {
  /** A `MockAgent` gets the body as the program passed it. */
  readonly isMockActive?: boolean;
}

/** The fields that this file uses of what `fetch` passes to a dispatcher. */
interface Sent {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: AsyncIterable<Uint8Array> | string | null;
}
interface Target {
  readonly hostname: string;
  readonly protocol: string;
  readonly port: string;
}

const connectsWithinMs = 10_000;
const answersWithinMs = 300_000;
const keepAliveMs = 60_000;

/** One of undici's timeout errors, which programs see as the `cause` of what `fetch` throws. */
function late(what: string, code: string, more = ''): Error {
  const name = `${what}TimeoutError`;
  const { [name]: Late } = { [name]: class extends Error {} };
  return withoutStack(() =>
    Object.assign(new (Late as ErrorConstructor)(`${what} Timeout Error${more}`), { name, code }),
  );
}

const parserOf = (socket: Socket) => Reflect.get(socket, symbolNamed(socket, 'parser')) as Parser | null;

/** The timeout error for what this connection is waiting for; null if it is waiting for nothing. */
function lateAt(socket: Socket): Error | null {
  const parser = parserOf(socket);
  if (parser?.timeoutType === 3) return late('Headers', 'UND_ERR_HEADERS_TIMEOUT');
  return parser?.timeoutType === 5 && !parser.paused ? late('Body', 'UND_ERR_BODY_TIMEOUT') : null;
}

type Resume = (isSync?: boolean) => void;

/** undici's response parser of a connection. `timeoutType` says what it waits for. */
interface Parser {
  readonly paused: boolean;
  timeout: object | null;
  timeoutValue: number | null;
  timeoutType: number | null;
  setTimeout(ms: number, type: number): void;
}
/** The `timeoutType` of an idle keep-alive connection. */
const nextRequest = 8;

/**
 * undici sets a keep-alive timer after each response, and clears it at the next request. This replaces all those timers
 * with one task that checks when the earliest could have expired.
 */
function keepLazily(socket: Socket, parser: Parser): void {
  const process = caller();
  const context = contextNow('Timeout');
  const set = parser.setTimeout;
  const nowUs = (): number => process.host.monotonicUs();
  let sinceUs = 0;
  let isWatching = false;
  const watch = (us: number): void => {
    isWatching = true;
    process.timer(us, 'idle connection', look, context);
  };
  const look = (): void => {
    isWatching = false;
    if (parser.timeoutType !== nextRequest || parser.timeout !== null || socket.destroyed) return;
    const leftMs = (sinceUs - nowUs()) / 1000 + (parser.timeoutValue ?? 0);
    if (leftMs > 1) watch((leftMs - 1) * 1000);
    else {
      parser.timeoutValue = null;
      set.call(parser, Math.max(1, leftMs), nextRequest);
    }
  };
  parser.setTimeout = (ms, type) => {
    const isNext = type === nextRequest;
    if (parser.timeout !== null || (ms > 0 && !isNext)) set.call(parser, isNext ? 0 : ms, type);
    parser.timeoutType = type;
    if (!isNext) return;
    parser.timeoutValue = ms;
    sinceUs = nowUs();
    if (!isWatching) watch(Math.max(0, (ms - 1) * 1000));
  };
}

/**
 * undici yields to the event loop before and after each request. The simulator interleaves other events anyway, so skip
 * that.
 */
function hurry(socket: Socket): void {
  const client = Reflect.get(socket, symbolNamed(socket, 'client')) as Record<symbol, Resume> | undefined;
  // The socket has been closed meanwhile.
  if (client === undefined) return;
  const resume = symbolNamed(client, 'resume');
  client[resume] = hurried(client[resume] as Resume);
  keepLazily(socket, parserOf(socket) as Parser);
}

/** Connects with the same options and timeouts as Node's `fetch`. */
function connect({ hostname: host, ...to }: Target, done: (thrown: Error | null, socket?: Socket) => void): Socket {
  const isSecure = to.protocol === 'https:';
  const port = Number(to.port || (isSecure ? 443 : 80));
  const socket = isSecure ? tls.connect({ host, port, servername: host }) : net.connect({ host, port });
  let isWaiting = true;
  const settle = (thrown: Error | null): void => {
    if (!isWaiting) return;
    isWaiting = false;
    socket.setTimeout(answersWithinMs);
    if (thrown !== null) {
      done(thrown);
      return;
    }
    done(null, socket);
    hurry(socket);
  };
  const about = ` (attempted address: ${host}:${port}, timeout: ${connectsWithinMs}ms)`;
  return socket
    .setKeepAlive(true, keepAliveMs)
    .setNoDelay(true)
    .setTimeout(connectsWithinMs)
    .once(isSecure ? 'secureConnect' : 'connect', () => settle(null))
    .on('error', settle)
    .on('timeout', () => {
      const thrown = isWaiting ? late('Connect', 'UND_ERR_CONNECT_TIMEOUT', about) : lateAt(socket);
      if (thrown !== null) socket.destroy(thrown);
    });
}

/**
 * A multipart boundary contains digits from real randomness. This replaces them with digits from the program's PRNG.
 */
function seeded({ headers, body, ...more }: Sent, { random }: Process): Sent {
  const type = headers['content-type'] ?? '';
  const [drawn] = /(?<=boundary=----formdata-undici-)\d+/.exec(type) ?? [];
  if (drawn === undefined || body === null || typeof body === 'string' || !(Symbol.asyncIterator in body))
    return { headers, body, ...more };
  const digits = drawn.replaceAll(/\d/g, () => String(random.int(10)));
  const own = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of body)
      yield Buffer.from(Buffer.from(chunk).toString('latin1').replaceAll(drawn, digits), 'latin1');
  };
  return { ...more, headers: { ...headers, 'content-type': type.replace(drawn, digits) }, body: own() };
}

/**
 * undici sends its own name, unless it is built into Node.js. It also sends `sec-fetch-mode` only to localhost or over TLS,
 * but a run's hash covers the bytes of each request, so stored runs replay exactly only with that header.
 */
function withNodesHeaders(request: Sent): Sent {
  const headers: Record<string, string> = {};
  const entries = Object.entries(request.headers);
  for (const [i, [name, value]] of entries.entries()) {
    const isDefaultAgent = name === 'user-agent' && value === 'undici';
    // `fetch` appends its own `accept-encoding` last; the program's comes earlier.
    const isDefaultEncoding = name === 'accept-encoding' && i === entries.length - 1;
    if (isDefaultAgent || isDefaultEncoding) headers['sec-fetch-mode'] ??= 'cors';
    headers[name] = isDefaultAgent ? 'node' : value;
  }
  headers['sec-fetch-mode'] ??= 'cors';
  return { ...request, headers };
}

/**
 * Wraps a dispatcher so that it sends the running program's requests as the `fetch` of Node.js would, and
 * deterministically.
 */
export const forProgram = (dispatcher: Dispatching): Dispatching => ({
  isMockActive: dispatcher.isMockActive === true,
  dispatch: (request, handler) =>
    dispatcher.dispatch(seeded(withNodesHeaders(request as Sent), caller()) as typeof request, handler),
});

// Node installs its own global dispatcher at the first access to this class. It must do so before undici looks for one.
Reflect.get(globalThis, 'Response');

/**
 * Loads one file of undici; the whole package takes twice as long. All processes of a thread share these modules, as they would share
 * Node's own.
 */
export const undiciFile = (name: string): unknown => createRequire(import.meta.url)(`undici/lib/${name}.js`);

const Agent = undiciFile('dispatcher/agent') as new (options: object) => Dispatcher;
/**
 * The modules that undici requires lazily, by requiring file. At first use the running program would see only the
 * simulated disk, so they are preloaded. Node's resolution cache is keyed by spelling and folder, so each is required
 * exactly as that file does it.
 */
const lazyModules = {
  'dispatcher/client-h1': ['../llhttp/llhttp_simd-wasm.js', '../llhttp/llhttp-wasm.js', '../web/fetch/body.js'],
  'core/request': ['../web/fetch/formdata', '../web/webidl'],
};
for (const [file, names] of Object.entries(lazyModules)) {
  const require = createRequire(createRequire(import.meta.url).resolve(`undici/lib/${file}.js`));
  for (const name of names) require(name);
}

/** Where undici keeps the global dispatcher. */
const key = Symbol.for('undici.globalDispatcher.2');

/** The dispatcher that the program has set, or else the default one for the process and its current client. */
function dispatcherOf(process: Process): Dispatching {
  const global = process.own<Readonly<Record<symbol, Dispatcher | undefined>>>('globalThis', () => ({}));
  const chosen = global[key];
  if (chosen !== undefined) return chosen;
  return process.own(
    `dispatcher of ${process.user()}`,
    () => new Agent({ connect, headersTimeout: 0, bodyTimeout: 0 }),
  );
}

export function dispatching(): Replaced {
  const real = Reflect.get(globalThis, key) as Dispatcher;
  const either: Dispatching = {
    dispatch(request, handler) {
      const process = running();
      if (process === null) return real.dispatch(request, handler);
      return forProgram(dispatcherOf(process)).dispatch(request, handler);
    },
  };
  Reflect.set(globalThis, key, either);
  return { restore: () => void Reflect.set(globalThis, key, real) };
}
