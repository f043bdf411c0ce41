/** Each script of docs/findings still shows its faults. They need `redis-server`, PostgreSQL, Galera, strace, Go, Rust, Python, Maven, `valkey-server`, mkfs.btrfs, mkfs.xfs and root. */

import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { cases, findings, installedCases } from './installed.ts';
import { sample } from '../../sample.ts';

const folder = installedCases();

/** What a script also tries, and finds right: mended versions, and controls. */
const holding: Readonly<Record<string, readonly string[]>> = { invalidation: ['memoizee', 'p-memoize-9', 'lru-cache'] };

const names = globSync('*/script.mjs', { cwd: cases }).map(dirname).toSorted();

it.each(names)('the script of %s names its versions, and has a page', (name) => {
  const script = join(name, 'script.mjs');
  expect(readFileSync(join(cases, script), 'utf8')).toMatch(
    /^\/\/ .* \d+\.\d+\.\d+.* Mended in: (?:none|\S+ [\d.]+)\.\n/,
  );
  expect(readFileSync(join(findings, `${name}.md`), 'utf8')).toContain(`node docs/findings/cases/${name}/script.mjs`);
  expect(readFileSync(join(findings, 'README.md'), 'utf8')).toContain(`(${name}.md)`);
});

it.each(sample(names, 4))('the script of %s shows its bug', async (name) => {
  const script = join(name, 'script.mjs');
  const lines = (await execa(process.execPath, [script], { cwd: folder, timeout: 300_000 })).stdout.split('\n');
  const others = lines.filter((line) => !line.startsWith('broken: '));
  expect(others.map((line) => /^holds: (\S+)/.exec(line)?.[1])).toEqual(holding[name] ?? []);
  expect(lines.length).toBeGreaterThan(others.length);
});
