/** The image of the sidecar that cuts links, and the choice of a cluster where the sidecar does not work. */

import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { kill } from '../../nemesis/faults/kill.ts';
import { partition } from '../../nemesis/faults/partition.ts';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { derivedImage, imageOf } from '../../src/cluster/docker/image.ts';
import { selectCluster } from '../../src/runner/resolve/select-cluster.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { buildBusybox } from './busybox.ts';
import { docker } from './inventory.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';

const folder = temporaryFolder('sidecar');
const withoutNft = `clew-test-shell:${process.pid}`;
const auto = { kind: 'auto', reason: '' } as const;

beforeAll(() => buildBusybox(folder, withoutNft));
afterAll(() => docker.getImage(withoutNft).remove());
afterEach(() => {
  vi.unstubAllEnvs();
});

it('an image that Clew builds by installing nft gives partitions', async () => {
  const engine = await openEngine();
  const programs = { '/bin/sh': '/bin/sh', '/bin/cp': '/bin/cp', '/package/nft': '/usr/sbin/nft' };
  const base = await imageOf(engine, 'sidecar', new Map(Object.entries(programs)));
  const image = await derivedImage(engine, 'sidecar', base, 'cp /package/nft /bin/');
  onTestFinished(async () => {
    for (const one of [image, base]) await docker.getImage(one).remove();
  });
  vi.stubEnv('CLEW_SIDECAR_IMAGE', image);
  expect(await selectCluster(auto, [partition])).toEqual({ kind: 'docker', reason: 'a Docker engine answers' });
  await expect(derivedImage(engine, 'sidecar', base, 'exit 7')).rejects.toThrow(/building the image .* code: 7/);
});

it('if the sidecar does not work, auto takes a cluster with partitions and says why', async () => {
  vi.stubEnv('CLEW_SIDECAR_IMAGE', withoutNft);
  const { kind, reason } = await selectCluster(auto, [partition, kill]);
  expect(kind).not.toBe('docker');
  expect(reason).toMatch(/^docker has no partitions here: .*nft: not found/);
  expect((await selectCluster(auto, [kill])).kind).toBe('docker');
  expect((await probeEngine()).features.cut).toContain('nft: not found');
});
