/**
 * The port that debuggers get in place of the inspector's own, which would tell its secret path to any user of the
 * machine. This one serves only Clew's user. It needs a thread, since a breakpoint stops the main one.
 */

import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { workerData } from 'node:worker_threads';
import { joinStreams } from '../../cluster/local-ports.ts';
import { isFromOtherUser } from '../../core/other-users.ts';

export interface ThreadData {
  readonly port: number;
  /** The inspector's URL. */
  readonly address: string;
  /** Gets the port at which the thread listens, or -1. */
  readonly chosen: Int32Array;
}

const { port, address, chosen } = workerData as ThreadData;
const inspector = new URL(address);

/** What Node's inspector answers at `/json/list`. */
function targetsAt(host: string): object {
  const place = `${host}${inspector.pathname}`;
  const devtoolsFrontendUrl = `devtools://devtools/bundled/js_app.html?experiments=true&v8only=true&ws=${place}`;
  const id = inspector.pathname.slice(1);
  return [
    { id, type: 'node', title: 'clew', url: 'file://', devtoolsFrontendUrl, webSocketDebuggerUrl: `ws://${place}` },
  ];
}

const version = { Browser: `node.js/${process.version}`, 'Protocol-Version': '1.1' };

const server = createServer(({ url = '', headers: { host = '' } }, response) => {
  // A web site may make its own name resolve to this address.
  if (!/^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/.test(host)) return void response.writeHead(403).end();
  response.setHeader('Content-Type', 'application/json');
  response.end(JSON.stringify(url.startsWith('/json/version') ? version : targetsAt(host)));
});
server.on('connection', (socket: Socket) => isFromOtherUser(socket) && socket.destroy());
server.on('upgrade', ({ url, rawHeaders }, socket: Socket, head) => {
  const headers = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join('');
  const tunnel = connect({ host: inspector.hostname, port: Number(inspector.port), noDelay: true });
  tunnel.write(Buffer.concat([Buffer.from(`GET ${url} HTTP/1.1\r\n${headers}\r\n`), head]));
  joinStreams(socket, tunnel);
});

function report(value: number): void {
  Atomics.store(chosen, 0, value);
  Atomics.notify(chosen, 0);
}
server.on('error', () => report(-1));
server.listen(port, '127.0.0.1', () => report((server.address() as AddressInfo).port));
