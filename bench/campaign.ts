/**
 * What a campaign does in an hour, and what a second worker adds: whole runs of Raft with swarm faults and every check,
 * with one worker, with two, and with two that get their seeds through Redis as other machines do, in turns. `at a tenth` and `at the end` are what the process held after a tenth of the
 * runs and just before the last has ended: a worker that keeps something of each run shows there.
 *
 * `npm run bench -- campaign [--seeds 1000] [--rounds 3]`
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { parseArgs } from 'node:util';
import type { CampaignTiming } from '../src/store/campaign.ts';
import type { SeedResult } from '../src/store/seed-results.ts';
import { buildCli } from './lib/build.ts';
import { figure, markdown, median, megabytes, ratio, seconds } from './lib/format.ts';

const main = buildCli();
const { values: asked } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1000' },
    rounds: { type: 'string', default: '3' },
  },
});
const runs = Number(asked.seeds);

interface Measured {
  readonly seconds: number;
  readonly events: number;
  readonly virtualMs: number;
  readonly earlyMb: number;
  readonly lateMb: number;
}

const residentMb = (pid: number): number =>
  Number(/VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? NaN) / 1024;

/** Calls `body` with the URL of a queue for which two processes work, with one thread each. */
async function withQueue<T>(body: (url: string) => Promise<T>): Promise<T> {
  const socket = createServer().listen(0, '127.0.0.1');
  await once(socket, 'listening');
  const { port } = socket.address() as AddressInfo;
  socket.close();
  const url = `redis://127.0.0.1:${port}`;
  const redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const processes: ChildProcess[] = [redis];
  try {
    await until(redis.stdout, 'Ready to accept');
    for (let i = 0; i < 2; i++) {
      const worker = spawn(process.execPath, [main, 'work', url, '--jobs', '1'], {
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      processes.push(worker);
      await until(worker.stderr, 'working for');
    }
    return await body(url);
  } finally {
    for (const one of processes) one.kill('SIGKILL');
  }
}

async function until(output: Readable, word: string): Promise<void> {
  output.setEncoding('utf8');
  for await (const text of output.iterator({ destroyOnReturn: false })) if (String(text).includes(word)) break;
  output.resume();
}

/** A campaign in a process of its own. Throws an Error when anything failed in it: nothing is planted. */
async function campaign(workers: readonly string[]): Promise<Measured> {
  const store = mkdtempSync(join(tmpdir(), 'clew-bench-campaign-'));
  try {
    const words = ['fuzz', 'raft', '--seeds', `1..${runs}`, ...workers, '--no-shrink', '--store', store];
    const child = spawn(process.execPath, [main, ...words], { stdio: 'ignore' });
    const read = (file: string): string => {
      const [name = ''] = readdirSync(join(store, 'raft'));
      return readFileSync(join(store, 'raft', name, file), 'utf8');
    };
    const results = (): readonly string[] => {
      try {
        return read('results.jsonl').trimEnd().split('\n');
      } catch {
        return [];
      }
    };
    let [earlyMb, lateMb] = [NaN, NaN];
    const watching = setInterval(() => {
      try {
        const done = results().length;
        // After the last run the workers end, and their memory would be missing.
        if (done < runs) lateMb = residentMb(child.pid ?? 0);
        if (Number.isNaN(earlyMb) && done >= runs / 10) earlyMb = lateMb;
      } catch {
        // It has ended.
      }
    }, 500);
    const [code] = (await once(child, 'exit')) as [number];
    clearInterval(watching);
    if (code !== 0) throw new Error(`the campaign ended with ${code}`);
    const timing = JSON.parse(read('timing.json')) as CampaignTiming;
    const all = results().map((line) => JSON.parse(line) as SeedResult);
    const sum = (part: (result: SeedResult) => number): number =>
      all.reduce((total, result) => total + part(result), 0);
    return {
      seconds: timing.seconds,
      events: sum(({ events }) => events),
      virtualMs: sum(({ virtualMs }) => virtualMs),
      earlyMb,
      lateMb,
    };
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

const kinds: Readonly<Record<string, () => Promise<Measured>>> = {
  '1 worker': () => campaign(['--jobs', '1']),
  '2 workers': () => campaign(['--jobs', '2']),
  '2 workers over Redis': () => withQueue((url) => campaign(['--queue', url])),
};
const measured = new Map(Object.keys(kinds).map((kind) => [kind, [] as Measured[]]));
for (let round = 0; round < Number(asked.rounds); round++) {
  for (const [kind, measure] of Object.entries(kinds)) measured.get(kind)?.push(await measure());
}
const secondsOf = (kind: string): number => median((measured.get(kind) ?? []).map((one) => one.seconds));
const rows = [...measured].map(([kind, runsOfKind]) => {
  const took = secondsOf(kind);
  const [{ events, virtualMs } = { events: NaN, virtualMs: NaN }] = runsOfKind;
  return [
    `${figure(runs)} runs, ${kind}`,
    seconds(took * 1000),
    figure((runs / took) * 3600),
    figure(events / took),
    figure(virtualMs / 1000 / took),
    megabytes(median(runsOfKind.map(({ earlyMb }) => earlyMb))),
    megabytes(median(runsOfKind.map(({ lateMb }) => lateMb))),
    ratio(secondsOf('1 worker'), took),
  ];
});
const table = {
  columns: [
    'campaign',
    'time',
    'runs an hour',
    'events/s',
    'times real time',
    'memory at a tenth',
    'at the end',
    'speed-up',
  ],
  rows,
};
console.log(markdown(table));
