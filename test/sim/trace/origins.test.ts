import { buildSync } from 'esbuild';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { system as payments } from '../../../examples/services/payments.clew.ts';
import type { ServerSystem } from '../../../src/definitions/server.ts';
import type { Cluster, NodeEvent } from '../../../src/cluster/cluster.ts';
import { simulatedServices } from '../../../src/sim/programs/cluster.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { system as origins } from './origins.clew.ts';

interface Run {
  readonly hash: string | null;
  readonly events: readonly NodeEvent[];
}

/** Runs an action on one node of the system at `path`, and collects all trace events. */
async function heard(
  [system, path]: readonly [ServerSystem, string],
  work: (cluster: Cluster) => Promise<unknown>,
  {
    settings = {},
    trace = 'full',
  }: { readonly settings?: Record<string, string>; readonly trace?: 'full' | 'state' } = {},
): Promise<Run> {
  const module = fileURLToPath(new URL(path, import.meta.url));
  const nodes = ['n1', ...Object.keys(system.needs ?? {})];
  const deployment = { system, module, mutant: null, settings };
  const cluster = simulatedServices({
    deployment,
    runId: 'test',
    nodes,
    seed: 3,
    directory: null,
    simulator: { trace },
  });
  const events: NodeEvent[] = [];
  cluster.onEvent((event) => void events.push(event));
  try {
    await cluster.drive(async () => {
      await cluster.start();
      await work(cluster);
    });
    return { hash: cluster.hash(), events };
  } finally {
    await cluster.stop();
  }
}

const ofPayments = [payments, '../../../examples/services/payments.clew.ts'] as const;
const call = (f: string, args: readonly number[]) => ({ f: 'call', key: 'a', value: { f, args, user: 'user1' } });
const charge = call('charge', [2]);
const codeOf = ({ origin }: NodeEvent): string | undefined => origin?.lines[0]?.code;
const saying = ({ events }: Run, kind: NodeEvent['kind'], text: string): readonly NodeEvent[] =>
  events.filter((event) => event.kind === kind && JSON.stringify(event.detail ?? event.name).includes(text));

it('each request, statement and response has its source line and its client', { tags: ['long'] }, async () => {
  const run = await heard(ofPayments, (cluster) => cluster.connect('n1', 'process 4').request(charge, 5000));
  const [request] = saying(run, 'request', 'POST /accounts/a/charges');
  expect(request).toMatchObject({ node: 'n1', name: 'process 4' });
  expect(request?.origin?.lines.map(({ at }) => at.replace(/\d+$/, ''))).toEqual(['payments.clew.ts:']);
  const [statement] = saying(run, 'send', 'incrby account:a 2');
  expect(statement?.origin).toEqual({
    number: expect.any(Number) as number,
    client: 'process 4',
    lines: [
      {
        at: expect.stringMatching(/^payments\.ts:\d+$/) as string,
        code: 'const balance = await redis.incrby(`account:${request.params.id}`, amount);',
      },
    ],
  });
  const [reply] = saying(run, 'reply', '200 2');
  expect(reply).toMatchObject({ name: 'process 4', detail: { latencyMs: expect.any(Number) as number } });
  expect(reply && codeOf(reply)).toBe('response.json(balance);');
});

it("a library's retry after a lost response is marked as one, and log lines have their origin too", async () => {
  const run = await heard(ofPayments, async (cluster) => {
    const line = cluster.connect('n1', 'process 0');
    await line.request(call('balance', []), 5000);
    await cluster.faults.loseAnswers?.('redis', 1);
    const charged = line.request(charge, 5000).catch(() => undefined);
    await cluster.clock.sleep(20);
    await cluster.faults.loseAnswers?.('redis', 0);
    await charged;
  });
  expect(saying(run, 'drop', 'pending')).toHaveLength(1);
  const [asked, again] = saying(run, 'send', 'pending EX').filter(({ node }) => node === 'n1');
  expect(asked?.origin).not.toHaveProperty('isAgain');
  expect(again?.origin).toMatchObject({ library: 'ioredis', isAgain: true, client: 'process 0' });
  expect(again && codeOf(again)).toContain("await redis.set(key, 'pending'");
  const [logged] = saying(run, 'log', 'ECONNRESET');
  expect(logged && codeOf(logged)).toContain('console.error(error.message)');
});

it('a run is the same with and without source lines in the trace', async () => {
  const work = (cluster: Cluster) => cluster.connect('n1', 'process 0').request(charge, 5000);
  const [full, state] = [await heard(ofPayments, work), await heard(ofPayments, work, { trace: 'state' })];
  expect(full.hash).toBe(state.hash);
  expect(state.events.filter(({ origin }) => origin !== undefined)).toEqual([]);
});

const folder = temporaryFolder('origins');
it('source lines of compiled programs follow their source maps', async () => {
  const written = `import { createServer } from 'node:http';
interface Answer {
  readonly value: number;
}
createServer((_request, response) => {
  const answer: Answer = { value: 7 };
  response.end(JSON.stringify(answer));
}).listen(8080);
`;
  writeFileSync(join(folder, 'service.ts'), written);
  const program = join(folder, 'out', 'service.mjs');
  buildSync({
    absWorkingDir: folder,
    entryPoints: [join(folder, 'service.ts')],
    outfile: program,
    sourcemap: true,
    format: 'esm',
    minify: true,
  });
  const run = await heard(
    [origins, './origins.clew.ts'],
    (cluster) => cluster.connect('n1', 'process 0').request({ f: 'read', key: 'a' }, 5000),
    { settings: { program } },
  );
  const [reply] = saying(run, 'reply', '200');
  expect(reply?.origin?.lines).toEqual([
    { at: expect.stringMatching(/service\.ts:7$/) as string, code: 'response.end(JSON.stringify(answer));' },
  ]);
});

it('file accesses on behalf of a client are traced with their source lines', async () => {
  const program = join(folder, 'files.mjs');
  writeFileSync(
    program,
    `import { createServer } from 'node:http';
import { readFile, rename, writeFile } from 'node:fs/promises';
await writeFile('before', '1');
createServer(async (_request, response) => {
  await writeFile('a.tmp', '7');
  await rename('a.tmp', 'a');
  response.end(await readFile('a', 'utf8'));
}).listen(8080);
`,
  );
  const run = await heard(
    [origins, './origins.clew.ts'],
    (cluster) => cluster.connect('n1', 'process 0').request({ f: 'read', key: 'a' }, 5000),
    { settings: { program } },
  );
  const touched = run.events.filter(({ kind }) => kind === 'file');
  expect(touched.map((event) => [event.name, codeOf(event), event.origin?.client])).toEqual([
    ['writes a.tmp', "await writeFile('a.tmp', '7');", 'process 0'],
    ['renames a.tmp to a', "await rename('a.tmp', 'a');", 'process 0'],
    ['reads a', "response.end(await readFile('a', 'utf8'));", 'process 0'],
  ]);
});

it('the asynchronous file accesses of a package are traced, and so is a rejection that ends the program', async () => {
  const [program, library] = [join(folder, 'rejects.mjs'), join(folder, 'node_modules/saver')];
  mkdirSync(library, { recursive: true });
  writeFileSync(
    join(library, 'index.js'),
    `const fs = require('node:fs');
require('node:http').createServer((_request, response) => fs.open('a', 'a', (_error, fd) => fs.fsync(fd, () => {
  response.end('7');
  Promise.reject(new Error('late'));
}))).listen(8080);
`,
  );
  writeFileSync(program, "import 'saver/index.js';");
  const run = await heard(
    [origins, './origins.clew.ts'],
    (cluster) =>
      cluster
        .connect('n1', 'process 0')
        .request({ f: 'read', key: 'a' }, 5000)
        .catch(() => null),
    { settings: { program } },
  );
  const touched = run.events.filter(({ kind }) => kind === 'file').map(({ name }) => name);
  expect(touched).toEqual(['appends to a', 'syncs a', 'has an unhandled rejection']);
});

it('a write to a full disk is traced as failed', async () => {
  const program = join(folder, 'full.mjs');
  writeFileSync(
    program,
    `import { createServer } from 'node:http';
import { writeFileSync } from 'node:fs';
createServer((_request, response) => {
  try { writeFileSync('a', '7'); } catch {}
  response.end('7');
}).listen(8080);
`,
  );
  const work = async (cluster: Cluster) => {
    await cluster.faults.disk?.('n1', [{ kind: 'full' }]);
    await cluster.connect('n1', 'process 0').request({ f: 'read', key: 'a' }, 5000);
  };
  const { events } = await heard([origins, './origins.clew.ts'], work, { settings: { program } });
  expect(events.filter(({ kind }) => kind === 'file').map(({ name }) => name)).toEqual([
    'writes a',
    'fails to write a',
  ]);
});
