/**
 * Draws the dependency graph of a protocol that orders only conflicting commands. A run has thousands of commands, so
 * `excerpt.ts` selects those that show the violation, or else the most contended ones.
 */

import type { Lane, Mark, Picture } from '../../checkers/picture.ts';
import { canonical, type Json } from '../../src/core/json.ts';
import { pairs } from '../../src/history/pairs.ts';
import type { History } from '../../src/history/operation.ts';
import type { ActivitiesIdiom, TraceRecord } from '../../src/store/run.ts';
import { decisionsIn, ordered, reachedFrom, type Decision, type Ordered } from './decisions.ts';
import type { Call } from '../summary/operations.ts';
import { excerptOf, wrongStates, type CallOf, type RunOutcome } from './excerpt.ts';
import { count, duration, number, operation, shortenMiddle, value } from '../format/values.ts';

/** The maximum length of a command's label. */
const labelMax = 60;

export function dependenciesIn(
  records: readonly TraceRecord[],
  idiom: ActivitiesIdiom,
  run: RunOutcome & { readonly history: History; readonly endNs: number },
): Picture {
  const decided = decisionsIn(records, idiom.states, run.endNs);
  const callOf = callsOf(decided, pairs(run.history));
  const order = ordered(decided, (decision) => callOf.get(decision.name)?.completion?.type === 'ok');
  const { decisions, cycle, readyAt, place, stuck } = order;
  const { about, why, wrong } = excerptOf(order, run, callOf);
  const drawn = about.toSorted((a, b) => (place[a] as number) - (place[b] as number));
  const origins = originsIn(drawn, order);
  let last = -1;
  const marks = drawn.map((i, at): readonly [leader: string, Mark] => {
    const decision = decisions[i] as Decision;
    const call = callOf.get(decision.name);
    // A graph sorts its marks by time, so commands that become ready together are placed a nanosecond apart.
    last = Math.max(last + 1, readyAt[i] as number);
    const isAmongOthers = cycle[i] !== -1 && drawn.some((other) => other !== i && cycle[other] === cycle[i]);
    const mark = {
      name: markName(i),
      state: wrong.get(i) ?? decision.state ?? 'never decided',
      from: last,
      label: [labelOf(decision, call), ...waitOf(i, order), ...(wrong.has(i) ? [decision.state] : [])].join(', '),
      operations: call === undefined ? [] : [call.invocation.index],
      origins: (origins[at] ?? []).map(markName),
      ...(isAmongOthers ? { group: String(cycle[i]) } : {}),
    };
    return [decision.leader, mark];
  });
  const lanes = [...Map.groupBy(marks, ([leader]) => leader)]
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .map(([name, some]): Lane => ({ name, marks: some.map(([, mark]) => mark) }));
  const isFramed = marks.some(([, { group }]) => group !== undefined);
  const isInOrder = [...wrong.values()].every((state) => state === 'wrong result') && !drawn.some((i) => stuck.has(i));
  const legend = [
    why,
    totalsOf(order),
    idiom.legend,
    isInOrder && 'Replicas execute them from top to bottom; the times show when each became executable.',
    isFramed && 'Those in a frame wait for each other in a cycle, and are executed in name order.',
  ];
  return {
    ...idiom,
    legend: legend.filter((sentence) => sentence !== false).join(' '),
    states: { ...idiom.states, ...wrongStates },
    lanes,
  };
}

/** A command that was decided twice appears twice, so its name is not unique. */
const markName = (i: number): string => String(i);

function totalsOf({ decisions, readyAt, stuck }: Ordered): string {
  const all = decisions.filter(({ state, isAgain }) => state !== null && !isAgain).length;
  const waited = decisions.filter(({ at }, i) => stuck.has(i) || (readyAt[i] as number) > at).length;
  return `Of ${count(all, 'command')} in this run, ${number(waited)} had to wait for others.`;
}

function waitOf(i: number, { decisions, readyAt, stuck }: Ordered): readonly string[] {
  const { at = 0, isAgain = false } = decisions[i] ?? {};
  if (stuck.has(i)) return ['waits until the run ends'];
  const waited = (readyAt[i] as number) - at;
  return waited > 0 && !isAgain ? [`waited ${duration(waited)}`] : [];
}

function labelOf({ name, state, command, isAgain }: Decision, call: Call | undefined): string {
  if (state === null) return `${name} was never decided`;
  return `${name}${isAgain ? ' again' : ''}: ${shortenMiddle(toText(command, call), labelMax)}`;
}

function toText(command: Decision['command'], call: Call | undefined): string {
  if (command === null) return 'no-op';
  if (call !== undefined) return operation(call.invocation, call.completion, true);
  const { f = null, key = null, value: sent = null } = command;
  if (typeof f !== 'string' || typeof key !== 'string' || sent === null) {
    return [f, key, sent].flatMap((part) => (part === null ? [] : value(part))).join(' ');
  }
  return operation({ index: -1, process: -1, type: 'invoke', f, key, value: sent, time: 0 }, null, true);
}

/** Maps each command to the client operation that it came from, if that is unambiguous. */
export function callsOf(decided: readonly Decision[], calls: readonly Call[]): CallOf {
  const textOf = (f: Json, key: Json, sent: Json): string => canonical([f, key, sent]);
  const byInvocation = Map.groupBy(calls, ({ invocation: { f, key = null, value: sent } }) => textOf(f, key, sent));
  const isOver = ({ completion }: Call, at: number): boolean =>
    completion !== null && completion.type !== 'info' && completion.time < at;
  /** For each distinct request: how many such operations have been invoked, and which are still open. */
  const begun = new Map<string, { count: number; open: Call[] }>();
  const found = new Map<string, Call>();
  const commandOf = new Map<Call, string>();
  const highest = new Map<string, number>();
  for (const decision of decided) {
    const isOvertaken = decision.number < (highest.get(decision.leader) ?? 0);
    if (!isOvertaken) highest.set(decision.leader, decision.number);
    const { f = null, key = null, value: sent = null } = decision.command ?? {};
    const text = textOf(f, key, sent);
    const same = byInvocation.get(text) ?? [];
    const now = begun.getOrInsertComputed(text, () => ({ count: 0, open: [] }));
    while ((same[now.count]?.invocation.time ?? Infinity) <= decision.at) now.open.push(same[now.count++] as Call);
    now.open = now.open.filter((call) => !isOver(call, decision.at));
    const here = now.open.filter(
      ({ invocation, completion }) => (completion?.node ?? invocation.node) === decision.leader,
    );
    // A read may be decided after its client has given up, so the only open one can be another client's.
    const [call, ...others] = now.open.length === 1 && f !== 'read' ? now.open : here;
    if (found.has(decision.name)) continue;
    // A read that is retried is executed again, so its result may not be that of its earlier command.
    for (const open of f === 'read' ? here : []) found.delete(commandOf.get(open) ?? '');
    // One that later commands have overtaken may be older than all open operations.
    if (call === undefined || others.length > 0 || (f === 'read' && isOvertaken)) continue;
    found.set(decision.name, call);
    commandOf.set(call, decision.name);
  }
  return found;
}

/** For each drawn command, its drawn dependencies after transitive reduction. */
function originsIn(drawn: readonly number[], order: Ordered): readonly (readonly number[])[] {
  const least = order.place[drawn[0] ?? -1] ?? 0;
  const reached = drawn.map((i) => reachedFrom(i, least, order));
  return drawn.map((_, at) => {
    const earlier = [...drawn.keys()].slice(0, at).filter((other) => reached[at]?.has(drawn[other] as number));
    const isImplied = (other: number): boolean =>
      earlier.some((between) => between > other && reached[between]?.has(drawn[other] as number));
    return earlier.filter((other) => !isImplied(other)).map((other) => drawn[other] as number);
  });
}
