/** What a stored measurement says about where it was made. */

import { readFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

export async function originOf(
  checkout: string,
): Promise<Readonly<Record<'release' | 'commit' | 'processor', string>>> {
  const { stdout: commit } = await execa('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: checkout });
  const { version } = JSON.parse(await readFile(join(checkout, 'package.json'), 'utf8')) as { version: string };
  return { release: version, commit, processor: cpus()[0]?.model ?? 'unknown' };
}
