/**
 * Runs the tests of Node.js itself as programs of simulated processes:
 *
 *     npm run conformance:node -- FOLDER [--jobs=2] [--limit=60] [--log=results.jsonl] [--only=PATTERN] [group …]
 *
 * `suite.ts` says what the folder has. A file that does not pass in the simulator is run in the real Node.js, and counts only if it
 * passes there. Prints how many files of each group pass, how many differ silently, and which no longer pass. A file may take `limit`
 * seconds. Needs Linux, with `unshare` and `ip`.
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, rmSync } from 'node:fs';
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
  process.stderr.write(
    'npm run conformance:node -- FOLDER [--jobs=2] [--limit=60] [--log=FILE] [--only=PATTERN] [group …]\n',
  );
  process.exit(254);
}

/** After so many files a process is replaced: each leaves its compiled text behind. */
const filesMax = 60;
/** Virtual ones. */
const seconds = 180;
const module = resolve(folder, 'node-test/nothing.clew.mjs');
const env = { NODE_TEST_DIR: '/tmp', NODE_TEST_KNOWN_GLOBALS: '0', NODE_SKIP_FLAG_CHECK: '1', TZ: 'UTC', HOME: '/tmp' };

type Verdict = 'pass' | 'skipped' | 'refused' | 'announced' | 'endless' | 'excluded' | 'fail' | 'hang' | 'broken';

/**
 * `refused`: by name, as something that the simulator does not have. `announced`: it fails, and the run has said that something it
 * uses differs from Node.js. `endless`: the run has said that the program lets no time pass. `broken`: the simulator itself.
 */
function verdictOn({ how, error, lines }: Outcome): { readonly verdict: Verdict; readonly why: string } {
  const skipped = lines.find((line) => line.startsWith('1..0 # Skipped'));
  if (error !== null && /may be in an infinite loop|run is livelocked/.test(error))
    return { verdict: 'endless', why: error };
  if (error !== null)
    return {
      verdict: /simulated|real machine|for which the system defines no handler/.test(error) ? 'refused' : 'broken',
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

/** The tests are of another version than the running Node.js, and some need files that the folder lacks. */
function passesInNode(path: string): boolean {
  // The namespace of processes ends whatever the test leaves running.
  const script = 'ip link set lo up; "$0" "$1"; exit $?';
  const command = ['-rn', '--pid', '--kill-child', 'sh', '-c', script, process.execPath, path];
  const { status } = spawnSync('unshare', command, {
    env: { ...env, PATH: process.env['PATH'] },
    stdio: 'ignore',
    timeout: Number(values.limit) * 1000,
    killSignal: 'SIGKILL',
  });
  return status === 0;
}

const { files: all, passes } = suiteIn(folder, asked);
const files = all.filter(({ file }) => new RegExp(values.only).test(file));
if (files.length === 0) throw new Error(`no test of ${folder} is selected`);
const { log } = values;
if (log !== undefined) rmSync(log, { force: true });
const waiting = [...files];
const counted = new Map<string, number>();
const passed = new Map<string, number>();
/** Neither passed, nor refused or announced by name. */
const differing = new Map<string, number>();
const silent: ReadonlySet<Verdict> = new Set(['fail', 'hang', 'broken']);
const add = (counts: Map<string, number>, group: string): void => void counts.set(group, (counts.get(group) ?? 0) + 1);
const sum = (counts: ReadonlyMap<string, number>): number =>
  [...counts.values()].reduce((all, count) => all + count, 0);
const verdicts = new Map<string, number>();
const lost: string[] = [];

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
    const { verdict: found, why } = verdictOn(outcome);
    if (found === 'broken' || found === 'endless') renew();
    const verdict: Verdict = found === 'pass' || found === 'skipped' || passesInNode(path) ? found : 'excluded';
    if (verdict !== 'excluded') add(counted, one.group);
    add(verdicts, verdict);
    if (silent.has(verdict)) add(differing, one.group);
    if (verdict === 'pass') add(passed, one.group);
    else if (passes.has(one.file)) lost.push(`${one.file}: ${verdict}: ${why.split('\n')[0]}`);
    if (log !== undefined) appendFileSync(log, `${JSON.stringify({ ...one, verdict, why, lines: outcome.lines })}\n`);
  }
  machine.end();
}
await Promise.all(Array.from({ length: Number(values.jobs) }, work));

// Jobs finish in any order.
for (const [group, count] of [...counted].toSorted(([a], [b]) => a.localeCompare(b))) {
  process.stdout.write(
    `${group}: ${passed.get(group) ?? 0} of ${count}, ${differing.get(group) ?? 0} differ silently\n`,
  );
}
process.stdout.write(`${sum(passed)} of ${sum(counted)}, ${sum(differing)} differ silently\n`);
const others = Object.entries({
  refused: 'refused',
  announced: 'announced',
  skipped: 'skipped',
  endless: 'said to loop without end',
}).map(([verdict, label]) => `${verdicts.get(verdict) ?? 0} ${label}`);
process.stdout.write(`${others.join(', ')}\n`);
process.stdout.write(`not counted: ${verdicts.get('excluded') ?? 0} that fail in Node.js too\n`);
for (const one of lost.toSorted()) process.stdout.write(`no longer passes: ${one}\n`);
if (lost.length > 0) process.exitCode = 1;
