/** The client that a workload of the user's brings. It runs in the client process, which loads that workload again. */

import type { Json, Settings } from './protocol.ts';
import type { ServerNode } from './server-node.ts';

/** What the client process has to know of a workload that `defineWorkload` has made. */
export interface WorkloadClient {
  readonly name: string;
  /** The operations that it declares. Their names have no meaning for Clew. */
  readonly operations: readonly string[];
  /** The name of the bundled workload that it extends. */
  readonly extended?: string;
  /** It has a client, a setup or a teardown, so the client process has to load it. */
  readonly hasParts: boolean;
  readonly hasTeardown: boolean;
  /** The absolute path of the module that exports it. Absent: the definition holds it as a value. */
  readonly module?: string;
  /** The definition's client is not needed. */
  readonly replacesClient: boolean;
}

/** What the client process uses of the workload. */
export interface ClientParts {
  readonly name: string;
  readonly settings?: Settings;
  readonly client?: (node: ServerNode, settings: Settings) => unknown;
  readonly setup?: (nodes: readonly ServerNode[], settings: Settings) => unknown;
  readonly teardown?: (nodes: readonly ServerNode[], settings: Settings) => unknown;
}

/** The workload's settings: its defaults, and the given values of those names. */
export function settingsOfWorkload(defaults: Settings = {}, given: Settings = {}): Settings {
  const settings = { ...defaults };
  // Clew notices which of the given settings are read, and a copy would read them all.
  for (const name of Object.keys(defaults).filter((one) => Object.hasOwn(given, one))) {
    Object.defineProperty(settings, name, {
      get: () => given[name] ?? null,
      set: (value: Json) => void Object.defineProperty(settings, name, { value, writable: true }),
    });
  }
  return settings;
}
