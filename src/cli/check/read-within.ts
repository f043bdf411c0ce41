/** Reads a history within `--time-budget` and `--memory-budget`. */

import { readColumns, type ColumnsRead, type ReadColumnsOptions } from '../../history/read-columns.ts';
import type { HistorySource } from './histories.ts';

export interface Budgets {
  readonly timeBudgetMs: number;
  readonly memoryBudgetBytes: number;
}

/** A budget was used up before the end of the history, so the verdict is unknown. */
export class OverBudget extends Error {
  override readonly name = 'OverBudget';
}

/** Shorter records are not worth an estimate. */
const smallBytes = 1 << 16;
const samples = 2000;
const goldenRatio = (Math.sqrt(5) - 1) / 2;
const [COMMA, OPEN_LIST, OPEN_OBJECT] = Buffer.from(',[{');

/**
 * About how much memory parsing a record takes: a few copies of its text, more for each element, and much more for each
 * list and object. Multiples of the golden ratio spread the samples evenly, whatever pattern repeats in the record.
 */
function bytesToParse(record: Uint8Array): number {
  if (record.length < smallBytes) return 0;
  let sum = 0;
  for (let i = 0; i < samples; i++) {
    const byte = record[Math.floor(((i * goldenRatio) % 1) * record.length)];
    sum += 8 + (byte === COMMA ? 30 : byte === OPEN_LIST || byte === OPEN_OBJECT ? 160 : 0);
  }
  return (sum / samples) * record.length;
}

export interface Meters {
  /** Milliseconds from any start. */
  readonly now: () => number;
  /** Bytes that the process uses. */
  readonly memory: () => number;
}

const processMeters: Meters = { now: () => performance.now(), memory: () => process.memoryUsage.rss() };

/**
 * `spentMs` is what reading took of the time budget. Waiting for standard input does not count: a test that is still
 * running may write there. `onProgress` is called before each chunk is parsed. Throws OverBudget or a UsageError.
 */
export async function readWithin(
  source: HistorySource,
  options: ReadColumnsOptions,
  { timeBudgetMs, memoryBudgetBytes }: Budgets,
  onProgress: () => void = () => undefined,
  { now, memory }: Meters = processMeters,
): Promise<{ readonly read: ColumnsRead; readonly spentMs: number }> {
  let began = now();
  let memoryBefore: number | undefined;
  async function* untimed(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let startMs = now();
    for await (const chunk of chunks) {
      began += now() - startMs;
      yield chunk;
      startMs = now();
    }
    began += now() - startMs;
  }
  const reading: ReadColumnsOptions = {
    written: false,
    ...options,
    ...(options.stdin === undefined ? {} : { stdin: untimed(options.stdin) }),
    onChunk({ bytes, record }) {
      onProgress();
      const used = memory();
      memoryBefore ??= used;
      const over = (budget: string, option: string): OverBudget =>
        new OverBudget(
          `${budget} was used up after reading ${Math.round(bytes / 1e6)} MB of the history; ${option} allows more`,
        );
      if (now() - began > timeBudgetMs) throw over(`the time budget of ${timeBudgetMs / 1000} s`, '--time-budget');
      if (used - memoryBefore + bytesToParse(record) > memoryBudgetBytes)
        throw over(`the memory budget of ${Math.round(memoryBudgetBytes / 1e6)} MB`, '--memory-budget');
    },
  };
  const read =
    typeof source === 'string'
      ? await readColumns(source, reading)
      : await (await import('../../history/read-merged.ts')).readMerged(source, reading);
  return { read, spentMs: now() - began };
}
