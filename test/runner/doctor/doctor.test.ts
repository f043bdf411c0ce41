// @module-tag long
// @module-tag posix

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';
import { clew } from '../../cli/clew.ts';
import { definition, doctor, project, type Edits } from './project.ts';

const parent = temporaryFolder('doctor');
const controls = ['dropped-write', 'stale-read', 'wiped-disks'];

const ready = "ready: (node) => request(node, '/status'),";
const read = "request<number | null>(node, '/read', { key })";
const write = "request(node, '/write', { key, value })";
const cas = "request<boolean>(node, '/cas', { key, from, to })";
const withFlag = (flag: string): Edits => ({ '`--data=': `'${flag}', \`--data=` });
const withRefused = { '{ defineSystem,': '{ defineSystem, Refused,' };
const quickly = { 'recoversWithinS: 10': 'recoversWithinS: 4, startsWithinS: 2' };

/** The step that has to notice it, what that says, and the beginning of the line that it names. */
const mistakes: readonly (readonly [title: string, edits: Edits, step: string, cause: RegExp, line: string])[] = [
  ['a server that refuses root', withFlag('--no-root'), 'start', /add "unprivileged: true"/, 'run:'],
  ['a wrong port', { [ready]: 'port: 8081,' }, 'start', /nothing listens on its port 8081/, 'port:'],
  ['a forbidden readiness check', { [ready]: ready.replace('status', 'admin') }, 'start', /403.*credentials/, 'ready:'],
  [
    'a readiness check that hides its error',
    { [ready]: "ready: (node) => request(node, '/status').catch(() => null)," },
    'kill',
    /throw or return false/,
    'ready:',
  ],
  [
    'a role that Clew does not know',
    { "'leader' : 'follower'": "'master' : 'replica'" },
    'status',
    /only "master", "replica"/,
    'async status',
  ],
  ['a missing method', { 'write: (key': 'put: (key' }, 'methods', /needs the method "write"/, 'client:'],
  [
    'a client of localhost',
    { [write]: write.replace('node', "{ host: '127.0.0.1' }") },
    'methods',
    /connect to node.host/,
    'write:',
  ],
  [
    'a read that returns text',
    { [read]: `${read}.then((value) => value === null ? null : String(value))`, 'cas: (key': '// (key' },
    'methods',
    /always returned a string/,
    'client:',
  ],
  ['a cas that takes a pair', { '(key, from, to)': '(key, [from, to])' }, 'methods', /three parameters/, 'cas:'],
  [
    'a cas without a result',
    { [cas]: `${cas}.then(() => {})` },
    'methods',
    /returned undefined, expected true or false/,
    'cas:',
  ],
  [
    'a standby whose refusal is a plain error',
    { 'refusedStatuses: [421],': '' },
    'methods',
    /at n2, n3.*throw new Refused.*refusedStatuses/,
    'write:',
  ],
  [
    'Refused for every error',
    { ...withRefused, [write]: `${write}.catch(() => { throw new Refused('failed'); })` },
    'errors',
    /rethrow the error/,
    'write:',
  ],
  [
    'a write that swallows errors',
    { ...withRefused, [write]: `${write}.catch((error) => { if (error instanceof Refused) throw error; })` },
    'errors',
    /succeeded while no node was running/,
    'write:',
  ],
  ['reads at replicas that lag', { "'/read'": "'/local'" }, 'history', /consistency: 'eventual'/, 'name:'],
  ['a lease that outlasts the limit', withFlag('--lease=9'), 'failover', /"recoversWithinS: 25"/, 'recoversWithinS:'],
  ['a command that works only once', withFlag('--bootstrap'), 'restart', /already bootstrapped.*isRestart/, 'run:'],
];

it.each(mistakes)('doctor names the cause and the line of %s', async (_title, edits, step, cause, line) => {
  const folder = await project(parent, { ...quickly, ...edits });
  const options = ['failover', 'restart'].includes(step) ? ['--from', step] : [];
  const { problems, exitCode } = await doctor(folder, 'sim', definition, options);
  const [{ name, status, detail, fix } = expect.fail('no step went wrong')] = problems;
  expect(`${detail}: ${fix?.advice ?? ''}`).toMatch(cause);
  expect(name).toBe(step);
  expect(exitCode).toBe(status === 'failed' ? 1 : 0);
  const lines = readFileSync(join(folder, fix?.file ?? ''), 'utf8').split('\n');
  expect(lines[(fix?.line ?? 0) - 1]).toMatch(new RegExp(`^ *${line}`));
});

it('doctor passes the template for a server whose standbys refuse, and each control fails', async () => {
  const { problems, names, steps, exitCode } = await doctor(await project(parent));
  expect(problems).toEqual([]);
  expect(names('passed')).toEqual(expect.arrayContaining([...controls, 'durability', 'kill', 'failover', 'restart']));
  expect(steps.find(({ name }) => name === 'methods')?.detail).toMatch(/^n1 served cas, read, write; n2, n3 refused/);
  expect(exitCode).toBe(0);
});

it('doctor advises to wait for followers that cannot take over yet, and shows their logs', async () => {
  const edits = { ...withFlag('--learns=20'), 'recoversWithinS: 10': 'recoversWithinS: 4' };
  const { stdout, code } = await clew(
    ['doctor', definition, '--cluster', 'sim', '--only', 'failover'],
    {},
    undefined,
    await project(parent, edits),
  );
  const [, advice] = stdout.split('✗ failover');
  expect(advice).toMatch(/log of n2: a learner cannot vote\n.*log of n3: a learner cannot vote\n/s);
  expect(advice).toMatch(/change "ready": if a new follower can't vote .* wait for that in "ready" or "setup"/);
  expect(advice).not.toContain('log of n1');
  expect(code).toBe(1);

  const waits =
    "ready: async (node) => { if ((await request(node, '/status')).isLearner) throw new Error('learns'); },";
  const { names } = await doctor(await project(parent, { ...edits, [ready]: waits }), 'sim', definition, [
    '--only',
    'failover',
  ]);
  expect(names('passed')).toContain('failover');
});

it('a control that the guarantee allows is no pass', async () => {
  const edits = { "'/read'": "'/local'", '// consistency:': 'consistency:', '// mayLose:': 'mayLose:' };
  const { problems, names } = await doctor(await project(parent, edits));
  expect(problems).toEqual([]);
  expect(names('not-checked')).toEqual(expect.arrayContaining(controls));
});

it('doctor kills a node of each role, and each needed server', async () => {
  const listener = `port: 9000, run: () => ({ command: ['node', import.meta.dirname + '/listener.mjs'] })`;
  const folder = await project(parent, {
    'node.nodes.map': "node.nodes.filter(({ role }) => role === 'store').map",
    'sizes: [3],': `sizes: [3], needs: { cache: { ${listener} } },
      roles: { monitor: { hasClients: false, status: async () => ({}), ${listener} }, store: {} },`,
  });
  writeFileSync(
    join(folder, 'listener.mjs'),
    "import { createServer } from 'node:net'; createServer((socket) => socket.destroy()).listen(9000);",
  );
  const { problems, steps } = await doctor(folder);
  expect(problems).toEqual([]);
  expect(steps.flatMap(({ name, detail }) => (name === 'start' || name === 'kill' ? detail : []))).toEqual([
    expect.stringContaining('4 nodes (3 store, 1 monitor), with cache'),
    '"ready" fails at the killed store1',
    'port 9000 of monitor1 has closed',
    'port 9000 of cache has closed',
  ]);
});

it('a worker that exits without its coordinator survives an outage of both, and gets the advice "restarts"', async () => {
  const folder = await project(parent);
  writeFileSync(
    join(folder, 'node.mjs'),
    `import { createServer } from 'node:http';
    const [role, coordinator] = process.argv.slice(2);
    if (role === 'coordinator') await new Promise((resolve) => setTimeout(resolve, 500));
    else await fetch('http://' + coordinator + ':8080').catch(() => process.exit(3));
    createServer((request, response) => response.end()).listen(8080);`,
  );
  writeFileSync(
    join(folder, 'roles.mjs'),
    `export const system = {
      ...(await import('${definition}')).system,
      run: ({ role, nodes }) => ({ command: ['node', import.meta.dirname + '/node.mjs', role, nodes[0].host] }),
      roles: { coordinator: { count: 1, hasClients: false, port: 8080 }, worker: { count: 1, port: 8080 } },
      sizes: [1], status: undefined, workloads: ['unique-ids'], excludedFaults: ['power'],
      client: ({ host }) => ({ generate: () => fetch('http://' + host + ':8080').then(() => crypto.randomUUID()) }),
    };`,
  );
  const only = (step: string) => doctor(folder, 'sim', './roles.mjs', ['--only', step]);
  expect((await only('durability')).names('passed')).toEqual(['definition', 'durability']);
  expect((await only('start-order')).problems).toMatchObject([
    { name: 'start-order', status: 'failed', fix: { field: 'restarts', group: 'worker' } },
  ]);
});

it('doctor reports a misspelt field', async () => {
  const { problems } = await doctor(await project(parent, { 'recoversWithinS:': 'recoverWithinS:' }));
  expect(problems.map(({ detail }) => detail)).toEqual([expect.stringContaining('did you mean "recoversWithinS"')]);
});

it('doctor does not pass a protocol, which it cannot check', async () => {
  const { names, exitCode } = await doctor(parent, 'sim', 'raft');
  expect([names('not-checked'), exitCode]).toEqual([['start'], 2]);
});

it('a test without a verdict points to doctor', async () => {
  const folder = await project(parent, withFlag('--no-root'));
  const { stderr } = await clew(['test', definition, '--cluster', 'sim', '--set', 'a=1'], {}, undefined, folder);
  expect(stderr).toContain(`doctor ${definition} --cluster sim --set a=1`);
});

it('init --cluster does not replace a definition', async () => {
  const folder = await project(parent);
  expect((await clew(['init', '--cluster', folder])).code).toBe(254);
  expect(readFileSync(join(folder, definition), 'utf8')).toContain('store.mjs');
});
