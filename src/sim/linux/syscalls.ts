/** The table of system calls. */

import { E } from './abi.ts';
import { aioCalls } from './aio/calls.ts';
import { capabilityCalls } from './capabilities.ts';
import { clockCalls } from './clocks.ts';
import { descriptorCalls } from './descriptor-calls.ts';
import { execCalls } from './exec.ts';
import { exitCalls } from './exit.ts';
import { attributeCalls } from './fs/attributes.ts';
import { inodeCalls } from './fs/inode-calls.ts';
import { inotifyCalls } from './fs/inotify.ts';
import { pathCalls } from './fs/path-calls.ts';
import { futexCalls } from './futex.ts';
import { ioCalls } from './io.ts';
import type { Syscall, Syscalls } from './kernel.ts';
import { limitCalls } from './limits.ts';
import { memoryCalls } from './memory-calls.ts';
import { socketCalls } from './net/socket-calls.ts';
import { pidfdCalls } from './pidfd.ts';
import { pipeCalls } from './pipes.ts';
import { pollCalls } from './poll.ts';
import { processCalls } from './process-calls.ts';
import { schedulingCalls } from './scheduling-calls.ts';
import { semaphoreCalls } from './semaphores.ts';
import { signalCalls } from './signal-calls.ts';
import { withSite } from './sites/calls.ts';
import { spliceCalls } from './splice.ts';
import { signatures, type Signature } from './syscall-names.ts';
import { systemCalls } from './system-calls.ts';
import { timerCalls } from './timers.ts';

/**
 * C libraries and runtimes probe for these at every start, and do without them as they do on an older kernel. So they
 * return ENOSYS without a notice.
 */
const probed = [
  'rseq',
  'clone3',
  'io_uring_setup',
  'fchmodat2',
  'openat2',
  'get_mempolicy',
  'set_mempolicy',
  'mbind',
  'pkey_alloc',
];

export const implemented: Syscalls = {
  ...processCalls,
  ...execCalls,
  ...exitCalls,
  ...limitCalls,
  ...systemCalls,
  ...capabilityCalls,
  ...memoryCalls,
  ...futexCalls,
  ...signalCalls,
  ...clockCalls,
  ...timerCalls,
  ...descriptorCalls,
  ...ioCalls,
  ...aioCalls,
  ...pipeCalls,
  ...pollCalls,
  ...pathCalls,
  ...inodeCalls,
  ...socketCalls,
  ...spliceCalls,
  ...attributeCalls,
  ...inotifyCalls,
  ...pidfdCalls,
  ...schedulingCalls,
  ...semaphoreCalls,
};

export interface TableEntry extends Signature {
  readonly handler: Syscall;
}

const unknown =
  (name: string): Syscall =>
  ({ kernel }) => {
    if (!probed.includes(name)) kernel.unsupported(`the system call ${name}`, 'ENOSYS');
    return E.ENOSYS;
  };

const table = new Map(
  Array.from(signatures, ([number, signature]): [number, TableEntry] => [
    number,
    {
      name: signature.name,
      isInt: signature.isInt,
      handler: withSite(signature.name, implemented[signature.name] ?? unknown(signature.name)),
    },
  ]),
);

/** Faster than the map. */
const byNumber = Array.from({ length: Math.max(...table.keys()) + 1 }, (_, number) => table.get(number));

export const syscallNumbered = (number: number): TableEntry =>
  byNumber[number] ?? { name: String(number), isInt: [], handler: unknown(String(number)) };
