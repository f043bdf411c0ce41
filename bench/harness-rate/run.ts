/**
 * Measures how many operations a second Clew makes on one Redis, beside the same client without Clew.
 *
 *     npm run bench -- harness-rate [--operations 500000] [--warm-up 0] [--rounds 3] [--concurrency 20] [--only clew|bare]
 *
 * It needs Linux and redis-server. Rates need an idle machine; the CPU time for each operation varies less on a busy one.
 * Both sides are measured from outside, by the growth of their history, and are killed afterwards.
 */

import { createReadStream, globSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { execa } from 'execa';

import { insideNamespaces } from '../../src/cluster/namespaces.ts';
import { treeOf } from '../../src/cluster/process-tree.ts';
import { toolEnvironment } from '../../src/cluster/tools.ts';
import { attempt } from '../../src/core/errors.ts';
import { packageRoot } from '../../src/core/package.ts';
import { median } from '../lib/format.ts';

const { values } = parseArgs({
  options: {
    operations: { type: 'string', default: '500000' },
    'warm-up': { type: 'string', default: '0' },
    rounds: { type: 'string', default: '3' },
    concurrency: { type: 'string', default: '20' },
    only: { type: 'string' },
  },
});
/** Ends a side that this process has failed to kill. */
const timeLimit = '600';
const pollMs = 200;
/** Linux counts CPU time in hundredths of a second. */
const microsecondsPerTick = 10_000;

const commands = {
  bare: insideNamespaces(
    'ip link set lo up && "$@"',
    process.execPath,
    join(import.meta.dirname, 'bare.ts'),
    values.concurrency,
    timeLimit,
  ),
  clew: [
    process.execPath,
    `${packageRoot}src/cli/clew.mjs`,
    'test',
    join(import.meta.dirname, 'system.ts'),
    ...`--cluster netns --faults none --rate 0 --concurrency ${values.concurrency} --time-limit ${timeLimit}`.split(
      ' ',
    ),
  ],
} as const;

/** Each column of CPU time, and the command lines that it counts. The first match applies. */
const roles = Object.entries({ server: /^\S*redis-server/, clients: /runDriver|bare\.ts/, control: /^/ });

function sample(root: number, operations: number) {
  const cpuUs = roles.map(() => 0);
  for (const pid of treeOf([root])) {
    const read = (name: string): string => attempt(() => readFileSync(`/proc/${pid}/${name}`, 'utf8'), '');
    const [user = 0, system = 0] = read('stat').replace(/.*\) /, '').split(' ').slice(11, 13).map(Number);
    const role = roles.findIndex(([, pattern]) => pattern.test(read('cmdline')));
    cpuUs[role] = (cpuUs[role] ?? 0) + (user + system) * microsecondsPerTick;
  }
  return { cpuUs, operations, atS: performance.now() / 1000 };
}

/** Returns a function that counts the successes in a growing history. */
function successCounter(path: string): () => Promise<number> {
  const mark = Buffer.from('"ok"');
  let [start, count] = [0, 0];
  return async () => {
    const added = await buffer(createReadStream(path, { start, highWaterMark: 1 << 20 }));
    const lines = added.subarray(0, added.lastIndexOf('\n') + 1);
    start += lines.length;
    for (let at = lines.indexOf(mark); at >= 0; at = lines.indexOf(mark, at + 1)) count++;
    return count;
  };
}

/** Prints a row, and returns its rate. */
async function measure(side: keyof typeof commands): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'clew-rate-'));
  const [program, ...args] = commands[side];
  const child = execa(program, args, { cwd: folder, env: toolEnvironment(), all: true, reject: false });
  const wait = async (): Promise<void> => {
    const ended = await Promise.race([child, sleep(pollMs)]);
    if (ended !== undefined) throw new Error(`${side} ended early:\n${ended.all}`);
  };
  try {
    let history: string | undefined;
    while (history === undefined) {
      await wait();
      history = globSync(`${folder}/**/history.jsonl`).find((path) => statSync(path).size > 0);
    }
    const count = successCounter(history);
    const sampleAfter = async (least: number) => {
      for (;;) {
        const operations = await count();
        if (operations >= least) return sample(child.pid ?? 0, operations);
        await wait();
      }
    };
    const from = await sampleAfter(Number(values['warm-up']));
    const to = await sampleAfter(from.operations + Number(values.operations));
    const operations = to.operations - from.operations;
    const rate = operations / (to.atS - from.atS);
    const costs = to.cpuUs.map((us, role) => ((us - (from.cpuUs[role] ?? 0)) / operations).toFixed(1));
    console.log(`| ${side} | ${Math.round(rate)} | ${costs.join(' | ')} |`);
    return rate;
  } finally {
    child.kill('SIGKILL');
    await child;
    rmSync(folder, { recursive: true });
  }
}

console.log(`| side | operations/s | ${roles.map(([name]) => `${name}, CPU µs/operation`).join(' | ')} |`);
console.log(`|---|${'---:|'.repeat(1 + roles.length)}`);
const ratios: number[] = [];
for (let round = 0; round < Number(values.rounds); round++) {
  const bare = values.only === 'clew' ? null : await measure('bare');
  const clew = values.only === 'bare' ? null : await measure('clew');
  if (bare !== null && clew !== null) ratios.push(clew / bare);
}
if (ratios.length > 0) console.log(`\nClew reaches ${Math.round(100 * median(ratios))} % of the bare client's rate.`);
