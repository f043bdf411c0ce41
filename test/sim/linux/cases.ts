/** The cases of `programs/all.c`, and their output on Linux. */

import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { compile } from './compile.ts';
import { environment } from './simulated.ts';

export const sources = join(import.meta.dirname, 'programs');

/** The lines of each case, without the notices of the simulator. */
export function byCase(lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const output = lines.filter((line) => !line.startsWith('the program gets an error for')).join('\n');
  const parts = output.split(/^=== /m).slice(1);
  return new Map(parts.map((part) => part.trimEnd().split('\n')).map(([name = '', ...rest]) => [name, rest]));
}

export async function runOnLinux(folder: string) {
  const program = compile(join(sources, 'all.c'), folder);
  const cwd = mkdtempSync(join(folder, 'real-'));
  chmodSync(cwd, 0o755);
  const { stdout } = await promisify(execFile)(program, [], { cwd, env: environment });
  return { program, real: byCase(stdout.split('\n')) };
}
