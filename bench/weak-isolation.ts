/**
 * How fast read committed, read atomic and causal consistency of transactions are decided: `clew check` as a whole
 * process, beside any peer, on the same files, in turns.
 *
 * `npm run bench -- weak-isolation FOLDER [--peer 'awdit=awdit check -i {level} {history}'] [--rounds 3] [--only text]`
 *
 * FOLDER has a history in Plume's format for each level, named `LEVEL.txt`, that satisfies this level and not the next
 * stronger one. AWDIT makes them: `awdit generate -e 1000000 -l 10000 -i LEVEL FOLDER/LEVEL.txt`.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { benchmark, type BenchRow } from './lib/side-by-side.ts';

type Level = 'read-committed' | 'read-atomic' | 'causal';

/** Numbers that the generator does not reach. */
const [x, y] = [90_000_001, 90_000_002];
const firstTransaction = 90_000_000;

type Access = readonly [f: 'r' | 'w', key: number, value: number];

/** A transaction, in Plume's format, that comes last in its session. */
const transaction = (session: number, ...accesses: readonly Access[]): readonly string[] =>
  accesses.map(([f, key, value]) => `${f}(${key},${value},${session},${firstTransaction + session})`);

/** The weakest level that each of these violates is its own. */
const violations: Readonly<Record<Level, readonly string[]>> = {
  // Two transactions read from each other.
  'read-committed': [...transaction(0, ['w', x, 1], ['r', y, 1]), ...transaction(1, ['w', y, 1], ['r', x, 1])],
  // A fractured read.
  'read-atomic': [...transaction(0, ['w', x, 1], ['w', y, 1]), ...transaction(1, ['r', x, 0], ['r', y, 1])],
  // A read sees a write, but not the cause of that write.
  causal: [
    ...transaction(0, ['w', x, 1]),
    ...transaction(1, ['r', x, 1], ['w', y, 1]),
    ...transaction(2, ['r', y, 1], ['r', x, 0]),
  ],
};

function rowsOf([folder]: readonly string[]): readonly BenchRow[] {
  if (folder === undefined) throw new RangeError('expected a folder with read-committed.txt and the other histories');
  const generated = (level: Level): readonly string[] =>
    readFileSync(join(folder, `${level}.txt`), 'utf8')
      .trimEnd()
      .split('\n');
  const row = (level: Level, name: string, lines: BenchRow['lines']): BenchRow => ({
    name: `${level}: ${name}`,
    lines,
    options: `--consistency ${level}`,
    peerCommand: (command) => command.replaceAll('{level}', level),
    valid: name === 'valid',
  });
  const rowsAt = (level: Level, weaker?: Level): readonly BenchRow[] => [
    row(level, 'valid', () => generated(level)),
    row(level, 'one violation', () => generated(level).concat(violations[level])),
    ...(weaker === undefined ? [] : [row(level, 'many violations', () => generated(weaker))]),
  ];
  return [...rowsAt('read-committed'), ...rowsAt('read-atomic', 'read-committed'), ...rowsAt('causal', 'read-atomic')];
}

/** AWDIT prints the violations that it has found, or else this line. */
const verdictIn = (stdout: string): boolean | null => (stdout.includes('Done') ? /^Consistent\.$/m.test(stdout) : null);

await benchmark(rowsOf, { time: 'cpuMs', verdictIn });
