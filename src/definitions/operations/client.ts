/** The client of a service that is defined by its own `operations`. It runs in the clients' process. */

import { jsonText, parseExact } from '../../core/json.ts';
import { cookieJar, type CallCookies } from './cookies.ts';
import { withoutMarkup } from './error-pages.ts';
import { fetchWithHost, type Fetch } from './fetch-with-host.ts';
import { isModelFree, isRefusal, type AnyPromises, type Http, type Refusal, type RequestOptions } from './promises.ts';
import { secretsOf } from './secrets.ts';
import type { Json } from '../protocol.ts';
import { Refused } from '../refused.ts';
import type { ServerNode } from '../server-node.ts';
import { checkInput } from '../../core/inputs/check.ts';

/** A call, as it is passed to the client. */
export type CallRequest = {
  readonly f: string;
  readonly args: readonly Json[];
  readonly user: string;
  /** The class models the rate limit of this operation, so a 429 is a refusal like any other 4xx. */
  readonly isLimited?: true;
  /** The number of the call, and those of the calls whose cookies it sends. Absent: all cookies of the client. */
  readonly n?: number;
  readonly cookiesOf?: readonly number[];
};

/** The cookies of all clients, by object and user. */
export type Jars = Map<string, ReturnType<typeof cookieJar>>;

/** The result of a call that got a response. */
export type CallResponse =
  /** `isRead`: without a model, says that all its requests were GETs or `readOnly`. */
  { readonly answer: Json; readonly isRead?: true } | Refusal;

/** Statuses that mean "nothing happened, retry later". They are not a result of the operation. */
const notNow: ReadonlySet<number> = new Set([408, 425, 503]);

/** The response was 429. A `call` that catches it sees a `Refused`, as for the statuses of `notNow`. */
class Throttled extends Refused {
  readonly refusal: Refusal;

  constructor(message: string, refusal: Refusal) {
    super(message);
    this.refusal = refusal;
  }
}

/** Thrown by requests, so that `call` has to handle only successful responses. */
class RefusedCall extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(`${refusal.refused} ${refusal.why ?? ''}`);
    this.refusal = refusal;
  }
}

/** What the requests of one call share. */
interface CallState {
  readonly cookies?: CallCookies;
  /** For each of its requests so far, whether it only reads. */
  readonly reads?: boolean[];
  readonly send?: Fetch;
}

interface HttpRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams | FormData | Uint8Array;
  readonly redirect?: 'manual';
  readonly mergesCookies?: boolean | undefined;
}

function encoded(body: unknown, { headers = {}, raw = false }: RequestOptions): Pick<HttpRequest, 'headers' | 'body'> {
  if (body === undefined) return { headers };
  if (raw || body instanceof URLSearchParams || body instanceof Uint8Array || body instanceof FormData)
    return { headers, body: body as string };
  return { headers: { 'content-type': 'application/json', ...headers }, body: jsonText(body) };
}

/** A check against CSRF compares these headers with the address of the service. */
function atOrigin(options: RequestOptions, url: string): RequestOptions {
  const { sameOrigin, headers = {} } = options;
  if (sameOrigin === undefined) return options;
  const moved = Object.entries(headers).map(([name, value]): [string, string] =>
    /^(?:origin|referer)$/i.test(name) && `${value}/`.startsWith(`${sameOrigin}/`)
      ? [name, new URL(url).origin + value.slice(sameOrigin.length)]
      : [name, value],
  );
  return { ...options, headers: Object.fromEntries(moved) };
}

const redirectsMax = 20;

/** Follows redirects by itself, because `fetch` would hide their cookies. A `Cookie` header of the caller wins. */
async function fetchWithCookies(
  send: Fetch,
  url: URL,
  sent: HttpRequest,
  cookies: CallCookies,
  left = redirectsMax,
): Promise<Response> {
  const headers = new Headers(sent.headers);
  const cookie = cookies.headerFor(url.pathname);
  const own = headers.get('cookie')?.split('; ') ?? [];
  const unset = own.filter((pair) => !`; ${cookie}`.includes(`; ${pair.slice(0, pair.indexOf('=') + 1)}`));
  if (cookie !== '' && (own.length === 0 || sent.mergesCookies === true))
    headers.set('cookie', [cookie, ...unset].join('; '));
  const response = await send(url, { ...sent, headers, redirect: 'manual' });
  cookies.receive(url.pathname, response.headers.getSetCookie());
  const location = response.headers.get('location');
  const isRedirect = [301, 302, 303, 307, 308].includes(response.status) && location !== null;
  if (!isRedirect || sent.redirect === 'manual' || left === 0) return response;
  const next = new URL(location, url);
  // Another site, such as the target of a short link, is not part of the test.
  if (next.host !== url.host) return response;
  await response.arrayBuffer();
  return fetchWithCookies(
    send,
    next,
    response.status >= 307 ? sent : { method: 'GET', headers: sent.headers },
    cookies,
    left - 1,
  );
}

/**
 * An HTTP client for one node. A status below 400 resolves to the body; a 4xx is a refusal, unless it means "retry
 * later". After a 5xx or a lost connection the outcome is unknown, except that a GET has changed nothing.
 */
export function httpClient(
  node: ServerNode,
  user: string,
  port = 80,
  { cookies, reads, send = fetchWithHost() }: CallState = {},
): Http {
  const request = async (method: string, path: string, body?: unknown, given?: RequestOptions) => {
    const options = given === undefined ? {} : checkInput('RequestOptions', given, { subject: 'a request' });
    const { full = false, anyStatus = false, readOnly: isRead = method === 'GET' } = options;
    reads?.push(isRead);
    let response: Response;
    let text: string;
    try {
      const url = `http://${node.host}:${port}${path}`;
      // A login sets its cookie in the redirect.
      const sent: HttpRequest = {
        method,
        ...encoded(body, atOrigin(options, url)),
        ...(full ? { redirect: 'manual' } : {}),
      };
      const hasCookies = cookies !== undefined && options.cookies !== false;
      response = await (hasCookies
        ? fetchWithCookies(send, new URL(url), { ...sent, mergesCookies: options.mergesCookies }, cookies)
        : send(url, sent));
      text = await response.text();
    } catch (thrown) {
      // Without a cause it counts as a bug in the definition, and not as a service that is down.
      if (isBlockedPort(thrown)) throw blockedPortError(port);
      // An error without a cause, such as an invalid URL, is not the server's doing.
      if (!isRead || !(thrown instanceof Error) || thrown.cause === undefined) throw thrown;
      throw new Refused(`${thrown.message} (${messageOf(thrown.cause)})`);
    }
    const value = bodyOf(text);
    const { status } = response;
    if (status < 400 || (full && anyStatus)) return full ? { status, headers: response.headers, body: value } : value;
    // Go's http.Error ends its text with a line break.
    const reason = (typeof value === 'string' ? withoutMarkup(value) : text).trimEnd();
    const refusal = { refused: status, ...(reason === '' ? {} : { why: reason }) };
    if (status === 429) throw new Throttled(`${status} ${reason}`, refusal);
    if (notNow.has(status) || (isRead && status >= 500)) throw new Refused(`${status} ${reason}`);
    if (status >= 500) throw new Error(`${status} ${reason}`);
    throw new RefusedCall(refusal);
  };
  return {
    node,
    user,
    get: (path, options) => request('GET', path, undefined, options),
    post: (path, body, options) => request('POST', path, body, options),
    put: (path, body, options) => request('PUT', path, body, options),
    patch: (path, body, options) => request('PATCH', path, body, options),
    del: (path, options) => request('DELETE', path, options?.body, options),
  };
}

const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

const isBlockedPort = (thrown: unknown): boolean => thrown instanceof Error && messageOf(thrown.cause) === 'bad port';
const blockedPortError = (port: number): Error =>
  new TypeError(`fetch refuses to use port ${port}, as browsers do: let the service listen on another port`);

/** Parses JSON if possible; frameworks send plain text unquoted. */
function bodyOf(text: string): Json {
  if (text === '') return null;
  try {
    return parseExact(text, String) as Json;
  } catch {
    return text;
  }
}

/** A client that calls any operation of the service on the object, such as a show, that `key` names. */
export function callingClient(
  promises: AnyPromises,
  node: ServerNode,
  port: number | undefined,
  jars: Jars = new Map(),
) {
  const { operations, each, cookies: keepsCookies = isModelFree(promises) } = promises;
  const { hide, reveal } = secretsOf(promises);
  const send = fetchWithHost();
  const jarOf = (name: string) => jars.get(name) ?? jars.set(name, cookieJar()).get(name);
  return {
    async call(key: string, { f, args, user, isLimited, n = 0, cookiesOf }: CallRequest): Promise<CallResponse> {
      const operation = operations[f] ?? Object.values(operations).find(({ recorded }) => recorded?.formerName === f);
      if (operation === undefined) throw new Refused(`there is no operation "${f}"`);
      const reads: boolean[] = [];
      const cookies = keepsCookies ? jarOf(`${key} ${user}`)?.(n, cookiesOf) : undefined;
      const http = httpClient(node, user, port, { reads, send, ...(cookies && { cookies }) });
      try {
        const answer = hide(
          await operation.call(each === undefined ? { ...http } : { ...http, [each]: key }, ...reveal(args)),
        );
        const isRead = isModelFree(promises) && reads.length > 0 && reads.every(Boolean);
        return isRefusal(answer) ? answer : { answer: (answer ?? null) as Json, ...(isRead && { isRead }) };
      } catch (thrown) {
        if (thrown instanceof RefusedCall || (isLimited && thrown instanceof Throttled)) return hide(thrown.refusal);
        if (thrown instanceof Error && hide(thrown.message) !== thrown.message) thrown.message = hide(thrown.message);
        throw thrown;
      }
    },
  };
}
