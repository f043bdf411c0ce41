import type { ClusterState, Invariant, InvariantWatch } from '../../../../src/definitions/protocol.ts';
import type { SomeNodes } from '../../../parts/quorum.ts';
import { isQuorumOf } from '../configuration.ts';
import type { RaftState } from '../inspection.ts';

export const invariant = (
  name: string,
  promise: string,
  otherwise: string,
  watch: (servers: ClusterState<RaftState>) => InvariantWatch,
): Invariant<RaftState> => ({ name, promise, otherwise, watch });

/**
 * Whether these nodes are a quorum for the server's last action. The server may have moved on to the next configuration
 * since, but only after the previous one was committed.
 */
export const wasQuorum = ({ membership: { current, committed } }: RaftState, nodes: SomeNodes): boolean =>
  isQuorumOf(current, nodes) || (committed !== current && isQuorumOf(committed, nodes));
