/** Control processes that can reach only the engine's socket, not its networks. */

import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { inventory } from './inventory.ts';

const run = promisify(execFile);
const program = resolve(import.meta.dirname, 'apart-run.ts');
const apart: unknown = expect.stringContaining("can't connect to the addresses of containers");
const runId = `apart-${process.pid}`;
let before: readonly string[] = [];
beforeEach(async () => {
  before = await inventory(runId);
});
afterEach(async () => {
  expect(await inventory(runId)).toEqual(before);
});

it.runIf(process.getuid?.() === 0)(
  'a control process in an isolated network namespace runs a cluster through the relay',
  async () => {
    const { stdout } = await run('unshare', [
      ...['--net', 'sh', '-c', 'ip link set lo up; exec "$@"', 'sh'],
      ...[process.execPath, program, runId],
    ]);
    expect(JSON.parse(stdout)).toEqual({ apart, talks: true, isCut: true });
  },
);

it("a control process in a container with the engine's socket runs a cluster through the relay", async () => {
  const { image } = await nodeImage(await openEngine());
  const repository = resolve(import.meta.dirname, '../..');
  // The programs of this machine, for there is no image that has them.
  const mounts = {
    '/usr': '/usr',
    '/usr/bin': '/bin',
    '/usr/sbin': '/sbin',
    '/usr/lib': '/lib',
    '/usr/lib64': '/lib64',
    '/etc': '/etc',
    [repository]: repository,
    '/var/run/docker.sock': '/var/run/docker.sock',
  };
  const volumes = Object.entries(mounts).flatMap(([from, to]) => ['--volume', `${from}:${to}:ro`]);
  const { stdout } = await run('docker', [...['run', '--rm', ...volumes, image, process.execPath, program, runId]]);
  expect(JSON.parse(stdout)).toEqual({ apart, talks: true, isCut: true });
});
