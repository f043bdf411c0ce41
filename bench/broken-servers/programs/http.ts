/** What all the programs share: their arguments, and calls with JSON bodies over HTTP. */

import { createServer, request } from 'node:http';
import { json } from 'node:stream/consumers';

export const port = 8080;

/** The argument of a program, which its definition passes as JSON. */
export interface Configuration {
  readonly hasBug: boolean;
  readonly directory: string;
  /** The place of this node in `hosts`. */
  readonly index: number;
  readonly hosts: readonly string[];
}

export const configuration = () => JSON.parse(process.argv[2] ?? '') as Configuration;

/** A handler throws this if it has changed nothing. The response then has `refusedStatus`. */
export class Refusal extends Error {}
export const refusedStatus = 421;

/** Serves each handler at the path of its name. */
export function serve(handlers: Record<string, (body: never) => unknown>): void {
  const server = createServer((incoming, response) => {
    const handle = async () => {
      const handler = handlers[incoming.url?.slice(1) ?? ''];
      if (handler === undefined) throw new Refusal('no such path');
      return handler((await json(incoming)) as never);
    };
    handle().then(
      (result) => response.end(JSON.stringify(result ?? null)),
      (error: unknown) => response.writeHead(error instanceof Refusal ? refusedStatus : 500).end(String(error)),
    );
  });
  // Closing an idle connection could race with a client's next request.
  server.keepAliveTimeout = 0;
  server.listen(port);
}

/** Calls another node once. After an error, the outcome is unknown. */
export function call<Result>(host: string, path: string, body: object, timeoutMs = 500): Promise<Result> {
  return new Promise((resolve, reject) => {
    const options = { host, port, path: `/${path}`, method: 'POST', signal: AbortSignal.timeout(timeoutMs) };
    const outgoing = request(options, (response) => {
      if (response.statusCode === 200) {
        resolve(json(response) as Promise<Result>);
        return;
      }
      response.resume();
      reject(new Error(`${host} responded with ${response.statusCode}`));
    });
    outgoing.on('error', reject).end(JSON.stringify(body));
  });
}

/** Returns a function that runs the tasks that it gets one after the other. */
export function oneAtATime(): <Result>(task: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    last = result.catch(() => undefined);
    return result;
  };
}
