/**
 * The far end of the relay, in a container on the nodes' network. It serves HTTP/2 CONNECT over stdin and stdout, and
 * exits when they close.
 */

import { performServerHandshake } from 'node:http2';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { duplexOf } from '../../core/duplex-of.ts';

export function runRelay(): void {
  const session = performServerHandshake(duplexOf(process.stdin, process.stdout));
  for (const end of ['close', 'error']) session.on(end, () => process.exit());
  session.on('stream', (stream, { ':authority': to = '' }) => {
    const { hostname: host, port } = new URL(`tcp://${to}`);
    const socket = connect({ host, port: Number(port), noDelay: true, allowHalfOpen: true });
    socket.once('connect', () => {
      stream.respond({ ':status': 200 });
    });
    // An error on either side closes both.
    pipeline(stream, socket, stream, () => undefined);
  });
}
