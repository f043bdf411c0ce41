/** `client.ts` as a client program. */

import { createInterface } from 'node:readline';
import type { FeedClient, FeedUpdate, FeedWatch } from '../../../src/definitions/feed.ts';
import type { ServerNode } from '../../../src/definitions/server.ts';
import { client } from './client.ts';

type Request = { id: number; client: number } & (
  | { f: 'open'; value: ServerNode }
  | { f: 'change'; value: FeedUpdate }
  | { f: 'read'; key: string }
  | { f: 'watch'; value: Omit<FeedWatch<number>, 'signal'> & { stream: number } }
  | { f: 'nextMessage'; value: number }
  | { f: 'close' }
);

const clients = new Map<
  number,
  FeedClient<number> & { stop: AbortController; streams: AsyncIterator<unknown, unknown>[] }
>();

async function serve(request: Request): Promise<unknown> {
  if (request.f === 'open')
    clients.set(request.client, { ...client(request.value), stop: new AbortController(), streams: [] });
  const own = clients.get(request.client);
  if (own === undefined) throw new Error('no such client');
  if (request.f === 'change') return own.change(request.value);
  if (request.f === 'read') return own.read(request.key);
  if (request.f === 'nextMessage') return (await own.streams[request.value]?.next())?.value;
  if (request.f === 'watch')
    own.streams[request.value.stream] = own
      .watch({ ...request.value, signal: own.stop.signal })
      [Symbol.asyncIterator]();
  if (request.f === 'close') own.stop.abort();
  return null;
}

const send = (message: object): boolean => process.stdout.write(`${JSON.stringify(message)}\n`);
send({ methods: ['change', 'read', 'watch', 'nextMessage'] });
createInterface(process.stdin).on('line', (line) => {
  const request = JSON.parse(line) as Request;
  serve(request).then(
    (value = null) => send({ id: request.id, type: 'ok', value }),
    (error: unknown) => send({ id: request.id, type: 'info', error: String(error) }),
  );
});
