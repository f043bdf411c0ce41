/** A tiny input for each benchmark. The commands are lines of shell, in which `$OUT` is an empty folder. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface TinyInput {
  /** What follows `npm run bench -- NAME`. */
  readonly args: string;
  /** Matches a measured result, and not only the head of a table. */
  readonly prints: RegExp;
  /** A command or a function that makes the input. */
  readonly prepare?: string | ((out: string) => void);
}

/** One transaction with one write, in Cobra's format: each record is a letter and fields of eight bytes. */
function writeCobraLog(out: string): void {
  const folder = join(out, 'history/fig5/tpcc-1k');
  const field = '\0\0\0\0\0\0\0\x01';
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'T0.log'), `S${field}W${field.repeat(3)}C${field}`);
}

const smallBug = 'write-file-atomic-order';

export const tinyInputs: Readonly<Record<string, TinyInput>> = {
  'blind-reports': { args: '--pages $OUT --key $OUT/key.json --count 1', prints: /^page 01: \d+ px/m },
  'broken-servers': { args: '^register/equal/not-atomic', prints: /^1 of 1 cells are right/m },
  'busy-machine': { args: 'raft --loops 1 --time-limit 5 --store $OUT', prints: /^1 (?:valid|unknown)$/m },
  campaign: { args: '--seeds 2 --rounds 1', prints: /2 workers over Redis \| \d/ },
  canaries: {
    args: '--cases hashicorp-raft --seconds 10 --first-seeds 1 --jobs 1 --cache $OUT',
    prints: /^## hashicorp-raft\n[^]*\| \d/m,
  },
  causal: { args: '--rounds 1 --only "10k, 10 sessions, 10 keys, stale"', prints: /stale read \|.*\d MB/ },
  charts: {
    prepare: 'node src/cli/clew.mjs test raft --cluster sim --faults none --time-limit 2 --store $OUT',
    args: '$OUT/latest',
    prints: /ratio \d/,
  },
  'check-start': { args: '. . --rounds 1', prints: /sequential` \| \d+ ms/ },
  'data-checkers': { args: 'unique-ids --operations 100', prints: /unique-ids.*\d MB/ },
  'default-test': { args: 'raft --correct --cluster sim', prints: /^\| raft \| 1 \| 0 \|/m },
  families: {
    prepare: ': >bench/families/results.jsonl',
    args: 'clocks --systems quorum-store',
    prints: /^sim quorum-store \S+ \d+: \{/m,
  },
  feed: { args: '30', prints: /^coalescing.* = \d/m },
  'first-failure': { args: '--against HEAD --only seats --limit 5', prints: /geometric mean .*×\d/ },
  fixes: { args: `${smallBug} --cache $OUT`, prints: /harmless edit: 0 of 1 bugs/ },
  go: { args: './examples/go/raftkv/raftkv.clew.ts 1', prints: /^seeds 4 to 4: [1-9]\d* events/m },
  install: { args: '--rounds 1', prints: /^\| installed \| \d/m },
  isolation: { args: '--seconds 1 --only "postgres serializable"', prints: /serializable \| [1-9]/ },
  keys: { args: '100', prints: /\d MB at the peak/ },
  'known-bugs': { args: `${smallBug} --budget 20 --no-fixed --cache $OUT`, prints: /^\|.*write-file-atomic/m },
  linearizability: { args: '--rounds 1 --only "100k, 5 clients, 0 % crashed, stale"', prints: /stale read \|.*\d MB/ },
  // Fewer than 20 virtual seconds, with the start: `--length` also cuts off scenarios.
  linux: { args: 'redis-sentinel --seeds 1..1 --length 2 --rate 20', prints: /^in all: .*, 1?\d virtual s$/m },
  maelstrom: { args: '--seconds 2 --rounds 1', prints: /\d messages a second/ },
  mutants: {
    args: '--systems barrier --seconds 1 --first-seeds 1 --cache $OUT',
    prints: /mutants found, of \d.*\| \d/,
  },
  nights: {
    prepare: `npm run bench -- nights long ${smallBug} $OUT/long --minutes 1`,
    args: 'tables $OUT/long',
    prints: /events per CPU s[^]*\| \d/,
  },
  packets: { args: '', prints: /^\| 250 ms \| \d/m },
  promises: { args: '--only counter', prints: /^\| counter \| \d/m },
  published: { args: 'mysql-lost-update --attempts 1 --safe-runs 0 --results $OUT', prints: /MariaDB \d.*\d of 1/ },
  races: {
    prepare: `mkdir -p $OUT/seats/racy && echo "export * from '$PWD/examples/services/seats.clew.ts';" >$OUT/seats/racy/seats.clew.mjs`,
    args: '$OUT --budget 5',
    prints: /"name":"seats".*"cpuSeconds":[1-9]/,
  },
  recording: { args: 'netns 1 3', prints: /--rate 0.*\n +operations per second: [1-9]/ },
  registers: { args: '--transactions 100', prints: /write skew \| 100 \| \d/ },
  simulator: { args: '--nodes 3 --seconds 3', prints: /^\| 1000 operations\/s, watched \| 3 s \| [1-9]/m },
  small: { args: 'examples/histories/register.jsonl --rounds 1', prints: /verdicts only \| \d/ },
  starts: { args: './examples/services/seats.clew.ts 1', prints: /a start took \d/ },
  transactions: { args: '--rounds 1 --only "serializable, 100k"', prints: /100k \| 100,000 \| \d/ },
  veristrong: { prepare: writeCobraLog, args: '$OUT --only tpcc-1k', prints: /tpcc-1k \| 1 \| valid/ },
};
