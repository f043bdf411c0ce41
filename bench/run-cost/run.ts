/**
 * Compares the runs that campaigns make for their CPU time. A side is a checkout and the arguments of `clew fuzz`, whose
 * paths are relative to that checkout. In each round, the sides take turns at the same range of seeds, with one worker
 * and `--no-shrink`. The time is that of the whole command, with its start, its report, and the programs that it runs.
 *
 * `npm run bench -- run-cost '../clew-0.10.0 raft' '. raft'`
 *
 * With `--shard 20/50` among its arguments, a side with slow runs makes only a sample of each range.
 */

import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Command } from 'commander';
import { quote } from '../../src/core/shell.ts';
import { readCampaign } from '../../src/store/campaign.ts';
import { figure, line, markdown } from '../lib/format.ts';
import { cpuSecondsOf } from '../lib/process-tree.ts';
import { describeSide, parseSides, positiveInteger, seedList, type Side } from '../lib/sides.ts';
import { sum } from '../lib/statistics.ts';

const command = new Command('npm run bench -- run-cost')
  .argument('<sides...>', 'each a checkout, a system and perhaps options of "clew fuzz"; the first is the baseline')
  .option('--seeds <n>', 'the length of each range of seeds', positiveInteger, 400)
  .option('--first-seeds <seeds>', 'where the range of each round starts', seedList, [1, 1001, 2001])
  .parse();
const flags = command.opts<{ readonly seeds: number; readonly firstSeeds: readonly number[] }>();

interface Cost {
  readonly runs: number;
  readonly failed: number;
  readonly operations: number;
  readonly cpuSeconds: number;
}

/** Throws if the campaign has made no run, or if one broke: that is cheap, and would look like speed. */
async function campaign({ checkout, flags: words }: Side, options: readonly string[]): Promise<Cost> {
  const store = mkdtempSync(join(tmpdir(), 'clew-bench-run-cost-'));
  try {
    const args = ['src/cli/clew.mjs', 'fuzz', ...words, ...options, '--jobs', '1', '--no-shrink', '--store', store];
    const cpuSeconds = await cpuSecondsOf(process.execPath, args, checkout);
    const shell = [process.execPath, ...args].map(quote).join(' ');
    const [file] = globSync('*/campaign-*/campaign.json', { cwd: store });
    const record = file === undefined ? null : (await readCampaign(join(store, dirname(file)))).record;
    if (record === null || record.runs === 0 || (record.broke ?? 0) > 0)
      throw new Error(`no campaign, or a broken run; to see why, run this in ${checkout}: ${shell}`);
    return { runs: record.runs, failed: record.failed, operations: record.operations, cpuSeconds };
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

const total = (costs: readonly Cost[]): Cost => ({
  runs: sum(costs.map(({ runs }) => runs)),
  failed: sum(costs.map(({ failed }) => failed)),
  operations: sum(costs.map(({ operations }) => operations)),
  cpuSeconds: sum(costs.map(({ cpuSeconds }) => cpuSeconds)),
});

const rateOf = ({ runs, cpuSeconds }: Cost): number => runs / cpuSeconds;

const row = (round: string, { label }: Side, cost: Cost): string =>
  line([
    round,
    label,
    ...[cost.runs, cost.failed, cost.operations].map(figure),
    cost.cpuSeconds.toFixed(1),
    rateOf(cost).toPrecision(3),
  ]);

const sides = await parseSides(command.args, flags.firstSeeds);
console.log(`${sides.map(describeSide).join('\n')}\n`);
// The first command in a checkout fills Node's compile cache.
for (const side of new Map(sides.map((one) => [one.checkout, one])).values())
  await campaign(side, ['--seeds', '1..1', '--shard', '1/1']);

const columns = ['first seed', 'side', 'runs', 'failed', 'calls', 'CPU seconds', 'runs per CPU second'];
console.log(markdown({ columns, rows: [] }));
const measured = sides.map((side) => ({ side, costs: [] as Cost[] }));
for (const round of flags.firstSeeds.keys()) {
  // A machine that gets slower or faster must not favour one side.
  for (const { side, costs } of round % 2 === 0 ? measured : measured.toReversed()) {
    const first = side.firstSeeds[round] ?? 1;
    const cost = await campaign(side, ['--seeds', `${first}..${first + flags.seeds - 1}`]);
    costs.push(cost);
    console.log(row(String(first), side, cost));
  }
}
for (const { side, costs } of measured) console.log(row('all', side, total(costs)));

console.log();
const baseline = measured[0]?.costs ?? [];
for (const { side, costs } of measured.slice(1)) {
  const ratio = rateOf(total(costs)) / rateOf(total(baseline));
  const ofRounds = baseline.map((cost, round) => rateOf(costs[round] ?? total([])) / rateOf(cost));
  const spread = `the rounds range from ${Math.min(...ofRounds).toFixed(2)} to ${Math.max(...ofRounds).toFixed(2)}`;
  console.log(`${side.label} makes ${ratio.toFixed(2)} times the runs of A for the CPU time; ${spread}.`);
}
