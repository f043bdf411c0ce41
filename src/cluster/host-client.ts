/** The control node's client for a node's HTTP API (`src/cluster/protocol-host/api.ts`), over TCP or a Unix socket. */

import { createRequire } from 'node:module';
import type * as undici from 'undici';
import type { Client, Dispatcher } from 'undici';

import type { NodeId, Response, Request } from '../definitions/protocol.ts';
import { attempt, messageOf, RunError } from '../core/errors.ts';
import { callHeader, type Address } from './protocol-host/config.ts';
import { type Connection, NoAnswer } from './cluster.ts';
import type { Skew } from './faults.ts';
import type { HostFaults, Status } from './protocol-host/api.ts';
import { realClock } from './clock.ts';
import { onTimeout, startTimeout, stretched } from './timeouts.ts';

/** How long `observeHost` waits, in ms. */
export const observeTimeoutMs = 500;

const changeTimeoutMs = 2_000;
/** The pause grows with the wait, since polls take CPU time from a node that is slow to start. */
const pollPause = { leastMs: 8, mostMs: 250, shareOfWait: 0.05 };
/** A connection attempt is abandoned after this long, so that the next request starts a new one. */
const connectTimeoutMs = 1_000;

export interface HostConnection extends Connection {
  /** `call` identifies the request in the host's record of inputs. */
  request(request: Request, timeoutMs: number, call?: number): Promise<Response>;
}

interface Answer {
  readonly status: number;
  readonly text: string;
}

/**
 * A client's connection to one node: one socket, kept open between requests and reopened if it breaks. `request`
 * rejects with a `NoAnswer`. Its `sent` is false only if no byte of the request left this process, or the node
 * responded that it did not accept it; `sent` is true if the request may have arrived. A request that the node rejects
 * as malformed is a RunError, because it is a bug in the caller.
 */
export function connectHost(node: NodeId, address: Address): HostConnection {
  const client = open(address);
  return {
    node,
    async request(request, timeoutMs, call) {
      const answer = await exchange(client, '/request', request, timeoutMs, node, call);
      if (answer.status === 200) return parseResponse(node, answer.text);
      if (answer.status === 503) throw new NoAnswer(`${node}: ${errorIn(answer)}`, false);
      throw new RunError(`${node} refused ${JSON.stringify(request)}: ${errorIn(answer)}`);
    },
    close() {
      void client.destroy();
    },
  };
}

/** The node's status; null if it does not respond within `observeTimeoutMs`. */
export async function observeHost(address: Address): Promise<Status | null> {
  try {
    const answer = await once(address, '/status', undefined, observeTimeoutMs);
    return answer.status === 200 ? (JSON.parse(answer.text) as Status) : null;
  } catch {
    return null;
  }
}

/** Throws a RunError that begins with `doing` if the node does not acknowledge the change. */
async function change(address: Address, path: string, body: unknown, doing: string): Promise<void> {
  const fail = (why: string): never => {
    throw new RunError(`${doing} of ${describe(address)}: ${why}`);
  };
  const answer = await once(address, path, body, changeTimeoutMs).catch((thrown: unknown) => fail(messageOf(thrown)));
  if (answer.status !== 200) fail(errorIn(answer));
}

/** Sets the node's wall clock. */
export const skewHost = (address: Address, skew: Skew): Promise<void> =>
  change(address, '/clock', skew, 'setting the clock');

/** Makes the node apply exactly these faults to the messages of its peers, and to its disk. */
export const setHostFaults = (address: Address, faults: HostFaults): Promise<void> =>
  change(address, '/faults', faults, 'changing the faults');

/** Polls until the node responds; false if it has not after `timeoutMs`, or when `signal` aborts. */
export async function untilAnswers(address: Address, timeoutMs: number, signal?: AbortSignal): Promise<boolean> {
  const fromMs = realClock.now();
  const hasExpired = startTimeout(realClock, timeoutMs);
  const { leastMs, mostMs, shareOfWait } = pollPause;
  while (!hasExpired() && signal?.aborted !== true) {
    if ((await observeHost(address)) !== null) return true;
    await realClock.sleep(Math.min(mostMs, leastMs + shareOfWait * (realClock.now() - fromMs)));
  }
  return false;
}

/** Loaded lazily: simulated clusters import this file, too, and never open a real connection. */
let library: typeof undici | undefined;

function open(address: Address): Client {
  library ??= createRequire(import.meta.url)('undici') as typeof undici;
  return new library.Client('socketPath' in address ? 'http://node' : `http://${address.host}:${address.port}`, {
    connect:
      'socketPath' in address
        ? { socketPath: address.socketPath }
        : { timeout: Math.round(stretched(realClock, connectTimeoutMs)) },
    // `exchange` enforces the timeout, because it knows whether the request was sent.
    headersTimeout: 0,
    bodyTimeout: 0,
    keepAliveTimeout: 60_000,
    pipelining: 1,
  });
}

async function once(address: Address, path: string, body: unknown, timeoutMs: number): Promise<Answer> {
  const client = open(address);
  try {
    return await exchange(client, path, body, timeoutMs, describe(address));
  } finally {
    void client.destroy();
  }
}

/**
 * One request and its response: a POST if there is a `body`, else a GET. Nothing has been sent before undici calls
 * `onRequestStart`.
 */
function exchange(
  client: Client,
  path: string,
  body: unknown,
  timeoutMs: number,
  name: string,
  call?: number,
): Promise<Answer> {
  const { promise, resolve, reject } = Promise.withResolvers<Answer>();
  let controller: Dispatcher.DispatchController | null = null;
  let isLate = false;
  let status = 0;
  const chunks: Buffer[] = [];
  const fail = (reason: string): void => reject(new NoAnswer(`${name}: ${reason}`, controller !== null));
  const cancel = onTimeout(timeoutMs, (lengthMs) => {
    isLate = true;
    fail(`no answer within ${Math.round(lengthMs)} ms`);
    controller?.abort(new Error('timed out'));
  });
  const headers = { 'content-type': 'application/json', ...(call === undefined ? {} : { [callHeader]: String(call) }) };
  const post = { path, method: 'POST', headers, body: JSON.stringify(body) } as const;
  client.dispatch(body === undefined ? { path, method: 'GET' } : post, {
    onRequestStart(started) {
      if (isLate) started.abort(new Error('timed out before it was sent'));
      else controller = started;
    },
    onResponseStart: (_controller, statusCode) => void (status = statusCode),
    onResponseData: (_controller, chunk) => void chunks.push(chunk),
    onResponseEnd: () => resolve({ status, text: Buffer.concat(chunks).toString() }),
    onResponseError: (_controller, error) => fail(reasonOf(error)),
  });
  return promise.finally(cancel);
}

function reasonOf(error: Error): string {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === 'ECONNREFUSED' || code === 'ENOENT') return 'connection refused';
  if (code === 'UND_ERR_SOCKET' || code === 'ECONNRESET' || code === 'EPIPE') return 'connection lost';
  if (code === 'UND_ERR_CONNECT_TIMEOUT') return 'connection timed out';
  return error.message;
}

function parseResponse(node: NodeId, text: string): Response {
  const value: unknown = attempt(() => JSON.parse(text) as unknown, null);
  if (typeof value === 'object' && value !== null && 'type' in value) return value as Response;
  throw new NoAnswer(`${node}: the response is not JSON with a "type": ${text.slice(0, 200)}`, true);
}

function errorIn(answer: Answer): string {
  const value: unknown = attempt(() => JSON.parse(answer.text) as unknown, null);
  if (typeof value === 'object' && value !== null && 'error' in value) return String(value.error);
  return `HTTP ${answer.status} ${answer.text.slice(0, 200)}`.trim();
}

function describe(address: Address): string {
  return 'socketPath' in address ? address.socketPath : `${address.host}:${address.port}`;
}
