/**
 * Declares the names whose definition differs from script to script. The files of this folder are never loaded:
 * ../link.ts copies their code into a script, with its comments, so write those for a library's maintainer.
 */

import type { AdapterContext } from '../../../workloads/libraries/adapters.ts';

/** What each adapter gets. Some guarantees add to it. */
export type NodeContext = Pick<AdapterContext, 'name' | 'needs' | 'directory' | 'settings'>;

export type Method = 'add' | 'publish' | 'work' | 'set' | 'get' | 'change';

/** The functions of a node that operations call. A node has only those of its guarantee. */
export type NodeMethods = Record<Method, (...args: string[]) => Promise<unknown>>;

/** What a node tells the script: that it got a job or a message, or that it holds the lock. */
export interface Report {
  readonly name: string;
  /** Of the job, the message or the holder. */
  readonly id: string;
  readonly atMs: number;
}

// Constants, which ../script.ts writes.

/** The names of the library's nodes. */
export declare const names: readonly string[];
/** Further arguments of `redis-server`. */
export declare const redisArguments: readonly string[];
/** The values of `--set`. */
export declare const settings: AdapterContext['settings'];
/** How long a job or a message may take to arrive. */
export declare const withinS: number;
/** How long a lock lasts unless it is extended. */
export declare const leaseMs: number;
/** How many requests for the lock each node makes at once. */
export declare const rivals: number;
/** For how long after its request a holder of the lock counts. */
export declare const countsForMs: number;
/** Two holders that overlap for this long violate the guarantee. */
export declare const overlapLimitMs: number;
/** Why nothing excuses such an overlap. */
export declare const whyWrong: string;

// From the file of the guarantee, such as jobs.ts. That also has the operations, and `findViolation`.

export declare function startLibrary(context: NodeContext): Promise<Partial<NodeMethods>>;

// From nodes-in-process.ts or nodes-forked.ts.

export declare function startNode(name: string): Promise<void>;
export declare function call(name: string, method: Method, ...args: string[]): Promise<unknown>;
export declare function report(event: Report): void;

// From needs-none.ts, needs-direct.ts or needs-proxied.ts.

export declare function needsOf(name: string): Promise<NodeContext['needs']>;
