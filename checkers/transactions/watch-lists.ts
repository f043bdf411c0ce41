/**
 * Checks list-append transactions while a run is in progress. A very stale read can close a cycle through everything
 * that has happened since, so no transaction can ever be discarded for good. Instead, each check covers only a window
 * of the latest transactions, which takes constant time and memory however long the run is. A cycle in the window is
 * also one of the full history, since omitting transactions only removes edges. Anomalies that don't fit into a window
 * are left to the final verdict.
 */

import { jsonText, listOf, type Json } from '../../src/core/json.ts';
import { columnsWithLists } from '../../src/history/columns-builder.ts';
import { hasAppends } from '../../src/history/list-columns.ts';
import type { History, Operation } from '../../src/history/operation.ts';
import type { Finding } from '../finding.ts';
import type { Verdict, Watcher } from '../verdict.ts';
import type { IsolationLevel } from './levels.ts';
import { listGraph } from './list-graph.ts';
import { listLevels } from './list-levels.ts';
import { wholeTicks } from '../../src/history/ties.ts';

/** The window size, in invocations and completions. */
const windowMax = 20_000;
/** The next check waits until this fraction of the window is new. */
const newsMin = 0.1;
/** The share of the time that checks may take. */
const share = 0.05;

type ListsCheck = (history: History) => Verdict & { readonly findings?: readonly Finding[] };

/** Watches for violations of `level`, and has `check` confirm each. `now` is a monotonic clock in ms. */
export function watchLists(level: IsolationLevel, check: ListsCheck, now: () => number): Watcher {
  const latest: Operation[] = [];
  const began = now();
  let isOfLists = false;
  let recorded = 0;
  let looked = 0;
  let spentMs = 0;
  let found: string | null = null;

  const confirm = (window: History): string | null => {
    const isWhole = latest.length === recorded;
    const { valid, reason = 'invalid', findings } = check(isWhole ? latest : selfContained(window));
    if (valid !== false) return null;
    // The reason for a window would quote lists without their older elements.
    return isWhole ? reason : `the latest transactions violate ${level}: ${findings?.[0]?.kind ?? 'an anomaly'}`;
  };
  return {
    record: wholeTicks((operation) => {
      recorded++;
      if (latest.push(operation) > 2 * windowMax) latest.splice(0, windowMax);
      isOfLists ||= operation.type === 'invoke' && hasAppends([operation.value]);
    }).record,
    violation() {
      const size = Math.min(recorded, windowMax);
      const isDue = recorded - looked > newsMin * size && spentMs <= share * (now() - began);
      if (found !== null || !isOfLists || !isDue) return found;
      looked = recorded;
      const start = now();
      const window = invokedWithin(latest.slice(-size));
      if (isBroken(window, level, size === recorded)) found = confirm(window);
      spentMs += now() - start;
      return found;
    },
  };
}

function invokedWithin(part: History): History {
  const open = new Set<Operation['process']>();
  return part.filter(({ process, type }) => (type === 'invoke' ? open.add(process) : open.delete(process)));
}

/** The window as a history of its own: reads lose the elements that earlier transactions have appended. */
function selfContained(window: History): History {
  const ofClients = window.filter(({ process }) => process !== 'nemesis');
  const appends = ofClients.flatMap(({ value }) => listOf(value).map(listOf)).filter(([f]) => f === 'append');
  const appended = new Set(appends.map(([, key, element]) => jsonText([key, element])));
  const shorten = (step: Json): Json => {
    const [f = null, key = null, list] = listOf(step);
    if (f === 'append' || !Array.isArray(list)) return step;
    return [f, key, listOf(list).filter((element) => appended.has(jsonText([key, element])))];
  };
  return ofClients.map(({ value, ...operation }, index) => {
    return { ...operation, index, value: Array.isArray(value) ? listOf(value).map(shorten) : value };
  });
}

function isBroken(window: History, level: IsolationLevel, isWhole: boolean): boolean {
  const { lists, ...columns } = columnsWithLists(window);
  if (lists === undefined || lists.strange >= 0) return false;
  // Elements appended before the window look like garbage reads.
  const allowed = isWhole ? [] : (['garbage-read'] as const);
  const { breaches } = listLevels(listGraph(columns, lists), { only: level, allowed });
  return (breaches.get(level) ?? null) !== null;
}
