/**
 * A node's HTTP API, for clients, the control node and curl: `POST /request` takes a `Request` and returns a
 * `Response`; `GET /status`; `POST /clock` takes a `Skew`; `POST /faults` takes `HostFaults`;
 * `POST /stop` shuts the process down gracefully.
 */

import { rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';

import type { Json, Request, Response } from '../../definitions/protocol.ts';
import type { Observation, Skew } from '../faults.ts';
import { messageOf } from '../../core/errors.ts';
import { isList } from '../../core/json.ts';
import { callHeader, type Address } from './config.ts';
import type { DiskFaults } from './disk-faults.ts';
import type { IncomingFaults, LinkFaults, RandomDelay } from './inbox.ts';

const maxBodyBytes = 1024 * 1024;

/** The response to `GET /status`. */
export interface Status extends Observation {
  readonly node: string;
  readonly pid: number;
  /** How many inputs this incarnation has recorded. */
  readonly inputs: number;
}

/** The faults that only the host can apply. */
export interface HostFaults {
  readonly links: IncomingFaults;
  readonly disk: DiskFaults;
}

export interface ApiOptions {
  readonly address: Address;
  /**
   * Calls `answer` at most once, when the protocol replies. The returned function is called when the client
   * disconnects.
   */
  readonly onRequest: (request: Request, call: number | null, answer: (response: Response) => void) => () => void;
  readonly status: () => Status;
  readonly onClock: (skew: Skew) => void;
  readonly onFaults: (faults: HostFaults) => void;
  readonly onStop: () => void;
}

export interface Api {
  /** Stops accepting requests. Pending ones may still get a response. */
  drain(): void;
  close(): void;
}

/** An invalid request. The message says what was expected. */
class BadRequest extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Listens; rejects when it can't. */
export async function openApi(options: ApiOptions): Promise<Api> {
  let draining = false;

  const routes: Readonly<Record<string, (body: string, res: ServerResponse) => void>> = {
    'POST /request': (body, res) => {
      const request = parseRequest(parseJson(body));
      if (draining) throw new BadRequest(503, 'this node is stopping');
      const call = Number(res.req.headers[callHeader]);
      const forget = options.onRequest(request, Number.isSafeInteger(call) ? call : null, (response) => {
        send(res, 200, response);
      });
      res.on('close', forget);
    },
    'GET /status': (_body, res) => {
      send(res, 200, options.status());
    },
    'POST /clock': (body, res) => {
      options.onClock(parseSkew(parseJson(body)));
      send(res, 200, { ok: true });
    },
    'POST /faults': (body, res) => {
      options.onFaults(parseFaults(parseJson(body)));
      send(res, 200, { ok: true });
    },
    'POST /stop': (_body, res) => {
      send(res, 200, { ok: true });
      options.onStop();
    },
  };
  const paths = Object.keys(routes);

  const handle = (req: IncomingMessage, res: ServerResponse, body: string): void => {
    const path = req.url?.split('?')[0] ?? '';
    const route = routes[`${req.method} ${path}`];
    try {
      if (route === undefined) {
        const known = paths.some((candidate) => candidate.endsWith(` ${path}`));
        throw new BadRequest(known ? 405 : 404, `no ${req.method} ${path} here; there are ${paths.join(', ')}`);
      }
      route(body, res);
    } catch (error) {
      send(res, error instanceof BadRequest ? error.status : 500, { error: messageOf(error) });
    }
  };

  const server = createServer({ noDelay: true }, (req, res) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    req.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= maxBodyBytes) chunks.push(chunk);
    });
    req.on('end', () => {
      if (bytes > maxBodyBytes) send(res, 413, { error: `the body has more than ${maxBodyBytes} bytes` });
      else handle(req, res, chunks.length === 1 ? String(chunks[0]) : Buffer.concat(chunks).toString());
    });
    // The client disconnected mid-request, so any response is discarded.
    req.on('error', () => res.destroy());
    res.on('error', () => res.destroy());
  });
  // The server never closes an idle connection: a request crossing the close would have an unknown outcome.
  server.keepAliveTimeout = 0;
  server.headersTimeout = 0;
  server.requestTimeout = 0;

  const { address } = options;
  if ('socketPath' in address) await rm(address.socketPath, { force: true });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    if ('socketPath' in address) server.listen({ path: address.socketPath }, resolve);
    else server.listen({ host: address.host, port: address.port }, resolve);
  });
  return {
    drain() {
      draining = true;
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

function send(res: ServerResponse, status: number, value: object): void {
  if (res.headersSent || res.destroyed) return;
  const text = `${JSON.stringify(value)}\n`;
  res.writeHead(status, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) });
  res.end(text);
}

function parseJson(body: string): Json {
  try {
    return JSON.parse(body) as Json;
  } catch (error) {
    throw new BadRequest(400, `the body is not JSON: ${messageOf(error)}`);
  }
}

const requestShape =
  '{"f": "<name>", "key"?: "<text>", "value"?: <any>, "session"?: <integer>, "sequence"?: <integer>, "signature"?: "<text>"}';

function parseRequest(value: Json): Request {
  const wrong = (what: string) => new BadRequest(400, `${what}; expected ${requestShape}`);
  const { f, key, value: argument, session, sequence, signature, ...others } = fields(value, wrong);
  if (typeof f !== 'string') throw wrong('"f" is not a string');
  if (key !== undefined && typeof key !== 'string') throw wrong('"key" is not a string');
  if (session !== undefined && !Number.isSafeInteger(session)) throw wrong('"session" is not an integer');
  if (sequence !== undefined && !Number.isSafeInteger(sequence)) throw wrong('"sequence" is not an integer');
  if (signature !== undefined && typeof signature !== 'string') throw wrong('"signature" is not a string');
  const other = Object.keys(others)[0];
  if (other !== undefined) throw wrong(`there is no field "${other}"`);
  return {
    f,
    ...(key === undefined ? {} : { key }),
    ...(argument === undefined ? {} : { value: argument }),
    ...(session === undefined ? {} : { session: Number(session) }),
    ...(sequence === undefined ? {} : { sequence: Number(sequence) }),
    ...(signature === undefined ? {} : { signature }),
  };
}

function parseSkew(value: Json): Skew {
  const wrong = (what: string) =>
    new BadRequest(400, `${what}; expected {"offsetMs": <number>, "rate": <number >= 0>}`);
  const { offsetMs, rate } = fields(value, wrong);
  if (typeof offsetMs !== 'number') throw wrong('"offsetMs" is not a number');
  if (typeof rate !== 'number' || rate < 0) throw wrong('"rate" is not a number >= 0');
  return { offsetMs, rate };
}

function parseFaults(value: Json): HostFaults {
  const wrong = (what: string) => new BadRequest(400, `${what}; expected {"links": {"<peer>": {…}}, "disk": {…}}`);
  const amount = (given?: Json): number => {
    if (typeof given === 'number' && given >= 0) return given;
    throw wrong(`${JSON.stringify(given)} is not a number >= 0`);
  };
  const delay = (given: Json, name: string): RandomDelay => {
    const { share, delaysMs = null } = fields(given, wrong, name);
    if (!isList(delaysMs) || delaysMs.length === 0) throw wrong('"delaysMs" is not a list of numbers');
    return { share: amount(share), delaysMs: delaysMs.map(amount) };
  };
  const link = (peer: string, given: Json = null): LinkFaults => {
    const { isClogged, duplicate, reorder } = fields(given, wrong, `"${peer}"`);
    return {
      isClogged: isClogged === true,
      ...(duplicate !== undefined && { duplicate: delay(duplicate, '"duplicate"') }),
      ...(reorder !== undefined && { reorder: delay(reorder, '"reorder"') }),
    };
  };
  const { links = null, disk = null } = fields(value, wrong);
  const peers = Object.entries(fields(links, wrong, '"links"'));
  const { slowMs, isStalled, isFailing } = fields(disk, wrong, '"disk"');
  return {
    links: Object.fromEntries(peers.map(([peer, given]) => [peer, link(peer, given)])),
    disk: {
      ...(slowMs !== undefined && { slowMs: amount(slowMs) }),
      isStalled: isStalled === true,
      isFailing: isFailing === true,
    },
  };
}

function fields(
  value: Json,
  wrong: (what: string) => Error,
  name = 'the body',
): Readonly<Record<string, Json | undefined>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw wrong(`${name} is not an object`);
  return value as Readonly<Record<string, Json>>;
}
