/**
 * Makes round trips to stubs cheaper (`stub/addon.c`). Runs are the same without it, as under `node --no-addons`.
 *
 * `rdtsc` and `cpuid` trap in a stub. When Linux switches between a thread with such traps and one without, it writes two
 * control registers. A hypervisor intercepts those writes, and they can take six times as long as the rest of a round trip.
 * So while Clew's thread talks to stubs, it has the same traps.
 */

import { dirname, join } from 'node:path';
import realProcess from 'node:process';
import { attempt } from '../../core/errors.ts';
import { thread } from '../thread.ts';
import { stubFile } from './support.ts';

interface Addon {
  readonly setTraps: () => void;
  readonly clearTraps: () => void;
  /** A `write` and a `read`. Returns how many bytes it has read, or a negative errno. */
  readonly exchange: (writeFd: number, readFd: number, length: number, from: Uint8Array, into: Uint8Array) => number;
  /** A `pread`, with the same result. */
  readonly readAt: (fd: number, offset: number, into: Uint8Array) => number;
}

let loaded: Addon | null | undefined;

/** To save system calls, its `setTraps` takes its own last result, or -1. */
type Exports = Omit<Addon, 'setTraps'> & { readonly setTraps: (last: number) => number };

function load(): Addon {
  const module = { exports: {} as Exports };
  realProcess.dlopen(module, join(dirname(stubFile()), 'addon-x64.so'));
  const { setTraps, clearTraps, exchange, readAt } = module.exports;
  thread.clearTraps = clearTraps;
  let last = -1;
  return { setTraps: () => void (last = setTraps(last)), clearTraps, exchange, readAt };
}

/** V8's profiler reads the clock in a signal handler, where a trap would end the process. */
const mayProfile = (): boolean =>
  /--(?:cpu[-_]prof|prof|inspect)\b/.test([...realProcess.execArgv, realProcess.env['NODE_OPTIONS']].join(' '));

/** Null if it can't be used. */
export function addon(): Addon | null {
  if (loaded === undefined) loaded = mayProfile() ? null : attempt<Addon | null>(load, null);
  return loaded;
}
