/** Each script of docs/findings still shows its faults, and a campaign finds them. It needs `redis-server`, and npm's registry. */

import { cpSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';

const findings = resolve(import.meta.dirname, '../../../docs/findings');
const cases = join(findings, 'cases');
const folder = temporaryFolder('findings');

beforeAll(async () => {
  cpSync(cases, folder, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  await execa('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'], { cwd: folder });
});

/** What a script also tries, and finds right: mended versions, and controls. */
const holding: Readonly<Record<string, readonly string[]>> = { invalidation: ['memoizee', 'p-memoize-9', 'lru-cache'] };

it.each(globSync('*/script.mjs', { cwd: cases }).map(dirname))('the script of %s', async (name) => {
  const script = join(name, 'script.mjs');
  expect(readFileSync(join(cases, script), 'utf8')).toMatch(
    /^\/\/ .* \d+\.\d+\.\d+.* Mended in: (?:none|\S+ [\d.]+)\.\n/,
  );
  expect(readFileSync(join(findings, `${name}.md`), 'utf8')).toContain(`node docs/findings/cases/${name}/script.mjs`);
  expect(readFileSync(join(findings, 'README.md'), 'utf8')).toContain(`(${name}.md)`);
  const lines = (await execa(process.execPath, [script], { cwd: folder, timeout: 300_000 })).stdout.split('\n');
  const others = lines.filter((line) => !line.startsWith('broken: '));
  expect(others.map((line) => /^holds: (\S+)/.exec(line)?.[1])).toEqual(holding[name] ?? []);
  expect(lines.length).toBeGreaterThan(others.length);
});

const twoHolders = /both held the lock/;

it.each(
  Object.entries({
    aedes: /acknowledged, and not at n/,
    'bee-queue': /crashed: .*(?:NOSCRIPT|AbortError)/,
    cacheable: /n1 has the value of n2, n2 has the value of n1/,
    invalidation: /the old value, after it was forgotten/,
    lowdb: /the file can't be read: SyntaxError/,
    nedb: /of the data file is corrupt/,
    opossum: /has closed without a trial/,
    ...{ 'proper-lockfile': /both got the lock/, 'redis-semaphore': twoHolders, redlock: twoHolders },
  }),
)('a campaign finds the fault of %s within 200 seeds', { timeout: 3_600_000 }, async (name, reason) => {
  const clew = resolve(import.meta.dirname, '../../../src/cli/clew.mjs');
  const words = ['fuzz', `./${name}/${name}.clew.mjs`, '--fail-fast', '--no-shrink'];
  // A campaign ends with its first failure, which may be another one.
  let printed = '';
  for (let first = 1; first < 200 && !reason.test(printed); first += 20)
    printed = (
      await execa(process.execPath, [clew, ...words, '--seeds', `${first}..${first + 19}`], {
        cwd: folder,
        reject: false,
      })
    ).stdout;
  expect(printed).toMatch(reason);
});
