/**
 * What one violation adds to `clew check`: the CPU time and peak memory of the whole process, with its explanation,
 * beside those for a valid history of the same generator and seed.
 *
 * `npm run bench -- violations [--events 1000000] [--seed 1] [--rounds 3] [--only text]`
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from './lib/format.ts';
import { asEvents, containerHistory, type Container } from './lib/container-histories.ts';
import { line, markdown, megabytes, seconds } from './lib/format.ts';
import { costOf, launcher } from './lib/process-cost.ts';
import { registerHistory } from './lib/register-histories.ts';
import { history } from './lib/transaction-histories.ts';

const { values: asked } = parseArgs({
  options: {
    events: { type: 'string', default: '1000000' },
    seed: { type: 'string', default: '1' },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
  },
});
const operations = Number(asked.events) / 2;
const seed = Number(asked.seed);

interface Twins {
  readonly name: string;
  readonly options: readonly string[];
  text(isInvalid: boolean): string;
}

const register = (name: string, values: number, crashed: number): Twins => ({
  name,
  options: ['--model', 'cas-register'],
  text: (stale) => registerHistory({ operations, clients: 8, seed, crashed, values, stale }).join('\n'),
});

const container = (name: Container): Twins => ({
  name,
  options: ['--model', name],
  text: (isReordered) =>
    asEvents(name, containerHistory({ container: name, operations, clients: 12, seed, isReordered })).join('\n'),
});

/**
 * Two more transactions on new keys: a lost update, or else each reads the other's update, which even read committed
 * forbids.
 */
function twoMore(onRegisters: boolean, isLost: boolean): string {
  const events = ['invoke', 'ok'].flatMap((type) =>
    [0, 1].map((client) => {
      const [own, other] = isLost ? [0, 0] : [client, 1 - client];
      const seen = type === 'invoke' || isLost ? null : onRegisters ? other + 1 : [other + 1];
      const read = ['r', 90_000_000 + other, seen];
      const update = [onRegisters ? 'w' : 'append', 90_000_000 + own, client + 1];
      return { process: 100 + client, type, f: 'txn', value: [read, update] };
    }),
  );
  const lines = events.map((event, at) => {
    const index = 2 * operations + at;
    return JSON.stringify({ index, ...event, time: index * 1000 });
  });
  return lines.join('\n');
}

const transactions = (onRegisters: boolean, level: string): Twins => ({
  name: `transactions on ${onRegisters ? 'registers' : 'lists'}, ${level}`,
  options: ['--consistency', level],
  text: (isInvalid) =>
    history({ transactions: operations, isSnapshot: false, onRegisters, seed }).toString() +
    (isInvalid ? twoMore(onRegisters, level !== 'read-committed') : ''),
});

const all = [
  register('register, distinct values', 0, 0),
  register('register, distinct values, 0.5 % crashed', 0, 0.005),
  register('register, CAS over 5 values', 5, 0),
  ...(['fifo-queue', 'stack', 'priority-queue'] as const).map(container),
  ...['read-committed', 'snapshot-isolation', 'serializable'].map((level) => transactions(true, level)),
  ...['read-committed', 'snapshot-isolation', 'serializable'].map((level) => transactions(false, level)),
];

function rowOf({ name, options, text }: Twins, folder: string): readonly string[] {
  // A twin's exit code is also its place in this list.
  const files = [false, true].map((isInvalid) => {
    const file = join(folder, `${isInvalid}.jsonl`);
    writeFileSync(file, text(isInvalid));
    return file;
  });
  const rounds = Array.from({ length: Number(asked.rounds) }, () =>
    files.map((file, exitCode) => costOf([launcher, 'check', file, ...options], exitCode)),
  );
  const medianOf = (twin: number, field: 'ms' | 'mb'): number =>
    median(rounds.map((costs) => costs[twin]?.[field] ?? NaN));
  return [
    name,
    ...[0, 1].map((twin) => `${seconds(medianOf(twin, 'ms'))}, ${megabytes(medianOf(twin, 'mb'))}`),
    ...(['ms', 'mb'] as const).map((field) => `×${(medianOf(1, field) / medianOf(0, field)).toFixed(2)}`),
  ];
}

const folder = mkdtempSync(join(tmpdir(), 'clew-violations-'));
console.log(markdown({ columns: ['history', 'valid', 'one violation', 'ratio: CPU time', 'memory'], rows: [] }));
try {
  for (const twins of all) if (twins.name.includes(asked.only)) console.log(line(rowOf(twins, folder)));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
