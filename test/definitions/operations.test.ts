/** How the client of a service with `operations` interprets HTTP responses. */

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { isBug } from '../../src/cluster/servers/answers.ts';
import { callingClient, httpClient } from '../../src/definitions/operations/client.ts';
import type { AnyPromises } from '../../src/definitions/operations/promises.ts';

const errorPage =
  '<!DOCTYPE html>\n<html>\n<head><title>Error</title></head>\n<body>\n' +
  '<pre>Error: no &quot;id&quot;<br> &nbsp; &nbsp;at f (/app/a.js:1:2)</pre>\n</body>\n</html>\n';

let server: Server;
beforeAll(async () => {
  server = createServer((request, response) => {
    if (request.url === '/limited') return void response.writeHead(429).end('slow down');
    if (request.url === '/login') return void response.writeHead(302, { location: '/', 'set-cookie': 'id=7' }).end();
    if (request.url === '/page') return void response.writeHead(500).end(errorPage);
    response.statusCode = request.url === '/taken' ? 409 : 200;
    response.end(JSON.stringify({ booking: { id: 7 } }));
  });
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
});
afterAll(() => void server.close());

const promises = {
  operations: {
    book: {
      async call({ post }, path) {
        const { booking } = (await post(String(path))) as { readonly booking: { readonly id: number } };
        return booking.id;
      },
    },
  },
  promise: Object,
} satisfies AnyPromises;

it('a call may return part of a response, and ends at a refusal', async () => {
  const node = { name: 'n1', host: '127.0.0.1' } as never;
  const client = callingClient(promises, node, (server.address() as AddressInfo).port);
  const book = (path: string) => client.call('', { f: 'book', args: [path], user: 'anna' });
  expect(await book('/')).toEqual({ answer: 7 });
  expect(await book('/taken')).toEqual({ refused: 409, why: '{"booking":{"id":7}}' });
});

const local = { name: 'n1', host: '127.0.0.1' } as never;
const port = (): number => (server.address() as AddressInfo).port;

it('a 429 is a refusal where the class models it, and otherwise the operation did not happen', async () => {
  const client = callingClient(promises, local, port());
  const call = { f: 'book', args: ['/limited'], user: 'anna' };
  expect(await client.call('', { ...call, isLimited: true })).toEqual({ refused: 429, why: 'slow down' });
  await expect(client.call('', call)).rejects.toMatchObject({ isRefused: true, message: '429 slow down' });
});

it('"full" gives the status and headers, also of a redirect', async () => {
  const response = (await httpClient(local, 'anna', port()).post('/login', {}, { full: true })) as Response;
  expect([response.status, response.headers.getSetCookie(), response.body]).toEqual([302, ['id=7'], null]);
});

it('only the message of an HTML error page is quoted', async () => {
  await expect(httpClient(local, 'anna', port()).post('/page')).rejects.toThrow(/^500 Error: no "id"$/);
});

it('a port that fetch refuses is an error of the definition, and no refusal of the service', async () => {
  const stub = vi
    .spyOn(globalThis, 'fetch')
    .mockRejectedValue(new TypeError('fetch failed', { cause: new Error('bad port') }));
  const thrown: unknown = await httpClient(local, 'anna', 6000)
    .get('/')
    .catch((error: unknown) => error);
  stub.mockRestore();
  expect(isBug(thrown)).toBe(true);
  expect(String(thrown)).toContain('fetch refuses to use port 6000');
});
