/**
 * What it costs that real nodes record their inputs: Raft without faults, with and without recording in turn.
 *
 * `npm run bench -- recording [netns|docker] [rounds] [seconds]`
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pairs } from '../src/history/pairs.ts';
import { runTest } from '../src/runner/run-test.ts';
import { defaults, type TestOptions } from '../src/runner/resolve/test-options.ts';
import { readRun } from '../src/store/read.ts';
import { median } from './lib/performance-page.ts';

const cluster = process.argv[2] === 'docker' ? 'docker' : 'netns';
const rounds = Number(process.argv[3] ?? 3);
const timeLimitS = Number(process.argv[4] ?? 6);

async function measure(options: Pick<TestOptions, 'rate' | 'seed' | 'without'>) {
  const storeDirectory = await mkdtemp(join(tmpdir(), 'clew-recording-'));
  try {
    let checkedFrom = 0;
    let checkMs = 0;
    const { runs } = await runTest(
      { system: 'raft', cluster, faults: ['none'], timeLimitS, storeDirectory, ...options },
      {
        onEvent(event) {
          if (event.kind !== 'phase') return;
          if (event.phase === 'check') checkedFrom = performance.now();
          if (event.phase === 'report') checkMs = performance.now() - checkedFrom;
        },
      },
    );
    const [run] = runs;
    if (run?.valid !== true) throw new Error(`the run is not valid: ${run?.reason ?? ''}`);
    const latenciesMs = pairs((await readRun(run.directory)).history).flatMap(({ invocation, completion }) =>
      completion?.type === 'ok' ? (completion.time - invocation.time) / 1e6 : [],
    );
    return {
      'operations per second': latenciesMs.length / timeLimitS,
      'median latency, ms': median(latenciesMs),
      'checks and trace after the run, ms': checkMs,
    };
  } finally {
    await rm(storeDirectory, { recursive: true, force: true });
  }
}
type Sample = Awaited<ReturnType<typeof measure>>;

for (const rate of [defaults.rate, 0]) {
  const recorded: Sample[] = [];
  const plain: Sample[] = [];
  for (let seed = 1; seed <= rounds; seed++) {
    const sides = [
      async () => recorded.push(await measure({ rate, seed })),
      async () => plain.push(await measure({ rate, seed, without: 'invariants' })),
    ];
    // Neither side always gets the warmer process.
    for (const side of seed % 2 === 0 ? sides.toReversed() : sides) await side();
  }
  console.log(`${cluster}, --rate ${rate}, medians of ${rounds} runs of ${timeLimitS} s`);
  for (const name of Object.keys(plain[0] ?? {}) as (keyof Sample)[]) {
    const on = median(recorded.map((sample) => sample[name]));
    const off = median(plain.map((sample) => sample[name]));
    console.log(
      `  ${name}: ${on.toFixed(1)} with recording, ${off.toFixed(1)} without, ratio ${(on / off).toFixed(2)}`,
    );
  }
}
