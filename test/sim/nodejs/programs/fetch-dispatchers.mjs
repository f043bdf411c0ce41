// `fetch` sends through a program's own dispatcher, and takes a request as its options.
import { once } from 'node:events';
import http from 'node:http';

const server = http.createServer((request, response) => response.end(request.headers['user-agent']));
await once(server.listen(0, '127.0.0.1'), 'listening');
const url = `http://127.0.0.1:${server.address().port}/`;
console.log(await (await fetch(url, new Request(url, { method: 'POST' }))).text());
server.close().closeAllConnections();

const dispatcher = {
  dispatch({ path, headers }, handler) {
    const controller = { abort: () => undefined, rawHeaders: [Buffer.from('X-Path'), Buffer.from(path)] };
    handler.onRequestStart(controller);
    if (path === '/broken') return handler.onResponseError(controller, new Error('no route'));
    handler.onResponseStart(controller, 201, { 'x-path': path }, 'Created');
    handler.onResponseData(controller, Buffer.from(JSON.stringify({ ...headers, 'sec-fetch-mode': undefined })));
    return handler.onResponseEnd(controller, {});
  },
};
const show = async (response) => console.log(response.status, [...response.headers], await response.text());
await show(await fetch('http://a.invalid/option', { dispatcher }));
await show(await fetch(new Request('http://a.invalid/request', { dispatcher })));
await fetch('http://a.invalid/broken', { dispatcher }).catch(({ message, cause }) =>
  console.log(message, cause.message),
);
await show(await fetch('https://a.invalid/secure', { dispatcher }));
// A dispatcher of undici 6 calls methods that the handler no longer has.
const older = { dispatch: (_request, handler) => handler.onConnect(() => undefined) };
await fetch('http://a.invalid/older', { dispatcher: older }).catch(({ cause }) => console.log(cause.message));
globalThis[Symbol.for('undici.globalDispatcher.2')] = dispatcher;
await show(await fetch('http://a.invalid/global'));
