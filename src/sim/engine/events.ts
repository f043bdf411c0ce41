/** The types of events in a simulated run. */

import type { Json, NodeId, Request, Response, SyncTicket } from '../../definitions/protocol.ts';
import { NoAnswer } from '../../cluster/cluster.ts';
import type { Link } from '../../cluster/network-model/network.ts';
import type { PingEvent } from '../../cluster/network-model/last-received.ts';
import type { Timer } from './timers.ts';

/** One client request. It ends with the first of: a response, a refused connection, a lost connection, a timeout. */
export interface ClientCall {
  /** The client's name. */
  readonly client: string;
  /** When the request was sent. */
  readonly sentUs: number;
  /** Draws the latency of the connection's next message, in µs. */
  latencyUs(): number;
  answer(response: Response): void;
  fail(error: Error): void;
}

/** An input for a node to handle. */
export type NodeInput =
  | { readonly kind: 'deliver'; readonly link: Link; readonly message: Json; readonly isCopy?: true }
  /** `atUs` is when the event was due. If a timer was reset, only its last event counts. */
  | {
      readonly kind: 'timer';
      readonly node: number;
      readonly incarnation: number;
      readonly timer: Timer;
      readonly atUs: number;
    }
  | { readonly kind: 'synced'; readonly node: number; readonly incarnation: number; readonly ticket: SyncTicket }
  | { readonly kind: 'request'; readonly node: number; readonly request: Request; readonly call: ClientCall };

/** An event for a simulated process that runs a user's program. */
export interface ProgramTask {
  readonly kind: 'task';
  readonly owner: { readonly pid: number; readonly host: { readonly name: string } };
  readonly what: string;
  /** Distinguishes tasks with the same `what` in the run's hash, such as a checksum of the received bytes. */
  readonly detail: number;
  /** Null once it has run or was cancelled. */
  action: (() => void) | null;
}

export type WorldEvent =
  | NodeInput
  | ProgramTask
  /** A node handles the next input of its backlog, unless that was emptied since. `taken` records the input. */
  | { readonly kind: 'work'; readonly node: number; readonly backlog: number; taken: NodeInput | ProgramTask | null }
  /** A node's process starts, unless it runs already. */
  | { readonly kind: 'start'; readonly node: number; readonly started: (refusal: string | null) => void }
  | PingEvent;

/** An event that is addressed to a node. */
export type ForNode = NodeInput | Extract<WorldEvent, { readonly kind: 'work' }>;

/** An action of the control side (clients, generator, nemesis). `action` is null once it has run or was cancelled. */
export interface ControlAction {
  readonly kind: 'control';
  action: (() => void) | null;
  /** True for an observer's action, which is not counted or hashed as an event. */
  readonly isAside: boolean;
}

export type SimulatedEvent = WorldEvent | ControlAction;

/** A one-line, human-readable description of an event. */
export function describeEvent(event: SimulatedEvent, ids: readonly NodeId[]): string {
  const name = (position: number): NodeId => ids[position] ?? '?';
  switch (event.kind) {
    case 'deliver':
      return `${name(event.link.to)} receives from ${name(event.link.from)}: ${JSON.stringify(event.message)}`;
    case 'timer':
      return `${name(event.node)}'s timer ${event.timer.name}`;
    case 'synced':
      return `${name(event.node)}'s sync ${event.ticket}`;
    case 'request':
      return `${name(event.node)} receives request ${JSON.stringify(event.request)}`;
    case 'work':
      return event.taken === null ? `${name(event.node)} checks its backlog` : describeEvent(event.taken, ids);
    case 'start':
      return `${name(event.node)} starts`;
    case 'task':
      return `${event.owner.host.name}, process ${event.owner.pid}: ${event.what}`;
    case 'ping':
      return `${name(event.link.to)} is pinged by ${name(event.link.from)}`;
    case 'pings':
      return 'pings';
    case 'control':
      return 'harness action (client, generator or nemesis)';
  }
}

/** Freezes a message when it is sent, so that neither sender nor receiver can change what the other sees. */
export function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const name in value) deepFreeze(value[name]);
  return value;
}

/** Replaces `deepFreeze` when freezing is off. */
export const unchanged = <T>(value: T): T => value;

/** Creates the error without a stack trace: runs create many, and the stack is never read. */
export function noAnswer(message: string, sent: boolean): NoAnswer {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return new NoAnswer(message, sent);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
