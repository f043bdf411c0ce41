/** Runs one command of Clew, and samples its time, its memory and the number of its finished runs. */

import { appendFileSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { processTree } from '../known-bugs/process-tree.ts';

export interface Sample {
  readonly wallSeconds: number;
  /** Of Clew and its descendants. */
  readonly cpuSeconds: number;
  /** Resident memory of Clew's own process, with its worker threads. */
  readonly ownMiB: number;
  /** Resident memory of its descendants, such as simulated programs. */
  readonly childrenMiB: number;
  /** Lines in the campaign's results. */
  readonly runs: number;
}

const intervalMs = 5000;
const launcher = join(import.meta.dirname, '../../src/cli/clew.mjs');

export const samplesFile = (folder: string): string => join(folder, 'samples.jsonl');

export const resultsFile = (folder: string): string | undefined =>
  globSync('store/*/campaign-*/results.jsonl', { cwd: folder }).map((path) => join(folder, path))[0];

function residentMiB(pid: number): number {
  try {
    return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    // The process has ended.
    return 0;
  }
}

function finishedRuns(folder: string): number {
  const file = resultsFile(folder);
  return file === undefined ? 0 : readFileSync(file, 'latin1').split('\n').length - 1;
}

/** Starts Clew in `project`, and appends its output to `output.txt` in `folder`. */
export function startClew(project: string, folder: string, args: readonly string[]) {
  mkdirSync(folder, { recursive: true });
  const log = { file: join(folder, 'output.txt'), append: true };
  appendFileSync(log.file, `$ clew ${args.join(' ')}\n`);
  return execa(process.execPath, [launcher, ...args], {
    cwd: project,
    stdin: 'ignore',
    stdout: log,
    stderr: log,
    reject: false,
  });
}

/** `folder` gets the store, the output and the samples. Throws unless Clew exits with a verdict. */
export async function watch(project: string, folder: string, args: readonly string[]): Promise<void> {
  const child = startClew(project, folder, [...args, '--store', join(folder, 'store')]);
  const startMs = performance.now();
  const ended = child.then(() => true);
  let cpuSeconds = 0;
  for (let isOver = false; !isOver;) {
    isOver = await Promise.race([ended, sleep(intervalMs, false, { ref: false })]);
    const tree = child.pid === undefined ? [] : processTree(child.pid);
    const [own = 0, ...children] = tree.map(({ pid }) => residentMiB(pid));
    cpuSeconds = Math.max(cpuSeconds, Math.round(tree.reduce((sum, each) => sum + each.cpuSeconds, 0)));
    const sample: Sample = {
      wallSeconds: Math.round((performance.now() - startMs) / 1000),
      cpuSeconds,
      ownMiB: Math.round(own),
      childrenMiB: Math.round(children.reduce((sum, each) => sum + each, 0)),
      runs: finishedRuns(folder),
    };
    appendFileSync(samplesFile(folder), `${JSON.stringify(sample)}\n`);
  }
  const { exitCode } = await child;
  if (exitCode === undefined || exitCode > 2)
    throw new Error(`Clew gave no verdict: see ${join(folder, 'output.txt')}`);
  console.error(`${folder}: exit code ${exitCode}`);
}
