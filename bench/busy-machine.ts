/**
 * Counts the verdicts of default tests of correct systems on Docker, one after the other, beside busy loops.
 *
 *     npm run bench -- busy-machine [SYSTEM…] [--loops 16] [--time-limit S] [--seed N] [--store FOLDER] [--detached]
 *
 * Linux may share the CPU between sessions and containers first. The loops then starve mostly Clew, in whose session they
 * run. With `--detached` each loop has its own session, which starves the nodes most.
 */

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

import { execaNode } from 'execa';

import { packageRoot } from '../src/core/package.ts';

const defaultSystems =
  'raft quorum-store epaxos two-phase-commit pbft causal-store locks saga lamport-mutex chain'.split(' ');
const verdictByExitCode = ['valid', 'invalid', 'unknown'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    loops: { type: 'string', default: String(8 * availableParallelism()) },
    'time-limit': { type: 'string' },
    seed: { type: 'string', default: '1' },
    store: { type: 'string', default: 'store' },
    detached: { type: 'boolean', default: false },
  },
});
const { seed, store, detached, 'time-limit': timeLimit } = values;

// A loop ends with this process, however that ends.
for (let i = 0; i < Number(values.loops); i++)
  spawn('sh', ['-c', `while kill -0 ${process.pid}; do :; done`], { stdio: 'ignore', detached }).unref();

const options = ['--cluster', 'docker', '--seed', seed, '--store', store];
if (timeLimit !== undefined) options.push('--time-limit', timeLimit);
const verdicts: string[] = [];
for (const system of positionals.length > 0 ? positionals : defaultSystems) {
  const test = await execaNode(`${packageRoot}src/cli/clew.mjs`, ['test', system, ...options], {
    reject: false,
    all: true,
  });
  const verdict = verdictByExitCode[test.exitCode ?? -1] ?? 'broken';
  verdicts.push(verdict);
  console.log(`${system}: ${verdict} after ${Math.round(test.durationMs / 1000)} s`);
  const lines = test.all.split('\n').filter((line) => verdict !== 'valid' || line.includes('starved'));
  for (const line of lines) console.log(`  ${line}`);
}
console.log([...Map.groupBy(verdicts, String)].map(([verdict, { length }]) => `${length} ${verdict}`).join(', '));
