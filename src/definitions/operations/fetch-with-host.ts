/** `fetch` drops a `Host` header, which many frameworks check. A request that has one goes through `node:http`. */

import type { Agent, IncomingMessage } from 'node:http';

export type Fetch = (url: string | URL, init: RequestInit) => Promise<Response>;

/** As for `fetch`. Many servers close an idle connection after 5 s, and a request at that moment would be lost. */
const idleMs = 4000;

export function headersOf(message: IncomingMessage): Headers {
  const pairs = Object.entries(message.headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  );
  return new Headers(pairs);
}

async function responseOf(message: IncomingMessage): Promise<Response> {
  const body = Buffer.concat((await message.toArray()) as Buffer[]);
  const status = message.statusCode ?? 200;
  return new Response(body.length === 0 ? null : body, { status, headers: headersOf(message) });
}

/** A `fetch` for one client. With a `Host` header it follows no redirect. */
export function fetchWithHost(): Fetch {
  let agent: Agent | undefined;
  return async (url, init) => {
    if (!new Headers(init.headers).has('host')) return fetch(url, init);
    // Loaded here, since every definition imports this module.
    const http = process.getBuiltinModule('node:http');
    agent ??= new http.Agent({ keepAlive: true, timeout: idleMs });
    const request = new Request(url, init);
    const body = Buffer.from(await request.arrayBuffer());
    const headers = {
      accept: '*/*',
      ...Object.fromEntries(request.headers),
      ...(body.length > 0 && { 'content-length': body.length }),
    };
    const response = Promise.withResolvers<IncomingMessage>();
    http
      .request(url, { method: request.method, headers, agent }, response.resolve)
      .on('error', response.reject)
      .end(body);
    return response.promise.then(responseOf).catch((cause: unknown) => {
      throw new TypeError('fetch failed', { cause });
    });
  };
}
