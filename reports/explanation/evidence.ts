/** What the sources of an explanation offer to its selection. */

import type { Message } from '../space-time/messages.ts';
import type { Explanation, ExplanationStep } from './explanation.ts';

export interface Candidate extends ExplanationStep {
  /** The position in the trace, which orders simultaneous steps. Of several candidates with the same, the first is taken. */
  readonly seq?: number;
  /** Replaces the text if there is room. */
  readonly longer?: string;
  /** The text has the node's own account of a decision. */
  readonly isDecision?: boolean;
  /** The invocation index of the operation that it describes. */
  readonly operation?: number;
  /** The command that it applies, with its effects, as the JSON that every replica reports. */
  readonly command?: string;
  /** A message that one selected step sends and another receives becomes a link. */
  readonly sent?: readonly Message[];
  readonly received?: readonly Message[];
}

export interface ClusterStep extends Candidate {
  /** The nodes that it affects. Empty for a fault that bears on all, such as a change of members. */
  readonly nodes: readonly string[];
  /** The end of the state that it begins: a leadership, a fault or a downtime. */
  readonly endNs: number;
  /** Another node, or one that only the logs name, takes the lead. */
  readonly failover?: { readonly from: string | undefined };
  /** It is a fault under which scenarios are played. */
  readonly isBackground?: boolean;
  /** The restarts after an exit. They are shown with it, so that no node seems to act while it is down. */
  readonly restarts?: readonly ClusterStep[];
  /** The disk lost data. */
  readonly hasLoss?: boolean;
  /** The text without that loss. */
  readonly brief?: string;
}

/** A message that is known from its bytes. It is drawn if its steps are selected. */
export interface CandidateLink {
  readonly from: Candidate;
  readonly to: Candidate | { readonly lostAt: string };
  readonly label: string;
}

export interface Evidence extends Pick<Explanation, 'focus' | 'isKeyStory'> {
  /** Replaces these fields of the symptom's subject. */
  readonly subject?: Explanation['subject'];
  /** The exits, failovers and faults of the period in which it went wrong, if the source knows that period. */
  readonly events?: readonly ClusterStep[];
  readonly links?: readonly CandidateLink[];
  /** The step at which it went wrong, if the evidence shows that. */
  readonly damage?: Candidate;
  /** The violation, and the operations that prove it. */
  readonly required: readonly Candidate[];
  /** The most relevant first. They are shown as far as the limits allow. */
  readonly optional: readonly Candidate[];
  /** Whether the steps show which nodes took part. Then faults at other nodes are left out. */
  readonly isTraced: boolean;
  /** Nothing later can have caused the violation. */
  readonly untilNs: number;
  readonly notes: readonly string[];
}
