/** The thread that `connection.ts` starts. It accepts one debugger, and frames the packets of GDB's remote protocol. */

import { createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { isFromOtherUser } from '../../../core/other-users.ts';
import type { ThreadData } from './connection.ts';

const { port, packets, received } = workerData as ThreadData;
/** A packet, or the byte of an interrupt. TCP loses nothing, so checksums and acknowledgements are skipped. */
const frame = /^[^$\u0003]*(?:\$([^#]*)#..|(\u0003))/;
/** Far more than the size that the server announces. */
const pendingMax = 2 ** 20;
let peer: Socket | undefined;

function deliver(packet: string | null): void {
  packets.postMessage(packet);
  Atomics.add(received, 0, 1);
  Atomics.notify(received, 0);
}

function serve(socket: Socket): void {
  let pending = '';
  let acknowledges = true;
  socket.setEncoding('latin1');
  socket.on('data', (text: string) => {
    pending += text;
    for (let match; (match = frame.exec(pending)) !== null; pending = pending.slice(match[0].length)) {
      const [, packet, interrupt = ''] = match;
      if (packet !== undefined && acknowledges) socket.write('+');
      if (packet === 'QStartNoAckMode') acknowledges = false;
      deliver(packet ?? interrupt);
    }
    if (pending.length > pendingMax) socket.destroy();
  });
  socket.on('error', () => undefined).on('close', () => deliver(null));
}

const server = createServer({ noDelay: true }, (socket) => {
  if (isFromOtherUser(socket)) return void socket.destroy();
  server.close();
  peer = socket;
  serve(socket);
  parentPort?.postMessage('accepted');
});
server.maxConnections = 1;
server.listen(port, '127.0.0.1', () => parentPort?.postMessage((server.address() as AddressInfo).port));

packets.on('message', (packet: string | null) => {
  if (packet === null) {
    server.close();
    peer?.end();
    packets.close();
    return;
  }
  const checksum = Buffer.from(packet, 'latin1').reduce((sum, byte) => (sum + byte) % 256, 0);
  peer?.write(`$${packet}#${checksum.toString(16).padStart(2, '0')}`, 'latin1');
});
