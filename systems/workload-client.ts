/** The client that a workload of the user's brings. It runs in the client process, which loads that workload again. */

import type { Json, Settings } from './protocol.ts';
import type { ServerNode } from './server-node.ts';

/** Says where the workload is. */
export interface WorkloadClient {
  /** The absolute path of the module that exports it. Absent: the definition holds it as a value. */
  readonly module?: string;
  readonly name: string;
  /** The operations that go to this client. Those of an extended workload go to the definition's. */
  readonly operations: readonly string[];
  /** The definition's client is not needed. */
  readonly replacesClient: boolean;
}

/** What the client process uses of the workload. */
export interface ClientParts {
  readonly name: string;
  readonly settings?: Settings;
  readonly client?: (node: ServerNode, settings: Settings) => unknown;
  readonly setup?: (nodes: readonly ServerNode[], settings: Settings) => unknown;
}

/** The workload's settings: its defaults, and the given values of those names. */
export const settingsOfWorkload = (defaults: Settings = {}, given: Settings = {}): Settings =>
  Object.fromEntries(
    Object.entries(defaults).map(([name, value]): [string, Json] => [
      name,
      Object.hasOwn(given, name) ? (given[name] ?? null) : value,
    ]),
  );
