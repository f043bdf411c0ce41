/** Which outcome `httpRequest` gives each thing that an HTTP server can do. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { isBug, reasonOf } from '../../src/cluster/servers/answers.ts';
import { httpRequest, Refused, type HttpRequestOptions } from '../../src/public/system.ts';

/** `requests` has the method, the content type and the body of each request that has arrived. */
async function serve(respond: RequestListener) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push(`${request.method} ${request.headers['content-type'] ?? '-'} ${body}`);
      respond(request, response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => {
    server.close();
    server.closeAllConnections();
  };
  onTestFinished(close);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, requests, close };
}

/** The outcome as Clew's clients would record it. */
const outcomeOf = (url: string, options?: HttpRequestOptions): Promise<string> =>
  httpRequest(url, options).then(
    (response) => `ok: ${response.status} ${response.text}`,
    (thrown: unknown) =>
      `${thrown instanceof Refused ? 'failed' : isBug(thrown) ? 'bug' : 'unknown'}: ${reasonOf(thrown)}`,
  );

it.each<[number, HttpRequestOptions, string]>([
  [201, {}, 'ok: 201 words'],
  [404, {}, 'unknown: 404 words'],
  [404, { expectedStatuses: [404] }, 'ok: 404 words'],
  [503, {}, 'unknown: 503 words'],
  [503, { refusedStatuses: [503] }, 'failed: 503 words'],
  [202, { refusedStatuses: [202] }, 'failed: 202 words'],
  [421, {}, 'unknown: 421 words'],
  [307, {}, 'unknown: 307 words'],
  [307, { expectedStatuses: [307] }, 'ok: 307 words'],
])('the status %i with %j is %s, after one request', async (status, options, outcome) => {
  const { url, requests } = await serve((_, response) => response.writeHead(status, { location: '/' }).end('words'));
  expect(await outcomeOf(url, { json: 1, ...options })).toBe(outcome);
  expect(requests).toHaveLength(1);
});

it.each<[HttpRequestOptions, string]>([
  [{}, 'GET - '],
  [{ json: { name: 'é' } }, 'POST application/json {"name":"é"}'],
  [{ json: null, method: 'DELETE' }, 'DELETE application/json null'],
  [{ json: 'x', headers: { 'Content-Type': 'text/json' } }, 'POST text/json "x"'],
  [{ body: 'x', method: 'PUT' }, 'PUT - x'],
])('%j sends %s', async (options, request) => {
  const { url, requests } = await serve((_, response) => response.end());
  await httpRequest(url, options);
  expect(requests).toEqual([request]);
});

it('a response has its headers, and JSON without rounded integers', async () => {
  const { url } = await serve((_, response) => response.setHeader('ETag', 'v1').end('[1,9007199254740993]'));
  const response = await httpRequest(url);
  expect([response.headers.get('etag'), response.json()]).toEqual(['v1', [1, '9007199254740993']]);
});

it('an empty body is not taken for null, since a server that was killed may leave one', async () => {
  const { url } = await serve(({ socket }) => socket.end('HTTP/1.0 200 OK\r\n\r\n'));
  const response = await httpRequest(url);
  expect(() => response.json()).toThrow(SyntaxError);
});

it('a refused connection is a failure, whose cause names the address', async () => {
  const { url, close } = await serve(() => undefined);
  close();
  expect(await outcomeOf(url, { json: 1 })).toBe(
    `failed: connection refused (connect ECONNREFUSED ${new URL(url).host})`,
  );
});

it('a connection that breaks with the same code after the request is unknown', async () => {
  const { url } = await serve(() => {
    const [socket] = Object.values(process.getBuiltinModule('node:http').globalAgent.sockets).flat();
    socket?.destroy(Object.assign(new Error('read ECONNREFUSED'), { code: 'ECONNREFUSED', syscall: 'read' }));
  });
  expect(await outcomeOf(url, { json: 1 })).toBe('unknown: read ECONNREFUSED');
});

it.each<[string, RequestListener, string]>([
  ['before the response', ({ socket }) => socket.destroy(), 'socket hang up'],
  ['within the body', ({ socket }) => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n12'), 'aborted'],
])('a connection that is lost %s is unknown, and the request is not repeated', async (_, respond, reason) => {
  const { url, requests } = await serve(respond);
  expect(await outcomeOf(url)).toBe(`unknown: ${reason}`);
  expect(requests).toHaveLength(1);
});

it.each<[string, RequestListener]>([
  ['response', () => undefined],
  ['end of the body', (_, response) => response.write('1')],
])('the timeout ends the wait for the %s', async (_, respond) => {
  const { url } = await serve(respond);
  expect(await outcomeOf(url, { timeoutS: 0.05 })).toBe('unknown: no response within 0.05 s');
});

it('a signal ends the request, and closes its connection', async () => {
  const controller = new AbortController();
  const closed = Promise.withResolvers<unknown>();
  const { url } = await serve(({ socket }) => {
    socket.on('close', closed.resolve);
    controller.abort();
  });
  expect(await outcomeOf(url, { signal: controller.signal })).toMatch(/^unknown: The operation was aborted/);
  await closed.promise;
});

it.each([
  [{ json: 1, body: '1' }, 'both "json" and "body"'],
  [{ body: { key: 1 } }, '"body" is'],
  [{ expectedStatuses: [409], refusedStatuses: [409] }, '409 in both'],
  [{ refusedStatus: [503] }, 'did you mean "refusedStatuses"'],
  [{ timeoutS: 0 }, 'a number above 0'],
])('the options %j are refused, and nothing is sent', async (options, message) => {
  const { url, requests } = await serve((_, response) => response.end());
  await expect(httpRequest(url, options as HttpRequestOptions)).rejects.toThrow(message);
  expect(requests).toEqual([]);
});
