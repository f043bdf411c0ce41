/** `clew init` and `clew record` in a project that exists already. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { writeDefinition } from '../../src/init/existing/definition.ts';
import { fromHar } from '../../src/workloads/requests/from-har.ts';
import { clew } from './clew.ts';

const root = mkdtempSync(join(tmpdir(), 'clew-existing-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function project(name: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name, path)), { recursive: true });
    writeFileSync(join(root, name, path), text);
  }
  return join(root, name);
}

it('the definition has the command, port, servers and migrations of the project, and nothing of its .env', async () => {
  const folder = project('shop', {
    'package.json': JSON.stringify({
      name: '@acme/shop',
      scripts: { start: 'nodemon src/app.js', migrate: 'knex migrate:latest' },
      dependencies: { pg: '8', bcrypt: '6' },
    }),
    '.env.example': 'DB_HOST=localhost\nDB_NAME=shop\nJWT_SECRET=\n',
    '.env': 'JWT_SECRET=the-real-one\n',
    'compose.yaml':
      'services:\n  web: { build: ., ports: ["80:4000"], environment: [CACHE=redis://cache:6380] }\n  cache: { image: redis }\n',
    'src/app.js': '',
    'docs/openapi.yaml': 'openapi: 3.1.0\n',
  });
  expect((await writeDefinition(folder)).join('\n')).toMatch(/cd \S*shop'? && npm install --save-dev bcryptjs\)/);
  const text = readFileSync(join(folder, 'shop.clew.ts'), 'utf8');
  for (const line of [
    `NODE_ENV: 'development',`,
    `DB_HOST: 'db',`,
    `CACHE: 'redis://redis:6379',`,
    'port: 4000,',
    'needs: { db: postgres(), redis: redis() },',
    `prepare: () => [{ command: ['npm', 'run', 'migrate'], env }],`,
    `run: () => ({ command: ['node', 'src/app.js'], env }),`,
    `operations: await fromOpenApi('./docs/openapi.yaml'),`,
  ])
    expect(text).toContain(line);
  expect(text).not.toMatch(/TODO|the-real-one/);
  await expect(writeDefinition(folder)).rejects.toThrow('exists already');
});

it('what a project in Go does not say is marked', async () => {
  const folder = project('stock', {
    'go.mod': 'module stock\n\nrequire (\n\tgithub.com/lib/pq v1.10.9\n)\n',
    'cmd/api/main.go': 'package main\n\nfunc main() {}\n',
    'db/migrations/1_stock.up.sql': '',
  });
  expect((await writeDefinition(folder))[0]).toMatch(/check its 3 TODOs$/);
  const text = readFileSync(join(folder, 'stock.clew.ts'), 'utf8');
  expect(text).toContain(
    `// TODO: check that the service reads DATABASE_URL.\n  needs: { localhost: postgres({ sql: './db/migrations' }) },`,
  );
  expect(text).toContain(`command: ['go', 'run', './cmd/api']`);
  expect(text).toContain('clew record --proxy 3001:3000');
});

it.each([
  ['flask', 'shop/__init__.py', 'app = Flask(__name__)', `'-m', 'flask', '--app', 'shop', 'run'`],
  ['fastapi', 'shop/main.py', 'api = FastAPI()', `'-m', 'uvicorn', 'shop.main:api'`],
  ['django', 'manage.py', '', `'manage.py', 'runserver'`],
])('a project with %s runs in its virtual environment', async (name, file, source, command) => {
  const folder = project(name, { 'requirements.txt': `${name}\npsycopg2-binary==2.9\nbcrypt\n`, [file]: source });
  expect((await writeDefinition(folder)).join()).not.toContain('npm install');
  const text = readFileSync(join(folder, `${name}.clew.ts`), 'utf8');
  for (const part of [`['.venv/bin/python', ${command}`, `cwd: '.'`, 'postgres()', '--proxy'])
    expect(text).toContain(part);
});

it('a port that fetch refuses is replaced', async () => {
  const folder = project('blocked', { 'package.json': '{}', '.env.example': 'PORT=6000\n' });
  await writeDefinition(folder);
  expect(readFileSync(join(folder, 'blocked.clew.ts'), 'utf8')).toMatch(/PORT: '3000'[^]*port: 3000/);
});

it('in a monorepo the definition is that of the server, and several servers are named', async () => {
  const server = { scripts: { start: 'node .' }, dependencies: { koa: '3', pg: '8' } };
  const files = {
    'package.json': JSON.stringify({ workspaces: ['*'] }),
    'web/package.json': JSON.stringify({ dependencies: { react: '19' } }),
    'api/package.json': JSON.stringify(server),
    'api/.example-env': 'PORT = 4000\n#STORE = postgres://me@localhost/shop\n',
    'api/index.js': '',
  };
  const lines = await writeDefinition(project('one', files));
  expect(lines.join('\n')).toMatch(/record --out \S*api.clew\.har'? -- COMMAND\n +COMMAND starts the service/);
  const text = readFileSync(join(root, 'one/api/api.clew.ts'), 'utf8');
  for (const line of ['port: 4000,', `STORE: 'postgres://`, `command: ['npm', 'start']`]) expect(text).toContain(line);
  const two = project('two', { ...files, 'admin/package.json': JSON.stringify(server) });
  await expect(writeDefinition(two)).rejects.toThrow(/several servers \(.*admin, .*api\)/);
});

it('the requests of a test command become operations, also injected ones', async () => {
  const folder = project('tested', {
    'test.mjs': `
      import { createServer, ServerResponse } from 'node:http';
      import { gzipSync } from 'node:zlib';
      const server = createServer((request, response) =>
        request.resume().on('end', () => response.writeHead(201, { 'content-encoding': 'gzip' }).end(gzipSync('{"id":"n0te-1"}'))),
      ).listen(0, '127.0.0.1', async () => {
        const post = async (path) => (await fetch('http://127.0.0.1:' + server.address().port + path, { method: 'POST', body: '{"text":"hi"}' })).json();
        await post('/notes/' + (await post('/notes')).id + '/likes');
        // As Fastify's inject() makes them.
        const headers = { host: 'localhost:' + server.address().port };
        new ServerResponse({ method: 'PUT', url: '/notes/n0te-1', headers, _lightMyRequest: { payload: '{"text":"ho"}' } }).end('{}');
        process.exit();
      });`,
  });
  const out = join(folder, 'clew.har');
  const { code, stdout } = await clew(['record', '--out', out, '--', process.execPath, join(folder, 'test.mjs')]);
  expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringContaining('recorded 3 requests') as string });
  expect(Object.keys(fromHar(out))).toEqual(['POST /notes', 'POST /notes/:id/likes', 'PUT /notes/:id']);
  expect(readFileSync(out, 'utf8')).toContain('{\\"text\\":\\"ho\\"}');
  expect(readFileSync(out, 'utf8')).toContain('{\\"text\\":\\"hi\\"}');
});
