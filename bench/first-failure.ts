/**
 * The CPU time from `clew fuzz --fail-fast` to a minimal failure of six example services, and of `clew explain` on
 * that failure, side by side with an earlier commit. Both run from source, each with its own packages.
 * `--write` publishes only the figures of this checkout.
 *
 * `npm run bench -- first-failure [--against COMMIT] [--only seats,tours] [--limit SECONDS] [--at-once COUNT] [--write]`
 */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { packageRoot } from '../src/core/package.ts';
import type { CampaignRecord } from '../src/store/campaign.ts';
import { line, markdown, writeSection } from './lib/performance-page.ts';

const { values: asked } = parseArgs({
  options: {
    against: { type: 'string', default: '0491e423' },
    only: { type: 'string', default: 'seats,tours,payments,orders,catalogue,tickets' },
    // For shrinking and for the futures of `explain`; 60 is the default of both. 0491e423 counts it by the clock.
    limit: { type: 'string', default: '60' },
    'at-once': { type: 'string', default: '1' },
    write: { type: 'boolean', default: false },
  },
});

/** A checkout, and the folder for its caches and campaigns. */
interface Side {
  readonly checkout: string;
  readonly folder: string;
  /** The time that its budgets count. */
  readonly limitedBy: 'wallS' | 'cpuS';
}

interface Cost {
  readonly cpuS: number;
  /** The command stopped at its time limit. */
  readonly isCut: boolean;
}

/** The processes of PostgreSQL outlive their parents. As the first process of a namespace, a shell collects their times too. */
const ownProcesses = [
  ...(process.getuid?.() === 0 ? [] : ['--map-current-user']),
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
];

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupted.abort());

/** Runs a command of Clew that prints JSON. Throws unless it ends with one of `exitCodes`. */
async function clew({ checkout, folder }: Side, words: readonly string[], exitCodes: readonly number[]) {
  const script = '"$0" "$@"; code=$?; sleep 0.2; { times; echo $code; } >&2';
  const command = [process.execPath, 'src/cli/clew.mjs', ...words, '--json', '--store', join(folder, 'store')];
  const env = { ...process.env, TMPDIR: folder, XDG_CACHE_HOME: '', NODE_COMPILE_CACHE: join(folder, 'compiled') };
  const began = performance.now();
  // Linux divides a busy machine among sessions, and each command should get the share that it would get by itself.
  const { stdout, stderr } = await promisify(execFile)(
    'setsid',
    ['unshare', ...ownProcesses, 'bash', '-c', script, ...command],
    {
      cwd: checkout,
      env,
      maxBuffer: Infinity,
      signal: interrupted.signal,
      killSignal: 'SIGKILL',
    },
  );
  const [children = '', code] = stderr.trimEnd().split('\n').slice(-2);
  if (!exitCodes.includes(Number(code))) {
    throw new Error(`clew ${words.join(' ')} in ${checkout} ended with ${code ?? ''}:\n${stderr.slice(-1000)}`);
  }
  const times = [...children.matchAll(/(\d+)m([\d.,]+)s/g)];
  const cpuS = times.reduce(
    (sum, [, minutes, rest = '']) => sum + 60 * Number(minutes) + Number(rest.replace(',', '.')),
    0,
  );
  return { json: JSON.parse(stdout) as unknown, cpuS, wallS: (performance.now() - began) / 1000 };
}

const definitionOf = (example: string): string => `./examples/services/${example}.clew.ts`;

async function measure(side: Side, example: string) {
  const limit = ['--shrink-budget', asked.limit];
  const found = await clew(side, ['fuzz', definitionOf(example), '--fail-fast', ...limit], [1]);
  const { failures, directory } = found.json as CampaignRecord & { readonly directory: string };
  const smallest = failures[0]?.smallest ?? null;
  if (smallest === null) throw new Error(`${example} was not shrunk in ${side.checkout}`);
  const run = resolve(side.checkout, directory, smallest.directory);
  const explained = await clew(
    side,
    ['explain', run, '--system', definitionOf(example), '--budget', asked.limit, ...limit],
    [0],
  );
  return {
    fuzz: { cpuS: found.cpuS, isCut: !smallest.isMinimal },
    size: `${smallest.operations} + ${smallest.faults}`,
    explain: { cpuS: explained.cpuS, isCut: explained[side.limitedBy] >= Number(asked.limit) },
  };
}

/** Fills the caches on disk, which only the first command after an installation pays for. */
async function warmUp(side: Side, examples: readonly string[]): Promise<void> {
  for (const example of new Set([examples[0] ?? '', ...examples.filter((name) => name === 'tours')])) {
    const words = ['test', definitionOf(example), '--cluster', 'sim', '--faults', 'none', '--time-limit', '1'];
    await clew(side, words, [0, 1, 2]);
  }
  await clew(side, ['fuzz', 'raft', '--seeds', '1', '--jobs', '1'], [0]);
}

function sideIn(folder: string, checkout: string, limitedBy: Side['limitedBy']): Side {
  mkdirSync(folder);
  return { checkout, folder, limitedBy };
}

function checkOut(commit: string, folder: string): string {
  mkdirSync(folder);
  const archive = `${folder}.tar`;
  execFileSync('git', ['archive', '--output', archive, commit], { cwd: packageRoot });
  execFileSync('tar', ['-xf', archive, '-C', folder]);
  execFileSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  return folder;
}

const shown = ({ cpuS, isCut }: Cost): string => `${isCut ? '≥ ' : ''}${cpuS.toFixed(1)} s`;
const geometricMean = (all: readonly number[]): number =>
  Math.exp(all.reduce((sum, one) => sum + Math.log(one), 0) / all.length);
const times = (ratio: number): string => `×${ratio.toFixed(1)}`;

if (spawnSync('unshare', [...ownProcesses, 'true']).status !== 0) {
  throw new Error('this benchmark needs Linux and permission to create PID namespaces (unshare --pid)');
}
const scratch = mkdtempSync(join(tmpdir(), 'clew-bench-'));
try {
  // PostgreSQL runs as another user if Clew runs as root.
  chmodSync(scratch, 0o755);
  const examples = asked.only.split(',');
  const before = sideIn(join(scratch, 'before'), checkOut(asked.against, join(scratch, 'checkout')), 'wallS');
  const now = sideIn(join(scratch, 'now'), packageRoot, 'cpuS');
  await Promise.all([warmUp(before, examples), warmUp(now, examples)]);
  const columns = [
    ...['service', `fuzz: ${asked.against}`, 'now', 'ratio', `calls + faults left: ${asked.against}`, 'now'],
    ...[`explain: ${asked.against}`, 'now', 'ratio'],
  ];
  console.log(markdown({ columns, rows: [] }));
  const rows: (readonly string[])[] = [];
  const ratios = { fuzz: [] as number[], explain: [] as number[] };
  const left = examples.entries();
  const work = async (): Promise<void> => {
    for (const [place, example] of left) {
      const [old, fresh] = await Promise.all([measure(before, example), measure(now, example)]);
      const cells = (command: keyof typeof ratios): readonly string[] => {
        const ratio = old[command].cpuS / fresh[command].cpuS;
        ratios[command].push(ratio);
        return [shown(old[command]), shown(fresh[command]), times(ratio)];
      };
      const row = [example, ...cells('fuzz'), old.size, fresh.size, ...cells('explain')];
      rows[place] = [example, shown(fresh.fuzz), fresh.size, shown(fresh.explain)];
      console.log(line(row));
    }
  };
  // Every command has to end before its folder is removed.
  const ended = await Promise.allSettled(Array.from({ length: Number(asked['at-once']) }, work));
  for (const one of ended) if (one.status === 'rejected') throw one.reason;
  const [fuzz = '', explain = ''] = [ratios.fuzz, ratios.explain].map((all) => times(geometricMean(all)));
  const mean = ['geometric mean', '', '', fuzz, '', '', '', '', explain];
  console.log(line(mean));
  const options = process.argv.slice(2).filter((word) => word !== '--write');
  const command = ['npm run bench -- first-failure', ...options].join(' ');
  if (asked.write)
    writeSection('first-failure', command, { columns: ['service', 'fuzz', 'calls + faults left', 'explain'], rows });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
