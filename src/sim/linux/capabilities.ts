/** Capabilities, with which entry points change their user. Access to files and to other processes depends only on the user id. */

import { E, fail, ints, padded } from './abi.ts';
import type { Capabilities, LinuxProcess, Syscalls, Thread } from './kernel.ts';

export const CAP = { SETGID: 6, SETUID: 7, SETPCAP: 8, SYS_CHROOT: 18, LAST_CAP: 40 } as const;
const all = 2n ** BigInt(CAP.LAST_CAP + 1) - 1n;
const currentVersion = 0x20080522;
/** How many 32-bit words each set has, by the version of the call. */
const wordsByVersion: Readonly<Record<number, number>> = { 0x19980330: 1, 0x20071026: 2, [currentVersion]: 2 };
const AMBIENT = { IS_SET: 1, RAISE: 2, LOWER: 3, CLEAR_ALL: 4 } as const;

/** Before the first `execve`. */
export const initialCapabilities: Capabilities = {
  effective: 0n,
  permitted: 0n,
  inheritable: 0n,
  bounding: all,
  ambient: 0n,
};

const bitOf = (capability: number): bigint =>
  capability >= 0 && capability <= CAP.LAST_CAP ? 1n << BigInt(capability) : fail('EINVAL');

export const isCapable = ({ process }: Thread, capability: number): boolean =>
  ((process.capabilities.effective >> BigInt(capability)) & 1n) === 1n;

export function capabilitiesAfterExec(process: LinuxProcess, changesIds: boolean): void {
  const [real, effective] = process.credentials.uids;
  const { bounding, inheritable } = process.capabilities;
  const ambient = changesIds ? 0n : process.capabilities.ambient;
  const permitted = real === 0 || effective === 0 ? bounding | inheritable : ambient;
  process.capabilities = {
    ...process.capabilities,
    permitted,
    ambient,
    effective: effective === 0 ? permitted : ambient,
  };
  process.settings = { ...process.settings, keepcaps: 0 };
}

export function capabilitiesAfterSetuid(process: LinuxProcess, before: readonly number[]): void {
  const { uids } = process.credentials;
  let { permitted, effective, ambient } = process.capabilities;
  if (before.includes(0) && !uids.includes(0)) {
    ambient = 0n;
    if (process.settings['keepcaps'] !== 1) permitted = effective = 0n;
  }
  if ((before[1] === 0) !== (uids[1] === 0)) effective = uids[1] === 0 ? permitted : 0n;
  process.capabilities = { ...process.capabilities, permitted, effective, ambient };
}

export const isInBoundingSet = ({ capabilities }: LinuxProcess, capability: number): boolean =>
  (capabilities.bounding & bitOf(capability)) !== 0n;

export function dropFromBoundingSet(thread: Thread, capability: number): number {
  if (!isCapable(thread, CAP.SETPCAP)) return E.EPERM;
  const { capabilities } = thread.process;
  thread.process.capabilities = { ...capabilities, bounding: capabilities.bounding & ~bitOf(capability) };
  return 0;
}

/** `prctl(PR_CAP_AMBIENT, …)`. */
export function ambientCall(process: LinuxProcess, operation: number, capability: number): number {
  const { ambient, permitted, inheritable } = process.capabilities;
  const bit = bitOf(capability);
  const set = (value: bigint): number => {
    process.capabilities = { ...process.capabilities, ambient: value };
    return 0;
  };
  switch (operation) {
    case AMBIENT.IS_SET:
      return Number((ambient & bit) !== 0n);
    case AMBIENT.RAISE:
      return (permitted & inheritable & bit) === 0n ? E.EPERM : set(ambient | bit);
    case AMBIENT.LOWER:
      return set(ambient & ~bit);
    case AMBIENT.CLEAR_ALL:
      return capability === 0 ? set(0n) : E.EINVAL;
    default:
      return E.EINVAL;
  }
}

export const capabilityCalls: Syscalls = {
  capget({ memory, process }, headerAt, at) {
    const words = wordsByVersion[memory.readInt(headerAt)];
    if (words === undefined) return memory.write(headerAt, ints(currentVersion)) + (at === 0 ? 0 : E.EINVAL);
    const { effective, permitted, inheritable } = process.capabilities;
    const values = [0n, 32n].flatMap((shift) => [effective, permitted, inheritable].map((set) => Number(set >> shift)));
    return memory.writeOptional(at, ints(...values).subarray(0, 12 * words));
  },
  capset(thread, headerAt, at) {
    const { memory, process } = thread;
    const bytes = padded(24, memory.read(at, 12 * (wordsByVersion[memory.readInt(headerAt)] ?? fail('EINVAL'))));
    const setAt = (offset: number): bigint =>
      (BigInt(bytes.readUInt32LE(offset)) | (BigInt(bytes.readUInt32LE(offset + 12)) << 32n)) & all;
    const wanted = { effective: setAt(0), permitted: setAt(4), inheritable: setAt(8) };
    const old = process.capabilities;
    const mayInherit = old.inheritable | (old.bounding & (isCapable(thread, CAP.SETPCAP) ? all : old.permitted));
    const gained =
      (wanted.permitted & ~old.permitted) | (wanted.effective & ~wanted.permitted) | (wanted.inheritable & ~mayInherit);
    if (gained !== 0n) return E.EPERM;
    process.capabilities = { ...old, ...wanted, ambient: old.ambient & wanted.permitted & wanted.inheritable };
    return 0;
  },
};
