/**
 * Clients of servers whose addresses are not routable from here: all connections are relayed through the control
 * process.
 */

import { fork } from 'node:child_process';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { TcpAddress } from '../../src/cluster/local-ports.ts';
import { offerDetours } from '../../src/cluster/servers/detour.ts';

const program = `
import { connect, Socket } from 'node:net';
import { once } from 'node:events';
import { takeDetours } from ${JSON.stringify(resolve(import.meta.dirname, '../../src/cluster/servers/detour.ts'))};
import { httpRequest } from ${JSON.stringify(resolve(import.meta.dirname, '../../src/definitions/operations/http-request.ts'))};
takeDetours('10.87.3.');
const request = 'GET / HTTP/1.0\\r\\n\\r\\n';
const answer = async (socket) => {
  socket.write(request);
  await once(socket, 'data');
  socket.destroy();
  return socket.remoteAddress;
};
const errorOf = async (socket) => (await once(socket, 'error'))[0].code;
process.send({ said: [
  await (await fetch('http://10.87.3.2:8080')).text(),
  await answer(connect({ host: '10.87.3.2', port: 8080 })),
  await answer(new Socket().connect(8080, '10.87.3.2')),
  await errorOf(connect(1, '10.87.3.2')),
  (await httpRequest('http://10.87.3.2:8080')).text,
  await httpRequest('http://10.87.3.2:1').catch(({ name }) => name),
] });
`;

it('clients reach nodes at their own addresses, and get an error where nothing listens', async () => {
  const server: Server = createServer((_request, response) => response.end('served')).listen(0, '127.0.0.1');
  const reach = ({ port }: TcpAddress): Promise<TcpAddress> =>
    port === 8080
      ? Promise.resolve({ host: '127.0.0.1', port: (server.address() as AddressInfo).port })
      : Promise.reject(new Error('refused'));
  const clients = fork('-', [], { execArgv: ['--input-type=module', '--eval', program] });
  offerDetours(clients, { reach });
  const said = await new Promise((hear) =>
    clients.on('message', (message: object) => 'said' in message && hear(message.said)),
  );
  clients.kill();
  server.close();
  expect(said).toEqual(['served', '10.87.3.2', '10.87.3.2', 'ECONNREFUSED', 'served', 'Refused']);
});
