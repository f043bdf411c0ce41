/** What a real run of a protocol leaves for its re-execution. Times are in ms on the cluster's clock. */

import type { NodeId, Request } from '../definitions/protocol.ts';
import type { HostConfig } from './protocol-host/config.ts';
import type { InputRecord } from './protocol-host/recorder.ts';

export interface InputEntry {
  readonly kind: 'input';
  readonly at: number;
  readonly incarnation: string;
  readonly record: InputRecord;
  /** It arrived after the run's end, so its causes may not have been collected. */
  readonly isLate: boolean;
}

/** The node's inputs end here: some were lost, or the log is full. */
export interface CutEntry {
  readonly kind: 'gap' | 'limit';
  readonly at: number;
}

/** A request, as the control node saw it. */
export interface CallRecord {
  readonly client: string;
  readonly node: NodeId;
  readonly request: Request;
  readonly sentAt: number;
  /** How many of `InputLog.responses` had arrived when it was sent. Any of them may have caused it. */
  readonly responsesBefore: number;
  respondedAt: number | null;
  isRefused: boolean;
}

export interface InputLog<Event> {
  readonly configs: readonly Pick<HostConfig, 'self' | 'keys' | 'mutant' | 'traitor' | 'settings'>[];
  /** The inputs and other events of each node, in the order of its output. */
  readonly entries: ReadonlyMap<NodeId, readonly (InputEntry | CutEntry | Event)[]>;
  readonly calls: readonly CallRecord[];
  /** Indexes of `calls`, in the order in which their responses arrived. */
  readonly responses: readonly number[];
}

/** The log as Clew reads it: one entry at a time, since those of a long run don't fit into memory together. */
export interface InputStreams<Event> extends Omit<InputLog<Event>, 'entries'> {
  readonly entries: ReadonlyMap<NodeId, Iterable<InputEntry | CutEntry | Event>>;
  /** How often the message with this id was delivered. */
  readonly deliveries: (id: string) => number;
  readonly lastInputAt: () => number;
}

export function wholeLog<Event>({ configs, entries, calls, responses }: InputStreams<Event>): InputLog<Event> {
  return { configs, entries: new Map([...entries].map(([node, own]) => [node, [...own]])), calls, responses };
}
