/**
 * A register that the first node keeps. The others pass each call on to PRIMARY, and have a bug: without a connection, they
 * answer from a copy of their own. With LEASE, each also calls its API server, or the address in that variable.
 */

import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const { IS_FIRST, PRIMARY = '', PEER_PORT = '7000', LEASE, KUBERNETES_SERVICE_HOST = '' } = process.env;
/** It outlasts the container. Only the first node has one. */
const file = join(tmpdir(), 'data.json');
const data = new Map<string, unknown>(
  existsSync(file) && IS_FIRST === 'yes' ? (JSON.parse(readFileSync(file, 'utf8')) as []) : [],
);

function execute(body: string): string {
  const { key, value } = JSON.parse(body) as { readonly key: string; readonly value?: unknown };
  if (value !== undefined) data.set(key, value);
  if (value !== undefined && IS_FIRST === 'yes') {
    writeFileSync(`${file}.next`, JSON.stringify([...data]));
    renameSync(`${file}.next`, file);
  }
  return JSON.stringify(data.get(key) ?? null);
}

async function passOn(body: string): Promise<string> {
  const sent = request(`http://${PRIMARY}`, { method: 'POST', agent: false }).end(body);
  const isStuck = new Promise<null>((resolve) => {
    setTimeout(() => setImmediate(() => sent.socket?.connecting === true && resolve(null)), 150);
  });
  const responded = (await Promise.race([once(sent, 'response'), isStuck])) as [IncomingMessage] | null;
  if (responded !== null) return text(responded[0]);
  sent.destroy();
  return execute(body);
}

function serve(message: IncomingMessage, response: ServerResponse): void {
  text(message)
    .then((body) => (IS_FIRST === 'yes' ? execute(body) : passOn(body)))
    .then(
      (result) => response.end(result),
      () => response.destroy(),
    );
}

function renewLease(): void {
  const host = LEASE === 'default' ? KUBERNETES_SERVICE_HOST : (LEASE ?? '');
  const socket = connect({ host, port: 443, timeout: 400 }, () => socket.destroy());
  socket.on('error', () => undefined);
  socket.on('timeout', () => {
    process.stdout.write('lost the lease\n');
    socket.destroy();
  });
}

if (LEASE !== undefined) setInterval(renewLease, 200);
process.on('SIGTERM', () => process.exit());
createServer(serve).listen(Number(PEER_PORT));
createServer(serve).listen(8080, () => process.stdout.write('listening\n'));
