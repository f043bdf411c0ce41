/**
 * The request that clients of HTTP servers make. It uses `node:http`, because `fetch` repeats a request after the status
 * 421, drops a `Host` header, and refuses some ports.
 */

import type { IncomingMessage } from 'node:http';
import { jsonText, parseExact } from '../../core/json.ts';
import { withoutMarkup } from './error-pages.ts';
import { headersOf } from './fetch-with-host.ts';
import type { Json } from '../protocol.ts';
import { Refused } from '../refused.ts';

/** The options of `httpRequest`. */
export interface HttpRequestOptions {
  /** Default: `POST` with `json` or `body`, and otherwise `GET`. */
  readonly method?: string | undefined;
  /** Headers to send. With `json`, the default of `content-type` is `application/json`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** A value to send as JSON. */
  readonly json?: unknown;
  /** Text to send as it is, in place of `json`. */
  readonly body?: string | undefined;
  /** Statuses besides 2xx that are results, such as 404 for an absent key. The response is returned. */
  readonly expectedStatuses?: readonly number[] | undefined;
  /** Statuses with which this server says that the operation did not happen, and never will. They throw `Refused`. */
  readonly refusedStatuses?: readonly number[] | undefined;
  /**
   * The time for the whole request, in seconds. Default: 60. Clew gives up on a client's call after `answersWithinS`
   * anyway, and this timeout then closes the connection.
   */
  readonly timeoutS?: number | undefined;
  /** Ends the request early. Its outcome is then unknown. */
  readonly signal?: AbortSignal | undefined;
}

/** A complete response to `httpRequest`. */
export interface HttpResponse {
  /** 2xx, or one of `expectedStatuses`. */
  readonly status: number;
  /** The headers of the response. */
  readonly headers: Headers;
  /** The body, read as UTF-8. */
  readonly text: string;
  /** Parses the body, and throws if it is not JSON. An integer that a number can't hold exactly becomes a string. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller says what its server returns
  json<Body = Json>(): Body;
}

const defaultTimeoutS = 60;

/**
 * Sends one HTTP request, once, and follows no redirect. It resolves to the response if the status is 2xx or expected.
 *
 * It throws `Refused` if the server refused the connection, so that nothing was sent, and for `refusedStatuses`. Any other
 * status, a lost connection and a timeout throw an ordinary error, so the outcome of the operation is unknown.
 *
 * If an operation needs several requests, catch a `Refused` that follows a request with an effect, and throw another error.
 */
export async function httpRequest(url: string, options: HttpRequestOptions = {}): Promise<HttpResponse> {
  const { expectedStatuses = [], refusedStatuses = [] } = options;
  const response = await exchange(new URL(url), options).catch((cause: unknown) => {
    throw isRefusedConnection(cause) ? new Refused('connection refused', { cause }) : cause;
  });
  const { status, text } = response;
  const isRefused = refusedStatuses.includes(status);
  const isResult = (status >= 200 && status < 300) || expectedStatuses.includes(status);
  if (isResult && !isRefused) return response;
  const message = `${status} ${withoutMarkup(text)}`.trimEnd();
  throw isRefused ? new Refused(message) : new Error(message);
}

async function exchange(url: URL, options: HttpRequestOptions): Promise<HttpResponse> {
  const { json, timeoutS = defaultTimeoutS, signal } = options;
  const body = json === undefined ? options.body : jsonText(json);
  const method = options.method ?? (body === undefined ? 'GET' : 'POST');
  const headers = {
    ...(json !== undefined && { 'content-type': 'application/json' }),
    // Node.js states no length for the body of a GET or a DELETE.
    ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }),
    ...options.headers,
  };
  // Loaded here, since every definition imports this module.
  const http =
    url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');
  // The simulator gives each client its own global agent, so that a trace can tell whose connection it sees.
  const request = http.request(url, { method, headers, signal });

  const { promise, resolve, reject } = Promise.withResolvers<HttpResponse>();
  const timer = setTimeout(() => {
    reject(new Error(`no response within ${timeoutS} s`));
    request.destroy();
  }, timeoutS * 1000);
  request.on('response', (message) => void responseOf(message).then(resolve, reject));
  request.on('error', reject);
  request.end(body);
  return promise.finally(() => clearTimeout(timer));
}

async function responseOf(message: IncomingMessage): Promise<HttpResponse> {
  const text = Buffer.concat((await message.toArray()) as Buffer[]).toString();
  return {
    status: message.statusCode ?? 0,
    headers: headersOf(message),
    text,
    json: () => parseExact(text, String) as never,
  };
}

/**
 * The code alone is not enough: an open connection fails with it too, after an ICMP error. A host name with several
 * addresses has an error for each.
 */
function isRefusedConnection(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.every(isRefusedConnection);
  const { code, syscall } = error as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' && syscall === 'connect';
}
