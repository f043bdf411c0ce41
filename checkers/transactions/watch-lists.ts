/**
 * Checks list-append transactions while a run is in progress. A very stale read can close a cycle through everything
 * that has happened since, so no transaction can ever be discarded for good. Instead, each check covers only a window
 * of the latest transactions, which takes constant time and memory however long the run is. A cycle in the window is
 * also one of the full history, since omitting transactions only removes edges. Anomalies that don't fit into a window
 * are left to the final verdict.
 */

import { columnsWithLists } from '../../src/history/columns-builder.ts';
import { hasAppends } from '../../src/history/list-columns.ts';
import type { History, Operation } from '../../src/history/operation.ts';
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

/**
 * Watches for violations of `level`, and then calls `check` on the full history for the reason. `now` is a monotonic
 * clock in ms.
 */
export function watchLists(level: IsolationLevel, check: (history: History) => Verdict, now: () => number): Watcher {
  // The run keeps its operations anyway, so this costs little.
  const history: Operation[] = [];
  const began = now();
  let isOfLists = false;
  let looked = 0;
  let spentMs = 0;
  let found: string | null = null;
  return {
    record: wholeTicks((operation) => {
      history.push(operation);
      isOfLists ||= operation.type === 'invoke' && hasAppends([operation.value]);
    }).record,
    violation() {
      const size = Math.min(history.length, windowMax);
      const isDue = history.length - looked > newsMin * size && spentMs <= share * (now() - began);
      if (found !== null || !isOfLists || !isDue) return found;
      looked = history.length;
      const start = now();
      if (isBroken(history.slice(-size), level, size === history.length)) {
        const { valid, reason = 'invalid' } = check(history);
        if (valid === false) found = reason;
      }
      spentMs += now() - start;
      return found;
    },
  };
}

/** Whether the transactions that were invoked within a window of the history violate the level. */
function isBroken(part: History, level: IsolationLevel, isWhole: boolean): boolean {
  const open = new Set<Operation['process']>();
  const begun = part.filter(({ process, type }) => (type === 'invoke' ? open.add(process) : open.delete(process)));
  const { lists, ...columns } = columnsWithLists(begun);
  if (lists === undefined || lists.strange >= 0) return false;
  // Elements appended before the window look like garbage reads.
  const allowed = isWhole ? [] : (['garbage-read'] as const);
  const { breaches } = listLevels(listGraph(columns, lists), { only: level, allowed });
  return (breaches.get(level) ?? null) !== null;
}
