/**
 * etcd's watches over gRPC. Its JSON gateway won't do, since it reads ahead of a slow consumer. As in etcd's own client,
 * which exists only for Go, all watches of a client share one stream.
 */

import { connect } from 'node:http2';
import type { Socket } from 'node:net';
import type { Root } from 'protobufjs';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { FeedClient } from '../../src/definitions/feed.ts';
import type { ServerNode } from '../../src/definitions/server.ts';

/** The fields that are needed here, with etcd's numbers. The revisions of a run fit into 32 bits. */
const schema = `syntax = "proto3";
  message Create { string key = 1; string end = 2; int32 start = 3; bool notify = 4; int32 id = 7; }
  message Progress {}
  message Request { Create create = 1; Progress progress = 3; }
  message Entry { string key = 1; int32 revision = 3; string value = 5; }
  message Event { bool isDelete = 1; Entry entry = 2; }
  message Header { int32 revision = 3; }
  message Response { Header header = 1; int32 id = 2; bool created = 3; bool canceled = 4; int32 compacted = 5; string reason = 6; repeated Event events = 11; }`;

type WatchRequest =
  | { readonly create: { id: number; key: string; end: string; start: number; notify: boolean } }
  | { readonly progress: object };

interface WatchResponse {
  readonly header: { readonly revision: number };
  readonly id: number;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compacted: number;
  readonly reason: string;
  readonly events: readonly {
    readonly isDelete: boolean;
    readonly entry: { readonly key: string; readonly revision: number; readonly value: string };
  }[];
}

/** The id of a requested marker, which is for all watches whose creation has been confirmed. */
const allWatches = -1;
/** A gRPC message begins with a flag and its length. */
const headerBytes = 5;

/** It reads from the connection only when a watch asks for more. */
function openStream(address: string, types: Root) {
  const session = connect(`http://${address}`).on('error', () => undefined);
  // A machine that loses power closes no connection.
  session.on('connect', (_session, socket: Socket) => socket.setKeepAlive(true, 1000));
  const headers = {
    ':method': 'POST',
    ':path': '/etcdserverpb.Watch/Watch',
    'content-type': 'application/grpc',
    te: 'trailers',
  };
  const stream = session.request(headers).on('error', () => undefined);
  // gRPC ends a stream with its error in the trailers, or in the headers if it has sent no message.
  let endReason = 'the server has closed the stream';
  for (const event of ['response', 'trailers'])
    stream.on(event, ({ 'grpc-message': message = '' }: Readonly<Record<string, string>>) => {
      if (message !== '') endReason += `: ${message}`;
    });
  const unconfirmed: number[] = [];
  const chunks = (stream as AsyncIterable<Buffer>)[Symbol.asyncIterator]();
  const queues = new Map<number, WatchResponse[]>();
  let buffered = Buffer.alloc(0);
  let reading: Promise<void> | null = null;
  async function read(): Promise<void> {
    const chunk = await chunks.next();
    if (chunk.done === true) throw new Error(endReason);
    buffered = Buffer.concat([buffered, chunk.value]);
    while (buffered.length >= headerBytes && buffered.length >= headerBytes + buffered.readUInt32BE(1)) {
      const end = headerBytes + buffered.readUInt32BE(1);
      const response = types
        .lookupType('Response')
        .decode(buffered.subarray(headerBytes, end)) as unknown as WatchResponse;
      buffered = buffered.subarray(end);
      // etcd confirms watches in order, and the response for one that it rejects lacks its id.
      if (response.created) queues.set(unconfirmed.shift() ?? response.id, response.canceled ? [response] : []);
      else if (response.id === allWatches) for (const queue of queues.values()) queue.push(response);
      else queues.get(response.id)?.push(response);
    }
    reading = null;
  }
  return {
    send(request: WatchRequest): void {
      if ('create' in request) unconfirmed.push(request.create.id);
      const body = types.lookupType('Request').encode(request).finish();
      const frame = Buffer.concat([Buffer.alloc(headerBytes), body]);
      frame.writeUInt32BE(body.length, 1);
      if (stream.writable) stream.write(frame);
    },
    async next(id: number): Promise<WatchResponse> {
      for (;;) {
        const response = queues.get(id)?.shift();
        if (response !== undefined) return response;
        await (reading ??= read());
      }
    },
    close: () => session.destroy(),
  };
}

let parsed: Root | undefined;

export async function watchClient(
  { host }: Pick<ServerNode, 'host'>,
  port = 2379,
): Promise<Pick<FeedClient<number>, 'watch' | 'requestMarker' | 'close'>> {
  requirePeers('the system etcd-feed');
  const types = (parsed ??= (await import('protobufjs')).default.parse(schema).root);
  let stream: ReturnType<typeof openStream> | undefined;
  let watches = 0;
  return {
    async *watch({ after, prefix, markers }) {
      const id = ++watches;
      stream ??= openStream(`${host}:${port}`, types);
      stream.send({ create: { id, key: prefix || 'a', end: `${prefix}~`, start: (after ?? 0) + 1, notify: markers } });
      for (;;) {
        const { header, events, compacted, canceled, reason } = await stream.next(id);
        if (compacted > 0) {
          yield { compacted: compacted - 1 };
          return;
        }
        if (canceled) throw new Error(`etcd has cancelled the watch: ${reason || 'it gave no reason'}`);
        const changes = events.map(
          ({ isDelete, entry }) => [entry.revision, entry.key, isDelete ? null : Number(entry.value)] as const,
        );
        yield changes.length > 0 ? { changes } : { upTo: header.revision };
      }
    },
    requestMarker: () => stream?.send({ progress: {} }),
    close: () => stream?.close(),
  };
}
