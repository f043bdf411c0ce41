/** Tests on engines that lack a feature, and on machines that are busy. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { imageOf } from '../../src/cluster/docker/image.ts';
import { findTool } from '../../src/cluster/tools.ts';
import { clew, clewAlone, main } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { buildBusybox } from './busybox.ts';
import { docker } from './inventory.ts';
import { writeMountedConfig } from './mounted-config.ts';
import { probedEngine } from './probed-engine.ts';

const folder = temporaryFolder('features');
const image = `clew-test-features:${process.pid}`;
const raft = ['test', 'raft', '--cluster', 'docker', '--nodes', '3', '--store', join(folder, 'store')];

beforeAll(() => buildBusybox(join(folder, 'image'), image));
afterAll(() => docker.getImage(image).remove());

it.each([
  ['careless', 1],
  ['safe', 0],
] as const)("a %s configuration reaches an engine that can't see the temporary folder", async (mode, code) => {
  const hidden = mkdtempSync('/tmp/clew-hid-');
  onTestFinished(() => rmSync(hidden, { recursive: true }));
  const file = writeMountedConfig(join(folder, mode), image, mode);
  const hide = [process.getuid?.() === 0 ? '-m' : '-rm', 'sh', '-c', 'mount -t tmpfs tmp "$TMPDIR" && exec "$@"', 'sh'];
  const test = [process.execPath, main, 'test', file, '--faults', 'none', '--time-limit', '2'];
  const { exitCode, all } = await execa('unshare', [...hide, ...test], {
    cwd: folder,
    env: { TMPDIR: hidden },
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBe(code);
  expect(all).toMatch(code === 1 ? /^reason: .*careless/m : /containers can't mount/);
});

it('packet loss that the kernel refuses is left out by default, and refused on request', async () => {
  const standIn = join(folder, 'nft');
  writeFileSync(standIn, '#!/bin/sh\nsed -u s/random/no_such_key/ | /real/nft "$@"\n', { mode: 0o755 });
  const programs = {
    '/bin/sh': '/bin/sh',
    '/bin/sed': '/bin/sed',
    '/sbin/nft': standIn,
    '/real/nft': findTool('nft') ?? '',
  };
  const env = { CLEW_SIDECAR_IMAGE: await imageOf(probedEngine, 'sidecar', new Map(Object.entries(programs))) };
  onTestFinished(async () => {
    await docker.getImage(env.CLEW_SIDECAR_IMAGE).remove();
  });

  const refused = await clewAlone([...raft, '--faults', 'packet:loss-all'], env);
  expect(refused.stderr).toMatch(/can't do the fault packet.* refuses rules for packet loss .* nft_meta/);
  const { code, stdout } = await clewAlone([...raft, '--faults', 'packet', '--time-limit', '8'], env);
  expect(stdout).toMatch(/packet \(loss\).* refuses rules for packet loss/);
  expect(code, stdout).toBe(0);
});

it('two tests that start together are both valid', async () => {
  const results = await Promise.all([1, 2].map(() => clew([...raft, '--faults', 'partition', '--time-limit', '8'])));
  expect(results).toMatchObject([{ code: 0 }, { code: 0 }]);
});

it('a test whose process gets no CPU time for a while is valid, and says so', async () => {
  const test = execa(process.execPath, [main, ...raft, '--faults', 'none', '--time-limit', '8'], {
    env: { CLEW_STARVATION: '' },
    reject: false,
  });
  for await (const line of test.iterable({ from: 'stderr' })) {
    if (line !== 'running') continue;
    await sleep(1000);
    test.kill('SIGSTOP');
    await sleep(5000);
    test.kill('SIGCONT');
  }
  expect((await test).stdout).toMatch(/^✓ VALID[^]*^note: The machine was starved of CPU time for /m);
});
