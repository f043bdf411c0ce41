/**
 * Runs the tests of Node.js itself as programs of simulated processes:
 *
 *     npm run test:node -- FOLDER [--jobs=2] [--limit=60] [--log=results.jsonl] [--only=PATTERN] [group …]
 *
 * `suite.ts` says what the folder has. Prints how many files of each group pass, how many do otherwise than in Node without a word, and which no
 * longer pass. A file may take `limit` seconds.
 * Needs Linux, with `unshare` and `ip`.
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, globSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { simulator, type Outcome } from './simulator.ts';
import { suiteIn } from './suite.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    jobs: { type: 'string', default: '2' },
    limit: { type: 'string', default: '60' },
    log: { type: 'string' },
    only: { type: 'string', default: '' },
  },
});
const [folder, ...asked] = positionals;
if (folder === undefined) {
  process.stderr.write('npm run test:node -- FOLDER [--jobs=2] [--limit=60] [--log=FILE] [--only=PATTERN] [group …]\n');
  process.exit(254);
}

/** After so many files a process is replaced: each leaves its compiled text behind. */
const filesMax = 60;
/** Virtual ones. */
const seconds = 180;
const module = resolve(folder, 'node-test/nothing.clew.mjs');
const env = { NODE_TEST_DIR: '/tmp', NODE_TEST_KNOWN_GLOBALS: '0', NODE_SKIP_FLAG_CHECK: '1', TZ: 'UTC', HOME: '/tmp' };

type Verdict = 'pass' | 'skipped' | 'refused' | 'announced' | 'endless' | 'incomplete' | 'fail' | 'hang' | 'broken';

/**
 * `refused`: by name, as something that the simulator does not have. `announced`: it fails, and the run has said that something it
 * uses differs from Node.js. `endless`: the run has said that the program lets no time pass. `broken`: the simulator itself.
 */
function verdictOn({ how, error, lines }: Outcome): { readonly verdict: Verdict; readonly why: string } {
  const skipped = lines.find((line) => line.startsWith('1..0 # Skipped'));
  if (error !== null && /may loop without end|run stands still/.test(error)) return { verdict: 'endless', why: error };
  if (error !== null)
    return {
      verdict: /simulated|real machine|for which nobody answers/.test(error) ? 'refused' : 'broken',
      why: error,
    };
  if (skipped !== undefined) return { verdict: 'skipped', why: skipped };
  if (how === 'code 0') return { verdict: 'pass', why: '' };
  const announced = lines.filter((line) => line.includes(' differs in the simulator: '));
  if (announced.length > 0) return { verdict: 'announced', why: announced.join('; ') };
  if (how === null) return { verdict: 'hang', why: lines.at(-1) ?? '' };
  const complaint = lines.find((line) => /^Mismatched|^\w*Error\b|^\w+ \[ERR|^Uncaught/.test(line)) ?? lines.at(-1);
  return { verdict: 'fail', why: `${how}: ${complaint ?? ''}` };
}

/** `incomplete` if Node.js itself ends with the same error, as where the folder lacks a key. */
function besideNode(path: string, found: ReturnType<typeof verdictOn>): typeof found {
  if (found.verdict !== 'fail' || !found.why.includes('Error')) return found;
  const command = ['-rn', 'sh', '-c', 'ip link set lo up; exec "$0" "$1"', process.execPath, path];
  const options = { env: { ...env, PATH: process.env['PATH'] }, encoding: 'utf8', timeout: 30_000 } as const;
  const { status, stderr } = spawnSync('unshare', command, options);
  const isSame = stderr.split('\n').some((line) => found.why === `code ${status}: ${line}`);
  return isSame ? { ...found, verdict: 'incomplete' } : found;
}

const { files: all, passes } = suiteIn(folder, asked);
const files = all.filter(({ file }) => new RegExp(values.only).test(file));
const { log } = values;
if (log !== undefined) rmSync(log, { force: true });
const waiting = [...files];
const passed = new Map<string, number>();
/** Neither passed, nor refused or announced by name. */
const differing = new Map<string, number>();
const silent: ReadonlySet<Verdict> = new Set(['fail', 'hang', 'broken']);
const add = (counts: Map<string, number>, group: string): void => void counts.set(group, (counts.get(group) ?? 0) + 1);
const sum = (counts: ReadonlyMap<string, number>): number =>
  [...counts.values()].reduce((all, count) => all + count, 0);
const verdicts = new Map<string, number>();
const lost: string[] = [];

/** All of `src/programs`, with comments and blank lines, but for what runs WebAssembly. */
const simulatorLines = (): number =>
  globSync(resolve(import.meta.dirname, '../../src/programs/**/*.ts'))
    .filter((path) => !path.includes('/programs/wasi/'))
    .reduce((all, path) => all + readFileSync(path, 'utf8').split('\n').length - 1, 0);

async function work(): Promise<void> {
  let machine = simulator(Number(values.limit) * 1000);
  const renew = (): void => {
    machine.end();
    machine = simulator(Number(values.limit) * 1000);
  };
  for (let one = waiting.shift(); one !== undefined; one = waiting.shift()) {
    if (machine.used() >= filesMax) renew();
    const path = resolve(folder as string, 'node-test', one.file);
    const outcome = await machine.run({ path, seconds, env, module });
    const { verdict, why } = besideNode(path, verdictOn(outcome));
    if (verdict === 'broken' || verdict === 'endless') renew();
    add(verdicts, verdict);
    if (silent.has(verdict)) add(differing, one.group);
    if (verdict === 'pass') add(passed, one.group);
    else if (passes.has(one.file)) lost.push(`${one.file}: ${verdict}: ${why.split('\n')[0]}`);
    if (log !== undefined) appendFileSync(log, `${JSON.stringify({ ...one, verdict, why, lines: outcome.lines })}\n`);
  }
  machine.end();
}
await Promise.all(Array.from({ length: Number(values.jobs) }, work));

for (const [group, those] of Map.groupBy(files, ({ group: its }) => its)) {
  process.stdout.write(
    `${group}: ${passed.get(group) ?? 0} of ${those.length}, ${differing.get(group) ?? 0} differ without a word\n`,
  );
}
process.stdout.write(`${sum(passed)} of ${files.length}, ${sum(differing)} differ without a word\n`);
const others = Object.entries({
  ...{ refused: 'refused', announced: 'announced', skipped: 'skipped' },
  ...{ endless: 'said to loop without end', incomplete: 'fail in Node.js too' },
}).map(([verdict, words]) => `${verdicts.get(verdict) ?? 0} ${words}`);
process.stdout.write(`${others.join(', ')}\n`);
if (files.length === all.length && asked.length === 0) {
  const lines = simulatorLines();
  process.stdout.write(
    `${lines} lines simulate Node.js: ${(lines / sum(passed)).toFixed(2)} for each file that passes\n`,
  );
}
for (const one of lost) process.stdout.write(`no longer passes: ${one}\n`);
if (lost.length > 0) process.exitCode = 1;
