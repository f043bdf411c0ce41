/** `execve`. The program gets a fresh address space; no real program is ever executed. */

import { basename } from 'node:path';
import { typeOf } from '../os/fs/inodes.ts';
import { pathOf, walk } from '../os/fs/lookup.ts';
import { ACCESS, checkAccess, type Credentials } from '../os/fs/permissions.ts';
import { AT, decodeName, encodeName, fail, has, noBytes, S } from './abi.ts';
import { AddressSpace } from './address-space.ts';
import { capabilitiesAfterExec } from './capabilities.ts';
import { loadImage, parseElf, type Elf, type Executable } from './elf.ts';
import { exitThread } from './exit.ts';
import { Contents } from './fs/contents.ts';
import { showInstallation } from './fs/installed.ts';
import { callerOf, locate } from './fs/lookup.ts';
import { releaseFutexes } from './futex.ts';
import type { Syscalls, Thread } from './kernel.ts';
import { stackBytesOf } from './limits.ts';
import { SIG_IGN } from './signals.ts';
import { withGoVariables } from './go-environment.ts';
import { Stub } from './stub.ts';
import { plantForCoverage } from './sites/breakpoints.ts';
import { refuseSanitizer } from './sites/code-file.ts';

const interpretersMax = 4;
const [argumentBytesMax, stringBytesMax] = [2 ** 21, 2 ** 17];

function openExecutable(thread: Thread, path: string): Executable {
  const { kernel, process } = thread;
  const location = walk(callerOf(thread), process.directory, path, true);
  const entry = location.entry ?? fail('ENOENT');
  if (entry.kind !== 'file' || typeOf(entry) !== S.IFREG) return fail('EACCES');
  checkAccess(thread, entry, ACCESS.EXECUTE);
  if (entry.shownPath !== undefined) showInstallation(kernel.host.disk, entry.shownPath);
  const contents = kernel.subsystem(Contents);
  return {
    inode: entry,
    path: location.openFile?.name ?? pathOf(location),
    read: (offset, length) => contents.read(entry, offset, length),
    mapped: () => contents.mappable(entry, false),
  };
}

/** Follows `#!` lines to the program that runs. */
function resolveProgram(
  thread: Thread,
  path: string,
  argv: readonly Buffer[],
  depth = 0,
): readonly [Elf, readonly Buffer[]] {
  const executable = openExecutable(thread, path);
  const [, interpreter, argument] =
    /^#![ \t]*(\S+)[ \t]*(.*?)[ \t]*$/.exec(decodeName(executable.read(0, 256)).split('\n')[0] ?? '') ?? [];
  if (interpreter === undefined) return [parseElf(executable), argv];
  if (depth >= interpretersMax) fail('ELOOP');
  const first = [interpreter, ...(argument === undefined || argument === '' ? [] : [argument]), path].map(encodeName);
  return resolveProgram(thread, interpreter, [...first, ...argv.slice(1)], depth + 1);
}

function credentialsAfterExec({ credentials, process }: Thread, { inode }: Executable): Credentials {
  const { uids, gids, rootsId } = credentials;
  const mode = process.settings['no_new_privs'] === 1 ? 0 : inode.mode;
  const uid = has(mode, S.ISUID) ? inode.uid || rootsId : uids[1];
  const gid = has(mode, S.ISGID) && has(mode, 0o10) ? inode.gid || rootsId : gids[1];
  return { ...credentials, uids: [uids[0], uid, uid], gids: [gids[0], gid, gid] };
}

/** Replaces the program of the thread's process. If it fails, nothing has changed. */
export function execute(thread: Thread, path: string, given: readonly Buffer[], env: readonly Buffer[]): null {
  const { kernel, process, files } = thread;
  if ([...given, ...env].some(({ length }) => length >= stringBytesMax)) fail('E2BIG');
  if ([...given, ...env].reduce((sum, { length }) => sum + length + 9, 0) > argumentBytesMax) fail('E2BIG');
  const [program, argv] = resolveProgram(thread, path, given.length > 0 ? given : [noBytes]);
  const interpreter = program.interpreter === null ? null : parseElf(openExecutable(thread, program.interpreter));
  refuseSanitizer(kernel, program.executable.mapped());

  const random = kernel.randomBytes(16, process);
  const credentials = credentialsAfterExec(thread, program.executable);
  const { sharedStart } = kernel;
  const key = `${sharedStart?.id} ${kernel.host.name} ${path} ${random.toString('hex')}`;
  const memory = new AddressSpace(
    Stub.empty({ key, variant: sharedStart?.variant ?? '', isShared: sharedStart !== null }),
  );
  const slot = memory.allocateSlot();
  try {
    loadImage(memory, slot, {
      program,
      interpreter,
      argv,
      env: withGoVariables(kernel.owner.world.os, program.executable, env),
      credentials,
      path: encodeName(path),
      stackBytes: stackBytesOf(process),
      random,
    });
  } catch (thrown) {
    memory.freeSlot(slot);
    throw thrown;
  }
  for (const other of process.threads.filter((one) => one !== thread)) exitThread(other);
  releaseFutexes(thread);
  thread.memory.freeSlot(thread.slot);
  Object.assign(thread, { memory, slot, tid: process.pid, name: basename(path).slice(0, 15) });
  thread.signalStack = { address: 0, size: 0 };
  const changesIds = (['uids', 'gids'] as const).some((ids) => credentials[ids][1] !== process.credentials[ids][1]);
  process.credentials = credentials;
  capabilitiesAfterExec(process, changesIds);
  process.program = { path: program.executable.path, argv, env };
  plantForCoverage(thread);
  process.actions = process.actions.map((action) => (action?.handler === SIG_IGN ? action : undefined));
  for (const fd of files.numbers()) if (files.descriptor(fd).closesOnExec) files.close(fd);
  for (const action of process.onExec.splice(0)) action();
  return null;
}

function readStrings({ memory }: Thread, address: number): readonly Buffer[] {
  const strings: Buffer[] = [];
  for (let at; address !== 0 && (at = memory.readLong(address + 8 * strings.length)) !== 0;)
    strings.push(memory.readBytes(at));
  return strings;
}

export const execCalls: Syscalls = {
  execve: (thread, pathAt, argvAt, envAt) =>
    execute(thread, thread.memory.readString(pathAt), readStrings(thread, argvAt), readStrings(thread, envAt)),
  execveat(thread, fd, pathAt, argvAt, envAt, flags) {
    const isFd = has(flags, AT.EMPTY_PATH) && thread.memory.readString(pathAt) === '';
    const path = isFd ? `/dev/fd/${fd}` : pathOf(locate(thread, fd, pathAt, true));
    return execute(thread, path, readStrings(thread, argvAt), readStrings(thread, envAt));
  },
};
