import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { afterAll, expect, test } from 'vitest';

import { cleanDocker } from '../../src/cluster/docker/clean.ts';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { ownerLabel, runLabel } from '../../src/cluster/docker/owner.ts';
import { formatOwner, thisMachine } from '../../src/cluster/owner.ts';
import { cleanWorkspaces } from '../../src/cluster/workspace.ts';
import { docker, inventory } from './inventory.ts';

const pid = process.pid;
const made: string[] = [];

/** A container that only exists. */
async function container(name: string, labels: Readonly<Record<string, string>>): Promise<void> {
  const { image, node } = await nodeImage(await openEngine());
  await docker.createContainer({ name, Image: image, Cmd: [node, '-e', '0'], Labels: { ...labels } });
  made.push(name);
}

const children: ChildProcess[] = [];
afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  for (const name of made) await docker.getContainer(name).remove({ force: true });
});

/** A control node of its own whose cluster runs. */
async function controlNode(runId: string, environment: Readonly<Record<string, string>>): Promise<ChildProcess> {
  const script = fileURLToPath(new URL('abandoned-run.ts', import.meta.url));
  const child = spawn(process.execPath, [script, runId], {
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  await new Promise((resolve, reject) => {
    child.stdout.once('data', resolve);
    child.once('exit', (code) => reject(new Error(`the control node exited with code ${code} before its cluster ran`)));
  });
  return child;
}

async function killed(child: ChildProcess): Promise<void> {
  child.kill('SIGKILL');
  await once(child, 'exit');
}

/** By `/proc`: the numbers of the processes that `pid` has started. */
function childrenOf(pid: number): readonly string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name) && parentOf(name) === pid);
}

const parentOf = (pid: string): number | null => {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
  } catch {
    return null;
  }
};
const isAlive = (pid: string): boolean => parentOf(pid) !== null;

test('the leftovers of a killed control node are found and removed, and nothing else is', async () => {
  const runId = `abandoned-${pid}`;
  const before = await inventory(runId);
  const child = await controlNode(runId, {});
  // Alive, it keeps what is its own.
  expect((await cleanDocker()).filter((line) => line.includes(runId))).toEqual([]);
  await killed(child);
  expect((await inventory(runId)).length).toBeGreaterThan(before.length);

  // Names and labels that look like ours, and objects of a living owner.
  await container(`clew-${runId}-n9`, {});
  await container(`clew-strange-${pid}`, { [runLabel]: 'strange' });
  await container(`clew-odd-${pid}`, { [runLabel]: 'odd', [ownerLabel]: 'somebody' });
  await container(`clew-living-${pid}`, { [runLabel]: `living-${pid}`, [ownerLabel]: formatOwner(thisMachine().self) });
  const elsewhere = { ...thisMachine().self, pid: 1, startTime: 1, hostname: 'another-machine' };
  await container(`clew-elsewhere-${pid}`, { [runLabel]: 'elsewhere', [ownerLabel]: formatOwner(elsewhere) });

  // The table is not looked for: nft removes it when its control node dies, unless this was faster.
  const removed = (await cleanDocker()).filter((line) => line.includes(`clew-${runId}`));
  expect(removed.toSorted()).toEqual([
    `container clew-${runId}-n1`,
    `container clew-${runId}-n2`,
    `network clew-${runId}`,
    `volume clew-${runId}-n1`,
    `volume clew-${runId}-n2`,
  ]);
  cleanWorkspaces();
  expect(await inventory(runId)).toEqual([...before, `container /clew-${runId}-n9`].toSorted());
  const left = await docker.listContainers({ all: true });
  for (const name of made) expect(left.some(({ Names }) => Names.includes(`/${name}`))).toBe(true);
});

test.each([
  ['this machine', {}],
  ['a sidecar', { CLEW_DOCKER_SIDECAR: '1' }],
])('nft on %s ends with the control node, as do its table and all programs', async (_where, environment) => {
  const runId = `table-${Object.keys(environment).length}-${pid}`;
  const child = await controlNode(runId, environment);
  const programs = childrenOf(child.pid ?? 0);
  const ofNft = async () => (await inventory(runId)).filter((line) => /^table.*table_|sidecar|packets/.test(line));
  const root = process.getuid?.() === 0;
  const isHelped = 'CLEW_DOCKER_SIDECAR' in environment || !root;
  // The sidecar, and the container that delays packets.
  expect(await ofNft()).toHaveLength((root ? 1 : 0) + (isHelped ? 2 : 0));
  const containers = await docker.listContainers({ filters: { name: [runId] } });
  const rights = await Promise.all(
    containers.map(async ({ Id }) => (await docker.getContainer(Id).inspect()).HostConfig),
  );
  expect(rights.filter(({ PidMode, CapAdd }) => PidMode === 'host' || String(CapAdd).includes('SYS_'))).toEqual([]);
  await killed(child);
  await expect.poll(ofNft).toEqual([]);
  await expect.poll(() => programs.filter(isAlive)).toEqual([]);
  await cleanDocker();
});
