/** Reads several files, such as one log for each client, as one history. See `readers/merge.ts`. */

import { UsageError } from '../core/errors.ts';
import { equal } from '../core/json.ts';
import { andMore } from './format.ts';
import { concludeRead, scanHistory, type ColumnsRead, type ReadColumnsOptions, type Scanned } from './read-columns.ts';
import { Merge } from './readers/merge.ts';
import { EmptyFile } from './readers/problem.ts';

export interface MergedFiles {
  /** Names the history in messages. */
  readonly name: string;
  readonly paths: readonly string[];
}

/** Like `readColumns`. The files may have different formats, and all need times of one clock. */
export async function readMerged({ name, paths }: MergedFiles, options: ReadColumnsOptions): Promise<ColumnsRead> {
  const merge = new Merge();
  const files: Scanned[] = [];
  const notes: string[] = [];
  const empty: string[] = [];
  let bytes = 0;
  for (const path of paths) {
    const before = bytes;
    const positions = merge.positions();
    const onChunk: ReadColumnsOptions['onChunk'] = (progress) =>
      options.onChunk?.({ ...progress, bytes: before + progress.bytes });
    // A small file is read without chunks, but many of them can exceed a budget.
    onChunk({ bytes: 0, record: new Uint8Array() });
    try {
      const file = await scanHistory(path, { ...options, onChunk }, merge);
      files.push(file);
      notes.push(...file.notes);
      bytes += file.bytes;
    } catch (thrown) {
      if (!(thrown instanceof EmptyFile)) throw thrown;
    }
    if (merge.positions() === positions) empty.push(path);
  }
  const [first] = files;
  if (first === undefined) throw new UsageError(`${name}: expected an operation, found only empty files`);
  const taken = { ...merge.finish(), init: initOf(files) };
  const read = concludeRead({ ...first, taken, source: name, bytes, notes, isOfRun: false });
  // A client that made no call leaves such a file, but so does one that never flushed its log.
  const ofEmpty = empty
    .slice(0, 1)
    .map((path) => `The verdict may be wrong if a log was lost: ${path} has no operations${andMore(empty.length)}.`);
  return { ...read, doubts: [...ofEmpty, ...read.doubts], files: files.map(({ source }) => source) };
}

/** Throws a UsageError if the files state different initial values. */
function initOf(files: readonly Scanned[]): ColumnsRead['init'] {
  const [first, ...others] = files.filter(({ taken }) => taken.init !== undefined);
  const other = others.find(({ taken }) => !equal(taken.init ?? null, first?.taken.init ?? null));
  if (first === undefined || other === undefined) return first?.taken.init;
  throw new UsageError(
    `${first.source} and ${other.source} state different initial values, so they are not one history`,
  );
}
