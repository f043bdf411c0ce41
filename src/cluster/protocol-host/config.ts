/** The configuration of a node's process: one JSON document in the environment variable `CLEW_NODE`. */

import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { NodeKeys } from './keys.ts';

/** Where a TCP or Unix socket server listens, or is reached. */
export type Address = { readonly host: string; readonly port: number } | { readonly socketPath: string };

export interface HostConfig {
  readonly self: NodeId;
  /** Where this node listens for its peers, and the address of each peer (not including itself). */
  readonly listen: { readonly host: string; readonly port: number };
  readonly peers: Readonly<Record<NodeId, { readonly host: string; readonly port: number }>>;
  /** Where clients and the control node reach this node. */
  readonly api: Address;
  readonly keys: NodeKeys;
  readonly mutant: string | null;
  /** The name of the node's Byzantine behaviour; null for an honest node. */
  readonly traitor: string | null;
  readonly settings: Readonly<Record<string, Json>>;
  /** An existing directory for the node's disk. */
  readonly dataDirectory: string;
  /** Whether the host prints its inputs (`recorder.ts`). */
  readonly recordsInputs?: boolean;
}

/** The HTTP header with the control node's number for a request. */
export const callHeader = 'clew-call';

const gauges: ReadonlySet<string> = new Set(['commit', 'applied', 'digest', 'comes-after']);

/**
 * Whether a probe, of a node or of one of its components, changes with every command. Only its last value is kept, and
 * it is not logged.
 */
export const isGauge = (name: string): boolean => gauges.has(name.slice(name.lastIndexOf('/') + 1));
