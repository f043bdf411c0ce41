/** A node, as it is passed to the functions of a definition. */

import type { Json } from './protocol.ts';

/** One of the machines that servers run on. */
export interface ServerNode {
  /** Its name, such as `n1`. That is also its host name, which all nodes resolve. */
  readonly name: string;
  /** Its position in `nodes`, from 0. */
  readonly index: number;
  /** Its role, in a definition with `roles`. */
  readonly role?: string;
  /** Its address, for the other nodes and for clients. */
  readonly host: string;
  /** The node's own directory: empty at first, and kept when its programs are killed. Programs start in it unless `cwd` says otherwise. */
  readonly directory: string;
  /** All nodes of all roles, this one included. */
  readonly nodes: readonly ServerNode[];
  /** The values of `--set name=value`, and this run's values of the definition's `variations`. */
  readonly settings: Readonly<Record<string, Json>>;
}
