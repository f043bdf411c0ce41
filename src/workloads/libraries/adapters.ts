/**
 * The types of library adapters. An adapter is a short module that uses a library as its manual says. It exports
 * `start`, which each node calls once.
 */

import type { Json, Settings } from '../../definitions/protocol.ts';

/** The argument of `start`. Each guarantee uses only some of it. */
export interface AdapterContext {
  /** The node's name, such as `n1`. */
  readonly name: string;
  /** The addresses of the definition's `needs`, by name. */
  readonly needs: Readonly<Record<string, { readonly host: string; readonly port: number }>>;
  /** The node's own directory, which survives restarts. */
  readonly directory: string;
  /** The values of `--set name=value`. */
  readonly settings: Settings;
  /** For locks: how long one lasts unless it is extended. */
  readonly leaseMs: number;
  /** For jobs and messages: call and await this for each one received, before the library acknowledges it. */
  readonly done: (id: string) => Promise<void>;
  /** For caches: reads the value from the database. */
  readonly load: (key: string) => Promise<string>;
}

/** What `start` resolves to, for each guarantee. */
export interface Adapters {
  readonly jobs: { add(id: string): Promise<unknown> };
  readonly messages: { publish(id: string): Promise<unknown> };
  readonly lock: {
    /**
     * Acquires the lock, awaits `work`, and releases it. `isHeld` returns whether the library still believes that it
     * holds the lock.
     */
    hold(work: (isHeld: () => boolean) => Promise<void>): Promise<unknown>;
  };
  readonly caches: { set(key: string, value: string): Promise<unknown>; get(key: string): Promise<unknown> };
  readonly invalidation: { get(key: string): Promise<unknown>; forget(key: string): unknown };
  readonly file: {
    write(data: Json): Promise<unknown>;
    /** Null if there is no file yet. */
    read(): Promise<unknown>;
  };
}

export type PromiseKind = keyof Adapters;

/** The configuration of a node's program, passed as JSON in its only argument. */
export interface HostConfig extends Omit<AdapterContext, 'done' | 'load'> {
  readonly kind: PromiseKind;
  /** The adapter's path, relative to the program's working directory. */
  readonly module: string;
  readonly port: number;
  readonly toldWithinMs: number;
  readonly withinS: number;
  readonly keepsOrder: boolean;
}
