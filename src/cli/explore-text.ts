/** The output of `clew explore`: title, progress, and the extent of a search that found nothing. */

import { count, number, operation } from '../../reports/format/values.ts';
import type { Request } from '../definitions/protocol.ts';
import type { Bounds, Seen } from '../search/explore/bounds.ts';
import type { Horizon, SearchResult, Progress } from '../search/explore/run-search.ts';
import type { StopReason } from '../search/explore/work.ts';
import type { Exploration } from './exploration.ts';

/** Describes what is explored. */
export function titleOf({ plan, space, checksClients }: Exploration, afterMs: number): string {
  const { requests } = space.underTest;
  return [
    [plan.system, ...(plan.mutant === null ? [] : [`mutant ${plan.mutant}`]), count(plan.nodes.length, 'node')].join(
      ', ',
    ),
    ...(afterMs === 0 ? [] : [`after ${number(afterMs)} ms without faults`]),
    ...(requests.length === 0 ? [] : [`requests: ${requests.map(toText).join(', ')}`]),
    ...(checksClients ? [] : ['checks invariants only, not client histories']),
  ].join('; ');
}

function toText({ f, key, value = null }: Request): string {
  const keyed = key === undefined ? {} : { key };
  const invocation = operation({ index: 0, process: 0, type: 'invoke', time: 0, f, value, ...keyed }, null);
  return `${key === undefined ? '' : `${key}: `}${invocation}`;
}

/** `  and 2 deviations    1,610 states  nothing`. */
export function rowOf({ bound, states, finding }: Seen, unit: Horizon['unit']): string {
  const what = bound === 0 ? 'fault-free' : `${unit === 'step' ? 'up to' : 'and'} ${count(bound, unit)}`;
  return `  ${what.padEnd(18)}${`${number(states)} states`.padStart(20)}  ${finding === null ? 'nothing' : 'INVALID'}`;
}

export function describeProgress(progress: Progress): string {
  return progress.unit === 'answer'
    ? `liveness checked from ${count(progress.bound, 'state')}`
    : `${count(progress.bound, progress.unit)}: ${count(progress.states, 'state')}`;
}

const stopReasons: Readonly<Record<StopReason, string>> = {
  time: 'time ran out',
  memory: 'memory ran out',
  interrupt: 'the search was interrupted',
};

/** States what was covered and why the search ended. It never claims that the system is correct. */
export function nothingFound(
  { exhausted, stoppedBy, answered, walks }: SearchResult,
  unit: Horizon['unit'],
  limits: string,
): string {
  const stop = stoppedBy && stopReasons[stoppedBy];
  const seen =
    exhausted === null
      ? `No violation found, but ${stop ?? 'the search ended'} before all ${unit === 'step' ? 'one-step' : 'fault-free'} runs were explored.`
      : `Nothing is wrong in any run with up to ${count(exhausted.bound, unit)}${unit === 'step' ? '' : ' from the fault-free schedule'}, ${limits}${walks === 0 ? '' : `, and ${count(walks, 'random walk')}`}${stop === null ? '' : `, until ${stop}`}.`;
  if (answered.states === 0) return seen;
  const from = `from ${answered.isAll ? 'each of' : 'the first'} ${count(answered.states, 'state')}`;
  return `${seen}\nClients get a response ${from} once faults stop, even if all messages in flight are lost.`;
}

export const limitsOf = (requests: number, { crashes, timers, slowSyncs }: Bounds): string =>
  [
    count(requests, 'request'),
    ...(crashes === Infinity ? [] : [count(crashes, 'crash', 'crashes')]),
    ...(timers === Infinity ? [] : [count(timers, 'timer')]),
    count(slowSyncs, 'slow sync'),
  ].join(', ');
