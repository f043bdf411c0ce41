/**
 * A minimal RPC over HTTP between clients, nodes and the witness: the function's name is the path, and its arguments
 * are a JSON body.
 */

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { json, text } from 'node:stream/consumers';
import { Refused } from '../../definitions/refused.ts';

/** An import would also load Node's WebSocket client, which takes 0.1 s in every thread that loads a definition. */
const http = process.getBuiltinModule('node:http');

export const firstPort = 8080;
const refusedStatus = 503;

/** Serves these functions on `port`. Their errors are passed to the caller. */
export function offer(functions: object, port: number): void {
  const answer = async (request: IncomingMessage): Promise<unknown> => {
    const called = (functions as Readonly<Record<string, (...given: unknown[]) => unknown>>)[
      request.url?.slice(1) ?? ''
    ];
    if (called === undefined) throw new Error(`there is no ${request.url ?? ''}`);
    return called(...((await json(request)) as unknown[]));
  };
  http
    .createServer((request, response) => {
      answer(request).then(
        (value) => response.end(JSON.stringify(value ?? null)),
        (thrown: unknown) => response.writeHead(thrown instanceof Refused ? refusedStatus : 500).end(String(thrown)),
      );
    })
    .listen(port);
}

export interface Address {
  readonly host: string;
  readonly port: number;
  /** The call's timeout, in ms. */
  readonly timeout?: number;
}

export async function call<Answer = unknown>(
  address: Address,
  name: string,
  ...given: readonly unknown[]
): Promise<Answer> {
  // One connection per call: the server may close a kept-alive one just as the next call starts.
  const request = http
    .request({ ...address, method: 'POST', path: `/${name}`, agent: false })
    .end(JSON.stringify(given));
  request.on('timeout', () => request.destroy(new Error('no answer')));
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  request.on('error', () => undefined);
  if (response.statusCode === 200) return (await json(response)) as Answer;
  const why = await text(response);
  throw response.statusCode === refusedStatus ? new Refused(why) : new Error(why);
}

/** The witness is a host that no fault hits. It remembers what happened on nodes that were later killed or cut off. */
export const witness = { host: 'witness', port: firstPort } as const;
