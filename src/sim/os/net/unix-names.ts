/** The names of Unix sockets: files, and the abstract namespace of each machine. */

import { onceEach } from '../../../core/memoize.ts';
import { mknod, type Caller } from '../fs/calls.ts';
import { isShared, type Directory, type Entry } from '../fs/entries.ts';
import { walk } from '../fs/lookup.ts';
import { ACCESS, checkAccess } from '../fs/permissions.ts';
import { fail, S } from '../posix.ts';
import type { Host, World } from '../world.ts';

export interface NamedSocket {
  isOpen(): boolean;
}

const socketsOf = onceEach((_host: Host) => new Map<Entry | string, NamedSocket>());

/** The container that has bound each socket on a shared volume. */
const sharedFiles = new WeakMap<Entry, Host>();

export const isAbstract = (name: string): boolean => name.startsWith('\0');

/** Returns the new file, unless the name is abstract. The file outlives its socket, and keeps the name in use. */
export function bindName(caller: Caller, start: Directory, name: string, socket: NamedSocket): Entry | null {
  const sockets = socketsOf(caller.host);
  if (isAbstract(name)) {
    if (sockets.get(name)?.isOpen() === true) fail('EADDRINUSE');
    sockets.set(name, socket);
    return null;
  }
  const location = walk(caller, start, name, 'name');
  if (location.entry !== undefined) fail('EADDRINUSE');
  const file = mknod(caller, location, S.IFSOCK | 0o777);
  if (isShared(file)) sharedFiles.set(file, caller.host);
  sockets.set(file, socket);
  return file;
}

/**
 * The open socket with this name. `Kind` is the caller's class of sockets: those of Linux programs carry descriptors and
 * credentials, and those of Node.js its handles, so one can't connect to the other.
 */
export function socketNamed<Socket extends NamedSocket>(
  caller: Caller & { readonly world: World },
  start: Directory,
  name: string,
  Kind: new (...parameters: never[]) => Socket,
): Socket {
  const refuse = (owner: string): never => {
    const printable = name.replace('\0', '@');
    caller.world.refuse(`the Unix socket ${printable} ${owner}`, 'which is not simulated: connect by TCP');
    return fail('ECONNREFUSED');
  };
  const key = isAbstract(name) ? name : (walk(caller, start, name, true).entry ?? fail('ENOENT'));
  if (typeof key !== 'string') {
    checkAccess(caller, key, ACCESS.WRITE);
    if ((sharedFiles.get(key) ?? caller.host) !== caller.host) refuse('of another container');
  }
  const socket = socketsOf(caller.host).get(key);
  if (socket?.isOpen() !== true) fail('ECONNREFUSED');
  return socket instanceof Kind ? socket : refuse('between Node.js and a Linux program');
}
