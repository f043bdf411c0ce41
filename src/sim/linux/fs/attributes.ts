/** Extended attributes in the namespace `user`. Like modes and times, they are durable at once. */

import type { Entry } from '../../os/fs/entries.ts';
import { typeOf } from '../../os/fs/inodes.ts';
import { ACCESS, checkAccess } from '../../os/fs/permissions.ts';
import { AT, cString, E, fail, has, S } from '../abi.ts';
import type { Syscalls, Thread } from '../kernel.ts';
import { entryAt } from './lookup.ts';

const XATTR = { CREATE: 1, REPLACE: 2 } as const;
const [nameMax, valueMax] = [255, 65_536];

const all = new WeakMap<Entry, Map<string, Buffer>>();

function attributesOf(entry: Entry): Map<string, Buffer> {
  return all.getOrInsertComputed(entry, () => new Map());
}

/** The other namespaces are as on a file system without them. */
function nameAt(thread: Thread, entry: Entry, at: number, access: number): string {
  const name = thread.memory.readString(at);
  if (name === '' || name.length > nameMax) fail('ERANGE');
  if (!name.startsWith('user.')) fail('EOPNOTSUPP');
  if (typeOf(entry) !== S.IFREG && typeOf(entry) !== S.IFDIR) fail(access === ACCESS.WRITE ? 'EPERM' : 'ENODATA');
  checkAccess(thread, entry, access);
  return name;
}

/** Without room, it returns the size that is needed. */
function copyOut({ memory }: Thread, bytes: Buffer, at: number, room: number): number {
  if (room !== 0 && room < bytes.length) return E.ERANGE;
  if (room !== 0) memory.write(at, bytes);
  return bytes.length;
}

const callsFor = (prefix: string, find: (thread: Thread, first: number) => Entry): Syscalls => ({
  [`${prefix}setxattr`](thread, first, name, at, size, flags) {
    const entry = find(thread, first);
    const [attributes, key] = [attributesOf(entry), nameAt(thread, entry, name, ACCESS.WRITE)];
    if (has(flags, ~(XATTR.CREATE | XATTR.REPLACE))) return E.EINVAL;
    if (size < 0 || size > valueMax) return E.E2BIG;
    if (has(flags, attributes.has(key) ? XATTR.CREATE : XATTR.REPLACE))
      return attributes.has(key) ? E.EEXIST : E.ENODATA;
    attributes.set(key, thread.memory.read(at, size));
    return 0;
  },
  [`${prefix}getxattr`](thread, first, name, at, room) {
    const entry = find(thread, first);
    return copyOut(
      thread,
      attributesOf(entry).get(nameAt(thread, entry, name, ACCESS.READ)) ?? fail('ENODATA'),
      at,
      room,
    );
  },
  [`${prefix}listxattr`]: (thread, first, at, room) =>
    copyOut(thread, Buffer.concat(Array.from(attributesOf(find(thread, first)).keys(), cString)), at, room),
  [`${prefix}removexattr`](thread, first, name) {
    const entry = find(thread, first);
    return attributesOf(entry).delete(nameAt(thread, entry, name, ACCESS.WRITE)) ? 0 : E.ENODATA;
  },
});

export const attributeCalls: Syscalls = {
  ...callsFor('', (thread, pathAt) => entryAt(thread, AT.FDCWD, pathAt)),
  ...callsFor('l', (thread, pathAt) => entryAt(thread, AT.FDCWD, pathAt, AT.SYMLINK_NOFOLLOW)),
  ...callsFor('f', ({ files }, fd) => files.getOpened(fd).entry),
};
