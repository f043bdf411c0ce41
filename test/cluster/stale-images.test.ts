import { execFileSync } from 'node:child_process';
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { staleImages } from '../../src/cluster/servers/compose/stale-images.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('stale-images');
const builtS = 1e9;

it('an image is stale once a tracked source has changed, but not after an edit of the test', async () => {
  const write = (name: string, atS: number): void => {
    writeFileSync(join(folder, name), '');
    utimesSync(join(folder, name), atS, atS);
  };
  write('server.go', builtS - 1);
  for (const name of ['compose.yml', 'README.md', 'system.ts']) write(name, builtS + 1);
  for (const args of [
    ['init', '-q'],
    ['add', '.'],
  ])
    execFileSync('git', args, { cwd: folder });
  write('out.log', builtS + 1);
  const project = { services: { db: { image: 'redis' }, api: { image: 'api', build: { context: '.' } } } };
  const doubts = () =>
    staleImages({ project, folder }, join(folder, 'system.ts'), () => Promise.resolve(1000 * builtS));
  expect(await doubts()).toEqual([]);
  write('server.go', builtS + 1);
  expect(await doubts()).toEqual([
    {
      name: 'current-images',
      reason: 'server.go has changed since the image api was built; run "docker compose build"',
    },
  ]);
});
