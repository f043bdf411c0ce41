/** The CPU time and peak memory of a Node process, with all its threads. */

import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';

export const launcher = resolve(import.meta.dirname, '../../src/cli/clew.mjs');

const atExit = `import { isMainThread } from 'node:worker_threads';
if (isMainThread) process.on('exit', () => console.log(JSON.stringify(process.resourceUsage())));`;

/** `args` are Node's. Throws, with the output, on another exit code. */
export function costOf(args: readonly string[], exitCode = 0): { readonly ms: number; readonly mb: number } {
  const preload = ['--import', `data:text/javascript,${encodeURIComponent(atExit)}`];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...preload, ...args], { encoding: 'utf8' });
  const lines = stdout.trimEnd().split('\n');
  const last = lines.pop() ?? '';
  if (status !== exitCode) throw new Error(`exit code ${status}: ${lines.join('\n')}${stderr}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(last) as NodeJS.ResourceUsage;
  return { ms: (userCPUTime + systemCPUTime) / 1000, mb: maxRSS / 1000 };
}
