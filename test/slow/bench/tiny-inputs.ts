/** A tiny input for each benchmark. The commands are lines of shell, in which `$OUT` is an empty folder. */

export interface TinyInput {
  /** What follows `npm run bench -- NAME`. */
  readonly args: string;
  /** Matches a measured result, and not only the head of a table. */
  readonly prints: RegExp;
  /** A command that makes the input. */
  readonly prepare?: string;
}

const smallBug = 'write-file-atomic-order';

export const tinyInputs: Readonly<Record<string, TinyInput>> = {
  'blind-reports': { args: '--pages $OUT --key $OUT/key.json --count 1', prints: /^page 01: \d+ px/m },
  'broken-servers': { args: '"^register/equal/not-atomic|^trackers/renames/none"', prints: /^2 of 2 cells are right/m },
  budgets: { args: '--only reentrant --time-budget 60', prints: /reentrant-mutex \| (?:true|false) .*yes/ },
  'busy-machine': { args: 'raft --loops 1 --time-limit 8 --store $OUT', prints: /^1 (?:valid|unknown)$/m },
  campaign: { args: '--seeds 2 --rounds 1', prints: /2 workers over Redis \| \d/ },
  canaries: {
    args: '--cases hashicorp-raft --seconds 10 --first-seeds 1 --jobs 1 --cache $OUT',
    prints: /^## hashicorp-raft\n[^]*\| \d/m,
  },
  causal: { args: '--rounds 1 --only "10k, 10 sessions, 10 keys, stale"', prints: /stale read \|.*\d MB/ },
  confirmation: { args: '--histories 5 --only "zones may"', prints: /zones may overlap \| \d+ \| \d+ \| 0 / },
  containers: { args: '10000 --rounds 1 --only "stack: one"', prints: /one violation \|.*\d MB/ },
  'data-checkers': { args: 'unique-ids --operations 100', prints: /unique-ids.*\d MB/ },
  families: {
    prepare: ': >bench/families/results.jsonl',
    args: 'clocks --systems quorum-store',
    prints: /^sim quorum-store \S+ \d+: \{/m,
  },
  // The other questions install large servers, or only repeat a row of this table.
  figures: {
    args: 'libraries planted-bugs false-alarms small-histories transactions --trial $OUT',
    prints: /found \d+ of \d+ bugs[^]*of \d+ mutants[^]*runs? failed[^]*agree for (\d+) of \1 [^]*write skew \| 100/,
  },
  'harness-rate': { args: '--operations 1000 --rounds 1', prints: /^Clew reaches \d+ %/m },
  'history-formats': { args: '--operations 100 --rounds 1', prints: /^\| CSV \| \d/m },
  isolation: { args: '--seconds 1 --only "postgres serializable"', prints: /serializable \| [1-9]/ },
  'known-bugs': { args: `${smallBug} --runs 2 --no-fixed --cache $OUT`, prints: /^\|.*write-file-atomic/m },
  linearizability: { args: '--rounds 1 --only "1k, 5 clients, stale"', prints: /stale read \|.*\d MB/ },
  // Fewer than 20 virtual seconds, with the start: `--length` also cuts off scenarios.
  linux: { args: 'redis-sentinel --seeds 1..1 --length 2 --rate 20', prints: /^in all: .*, 1?\d virtual s$/m },
  'long-runs': { args: 'register 1000 --rate 200', prints: /verdict \| valid[^]*times clew check/ },
  'missed-failures': { args: '--campaigns 1', prints: /^\d of 1 campaigns[^]*of their [1-9]\d* runs/ },
  mutants: {
    args: '--systems barrier --seconds 1 --first-seeds 1 --cache $OUT',
    prints: /mutants found, of \d.*\| \d/,
  },
  'own-models': { args: '--only "stack, 1,000"', prints: /operations, stale \| 1 \| 1 \| 1 \| 0 / },
  published: { args: 'mysql-lost-update --attempts 1 --safe-runs 0 --results $OUT', prints: /MariaDB \d.*\d of 1/ },
  violations: { args: '--events 10000 --rounds 1', prints: /lists, snapshot-isolation \|.*×\d/ },
  registers: { args: '--transactions 100', prints: /write skew \| 100 \| \d/ },
  'run-cost': {
    args: '". raft" ". raft --nodes 3" --seeds 2 --first-seeds 1,101',
    prints: /^\| all \| B \| 4 \| 0 \|[^]*^B makes [\d.]+ times .* from [\d.]+ to [\d.]+/m,
  },
  shares: {
    args: '--mutants "--systems primary-backup --runs 2 --first-seeds 1"',
    prints: /^\| failovers \| [1-9].* % \| [1-9][^]*^\| scenario \| plays/m,
  },
  simulator: { args: '--nodes 3 --seconds 3', prints: /^\| 1000 operations\/s, watched \| 3 s \| [1-9]/m },
  small: { args: 'examples/histories/register.jsonl --rounds 1', prints: /verdicts only \| \d/ },
  timeouts: { args: '--only lock --operations 200', prints: /stale: \d+ of 2 .*\n.*late effects: 0 of 2 are invalid/ },
  'weak-isolation': {
    prepare: "printf 'w(1,1,0,0)\\nr(1,1,1,1)\\n' >$OUT/causal.txt",
    args: '$OUT --rounds 1 --only "causal: one"',
    prints: /one violation \|.*\d MB/,
  },
};
