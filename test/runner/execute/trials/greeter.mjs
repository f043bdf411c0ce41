/**
 * A service that has a needed server put words in capitals, over one connection with a handshake. `greeter.mjs server`
 * is that server. Otherwise the argument names a bug in how the service handles a broken connection, or is `none`.
 */

import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

const [variant] = process.argv.slice(2);

function runServer() {
  let isLoaded = false;
  createServer((socket) => {
    createInterface(socket)
      .on('error', () => undefined)
      .on('line', (line) => {
        isLoaded ||= line === 'hello, and load';
        socket.write(`${line.startsWith('shout') && !isLoaded ? 'not loaded' : line.toUpperCase()}\n`);
      });
  }).listen(7000);
}

function runService() {
  let [socket, isReady, wasReady, buffer] = [null, false, false, ''];
  const waiting = [];
  const ask = (line) => new Promise((resolve) => waiting.push(resolve) && socket.write(`${line}\n`));
  const onClose = () => {
    if (variant === 'gives up in the handshake' && wasReady && !isReady) return;
    isReady = false;
    if (variant !== 'keeps half a reply') buffer = '';
    for (const resolve of waiting.splice(0)) if (variant !== 'forgets calls') resolve(null);
    setTimeout(open, 200);
  };
  function open() {
    socket = connect(7000, 'capitals')
      .on('error', () => undefined)
      .on('close', onClose);
    socket.on('data', (chunk) => {
      const lines = (buffer + chunk).split('\n');
      buffer = lines.pop();
      for (const line of lines) waiting.shift()?.(line);
    });
    void ask(variant === 'loads only once' && wasReady ? 'hello' : 'hello, and load').then((reply) => {
      isReady = reply?.startsWith('HELLO') ?? false;
      wasReady ||= isReady;
    });
  }
  open();
  createHttpServer(async (request, response) => {
    const reply = isReady ? await ask(request.url.slice(1)) : null;
    const status = reply === null ? 503 : reply === 'not loaded' ? 500 : 200;
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(reply));
  }).listen(8080);
}

if (variant === 'server') runServer();
else runService();
