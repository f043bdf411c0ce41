/**
 * Runs the quick and the long tests with NUMBER added to a constant of the PRNG, which shows the tests that need a lucky seed. It changes a
 * temporary copy of the checkout, so child processes, workers and bundles all get the same constant.
 */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';

const constant = '0x9747b28c';
const file = 'src/core/random.ts';
const allTests = ['run', '--project', 'unit', '--project', 'unit-vite', '--tags-filter=!exhaustive'];
const root = resolve(import.meta.dirname, '..');

const [offset = '1', ...vitestArguments] = process.argv.slice(2);
if (!/^[1-9]\d{0,8}$/.test(offset)) throw new Error('usage: npm run test:other-prng -- [NUMBER [arguments of vitest]]');
const source = readFileSync(join(root, file), 'utf8');
if (!source.includes(constant)) throw new Error(`${file} no longer has the constant ${constant}`);

// Ctrl-C also reaches the tests. This process outlives them to remove the copy.
process.on('SIGINT', () => undefined);
const copy = mkdtempSync(join(tmpdir(), 'clew-other-prng-'));
try {
  const omitted = new Set(['store', 'dist', 'release', 'node_modules/.cache'].map((name) => join(root, name)));
  cpSync(root, copy, { recursive: true, verbatimSymlinks: true, filter: (path) => !omitted.has(path) });
  writeFileSync(join(copy, file), source.replace(constant, `${constant} + ${offset}`));
  const { exitCode = 1 } = await execa('vitest', [...allTests, ...vitestArguments], {
    cwd: copy,
    preferLocal: true,
    env: { CLEW_OTHER_PRNG: offset },
    stdio: 'inherit',
    reject: false,
  });
  process.exitCode = exitCode;
} finally {
  rmSync(copy, { recursive: true, force: true });
}
