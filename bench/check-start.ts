/**
 * The CPU time of a small `clew check` in two versions of Clew, in turns. Each is a package that `npm pack` has written, or
 * the folder of an installed package or of a checkout.
 *
 * `npm run bench -- check-start OLD NEW [--rounds 40]`
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../src/core/package.ts';
import { markdown, median } from './lib/performance-page.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '40' } },
});
const rounds = Number(values.rounds);
if (positionals.length !== 2 || !(rounds >= 1)) throw new RangeError('usage: check-start OLD NEW [--rounds 40]');

const history = join(packageRoot, 'examples/histories/register.jsonl');
const checks = [
  ['--model', 'cas-register'],
  ['--consistency', 'sequential'],
];
const folder = mkdtempSync(join(tmpdir(), 'clew-check-start-'));

function launcherOf(version: string): string {
  if (!version.endsWith('.tgz')) return resolve(version, 'src/cli/clew.mjs');
  // These checks need none of the packages that npm would install with it.
  const unpacked = mkdtempSync(join(folder, 'package-'));
  execFileSync('tar', ['-xzf', resolve(version), '--strip-components=1'], { cwd: unpacked });
  return join(unpacked, 'src/cli/clew.mjs');
}

/** Runs Node with these arguments. Only a shell says how much CPU time a child and its threads took. */
function cpuMs(args: readonly string[], expected: RegExp): number {
  const script = `TIMEFORMAT='cpu %U %S'; time "$0" "$@"`;
  const { stdout, stderr } = spawnSync('bash', ['-c', script, process.execPath, ...args], {
    encoding: 'utf8',
    env: { ...process.env, NODE_COMPILE_CACHE: join(folder, 'cache') },
  });
  const [, user, system] = /cpu ([\d.]+) ([\d.]+)\s*$/.exec(stderr) ?? [];
  if (user === undefined || !expected.test(stdout)) throw new Error(`${args.join(' ')} failed: ${stdout}${stderr}`);
  return (Number(user) + Number(system)) * 1000;
}

try {
  const launchers = positionals.map(launcherOf);
  const rows = checks.map((check) => {
    const [bare, before, after]: [number[], number[], number[]] = [[], [], []];
    // The first round does not count: it fills the compile cache.
    for (let round = 0; round <= rounds; round++) {
      const times = [
        cpuMs(['-e', '0'], /^$/),
        ...launchers.map((launcher) => cpuMs([launcher, 'check', history, ...check], /VALID/)),
      ];
      if (round > 0) for (const [i, all] of [bare, before, after].entries()) all.push(times[i] ?? NaN);
    }
    const share = `${Math.round((100 * median(after)) / median(before))} %`;
    return [`\`${check.join(' ')}\``, ...[bare, before, after].map((all) => `${Math.round(median(all))} ms`), share];
  });
  console.log(markdown({ columns: ['check', '`node -e 0`', 'old', 'new', 'new / old'], rows }));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
