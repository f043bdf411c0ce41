/**
 * The imports that Go's overlay (`src/cluster/go/overlay`) needs apart from sockets: syncs that block only one
 * goroutine, file locks, `mmap` and signals.
 */

import { basename } from 'node:path';
import type { ProcessStacks } from '../../core/stacks.ts';
import { Cursor } from '../os/code-tables.ts';
import { goStacks } from '../os/go/goroutines.ts';
import { later } from '../os/fs/disk-time.ts';
import type { SyncScope } from '../os/fs/durability.ts';
import { beginFlock, conflictWith, lock } from '../os/fs/locks.ts';
import { pathOf, walk } from '../os/fs/lookup.ts';
import type { RegularFile } from '../os/fs/regular-file.ts';
import { fail, O, resultOf } from '../os/posix.ts';
import type { Process } from '../os/process.ts';
import { defaultRefusal } from '../os/unsimulated.ts';
import type { Host } from '../os/world.ts';
import { fileAt, traceFile } from './files.ts';
import type { Calls, Kernel } from './kernel.ts';
import { Inbox } from './streams.ts';

/** In the order of their numbers in WASI. */
const signals = [
  ...['', 'HUP', 'INT', 'QUIT', 'ILL', 'TRAP', 'ABRT', 'BUS', 'FPE', 'KILL', 'USR1', 'SEGV', 'USR2', 'PIPE', 'ALRM'],
  ...['TERM', 'CHLD', 'CONT', 'STOP', 'TSTP', 'TTIN', 'TTOU', 'URG', 'XCPU', 'XFSZ', 'VTALRM', 'PROF', 'WINCH', 'POLL'],
  ...['PWR', 'SYS'],
].map((name) => `SIG${name}`);
const locking = { shared: 1, exclusive: 2 } as const;

/** The machines on which Go has run. Their TLS really encrypts. */
const encrypting = new WeakSet<Host>();

function signalCalls({ process, descriptors, waiting }: Kernel): Calls {
  const received = new Inbox();
  return {
    pid: () => process.pid,
    signals: () => descriptors.add(received, O.NONBLOCK),
    hear_signal(signal: number, isEnabled: number) {
      const name = signals[signal];
      if (name === undefined) return;
      process.self.removeAllListeners(name);
      if (isEnabled === 0) return;
      process.self.on(name, () => {
        received.queue.push(Buffer.of(signal));
        waiting.wake();
      });
    },
    kill(pid: number, signal: number) {
      const target = ([...process.host.processes].find((one) => one.pid === pid) ?? fail('ESRCH')) as Process;
      const name = signals[signal] ?? fail('EINVAL');
      if (signal !== 0) target.after(0, name, () => target.signal(name));
    },
  };
}

/** Returns a descriptor that becomes readable when the sync ends. Reading it gives the error. */
function startSync(kernel: Kernel, file: RegularFile, scope: SyncScope): number {
  const done = new Inbox();
  traceFile(kernel, 'syncs', file);
  kernel.mappings.writeBack(file.entry);
  const finish = kernel.process.host.disk.startSync(file, scope);
  later('fsync', () => {
    try {
      finish();
      done.last = 0;
    } catch (thrown) {
      done.last = resultOf(thrown);
    }
    kernel.waiting.wake();
  });
  return kernel.descriptors.add(done);
}

function fileCalls(kernel: Kernel): Calls {
  const { memory, descriptors, mappings, process } = kernel;
  const { disk } = process.host;
  return {
    sync: (fd: number, isDataOnly: number, doneAt: number) =>
      memory.set32(doneAt, startSync(kernel, fileAt(kernel, fd), { isDataOnly: isDataOnly !== 0 })),
    sync_mapping(address: number, length: number, doneAt: number) {
      const { open, offset, at } = mappings.around(address >>> 0) ?? fail('ENOENT');
      const from = offset + (address >>> 0) - at;
      memory.set32(doneAt, startSync(kernel, open, { isDataOnly: true, range: [from, from + (length >>> 0)] }));
    },
    lock(fd: number, how: number) {
      const file = descriptors.get(fd);
      const wanted = beginFlock(file, process.pid, how === locking.exclusive);
      if (how !== locking.shared && how !== locking.exclusive) return;
      if (conflictWith(file.entry, wanted) !== undefined) fail('EAGAIN');
      lock(file.entry, wanted);
    },
    map(fd: number, offset: bigint, at: number, length: number, isCut: number, isShared: number, isWritable: number) {
      const open = fileAt(kernel, fd, 'ENODEV');
      mappings.writeBack(open.file);
      mappings.add({
        file: open.file,
        open,
        offset: Number(offset),
        at: at >>> 0,
        length,
        isCut: isCut !== 0,
        isShared: isShared !== 0,
        writesBack: isShared !== 0 && isWritable !== 0,
        users: 1,
      });
    },
    share_mapping(fd: number, offset: bigint, length: number, isWritable: number, addressAt: number) {
      const { file } = fileAt(kernel, fd, 'ENODEV');
      memory.set32(addressAt, (mappings.share(file, Number(offset), length, isWritable !== 0) ?? fail('ENOENT')).at);
    },
    resolve_path(at: number, length: number, intoAt: number, room: number, countAt: number) {
      const location = walk(disk, disk.root, memory.text(at, length), 'name');
      const path = Buffer.from(pathOf(location) + (location.mustBeDirectory ? '/' : ''));
      memory.set32(countAt, path.length > room ? fail('ENAMETOOLONG') : path.copy(memory.bytes(intoAt, room)));
    },
    write_back(at: number, unmaps: number) {
      const mapping = mappings.around(at >>> 0) ?? fail('ENOENT');
      try {
        mappings.writeBack(mapping.file);
      } finally {
        if (unmaps !== 0) mappings.release(mapping);
      }
      if (unmaps !== 0 && mapping.users > 0) fail('EBUSY');
    },
  };
}

/** The linker puts the variables first, and no program has more than this of them and of its tables. */
const staticBytesMax = 2 ** 28;

/** From a module's section `producers`, in which the version follows the name of the language. */
function goVersionIn(producers: Buffer): string {
  const language = '\x08language\x01\x02Go';
  const at = producers.indexOf(language);
  return at < 0 ? 'unnamed' : new Cursor(producers, at + language.length).text();
}

export function goroutinesIn({ memory, argv }: Kernel, producers: Buffer): readonly ProcessStacks[] {
  const program = basename(argv[0] ?? 'go');
  const read = (address: number, length: number): Buffer =>
    memory.bytes(address, address > 0 && length > 0 && address + length <= memory.size ? length : 0);
  const data = [{ start: 8, end: Math.min(memory.size, staticBytesMax) }];
  return [goStacks(program, { version: goVersionIn(producers), read, data, isWebAssembly: true }, [])];
}

export function goCalls(kernel: Kernel): Calls {
  const { process, memory } = kernel;
  encrypting.add(process.host);
  process.hasPlainTls = true;
  return {
    ...signalCalls(kernel),
    ...fileCalls(kernel),
    refuse: (at: number, length: number) => void process.refusal(memory.text(at, length)),
    start_process: () => void process.refusal('os/exec'),
    encrypts(at: number) {
      const address = memory.bytes(at, 4).join('.');
      const host = address.startsWith('127.') ? (process.world.localhost ?? process.host) : process.find(address);
      if (host === undefined || encrypting.has(host)) return 1;
      if (!process.world.trustsTls(host.name, 443))
        process.world.refuse(`TLS between Go and ${host.name}`, defaultRefusal);
      return 0;
    },
  };
}
