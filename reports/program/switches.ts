/** The thread switches in the trace of a Linux program, between the threads of two requests. */

import { duration } from '../format/values.ts';
import type { Action } from './actions.ts';

export interface Switch {
  /** The action of the thread that runs next. */
  readonly action: Action;
  /** The client whose thread stops, and that thread. */
  readonly client: string;
  readonly thread: number;
  /** Such as `is preempted after write()`. */
  readonly state: string;
}

export function switchOf(action: Action): Switch | null {
  return action.event?.verb === 'switches' ? { action, ...action.event } : null;
}

/**
 * The switch that stopped one of two requests for longest while the other ran, with a sentence about it. `one` and
 * `other` are their actions. Null if their threads did not take turns.
 */
export function longestSwitch(one: readonly Action[], other: readonly Action[]) {
  const stops = (stopped: readonly Action[], running: readonly Action[]) =>
    running.flatMap((action) => {
      const found = switchOf(action);
      const next = stopped.find(({ at }) => at.seq > action.at.seq);
      // A thread keeps the client of its last request, so a switch may name one whose next request has yet to arrive.
      const hasBegun = stopped.some(({ at }) => at.seq < action.at.seq);
      const isBetween = found !== null && hasBegun && next?.client === found.client && next.node === action.node;
      return isBetween ? [{ ...found, ns: next.at.ns - action.at.ns }] : [];
    });
  const [longest] = [...stops(one, other), ...stops(other, one)].sort((a, b) => b.ns - a.ns);
  if (longest === undefined) return null;
  const { action, client, thread, state, ns } = longest;
  const sentence = `${action.node} interleaved the two requests: thread ${thread} of ${client} ${state}, and for ${duration(ns)} the request of ${action.client} goes ahead.`;
  return { sentence, by: action };
}

/** Threads take turns at most system calls. Of consecutive switches, this keeps the first, the last and `chosen`. */
export function withFewSwitches(actions: readonly Action[], chosen: Action | undefined): readonly Action[] {
  const clients = new Set(actions.map(({ client }) => client));
  const among = actions.filter((action) => clients.has(switchOf(action)?.client ?? action.client));
  const isSwitch = (action: Action | undefined): boolean => action !== undefined && switchOf(action) !== null;
  return among.filter((action, i) => action === chosen || ![among[i - 1], action, among[i + 1]].every(isSwitch));
}
