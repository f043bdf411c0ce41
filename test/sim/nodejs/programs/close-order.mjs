// The event loop runs immediates before the callbacks of closed sockets, except those that an immediate has set.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const server = createServer((socket) => socket.on('data', () => socket.resetAndDestroy())).listen(0, '127.0.0.1');
await once(server, 'listening');

const fail = (socket) => socket.destroy(new Error('failed'));
const causes = {
  reset: (socket) => socket.write('x'),
  timer: (socket) => setTimeout(fail, 1, socket),
  immediate: (socket) => setImmediate(fail, socket),
};
for (const [name, cause] of Object.entries(causes)) {
  const socket = connect(server.address().port, '127.0.0.1');
  await once(socket, 'connect');
  const order = [];
  socket.on('close', () => order.push('close'));
  cause(socket);
  await once(socket, 'error');
  for (const step of ['first', 'second', 'third']) {
    await new Promise((resolve) => setImmediate(resolve));
    order.push(step);
  }
  console.log(name, order.join());
}
server.close();
