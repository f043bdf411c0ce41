/** One table of a benchmark: ours beside any peers, on histories that are made one after the other. */

import { execSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildCli } from './build.ts';
import { contender, sideBySide, type Contender, type Limits, type Measured } from './peers.ts';
import { line, markdown, megabytes, ratio, seconds } from './format.ts';

export interface BenchRow {
  readonly name: string;
  /** The lines of the history, without line ends. */
  readonly lines: () => readonly string[];
  /** Adapts a peer's command to this row. Default: the command as it is. */
  readonly peerCommand?: (command: string) => string;
  /** The same history in the peers' format. Default: they read Clew's file. */
  readonly peerLines?: () => readonly string[];
  /** What `clew check {history}` is asked. */
  readonly options: string;
  /** What must come out. */
  readonly valid: boolean;
}

export interface BenchOptions extends Pick<Contender, 'verdictIn'> {
  /** Which time of a process the table shows. Default: the elapsed one. */
  readonly time?: 'wallMs' | 'cpuMs';
}

const main = buildCli();

const oursFor = (options: string): Contender => ({
  name: 'clew',
  command: `'${process.execPath}' '${main}' check {history} ${options} --json`,
});

/**
 * Measures every row and prints the table; throws for a wrong verdict of any tool, and sets the exit code 2 if Clew has none.
 * Takes its own words from the command
 * line: `--peer 'name=command {history}'`, `--prepare 'command {history}'` (done once a history and not measured: what a
 * peer must have in a form of its own), `--rounds`, `--limit` (s a process), `--memory` (GB a process), `--only` (a part
 * of a row's name). If `given` is a function, it gets the arguments that are no options.
 */
export async function benchmark(
  given: readonly BenchRow[] | ((args: readonly string[]) => readonly BenchRow[]),
  { time = 'wallMs', ...ofPeers }: BenchOptions = {},
): Promise<void> {
  const { values: asked, positionals } = parseArgs({
    allowPositionals: typeof given === 'function',
    options: {
      peer: { type: 'string', multiple: true, default: [] },
      prepare: { type: 'string', multiple: true, default: [] },
      rounds: { type: 'string', default: '3' },
      limit: { type: 'string', default: '60' },
      memory: { type: 'string', default: '8' },
      only: { type: 'string', default: '' },
    },
  });
  const rows = typeof given === 'function' ? given(positionals) : given;
  const timeTitle = time === 'cpuMs' ? 'CPU time' : 'process';
  const limits: Limits = { timeMs: Number(asked.limit) * 1000, memoryMb: Number(asked.memory) * 1024 };
  const peers = asked.peer.map(contender);
  const directory = mkdtempSync(join(tmpdir(), 'clew-bench-'));
  const names = ['clew', ...peers.map(({ name }) => name)];
  const columns = [
    'history',
    ...names.flatMap((name) => [`${name}: ${timeTitle}`, 'check', 'memory']),
    ...peers.flatMap(({ name }) => [`${name} ÷ clew: ${timeTitle}`, 'memory']),
  ];
  console.log(markdown({ columns, rows: [] }));
  try {
    for (const row of rows.filter(({ name }) => name.includes(asked.only))) {
      const file = join(directory, 'history.jsonl');
      writeFileSync(file, `${row.lines().join('\n')}\n`);
      for (const command of asked.prepare) execSync(command.replaceAll('{history}', `'${file}'`));
      const peerFile = row.peerLines === undefined ? file : join(directory, 'peer.txt');
      if (row.peerLines !== undefined) writeFileSync(peerFile, `${row.peerLines().join('\n')}\n`);
      const adapted = ({ name, command }: Contender): Contender => ({
        name,
        command: (row.peerCommand?.(command) ?? command).replaceAll('{history}', `'${peerFile}'`),
        ...ofPeers,
      });
      const all = [oursFor(row.options), ...peers.map(adapted)];
      const measured = await sideBySide(all, file, Number(asked.rounds), limits);
      const mine = measured.get('clew');
      if (mine === undefined) continue;
      for (const [name, { verdict }] of measured)
        if (verdict === String(!row.valid))
          throw new Error(`${row.name}: expected ${row.valid}, but ${name} says ${verdict}`);
      const isDecided = mine.outcome === 'finished' && mine.verdict === String(row.valid);
      if (!isDecided) process.exitCode = 2;
      const found = [...measured.values()].flatMap((one) => cells(one, one[time], limits));
      const cellsOfRow = [
        row.name,
        ...found,
        ...peers.flatMap(({ name }) => (isDecided ? compared(measured.get(name), mine, time) : ['', ''])),
      ];
      console.log(line(cellsOfRow));
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function cells({ outcome, checkMs, peakMb, verdict }: Measured, ms: number, limits: Limits): readonly string[] {
  if (verdict === 'unknown') return ['no verdict', '', megabytes(peakMb)];
  if (outcome === 'out of time') return [`over ${seconds(limits.timeMs)}`, '', megabytes(peakMb)];
  if (outcome !== 'finished') return [outcome, '', megabytes(peakMb)];
  return [seconds(ms), checkMs === null ? '' : seconds(checkMs), megabytes(peakMb)];
}

function compared(peer: Measured | undefined, mine: Measured, time: 'wallMs' | 'cpuMs'): readonly string[] {
  if (peer === undefined || peer.outcome === 'failed') return ['', ''];
  const over = peer.outcome === 'finished' ? '' : '>';
  return [`${over}${ratio(peer[time], mine[time])}`, `${over}${ratio(peer.peakMb, mine.peakMb)}`];
}
