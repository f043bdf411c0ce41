/** The campaign that a page of docs/findings names finds its bug, by the cause that the page names. */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { findings, installedCases } from './installed.ts';
import { without, type Cause } from './patches.ts';
import { sample } from '../../sample.ts';

const folder = installedCases();

interface Fault {
  /** The name of the page, and of its folder in `cases`. */
  readonly page: string;
  /** The folder of the definition, if it belongs to another page. */
  readonly system?: string;
  readonly set?: string;
  /** The campaign has no trials. */
  readonly isLong?: true;
  /** The program is in Rust, and has to be built first. */
  readonly needsCargo?: true;
  /** The function of `cases/programs.mjs` that prepares the program. */
  readonly prepare?: 'installPython' | 'buildJava';
  readonly says: RegExp;
  /** Without it the failing run does not say so. Absent for packages that the test can't patch. */
  readonly cause?: Cause;
  /** Another cause that makes a campaign say the same; the failing run does not need it. */
  readonly not?: Cause;
}

const lost = /acknowledged, and not at n/;
const untold = /both held the lock/;
const invalidation = (library: string, cause?: Cause): Fault => ({
  page: 'invalidation',
  set: `library=${library}`,
  says: /the old value, after it was forgotten/,
  ...(cause === undefined ? {} : { cause }),
});

const faults: readonly Fault[] = [
  { page: 'aedes', says: lost, cause: 'aedes acknowledges first' },
  {
    page: 'aedes',
    set: 'qos=2',
    isLong: true,
    says: lost,
    cause: 'aedes stores the id first',
    not: 'aedes stores the PUBREL last',
  },
  {
    page: 'aedes',
    set: 'qos=2',
    isLong: true,
    says: lost,
    cause: 'aedes stores the PUBREL last',
    not: 'aedes stores the id first',
  },
  { page: 'redlock', says: untold, cause: 'redlock retries an extension' },
  {
    page: 'redlock',
    says: untold,
    cause: 'redlock has no timer for the lease',
    not: 'redlock retries an extension',
  },
  { page: 'redis-semaphore', isLong: true, says: untold, cause: 'redis-semaphore has no timer for the lease' },
  {
    page: 'redis-semaphore',
    isLong: true,
    says: /crashed: .*MaxRetriesPerRequestError/,
    cause: 'redis-semaphore does not catch a failed refresh',
  },
  {
    page: 'cacheable',
    says: /n1 has the value of n2, n2 has the value of n1/,
    cause: 'cacheable applies events in no common order',
  },
  { page: 'cacheable', says: /crashed: /, cause: 'qified listens for no error' },
  { page: 'bee-queue', says: /crashed: .*NOSCRIPT/, cause: 'bee-queue leaves a promise unhandled' },
  { page: 'lowdb', says: /a write has no answer/, cause: 'steno awaits the next write' },
  { page: 'lowdb', says: /the error of a later one/, cause: 'steno awaits the next write' },
  { page: 'lowdb', says: /the file can't be read: SyntaxError/, cause: 'steno does not sync' },
  { page: 'nedb', says: /of the data file is corrupt/, cause: 'nedb counts the last line' },
  invalidation('cache-manager', 'cache-manager stores after a delete'),
  invalidation('cacheable', 'cacheable stores after a delete'),
  invalidation('async-cache-dedupe', 'async-cache-dedupe stores after a delete'),
  invalidation('bentocache', 'bentocache stores after a delete'),
  // Its next version is among the controls.
  invalidation('p-memoize-8'),
  { page: 'opossum', says: /has closed without a trial/, cause: 'opossum takes any success for a trial' },
  {
    page: 'proper-lockfile',
    says: /n1\/2 and n1 both got the lock/,
    cause: 'proper-lockfile removes a lock that it has seen earlier',
  },
  { page: 'buntdb', says: /a transaction is there as a whole/ },
  { page: 'rosedb', says: /read \w+ = absent/ },
  { page: 'rosedb', says: /invalid crc/ },
  { page: 'pogreb', says: /had (?:written|deleted) .* before that/ },
  { page: 'nutsdb', says: /read \w+ = absent/ },
  { page: 'tidwall-wal', says: /log corrupt/ },
  { page: 'mvstore', prepare: 'buildJava', says: /had (?:written|deleted) .* before that/ },
  { page: 'persist-queue', prepare: 'installPython', says: /which never came out/ },
  { page: 'diskcache', prepare: 'installPython', says: /read \w+ = absent/ },
  { page: 'jammdb', needsCargo: true, says: /Did not find freelist page/ },
  { page: 'jammdb-read', system: 'jammdb', needsCargo: true, says: /had (?:read|found) .* before that/ },
  {
    page: 'graphile-worker',
    says: /crashed: .*(?:ECONNRESET|Connection terminated)/,
    cause: 'graphile-worker leaves a promise unhandled',
  },
  { page: 'express-session', says: /returned null, though/, cause: 'express-session ends the response' },
];

const clew = resolve(import.meta.dirname, '../../../src/cli/clew.mjs');
const fuzz = (words: readonly string[]) =>
  execa(process.execPath, [clew, 'fuzz', ...words, '--no-shrink', '--jobs', '1'], { cwd: folder, reject: false });

const lastSeed = 200;

// Some of the other searches take 15 s for each seed. They measure the search, so only measurements.yml starts them.
const quick = faults.filter(({ page }) => ['invalidation', 'lowdb', 'opossum'].includes(page));
const selected = process.env['CLEW_SAMPLE'] === 'all' ? faults : sample(quick, 2);

it.for(selected)('a campaign of $page finds $says $set', { timeout: 1_800_000 }, async (fault) => {
  const { page, system = page, set, isLong, needsCargo, prepare, says, cause, not } = fault;
  if (needsCargo) await execa('cargo', ['build', '--locked'], { cwd: join(folder, system) });
  if (prepare !== undefined)
    await execa(process.execPath, ['--eval', `require('./programs.mjs').${prepare}()`], { cwd: folder });
  const definition = `${system}/${system}.clew.mjs`;
  const flags = [...(set === undefined ? [] : ['--set', set]), ...(isLong ? ['--trials', 'none'] : [])];
  const shows = async (seed: number, ...patched: readonly Cause[]): Promise<boolean> => {
    const { stdout } = await without(folder, patched, () => fuzz([`./${definition}`, ...flags, '--seeds', `${seed}`]));
    // A patch that breaks its package would take away any failure.
    if (patched.length > 0) expect(stdout).toMatch(/^(?:✓ 1 run|✗ 1 of 1 run)/m);
    return says.test(stdout);
  };
  const showsByCause = async (seed: number): Promise<boolean> =>
    (await shows(seed)) &&
    (cause === undefined || !(await shows(seed, cause))) &&
    (not === undefined || shows(seed, not));
  let seed = 1;
  while (!(await showsByCause(seed))) expect(++seed).toBeLessThanOrEqual(lastSeed);
  const command = ['fuzz', `./docs/findings/cases/${definition}`, ...flags, '--seeds', `1..${lastSeed}`].join(' ');
  expect(readFileSync(join(findings, `${page}.md`), 'utf8')).toContain(command);
});

const controls = [
  ['others/files', 'write-file-atomic'],
  ['others/locks', 'by-the-clock'],
  ['invalidation/invalidation', 'lru-cache'],
  ['invalidation/invalidation', 'p-memoize-9'],
] as const;

it.for(sample(controls, 1))('%s passes %s, which keeps the promise', async ([definition, library]) => {
  const { stdout } = await fuzz([`./${definition}.clew.mjs`, '--set', `library=${library}`, '--seeds', '1..30']);
  expect(stdout).toContain('✓ 30 runs, nothing failed');
});
