/** Each benchmark still works. They run in a copy of the checkout, since some build `dist` or write their results there. */

import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { assert, beforeAll, expect, it } from 'vitest';
import { benchmarks } from '../../../bench/lib/benchmarks.ts';
import { packageRoot } from '../../../src/core/package.ts';
import { commitCheckout } from '../../package/installs.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { tinyInputs } from './tiny-inputs.ts';

const folder = temporaryFolder('benchmarks');
const cwd = join(folder, 'checkout');

beforeAll(async () => {
  // PostgreSQL runs as another user if Clew runs as root.
  chmodSync(folder, 0o755);
  await execa('git', ['clone', '--quiet', new URL(await commitCheckout(folder)).pathname, cwd]);
  const modules = [join(packageRoot, 'node_modules'), cwd];
  await execa('cp', ['-al', ...modules]).catch(() => execa('cp', ['-a', '--remove-destination', ...modules]));
});

it('each tiny input belongs to a benchmark', () => {
  expect(Object.keys(tinyInputs).filter((name) => !benchmarks.has(name))).toEqual([]);
});

it.for([...benchmarks.keys()])('the benchmark %s prints a result', { timeout: 1_200_000 }, async (name, { signal }) => {
  const input = tinyInputs[name];
  assert(input !== undefined, `give ${name} a row in test/slow/bench/tiny-inputs.ts`);
  const { prepare, args, prints } = input;
  const out = join(folder, name);
  mkdirSync(out);
  const shell = execa({ cwd, shell: true, env: { OUT: out }, cancelSignal: signal });
  if (prepare !== undefined) await shell(prepare);
  const { stdout } = await shell(`exec npm run --silent bench -- ${name} ${args}`);
  expect(stdout.replaceAll(/ +/g, ' ')).toMatch(prints);
});
