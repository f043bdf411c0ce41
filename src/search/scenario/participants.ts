/**
 * The interface of the cluster behind a scenario: either the nodes of a protocol, or simulated machines with servers.
 */

import type { FaultKind } from '../../../nemesis/fault.ts';
import type { MessageSummary, NodeId, NodeView } from '../../definitions/protocol.ts';
import type { Cluster, NodeEvent } from '../../cluster/cluster.ts';
import type { CompleteIdiom } from '../../store/transcript/idiom.ts';
import type { Fate, MessageRules } from './message-rules.ts';

/** Receives the cluster's events during a scenario. */
export interface Audience {
  readonly idiom: CompleteIdiom;
  /** Called after each event and its immediate consequences. */
  onStep(): void;
  /** Called when a rule matches or releases a message. */
  onFate(what: Fate | 'release', from: NodeId, to: NodeId, summary: MessageSummary): void;
}

interface ExactCluster extends Cluster {
  hash(): string;
}

export interface Participants {
  readonly cluster: ExactCluster;
  /** Whether its process exists, even if paused. */
  isUp(node: NodeId): boolean;
  /** It takes requests again after a restart. */
  serves(node: NodeId): boolean;
  /** Why a process has crashed. */
  crashText(event: NodeEvent): string;
  /** The observable state of a running node. */
  look(node: NodeId): NodeView;
  /** The default request timeout of clients. */
  readonly timeoutMs: number;
  /** The faults that `t.inflict` accepts by name. */
  readonly faultKinds: readonly FaultKind[];
  /** Control over single messages and elections; null if the nodes run programs. */
  readonly protocol: ProtocolControl | null;
}

export interface ProtocolControl {
  readonly rules: MessageRules;
  /** The only nodes that may stand for election; null: all. */
  candidates: ReadonlySet<NodeId> | null;
}

export type MakeParticipants = (audience: Audience) => Participants;
