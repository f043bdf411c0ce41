/** Describes what a power cut takes from a simulated disk, by comparing its files before and after. It never affects a run. */

import type { FileLoss } from '../../core/program-event.ts';
import { pageBytes } from '../os/fs/contents.ts';
import type { Disk } from '../os/fs/disk.ts';
import type { OnTear, Tear } from '../os/fs/durability.ts';
import { filesIn } from '../os/fs/data-files.ts';
import type { File } from '../os/fs/entries.ts';
import { fileName } from '../os/fs/describe.ts';

/** A database may lose parts of hundreds of files. */
const linesMax = 4;
const quotedMax = 48;
const renameRemark =
  'POSIX allows this after a rename over another file; ext4 prevents it by default, with auto_da_alloc';

const contentOf = ({ data, size }: File): Buffer => data.subarray(0, size);

/** The text on both sides of the cut; empty for binary data. */
function quoteTear(kept: Buffer, lost: Buffer): string {
  const sides = [kept.subarray(-quotedMax), lost.subarray(0, quotedMax)].map((side) => side.toString('latin1'));
  const text = sides.join('');
  if (text.replaceAll(/[ -~\t\r\n]/g, '').length > text.length / 5) return '';
  const [left, right] = sides.map((side) => JSON.stringify(side).slice(1, -1).replaceAll('\\"', '"'));
  return ` (kept “${kept.length > quotedMax ? '…' : ''}${left}”, lost “${right}${lost.length > quotedMax ? '…' : ''}”)`;
}

/** The unsynced data that did reach the disk. It is usually this, and not the loss, that a program can't recover from. */
function describeKept(
  before: Buffer,
  after: Buffer,
  { syncedSize, written, kept }: Tear,
  old: readonly number[],
): string {
  if (after.length > syncedSize && after.length < before.length) {
    const quote = quoteTear(after.subarray(syncedSize), before.subarray(after.length));
    return `the ${after.length - syncedSize} unsynced bytes before them${quote}`;
  }
  const pages = kept.filter((at) => at < after.length && (old.length > 0 || at + pageBytes <= after.length));
  if (pages.length === 0) return '';
  const last = written.at(-1) ?? -1;
  const isReordered = old.length > 0 && pages.includes(last);
  const order = isReordered ? ` (page ${last / pageBytes} was written after the lost ones, with no sync between)` : '';
  return `unsynced writes to ${pagesOf(pages.map((at) => at / pageBytes).sort((a, b) => a - b))}${order}`;
}

function lossOf(file: string, before: Buffer, after: Buffer, tear: Tear | undefined): FileLoss | null {
  if (after.length > before.length) return { verb: 'loses', file, lost: 'the unsynced truncation' };
  const kept = before.subarray(0, after.length);
  const pageOf = (content: Buffer, page: number): Buffer => content.subarray(page * pageBytes, (page + 1) * pageBytes);
  const pages = Array.from({ length: Math.ceil(after.length / pageBytes) }, (_, page) => page);
  const old = pages.filter((page) => !pageOf(kept, page).equals(pageOf(after, page)));
  const [lost, total] = [before.length - after.length, before.length];
  const parts = [
    ...(old.length === 0 ? [] : [`unsynced writes to ${pagesOf(old)}`]),
    ...(lost === 0 ? [] : [lost === total ? `all ${total} unsynced bytes` : `the last ${lost} unsynced bytes`]),
  ];
  if (parts.length === 0) return null;
  const left = tear === undefined ? '' : describeKept(before, after, tear, old);
  return { verb: 'loses', file, lost: parts.join(' and '), ...(left !== '' && { kept: left }) };
}

const pagesOf = (pages: readonly number[]): string =>
  `${pages.length === 1 ? 'page' : 'pages'} ${pages.slice(0, 5).join(', ')}${pages.length > 5 ? ', …' : ''}`;

/**
 * Runs `cut`, and returns the loss of each file that it has changed. Names
 * are relative to `directory` if they are inside it.
 */
export function lossesOf(disk: Disk, directory: string, cut: (onTear: OnTear) => void): readonly FileLoss[] {
  const files = () => filesIn(disk.find('/', 'stat'), '/');
  // The cut gives each file that it changes a new buffer, so these need no copy.
  const before = files().map(([path, file]) => ({ path, file, data: file.data, content: contentOf(file) }));
  const tears = new Map<File, Tear>();
  cut((file, tear) => tears.set(file, tear));
  const after = new Map(files());
  const lines = before.flatMap(({ path, file, data, content }): FileLoss | readonly FileLoss[] => {
    const name = fileName(directory, path);
    if (after.get(path) !== file) return { verb: 'loses', file: name, lost: 'the unsynced creation or rename' };
    const loss = file.data === data ? null : lossOf(name, content, contentOf(file), tears.get(file));
    return loss === null ? [] : { ...loss, ...(file.size < (file.replacingSize ?? 0) && { remark: renameRemark }) };
  });
  if (lines.length <= linesMax) return lines;
  return [
    ...lines.slice(0, linesMax - 1),
    { verb: 'loses', file: `${lines.length - linesMax + 1} more files`, lost: 'unsynced changes' },
  ];
}
