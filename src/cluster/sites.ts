/** The sites of simulated Linux programs, and the holds that stop a program there. */

import type { NodeId } from '../definitions/protocol.ts';

/**
 * A site is a place in the code of a simulated Linux program at which a hold can stop it, whatever has led it there. It is
 * a system call that writes, syncs or sends, together with the functions that made the call, or it is the entry of a
 * function. For example, the `fsync` of the log and the `fsync` of a snapshot are two sites. A campaign injects faults at
 * one site after the other, which finds bugs whose window is too short for faults at random times.
 */
export interface Site {
  readonly kind: 'write' | 'sync' | 'message' | 'function';
  /**
   * `fsync #.wal in wal.sync < wal.Save`, or `entry of store.Put`. It has no addresses or line numbers, so that it
   * outlasts most changes to the program.
   */
  readonly name: string;
  /** The file that it changes or syncs, as in the name. */
  readonly file?: string;
  /** It writes to a file that is empty so far. */
  readonly isEmpty?: boolean;
  /** Present if the call goes to a disk. */
  readonly onDisk?: { readonly call: string; readonly path: string };
}

/** What a bad disk does to a call. `short` writes half of the bytes. Only `hang` makes the thread wait. */
export const callFailures = ['EIO', 'ENOSPC', 'short', 'hang'] as const;
export type CallFailure = (typeof callFailures)[number];

/** A hold (see `CallHold`) that stops the first thread of `node` that gets to `site`, after letting `skip` arrivals pass. */
export interface SiteHold {
  readonly node: NodeId;
  readonly site: string;
  readonly skip?: number;
  /** With `node`, the other threads and programs of the machine stop too. */
  readonly stops: 'thread' | 'node';
  readonly fails?: CallFailure;
}

/** A hold that chooses its place when a program gets there. A run records it as the `SiteHold` with the same effect. */
export interface OpenSiteHold extends Pick<SiteHold, 'stops' | 'fails'> {
  /** Null for any system call. A function's entry has to be named, since it needs a breakpoint. */
  readonly site: string | null;
  readonly matches: (node: NodeId, site: Site, skip: number) => boolean;
}

export interface HeldSite extends SiteHold {
  /** How long after its beginning the hold was reached. */
  readonly reachedMs: number;
  /** The source lines of the stack, if the program has them: `wal/wal.go:801 < raft/node.go:254`. */
  readonly at?: string;
  /** The file of a call that `fails`. */
  readonly path?: string;
}

/** Its functions run inside an event. */
export interface SiteListener {
  readonly onSite?: (node: NodeId, site: Site) => void;
  readonly onHeld?: (held: HeldSite, site?: Site) => void;
  readonly onReleased?: (held: HeldSite) => void;
}

/** Watching takes no virtual time and no random number, so it does not change a run. */
export interface SiteWatch {
  /** Returns the function that removes the listener. */
  listen(listener: SiteListener): () => void;
  /** Reports the next entry of each function of the programs that the node runs now. */
  coverFunctions(node: NodeId): void;
  /** Where the hold has stopped a thread, also after its end; null if it has not. */
  heldBy(hold: SiteHold | OpenSiteHold): HeldSite | null;
}

export const frameSeparator = ' < ';
const shownFrames = 4;

/** `fsync #.wal in wal.sync, at wal/wal.go:801 < raft/node.go:254`. Without source lines, it names the callers. */
export function describeSite({ site, at }: Pick<HeldSite, 'site' | 'at'>): string {
  const frames = site.split(frameSeparator);
  return at === undefined ? frames.slice(0, shownFrames).join(frameSeparator) : `${frames[0]}, at ${at}`;
}

/** The functions of one executable that a run has entered. */
export interface FunctionEntries {
  readonly program: string;
  /** Of the real file. */
  readonly path: string;
  /** Identifies its table of functions. */
  readonly table: string;
  /** 1 or 0 for each function of the table. */
  readonly entered: Uint8Array;
}

/** A run fills `programs`, by their tables, for the Linux programs of these nodes. That does not change the run. */
export interface FunctionCoverage {
  readonly nodes: readonly NodeId[];
  readonly programs: Map<string, FunctionEntries>;
}

const outcomes: Readonly<Record<CallFailure, string>> = {
  EIO: 'EIO',
  ENOSPC: 'ENOSPC',
  short: 'a short write',
  hang: 'a hang',
};

/** `EIO on data/1.wal: fsync #.wal in wal.sync`. */
export const describeFailedCall = (fails: CallFailure, held: Pick<HeldSite, 'site' | 'at' | 'path'>): string =>
  `${outcomes[fails]}${held.path === undefined ? '' : ` on ${held.path}`}: ${describeSite(held)}`;

/** Files and threads of one kind differ in their numbers, which may be hexadecimal. */
export const withoutNumbers = (name: string): string =>
  name.replaceAll(/(?<![a-z])[a-f]*\d[\da-f]*(?![a-z])|\d+/gi, '#');
