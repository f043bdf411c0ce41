import { describe, expect, test } from 'vitest';

import { describeLeftovers } from '../../src/cli/doctor.ts';
import { leftInEngine, removeLeftovers } from '../../src/cluster/docker/clean.ts';
import type { Engine } from '../../src/cluster/docker/engine.ts';
import { ownerLabel, runLabel } from '../../src/cluster/docker/owner.ts';
import { formatOwner, type Machine, type Owner } from '../../src/cluster/owner.ts';

const self: Owner = { pid: 10, startTime: 500, hostname: 'here', boot: 'b-1', pidNamespace: '1' };
const machine: Machine = { self, startTimeOf: (pid) => (pid === 10 ? 500 : null) };
const labels = (owner: Partial<Owner>) => ({ [runLabel]: 'r', [ownerLabel]: formatOwner({ ...self, ...owner }) });
const dead = labels({ pid: 11 });

/** An engine with objects of a dead and of a living run, two images of which one is in use, and what a user has made from them. */
function engine() {
  const removed: string[] = [];
  const removes = (what: string) => (id: string) => ({
    remove: () => {
      removed.push(`${what} ${id}`);
      return Promise.resolve();
    },
  });
  const docker = {
    listContainers: () =>
      Promise.resolve([
        { Id: 'c1', Names: ['/clew-r-n1'], Labels: dead, ImageID: 'i1' },
        { Id: 'c2', Names: ['/clew-s-n1'], Labels: labels({}), ImageID: 'i1' },
        { Id: 'c3', Names: ['/my-copy-of-n1'], Labels: dead, ImageID: 'i4' },
      ]),
    listNetworks: () => Promise.resolve([{ Id: 'w1', Name: 'clew-r', Labels: dead }]),
    listVolumes: () => Promise.resolve({ Volumes: [{ Name: 'clew-r-n1', Labels: dead }] }),
    listImages: () =>
      Promise.resolve([
        { Id: 'i1', RepoTags: ['clew-node:1'] },
        { Id: 'i2', RepoTags: ['<none>:<none>', 'clew-node:2'] },
        { Id: 'i3', RepoTags: ['my-store:1'] },
      ]),
    getContainer: removes('container'),
    getNetwork: removes('network'),
    getVolume: removes('volume'),
  };
  return { engine: { docker } as unknown as Engine, removed };
}

describe('what killed runs left in the engine', () => {
  test('is listed without being removed', async () => {
    const fake = engine();
    expect(describeLeftovers(await leftInEngine(fake.engine, machine)).split('\n')).toEqual([
      expect.stringMatching(/^left behind by earlier runs /),
      '  container clew-r-n1',
      '  network clew-r',
      '  volume clew-r-n1',
      expect.stringMatching(/^cached for later runs /),
      '  image clew-node:2',
    ]);
    expect(fake.removed).toEqual([]);
  });

  test('is removed exactly as listed', async () => {
    const fake = engine();
    expect(await removeLeftovers(fake.engine, machine)).toEqual([
      'container clew-r-n1',
      'network clew-r',
      'volume clew-r-n1',
    ]);
    expect(fake.removed).toEqual(['container c1', 'network w1', 'volume clew-r-n1']);
  });
});
