/** WebAssembly that is not Go's. It needs `rustup target add wasm32-wasip1`. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runTest } from '../../../src/public/index.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const store = temporaryFolder('rust');
const bin = join(store, 'ids.wasm');

const words = ['--edition=2024', '--target=wasm32-wasip1', '-o', bin, join(import.meta.dirname, 'ids.rs')];
const isBuilt = (): boolean => spawnSync('rustc', words).status === 0;

it('a node in Rust is the same run twice, and its panic is told', async ({ skip }) => {
  if (!isBuilt()) skip('no Rust for WASI is installed');
  const run = async (args: readonly string[]) => {
    const options = { system: 'maelstrom', workload: 'unique-ids', nodes: 3, timeLimitS: 3, rate: 50, seed: 1 };
    return (
      await runTest({
        ...options,
        cluster: 'sim',
        faults: ['kill'],
        faultIntervalS: 1,
        settings: { bin, args },
        storeDirectory: store,
      })
    ).runs[0];
  };
  const [first, again] = [await run([]), await run([])];
  expect(first).toMatchObject({ valid: true });
  expect(historyOf(again)).toBe(historyOf(first));
  expect(await run(['traps'])).toMatchObject({
    valid: false,
    reason: expect.stringContaining('five are enough') as string,
  });
});

const historyOf = (run?: { readonly directory: string }): string =>
  readFileSync(join(run?.directory ?? '', 'history.jsonl'), 'utf8');
