/** Operations from recordings and OpenAPI documents: which requests they send, and what refers to what. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { sampleOf, variants } from '../../../src/workloads/requests/samples.ts';
import { withAnswers } from '../../../src/workloads/service/earlier-answers.ts';
import { drawArguments } from '../../../src/workloads/service/random-calls.ts';
import { fromHar } from '../../../src/workloads/requests/from-har.ts';
import { fromOpenApi } from '../../../src/workloads/requests/from-openapi.ts';
import type { AnyOperation, AnyPromises, RequestOptions } from '../../../src/definitions/operations/promises.ts';
import { secretsOf } from '../../../src/definitions/operations/secrets.ts';

const folder = mkdtempSync(join(tmpdir(), 'clew-requests-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function written(name: string, value: unknown): string {
  writeFileSync(join(folder, name), typeof value === 'string' ? value : JSON.stringify(value));
  return join(folder, name);
}

/** Calls the operations in their order, gives them `responses`, and returns the requests. */
async function requestsOf(
  all: object,
  responses: readonly (readonly [body: Json, headers?: Record<string, string>])[],
) {
  const sent: { path: string; body: unknown; headers: RequestOptions['headers']; isRead?: true }[] = [];
  const results = new Map<string, unknown>();
  const withBody = (path: string, body: unknown, { headers, readOnly }: RequestOptions) => {
    const [answer = null, received] =
      responses[sent.push({ path, body, headers, ...(readOnly === true && { isRead: true }) }) - 1] ?? [];
    return Promise.resolve({ status: 200, headers: new Headers(received), body: answer });
  };
  const without = (path: string, options: RequestOptions) => withBody(path, undefined, options);
  for (const [name, operation] of Object.entries(all as Record<string, AnyOperation>)) {
    const { resolved } = withAnswers(drawArguments(operation, 1, 1), ({ $resultOf }) => ({
      answer: results.get($resultOf),
    }));
    results.set(
      name,
      await operation.call({ get: without, del: without, post: withBody } as never, ...(resolved as unknown[])),
    );
  }
  return sent;
}

const pairs = (fields: object = {}) =>
  Object.entries(fields).map(([name, value]) => ({ name, value: value as string }));
const entry = (line: string, { sent, body, status = 200, received, text = '' }: Record<string, unknown>) => ({
  request: {
    method: line.split(' ')[0],
    url: new URL(line.split(' ')[1] ?? '', 'http://localhost:3000').href,
    headers: pairs(sent as object),
    postData: typeof body === 'object' ? body : { text: body },
  },
  response: {
    status,
    headers: pairs(received as object),
    content: { text: typeof text === 'string' ? text : JSON.stringify(text) },
  },
});
const har = (...entries: readonly object[]): string => written('test.har', { log: { entries } });

it('an id that only the links of a page have becomes a reference', async () => {
  const [old, made] = ['a', 'b'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`);
  const page = (id = '', note = 7) => `<a href="/notes/${note}">7</a><button hx-vals='{"id":"${id}"}'>`;
  const operations = fromHar(
    har(entry('GET /', { text: page(old) }), entry(`DELETE /links/${old}`, {}), entry('DELETE /notes/7', {})),
  );
  expect(Object.keys(operations)).toEqual(['GET /', 'DELETE /links/:id', 'DELETE /notes/:id']);
  const sent = await requestsOf(operations, [[page(made, 12)]]);
  expect(sent.map(({ path }) => path)).toEqual(['/', `/links/${made}`, '/notes/12']);
});

it('ids, tokens, cookies and CSRF tokens of a recording become references', async () => {
  const form = { cookie: 'sid=old-session; theme=dark', 'content-type': 'application/x-www-form-urlencoded' };
  const operations = fromHar(
    har(
      entry('GET /login', {
        text: '<input type="hidden" name="_csrf" value="oldcsrf">',
        received: { 'set-cookie': 'sid=old-session; HttpOnly' },
      }),
      entry('GET /logo.png', {}),
      entry('POST https://stats.example.com/hits', {}),
      entry('POST /login', {
        sent: form,
        body: '_csrf=oldcsrf&name=anna',
        text: { token: 'old-token-1', user: { id: 1 } },
      }),
      entry('POST /carts', { sent: { authorization: 'Bearer old-token-1' }, text: { id: 1 } }),
      entry('POST /carts', { status: 500 }),
      entry('POST /carts/1/items', { body: '{"userId":1,"count":1}' }),
    ),
  );
  expect(Object.keys(operations)).toEqual(['GET /login', 'POST /login', 'POST /carts', 'POST /carts/:id/items']);
  const page = ['<input value="newcsrf" name="_csrf">', { 'set-cookie': 'sid=new-session' }] as const;
  expect(await requestsOf(operations, [page, [{ token: 'new-token', user: { id: 7 } }], [{ id: 9 }]])).toMatchObject([
    { path: '/login' },
    { body: '_csrf=newcsrf&name=anna', headers: { cookie: 'sid=new-session; theme=dark' } },
    { headers: { authorization: 'Bearer new-token' } },
    { path: '/carts/9/items', body: '{"userId":7,"count":1}' },
  ]);
});

it('secrets are hidden in every encoding, also when they are cut off, and revealed for the service', () => {
  const basic = `Basic ${Buffer.from('anna:basic-pass').toString('base64')}`;
  const operations = fromHar(
    har(
      entry('POST /users?api_key=k3y-in-query', {
        sent: { authorization: basic },
        body: '{"password":"p&ss \\"word\\"","author":"anna"}',
      }),
    ),
  );
  const { hide, reveal } = secretsOf({ operations } as unknown as AnyPromises);
  const text = `anna k3y-in-query basic-pass ${basic} p%26ss%20%22word%22 "p&ss \\"word\\""`;
  expect(hide(text).replaceAll(/ \d+\]/g, ']')).toBe('anna [secret] [secret] Basic [secret] [secret] "[secret]"');
  expect(reveal(hide({ text }))).toEqual({ text });
  expect(hide('key=k3y-in-q…')).toBe('key=[secret]…');
});

it.each([
  ['POST /a', { body: JSON.stringify({ query: 'mutation { signIn(password: "hush") }' }) }, 'hush'],
  ['POST /a', { body: '<user><ns:password kind="plain">hush</ns:password></user>' }, 'hush'],
  ['POST /a', { body: { mimeType: 'application/x-www-form-urlencoded', text: 'me%5Bpass%5D=hush' } }, 'hush'],
  ['POST /a', { body: '{"credentials":{"value":"hush"}}' }, 'hush'],
  ['POST /a', { body: '{"source":"mysql://me:hush@db/shop"}' }, 'hush'],
  ['POST /a', { body: '{"pin":804417}' }, 804_417],
  ['GET /a?code=7hQ.x2-Lm90pRs', {}, '7hQ.x2-Lm90pRs'],
  ['GET /a', { sent: { referer: 'http://localhost:3000/b?token=hush' } }, 'hush'],
  ['GET /a', { received: { location: '/b#access_token=hush' } }, 'hush'],
  ['POST /a/u7Kd-9xQm_2LpR4vT-8nYw3Z', {}, 'u7Kd-9xQm_2LpR4vT-8nYw3Z'],
])('the secret in %s %j is hidden, also in the name of the operation', (line, fields, secret) => {
  const operations = fromHar(har(entry(line, fields)));
  const { hide } = secretsOf({ operations } as unknown as AnyPromises);
  expect(JSON.stringify([Object.keys(operations), hide({ pin: secret, log: `got ${secret}` })])).not.toContain(
    String(secret),
  );
});

it('slugs, coupons and amounts are no secrets', () => {
  const body = { slug: 'How-to-bake-bread-in-3-hours', code: 'SAVE10', pin: 200 };
  const operations = fromHar(har(entry('POST /a', { body: JSON.stringify(body) })));
  const result = { slug: body.slug, code: body.code, status: 200 };
  expect(secretsOf({ operations } as unknown as AnyPromises).hide(result)).toEqual(result);
});

it('GraphQL requests are named by their operations, queries are reads, and ids in their text are linked', async () => {
  const graphql = (body: object, data = {}) => entry('POST /graphql', { body: JSON.stringify(body), text: { data } });
  const both = (id: number) =>
    `fragment F on Note { id } mutation Pin { pin(id: ${id}) } # {\nquery Show { note(id: "${id}", first: 4) { ...F } }`;
  const operations = fromHar(
    har(
      graphql({ query: 'mutation($a: In = {b: 1}) { addNote { id } }' }, { addNote: { id: 4 } }),
      graphql({ query: both(4), operationName: 'Show' }),
      entry('POST /search', { body: '{"query":"red shoes"}' }),
    ),
    { reads: /search/ },
  );
  expect(Object.keys(operations)).toEqual(['POST /graphql addNote', 'POST /graphql Show', 'POST /search']);
  const sent = await requestsOf(operations, [[{ data: { addNote: { id: 9 } } }]]);
  expect(sent.map(({ isRead }) => isRead)).toEqual([undefined, true, true]);
  expect(JSON.parse(sent[1]?.body as string)).toMatchObject({ query: both(9) });
});

it('64-bit ids and ETags are linked, and the host and the conditions of updates are sent as recorded', async () => {
  const old = 2n ** 60n + 1n;
  const fresh = old + 1n;
  const operations = fromHar(
    har(
      entry('POST /notes', {
        sent: { 'if-none-match': '*' },
        text: `{"id":${old},"version":3}`,
        received: { etag: '"17"' },
      }),
      entry(`POST /notes/${old}/app.js`, {
        sent: { 'if-match': '"17"' },
        body: `{"noteId":${old},"size":${old + 2n}}`,
      }),
      entry('POST /pins', { sent: { 'if-match': 'W/"3"' } }),
    ),
  );
  expect(await requestsOf(operations, [[{ id: String(fresh), version: 5 }, { etag: '"18"' }]])).toMatchObject([
    { headers: { 'if-none-match': '*', host: 'localhost:3000' } },
    { path: `/notes/${fresh}/app.js`, headers: { 'if-match': '"18"' }, body: `{"noteId":${fresh},"size":${old + 2n}}` },
    { headers: { 'if-match': 'W/"5"' } },
  ]);
});

it('uploads keep their bytes, and a list of parts becomes a multipart body', async () => {
  const bytes = Buffer.from([0x89, 0xff, 0, 0x41]);
  const parts = { mimeType: 'multipart/form-data', params: [{ name: 'scan', fileName: 'a.txt', value: 'é' }] };
  const recording = har(
    entry('POST /a', { body: { text: bytes.toString('base64'), encoding: 'base64' } }),
    entry('POST /b', { body: parts }),
  );
  const [binary, form] = await requestsOf(fromHar(recording), []);
  expect(binary?.body).toEqual(bytes);
  expect(form).toMatchObject({
    headers: { 'content-type': 'multipart/form-data; boundary=clew-boundary' },
    body: '--clew-boundary\r\nContent-Disposition: form-data; name="scan"; filename="a.txt"\r\n\r\né\r\n--clew-boundary--\r\n',
  });
});

it('refused updates are kept, and what is left out is named', () => {
  const recording = har(
    entry('POST /a', { body: '1', status: 409 }),
    entry('POST /a', {}),
    entry('POST /b', { status: 500 }),
  );
  expect(fromHar(recording)).toMatchObject({
    'POST /a': { recorded: { status: 200, warnings: ['the trials omit 1 recorded update (status 500)'] } },
    'POST /a #2': { recorded: { status: 409 } },
  });
});

it.each([
  [{}, ['the trials omit 2 recorded updates (status 500, status 404)']],
  [{ skip: /\/b$/ }, ['the trials omit 1 recorded update (status 404)']],
  [{ only: /\/a$/ }, []],
])('only updates that %o selects count as left out', (selection, warnings) => {
  const recording = har(entry('POST /a', {}), entry('POST /b', { status: 500 }), entry('POST /c', { status: 404 }));
  expect(fromHar(recording, selection)).toMatchObject({ 'POST /a': { recorded: { warnings } } });
});

it('requests to one route are told apart by their fields, without secrets', () => {
  const body = (fields: object) => ({
    body: { mimeType: 'application/json', text: JSON.stringify({ app: 'shop', ...fields }) },
  });
  const recording = har(
    entry('POST /in', body({ grant: 'login', password: 'hunter2222' })),
    entry('POST /in', body({ grant: 'refresh', long: true })),
  );
  expect(fromHar(recording)).toMatchObject({
    'POST /in': { recorded: { distinction: 'grant=login, password=…' } },
    'POST /in #2': { recorded: { distinction: 'grant=refresh, long=true' } },
  });
});

it('a file that is no recording is refused without quoting it', () => {
  expect(() => fromHar(written('broken.har', '{"password": "hunter2" oops'))).toThrow(
    /broken\.har is no HAR file: expected JSON with a list "log.entries"$/,
  );
  expect(() => fromHar('./missing.har')).toThrow(`there is no recording ${join(import.meta.dirname, 'missing.har')}`);
});

const document = (account: string): string => `
openapi: 3.0.3
servers: [{ url: 'https://bank.example.com/v1' }]
security: [{ bearer: [] }]
components: { securitySchemes: { bearer: { type: http, scheme: bearer } } }
paths:
  /accounts/{accountId}: { delete: {} }
  /register:
    post: &credentials
      security: []
      requestBody: { content: { application/json: { schema: { properties: { email: { type: string }, password: { type: string } } } } } }
  /login: { post: *credentials }
  /accounts: { post: { requestBody: { content: { application/json: { schema: { $ref: '${account}' } } } } } }
  /transfers: { post: { requestBody: { content: { application/json: { schema: { properties: { from_account_id: { type: integer } } } } } } } }
`;

it('the operations of an OpenAPI document log in, and use the ids that others return', async () => {
  written('account.json', {
    required: ['limit'],
    properties: { limit: { type: 'integer', minimum: 50, maximum: 50 }, note: { type: 'string', readOnly: true } },
  });
  const operations = await fromOpenApi(written('api.yaml', document('./account.json')));
  const [signUp, login, ...others] = await requestsOf(operations, [
    [{}],
    [{ data: { accessToken: 'abc' } }],
    [{ id: 12 }],
  ]);
  expect(login).toMatchObject({ path: '/v1/login', body: signUp?.body });
  const headers = { accept: 'application/json', authorization: 'Bearer abc' };
  expect(others).toEqual([
    { path: '/v1/accounts', body: { limit: 50 }, headers },
    { path: '/v1/transfers', body: { from_account_id: 12 }, headers },
    { path: '/v1/accounts/12', headers },
  ]);
});

it('a remote reference is refused, and not fetched', async () => {
  await expect(fromOpenApi(written('remote.yaml', document('https://schemas.invalid/account.json')))).rejects.toThrow(
    'refers to https://schemas.invalid/account.json, and Clew fetches nothing',
  );
});

it('the word before a token is the one that the description of its header shows', async () => {
  const description = 'Log in to get a JWT token. The header has this format:\n\n    Token xxx.yyy.zzz';
  const schema = { type: 'object', properties: { password: { type: 'string' } } };
  const document = {
    components: { securitySchemes: { key: { type: 'apiKey', in: 'header', name: 'Authorization', description } } },
    paths: {
      '/login': { post: { requestBody: { content: { 'application/json': { schema } } } } },
      '/me': { get: { security: [{ key: [] }] } },
    },
  };
  const sent = await requestsOf(await fromOpenApi(written('word.json', document)), [[{ token: 't1' }]]);
  expect(sent[1]?.headers).toMatchObject({ authorization: 'Token t1' });
});

it('the token comes from the login, and goes with some calls of an operation that declares no security', async () => {
  const having = (field: string) => ({ content: { 'application/json': { schema: { properties: { [field]: {} } } } } });
  const post = { requestBody: having('password'), responses: { 200: having('token') } };
  const paths = { '/users': { post }, '/login': { post }, '/notes': { get: {} } };
  const operations = await fromOpenApi(written('open.json', { paths }));
  const drawn = Array.from({ length: 30 }, (_, i) => drawArguments(operations['GET /notes'] as AnyOperation, 1, i));
  expect(drawn).toContainEqual([null]);
  expect(drawn).toContainEqual([expect.objectContaining({ $resultOf: 'POST /login' })]);
  expect(operations['POST /users']?.arguments).toHaveLength(1);
});

it.each([
  [{ minLength: 40 }, /^\w{40}$/],
  [{ pattern: '^[A-Z]{2}-\\d{4}$' }, /^[A-Z]{2}-\d{4}$/],
  [{ format: 'duration' }, /^PT\dH$/],
  [{ type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1 }, /^0\.\d+$/],
  [{ type: 'integer', maximum: 2, exclusiveMaximum: true }, /^1$/],
  [{ type: 'integer', minimum: 11, multipleOf: 5 }, /^(?:15|20|25)$/],
  [{ type: 'number', multipleOf: 0.1 }, /^0\.[123]$/],
  [{ type: 'array', prefixItems: [{ type: 'integer' }, { format: 'ipv4' }] }, /^\d,192\.0\.2\.\d$/],
])('the values for the schema %j match %s', (schema, expected) => {
  for (let variant = 0; variant < variants; variant++)
    expect([sampleOf(schema, 'field', variant, () => undefined) as string].join()).toMatch(expected);
});

it('lists, cookies and files are sent as the document declares them', async () => {
  const list = { type: 'array', minItems: 2, items: { const: 7 } };
  const parameters = [
    { name: 'a', in: 'query', required: true, schema: list },
    { name: 'b', in: 'query', required: true, explode: false, schema: list },
    { name: 'shop', in: 'cookie', required: true, schema: { const: 'north' } },
  ];
  const content = { 'multipart/form-data': { schema: { properties: { list, scan: { format: 'binary' } } } } };
  const paths = { '/scans': { post: { parameters, requestBody: { content } } } };
  const [sent] = await requestsOf(await fromOpenApi(written('scans.json', { paths })), []);
  expect(sent).toMatchObject({ path: '/scans?a=7&a=7&b=7%2C7', headers: { cookie: 'shop=north' } });
  expect([...(sent?.body as FormData).values()]).toEqual(['7', '7', expect.any(File)]);
});

it('a pattern for a path selects the GraphQL operations at that path', () => {
  const path = har(entry('POST /graphql', { body: '{"query":"mutation Pin { pin }"}' }), entry('POST /notes', {}));
  expect(Object.keys(fromHar(path, { only: /graphql$/ }))).toEqual(['POST /graphql Pin']);
  expect(Object.keys(fromHar(path, { skip: /graphql$/ }))).toEqual(['POST /notes']);
});

it('an unknown or misspelt option is refused', async () => {
  const options: object = { without: /notes/ };
  const path = har(entry('POST /notes', {}));
  expect(() => fromHar(path, options)).toThrow('unknown field "without"');
  writeFileSync(`${path}.json`, JSON.stringify({ openapi: '3.0.0', paths: { '/notes': { post: { responses: {} } } } }));
  await expect(async () => fromOpenApi(`${path}.json`, options)).rejects.toThrow('unknown field "without"');
  const misspelt: object = { skipp: /notes/ };
  expect(() => fromHar(path, misspelt)).toThrow('did you mean "skip"?');
});

it('a login sends the address of the sign-up as its username, if users have no name', async () => {
  const post = (field: string) => {
    const schema = { properties: { [field]: { type: 'string' }, password: { type: 'string' } } };
    return { post: { requestBody: { content: { 'application/json': { schema } } } } };
  };
  const paths = { '/signup': post('email'), '/login': post('username') };
  const [, login] = await requestsOf(await fromOpenApi(written('login.json', { paths })), []);
  expect(JSON.stringify(login)).toContain('@example.com');
});

it.each([
  ['/notes', 307, '/notes/', ['/notes', '/notes/']],
  ['/notes/', 308, 'http://n1:3000/notes', ['/notes/', '/notes']],
  ['/notes', 303, '/notes/', ['/notes']],
  ['/notes', 307, '/login', ['/notes']],
])('a POST to %s that gets %i for %s goes to %j', async (path, status, location, expected) => {
  const operations = await fromOpenApi(written('slash.json', { paths: { [path]: { post: {} } } }));
  const post = vi.fn((_: string) => Promise.resolve({ status, headers: new Headers({ location }), body: null }));
  await (operations[`POST ${path}`] as AnyOperation).call({ post } as never);
  expect(post.mock.calls.map(([sent]) => sent)).toEqual(expected);
});
