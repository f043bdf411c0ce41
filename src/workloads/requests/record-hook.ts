/** Records the requests that the HTTP servers of a Node.js process get. */

import type * as Fs from 'node:fs';
import type * as Http from 'node:http';

/** A line of the file that the hook appends to. Bodies are in base64. */
export interface RecordedLine {
  readonly startMs: number;
  readonly method: string;
  readonly url: string;
  /** Names and values in turn. */
  readonly headers: readonly string[];
  readonly body: string;
  /** The status line and the headers of the response, as they were sent. */
  readonly head: string;
  readonly response: string;
}

/**
 * Wraps the `emit` of a server or of a prototype. With `responses`, the prototype of responses, it also records the
 * requests that Fastify and hapi inject without a server. The source of this function is preloaded into the project's processes,
 * whose Node.js may be old, so it uses nothing but its arguments.
 */
export function recordRequests(
  server: Pick<Http.Server, 'emit'>,
  fs: typeof Fs,
  file: string,
  responses?: object,
): void {
  type Method = (this: unknown, ...given: unknown[]) => unknown;
  const wrap = (
    owner: object,
    name: string,
    before: (given: unknown[], self: unknown) => void,
    after?: (self: unknown) => void,
  ): void => {
    const original = Reflect.get(owner, name) as Method;
    Reflect.set(owner, name, function (this: unknown, ...given: unknown[]) {
      before(given, this);
      const result = original.apply(this, given);
      if (after) after(this);
      return result;
    });
  };
  const into = (chunks: Buffer[]) => (given: unknown[]) => {
    const [chunk, encoding] = given;
    if (typeof chunk === 'string')
      chunks.push(Buffer.from(chunk, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8'));
    else if (ArrayBuffer.isView(chunk)) chunks.push(Buffer.from(chunk as Uint8Array));
  };
  /** Returns the chunks of both bodies, and a function that writes the line. */
  const begin = (request: Http.IncomingMessage, response: Http.ServerResponse, headers: readonly string[]) => {
    const [received, sent]: [Buffer[], Buffer[]] = [[], []];
    // Routers change the URL while they work.
    const start = {
      startMs: Date.now(),
      method: request.method,
      url: `http://${request.headers.host ?? 'localhost'}${request.url ?? ''}`,
    };
    let isWritten = false;
    const write = (): void => {
      if (isWritten) return;
      isWritten = true;
      const bodies = {
        body: Buffer.concat(received).toString('base64'),
        response: Buffer.concat(sent).toString('base64'),
      };
      const line = { ...start, ...bodies, headers, head: String(Reflect.get(response, '_header')) };
      // A server that outlives the command must not fail because the file is gone.
      if (fs.existsSync(file)) fs.appendFileSync(file, `${JSON.stringify(line)}\n`);
    };
    return { received, sent, write };
  };
  wrap(server, 'emit', (given) => {
    if (given[0] !== 'request') return;
    const [request, response] = given.slice(1) as [Http.IncomingMessage, Http.ServerResponse];
    const { received, sent, write } = begin(request, response, request.rawHeaders);
    // Node's HTTP parser pushes each chunk, so this records the body without consuming the stream.
    wrap(request, 'push', into(received));
    wrap(response, 'write', into(sent));
    wrap(response, 'end', into(sent), write);
  });
  if (responses === undefined) return;
  const injected = new WeakMap<object, ReturnType<typeof begin>>();
  const onData = (given: unknown[], self: unknown): void => {
    const response = self as Http.ServerResponse;
    const request = response.req as
      | (Http.IncomingMessage & Record<string, { payload?: unknown } | undefined>)
      | undefined;
    const made = request && (request['_lightMyRequest'] ?? request['_shot']);
    if (request === undefined || made === undefined) return;
    let recorded = injected.get(response);
    if (recorded === undefined) {
      recorded = begin(request, response, Object.entries(request.headers).flat().map(String));
      into(recorded.received)([made.payload]);
      injected.set(response, recorded);
    }
    into(recorded.sent)(given);
  };
  wrap(responses, 'write', onData);
  wrap(responses, 'end', onData, (self) => injected.get(self as object)?.write());
}
