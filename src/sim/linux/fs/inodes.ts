/** What `stat` reports of an inode. */

import { inodeOfPath, type Entry } from '../../os/fs/entries.ts';
import { sizeOf, typeOf } from '../../os/fs/inodes.ts';
import { ints, longs, padded, struct } from '../abi.ts';

const rootId = 2;

/** For an installed file it follows from the path, so that it does not depend on which other files are installed. */
export function inodeNumber(entry: Entry): number {
  const path = entry.kind === 'file' ? entry.shownPath : entry.kind === 'directory' ? entry.shows : null;
  if (path === undefined || path === null || entry.lower !== undefined) return entry.id;
  return inodeOfPath(path);
}

/** The device numbers of character devices. */
export const deviceNumbers = new WeakMap<Entry, number>();

type Timespec = readonly [seconds: number, ns: number];

/** The disk keeps milliseconds in a double, which is too coarse for the times that programs set. */
const exactTimes = { accessedMs: new WeakMap<Entry, Timespec>(), changedMs: new WeakMap<Entry, Timespec>() };
const msOf = ([seconds, ns]: Timespec): number => seconds * 1000 + ns / 1e6;

/** `stat` reports the time exactly until it changes. */
export function setTime(entry: Entry, field: keyof typeof exactTimes, time: Timespec): void {
  exactTimes[field].set(entry, time);
  entry[field] = msOf(time);
}

const timeOf = (ms: number, exact?: Timespec): Timespec =>
  exact !== undefined && msOf(exact) === ms
    ? exact
    : [Math.floor(ms / 1000), Math.round((ms - Math.floor(ms / 1000) * 1000) * 1e6)];

/** A directory with one link tells programs that its subdirectories are not counted, as on btrfs. */
function linksOf(entry: Entry): number {
  if (entry.kind !== 'directory') return entry.links;
  return entry.links === 0 && entry.id > rootId && entry.shows === null ? 0 : 1;
}

/** `struct stat`. Root's files appear to belong to `rootsId`. */
export function statOf(entry: Entry, rootsId: number): Buffer {
  const { kind, mode, uid, gid, accessedMs, changedMs, statusMs } = entry;
  const size = sizeOf(entry);
  // Python and Java validate their caches by the real times of installed files.
  const isUnchanged = kind === 'file' && changedMs === entry.bornMs;
  const modifiedMs = isUnchanged ? Math.floor(entry.realChangedMs ?? changedMs) : changedMs;
  const times = [
    ...timeOf(accessedMs, exactTimes.accessedMs.get(entry)),
    ...timeOf(modifiedMs, exactTimes.changedMs.get(entry)),
    ...timeOf(statusMs),
  ];
  return struct(
    longs(entry.device, inodeNumber(entry), linksOf(entry)),
    ints(typeOf(entry) | mode, uid || rootsId, gid || rootsId, 0),
    longs(deviceNumbers.get(entry) ?? 0, size, 4096, 8 * Math.ceil(size / 4096), ...times, 0, 0, 0),
  );
}

const STATX_BASIC_STATS = 0x7ff;

/** `struct statx`, with the fields of a `struct stat`. */
export function statxOf(stat: Buffer): Buffer {
  const [int, long] = [(at: number) => stat.subarray(at, at + 4), (at: number) => stat.subarray(at, at + 8)];
  const time = (at: number): Buffer => stat.subarray(at, at + 16);
  const device = (at: number): Buffer => ints(stat.readUInt8(at + 1), stat.readUInt8(at));
  return padded(
    256,
    ...[
      ints(STATX_BASIC_STATS),
      int(56),
      longs(0),
      int(16),
      int(28),
      int(32),
      int(24),
      long(8),
      long(48),
      long(64),
      longs(0),
    ],
    ...[time(72), longs(0, 0), time(104), time(88), device(40), device(0)],
  );
}
