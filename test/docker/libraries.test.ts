/** Clew's images work wherever this machine keeps the libraries of their programs. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { imageOf } from '../../src/cluster/docker/image.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { docker } from './inventory.ts';

const top = temporaryFolder('libraries');

it.each([
  ['LD_LIBRARY_PATH', () => []],
  ['a path relative to the program', () => ['-Wl,-rpath,$ORIGIN/../lib']],
  ['an absolute path in the program', (folder: string) => [`-Wl,-rpath,${folder}/lib`]],
])('a program starts without any variable if this machine finds its library by %s', async (way, flags) => {
  const folder = join(top, way);
  for (const name of ['bin', 'lib']) mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, 'word.c'), `const char *word(void) { return "${way}"; }`);
  writeFileSync(join(folder, 'main.c'), '#include <stdio.h>\nconst char *word(void); int main() { puts(word()); }');
  const gcc = (...args: string[]) => execa('gcc', args, { cwd: folder });
  await gcc('-shared', '-fPIC', 'word.c', '-o', 'lib/libword.so');
  await gcc('main.c', '-Llib', '-lword', ...flags(folder), '-o', 'bin/say');
  // Version managers put a link to the program on the PATH.
  symlinkSync('bin/say', join(folder, 'say'));
  if (way === 'LD_LIBRARY_PATH') vi.stubEnv(way, join(folder, 'lib'));
  onTestFinished(() => void vi.unstubAllEnvs());

  const programs = { '/bin/say': join(folder, 'say'), '/bin/env': '/usr/bin/env' };
  const image = await imageOf(await openEngine(), 'sidecar', new Map(Object.entries(programs)));
  onTestFinished(() => docker.getImage(image).remove());
  const { stdout } = await execa('docker', ['run', '--rm', '--network', 'none', image, '/bin/env', '-i', '/bin/say']);
  expect(stdout).toBe(way);
});
