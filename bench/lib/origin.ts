/** What a stored measurement says about where it was made. */

import { cpus } from 'node:os';
import { execa } from 'execa';

export async function originOf(checkout: string): Promise<{ readonly commit: string; readonly processor: string }> {
  const { stdout: commit } = await execa('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: checkout });
  return { commit, processor: cpus()[0]?.model ?? 'unknown' };
}
