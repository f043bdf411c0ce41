/** How the client of etcd's watches reports their ends, against a server that only ends them. */

import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { watchClient } from '../../systems/servers/etcd-watch.ts';

// Fields of a WatchResponse, as protobuf encodes them.
const [ownId, noId] = [
  [0x10, 1],
  [0x10, ...Buffer.alloc(9, 0xff), 1],
];
const created = [0x18, 1];
const cancelled = [0x20, 1, 0x32, 6, ...Buffer.from('denied')];

const sending =
  (...responses: readonly (readonly number[])[]) =>
  (stream: ServerHttp2Stream): void => {
    stream.respond();
    for (const body of responses) stream.write(Buffer.from([0, 0, 0, 0, body.length, ...body]));
  };

it.each([
  ['is cancelled', sending([...ownId, ...created], [...ownId, ...cancelled])],
  ['is rejected', sending([...noId, ...created, ...cancelled])],
  [
    'loses its gRPC stream',
    (stream: ServerHttp2Stream) => stream.respond({ 'grpc-message': 'denied' }, { endStream: true }),
  ],
])('a watch that %s throws the reason', async (_how, respond) => {
  const server = createServer().on('stream', (stream: ServerHttp2Stream) =>
    respond(stream.on('error', () => undefined)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = await watchClient({ host: '127.0.0.1' }, (server.address() as AddressInfo).port);
  onTestFinished(() => {
    client.close?.();
    server.close();
  });
  const messages = client.watch({ after: null, prefix: '', markers: false, signal: new AbortController().signal });
  await expect(messages[Symbol.asyncIterator]().next()).rejects.toThrow(': denied');
});
