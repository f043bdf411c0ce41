/** What a node writes outside its directory stays with that node. */

import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { powerSupport } from '../../src/cluster/disks.ts';
import type { ServerMachine } from '../../src/cluster/machines/platform.ts';
import { netnsPlatform } from '../../src/cluster/netns/platform.ts';
import { dataFilesIn } from '../../src/cluster/storage/data-file.ts';
import { system } from '../servers/store.ts';

const original = '{"/k0":"7"}';
const isRoot = process.getuid?.() === 0;

/** A folder with `real.json` and `project/customers.json`. /var/tmp is outside the temporary folder. */
function userFiles(parent = '/var/tmp') {
  const top = mkdtempSync(join(parent, 'clew-a, b-'));
  onTestFinished(() => rmSync(top, { recursive: true, force: true }));
  const project = join(top, 'project');
  mkdirSync(project);
  const [inside, beside] = [join(project, 'customers.json'), join(top, 'real.json')];
  for (const file of [inside, beside]) writeFileSync(file, original);
  return { top, project, inside, beside };
}

async function twoNodes(project: string, { losesPower = false, sharedFolders = [] as string[] } = {}) {
  const deployment = { system: { ...system, sharedFolders }, module: join(project, 'system.ts') };
  const options = { runId: 'private', nodes: ['n1', 'n2'], runsServers: true, losesPower, deployment };
  const machines = await netnsPlatform(options).open({ line: () => undefined, exit: () => undefined });
  onTestFinished(() => machines.stop());
  return machines.all as readonly ServerMachine[] as readonly [ServerMachine, ServerMachine];
}

const sh = async (machine: ServerMachine, cwd: string, script: string): Promise<string> =>
  (await machine.execute({ command: ['sh', '-ec', script], cwd })).trim();

/** Runs the script as the node's server, and kills that. */
async function serve(machine: ServerMachine, cwd: string, script: string): Promise<void> {
  await machine.run([{ command: ['sh', '-ec', `${script}; : > "$0/done"; sleep 60`, machine.directory], cwd }]);
  const done = join(machine.folders?.()[0] ?? '', 'done');
  await vi.waitFor(() => rmSync(done), 30_000);
  await machine.kill();
}

describe.each(['/var/tmp', '/tmp'])('with a project in %s', (parent) => {
  it('a node keeps its writes through a restart, no one else sees them, and a wipe discards them', async () => {
    const { top, project, inside, beside } = userFiles(parent);
    const [n1, n2] = await twoNodes(project);
    const look = 'cat project/customers.json; ls';
    await serve(n1, n1.directory, `cd '${top}'; echo new > project/customers.json; rm real.json; mkdir made`);
    await serve(n1, n1.directory, 'true');
    expect(await sh(n1, top, look)).toBe('new\nmade\nproject');
    expect(await sh(n2, top, look)).toBe(`${original}project\nreal.json`);
    expect([inside, beside].map((file) => readFileSync(file, 'utf8'))).toEqual([original, original]);
    expect(readdirSync(n1.directory)).toEqual([]);
    await n1.empty?.();
    expect(await sh(n1, top, look)).toBe(`${original}project\nreal.json`);
  });

  it('nodes share the temporary folder and the folders that the definition names', async () => {
    const { project } = userFiles(parent);
    const temporary = userFiles('/tmp').top;
    const [n1, n2] = await twoNodes(project, { sharedFolders: ['backups'] });
    await sh(n1, project, `echo a > backups/one; echo b > '${temporary}/two'`);
    expect(await sh(n2, project, `cat backups/one '${temporary}/two'`)).toBe('a\nb');
    expect(readFileSync(join(project, 'backups/one'), 'utf8')).toBe('a\n');
  });

  it('a node reaches the Unix sockets in the project', async () => {
    const { project } = userFiles(parent);
    const server = createServer((socket) => socket.end('hello\n')).listen(join(project, 'db.sock'));
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const [n1] = await twoNodes(project);
    const command = [process.execPath, '-e', `net.connect('db.sock').pipe(process.stdout)`];
    expect(await n1.execute({ command, cwd: project })).toContain('hello');
  });
});

it("a working directory has the definition's files, and what a node writes there is its data", async () => {
  const { project, inside } = userFiles();
  const [n1] = await twoNodes(project);
  await n1.write({ 'customers.json': 'configured' });
  await serve(n1, project, 'cp customers.json wal');
  const wal = (await dataFilesIn(...(n1.folders?.() ?? []))).find(({ name }) => name === 'wal');
  expect(String(wal?.read(0, 99))).toBe('configured');
  expect(readFileSync(inside, 'utf8')).toBe(original);
  // As the fault `damage` does.
  wal?.remove();
  await serve(n1, project, 'true');
  expect(await sh(n1, project, 'cat wal 2>/dev/null || echo gone')).toBe('gone');
});

it('a restarted node sees a file that it had looked for before it was made', async () => {
  const { project } = userFiles();
  const [n1] = await twoNodes(project);
  await serve(n1, project, '[ ! -e built ]');
  writeFileSync(join(project, 'built'), 'later\n');
  await serve(n1, project, 'true');
  expect(await sh(n1, project, 'cat built')).toBe('later');
});

describe.runIf(powerSupport() === true)('the disk of a real server', () => {
  it('loses the unsynced writes of the copy in a power cut, also after kills', async () => {
    const { project } = userFiles();
    const [n1, n2] = await twoNodes(project, { losesPower: true });
    await Promise.all([n1, n2].map((machine) => serve(machine, project, 'true')));
    await n1.sync();
    await serve(n1, project, 'echo a > synced; sync synced .; echo b > unsynced; echo c > "$0/own"');
    await serve(n1, project, 'true');
    expect(await n1.losePower()).toBe(true);
    expect(await sh(n1, project, `cat synced unsynced '${n1.directory}/own' 2>/dev/null || true`)).toBe('a');
    // Nodes read the certificate of a needed server from its directory.
    await sh(n1, n1.directory, 'echo d > certificate');
    expect(await sh(n2, n1.directory, 'cat certificate')).toBe('d');
  });
});

const clew = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
const fixture = resolve(import.meta.dirname, '../servers/one-file.ts');

/** Root maps itself to an ordinary user, who then owns its files. */
const users = {
  ...(isRoot ? { root: [] } : {}),
  'an ordinary user': ['unshare', '--user', '--map-user=54321', '--map-group=54321'],
};

describe.each(Object.entries(users))('a test by %s', (user, asUser) => {
  /** The home folder has a mount, with a file that the server needs. */
  function testIn(home: string, project: string, env: Readonly<Record<string, string>>, ...options: string[]) {
    const mount =
      'mkdir "$HOME/mounted"; mount -t tmpfs -o nosuid,nodev test "$HOME/mounted"; echo {} > "$SEED"; exec "$@"';
    const test = [clew, 'test', fixture, '--cluster', 'netns', '--time-limit', '1', '--faults', 'none', ...options];
    const unshare = [isRoot ? '--mount' : '-Urm', 'sh', '-ec', mount, 'sh', ...asUser, process.execPath, ...test];
    const variables = {
      HOME: home,
      SEED: join(home, 'mounted/seed.json'),
      XDG_CACHE_HOME: join(home, 'cache'),
      ...env,
    };
    return execa('unshare', unshare, { cwd: project, env: variables, reject: false, all: true });
  }

  it.each(['/var/tmp', '/tmp'])('leaves the data file that the definition names in a project in %s', async (parent) => {
    const { top, project, inside } = userFiles(parent);
    const { all, exitCode } = await testIn(top, project, {}, '--set', `data=${inside}`);
    expect(exitCode, all).toBe(0);
    expect(readFileSync(inside, 'utf8')).toBe(original);
    expect(readdirSync(project)).toEqual(['customers.json', 'store']);
  });

  it.each(['/var/tmp', '/tmp'])("leaves the data file that the user's environment names in %s", async (parent) => {
    const { project, beside } = userFiles(parent);
    const { all, exitCode } = await testIn(userFiles().top, project, { DATA: beside });
    expect(exitCode, all).toBe(0);
    expect(readFileSync(beside, 'utf8')).toBe(original);
  });

  // Only root can lay an overlay over such a folder.
  if (user === 'root') return;
  it('points to a folder that is read-only because it has a mount', async () => {
    const { top, project, beside } = userFiles();
    const { all, exitCode } = await testIn(top, project, { DATA: beside });
    expect(exitCode).not.toBe(0);
    expect(all.replaceAll(/\s+/g, ' ')).toContain(`is read-only for nodes (here: ${top}`);
    expect(readFileSync(beside, 'utf8')).toBe(original);
  });
});
