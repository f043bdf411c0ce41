/** Official images in the simulator. They are pulled, so this runs only with CLEW_PULLS_IMAGES=1. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { main } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('official');

/** The commands ask the host `server`. */
const clients = {
  'postgres:17': 'psql -h server -U postgres -c "create table if not exists t (i int); insert into t values (1)"',
  'redis:8': 'redis-cli -e -h server incr count',
  'nginx:stable': 'curl -fsS -m 5 http://server/',
};
const cases = Object.entries(clients).flatMap(([image, test]) => [
  { image, test },
  { image: `${image}-alpine`, test },
]);

it.runIf(process.env['CLEW_PULLS_IMAGES'] === '1').each(cases)(
  '$image recovers from faults, and its runs are exact',
  async ({ image, test }) => {
    await execa('docker', ['pull', image]);
    const services = {
      server: { image, environment: { POSTGRES_PASSWORD: 'secret', PGPASSWORD: 'secret' }, healthcheck: { test } },
      tests: {
        image,
        entrypoint: 'sleep infinity',
        environment: { PGPASSWORD: 'secret' },
        labels: { 'clew.test': test },
      },
    };
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services }));
    for (const options of [
      ['--seeds', '1..6', '--no-shrink'],
      ['--seeds', '1..2', '--check-determinism'],
    ]) {
      const { exitCode, all } = await execa(process.execPath, [main, 'fuzz', 'compose.yml', ...options], {
        cwd: folder,
        reject: false,
        all: true,
      });
      expect(exitCode, all).toBe(0);
    }
  },
);
