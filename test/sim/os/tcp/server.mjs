// Treats each connection as MANNER says.
import { fsyncSync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';

const manner = process.env.MANNER;
const die = () => setTimeout(() => process.kill(process.pid, 'SIGKILL'), 200);
const manners = {
  'dies with data unread': () => die(),
  'dies when it has read all': (socket) => (socket.resume(), die()),
  'resets the connection': (socket) => socket.resume().once('data', () => socket.resetAndDestroy()),
  'closes without reading': (socket) => setTimeout(() => socket.destroy(), 200),
  'answers after the end': (socket) => socket.resume().on('end', () => socket.end('late')),
  'reads slowly': (socket) => setTimeout(() => socket.resume(), 500),
  'keeps quiet': (socket) => socket.resume(),
  'reads nothing': () => undefined,
  'syncs first': (socket) =>
    socket.resume().on('data', (chunk) => {
      const log = openSync('log', 'a');
      writeSync(log, chunk);
      fsyncSync(log);
      socket.write(chunk);
    }),
  'responds and resets': (socket) =>
    socket.resume().on('data', (chunk) => (socket.write(chunk), socket.resetAndDestroy())),
  'syncs, responds and resets': (socket) => manners['syncs first'](socket).on('data', () => socket.resetAndDestroy()),
  'syncs, responds and closes': (socket) => manners['syncs first'](socket).on('data', () => socket.destroy()),
  echoes: (socket) => socket.pipe(socket),
};
createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
  socket.on('error', ({ code }) => process.env.PRINTS_ERRORS && console.log('server', code));
  manners[manner](socket);
}).listen(Number(process.env.PORT), '0.0.0.0');
