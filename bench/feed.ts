/**
 * How the CPU time of the feed checker grows with a history. A ratio of 1 is linear, and one of 8 would be quadratic.
 *
 *     npm run bench -- feed [updates]
 */

import type { Json } from '../src/core/json.ts';
import type { History, Operation } from '../src/history/operation.ts';
import { dataChecker } from '../src/workloads/index.ts';

const smaller = Number(process.argv[2] ?? 5000);
const factor = 8;
const keys = 6;

const shapes = [
  { name: 'with positions', hasPositions: true, coalesces: false, drops: false },
  { name: 'without positions', hasPositions: false, coalesces: false, drops: false },
  { name: 'without positions, lossy', hasPositions: false, coalesces: false, drops: true },
  { name: 'coalescing, from the start', hasPositions: true, coalesces: true, drops: false },
] as const;
type Shape = (typeof shapes)[number];

/** Each update is read. A new stream delivers each batch of them, so the number of streams grows too. */
function historyOf(updates: number, { hasPositions, coalesces, drops }: Shape): History {
  const history: Operation[] = [];
  const call = (f: string, key: string, input: Json, output: Json, type: 'ok' | 'info' = 'ok'): void => {
    const index = history.length;
    history.push({ index, time: index, process: index, type: 'invoke', f, key, value: input });
    history.push({ index: index + 1, time: index + 1, process: index, type, f, key, value: output });
  };
  const messages: Json[] = [];
  for (let position = 1; position <= updates; position++) {
    const [key, value] = [`k${position % keys}`, position % 5 === 0 ? null : position];
    const changes = [[position, key, value]];
    call(
      'change',
      key,
      { changes: [[key, value]] },
      hasPositions ? changes : null,
      position % 11 === 0 ? 'info' : 'ok',
    );
    call('read', key, null, value);
    if (!drops || position % 7 !== 0) messages.push({ changes });
    if (position % keys === 0)
      call('watch', '', null, [
        { stream: position, after: coalesces ? null : position - keys, messages: messages.splice(0) },
      ]);
  }
  return history;
}

/** The least of three tries, in µs for each update. */
function costOf(updates: number, shape: Shape): number {
  const history = historyOf(updates, shape);
  const costs = Array.from({ length: 3 }, () => {
    const before = process.cpuUsage();
    const { valid, reason } = dataChecker('feed', { coalesces: shape.coalesces }).check(history);
    if (valid !== !shape.drops) throw new Error(`${shape.name}: unexpected verdict ${valid}: ${reason}`);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / updates;
  });
  return Math.min(...costs);
}

console.log(`CPU time for each update, with ${factor * smaller} updates and with ${smaller}:`);
for (const shape of shapes) {
  // The larger goes first, so that the smaller is not charged for compilation.
  const [large, small] = [costOf(factor * smaller, shape), costOf(smaller, shape)];
  console.log(
    `${shape.name.padEnd(28)} ${large.toFixed(0)} µs / ${small.toFixed(0)} µs = ${(large / small).toFixed(2)}`,
  );
}
