/** Installed servers as Linux programs in the simulator. */

import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import { sample } from '../../sample.ts';

const servers = ['redis-sentinel', 'etcd --set etcd=installed', 'postgres', 'mariadb', 'zookeeper'];

it.for(sample(servers, 2))('%s gives the same hash twice', { timeout: 1_200_000 }, async (server) => {
  const words = `run bench -- linux ${server} --seeds 1..1 --length 2 --rate 20`.split(' ');
  const { stdout } = await execa('npm', words, { cwd: packageRoot });
  expect(stdout).toContain('the same hash twice: 1 of 1 seeds');
});
