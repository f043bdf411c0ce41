/**
 * Finds the point at which a run became quiescent: no more client updates and no more faults. Eventual consistency
 * constrains only the reads after that point.
 */

import { fieldsOf } from '../../src/core/json.ts';
import type { Json, Operation, Process } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { accessCalls } from '../dependencies/accesses.ts';
import { earliestStarts, hasConcurrentTies } from '../../src/history/ties.ts';
import { callsOf, sharedColumns, type AnyHistory } from '../../src/history/compact-history.ts';
import { finalRestartShape, nemesisOf } from '../../src/history/nemesis-record.ts';
import { isConnectionChange } from '../../src/history/data-types.ts';

interface Call {
  readonly process: Process;
  /** Other clients' events precede its invocation if their index is smaller than this. */
  readonly earliestStart: number;
}

/** A successful read at a known node. */
export interface NodeRead extends Call {
  readonly node: string;
  readonly key: string | null;
  readonly value: Json;
  /** Index and time of the invocation and of the completion. */
  readonly invoked: number;
  readonly completed: number;
  readonly invokedAt: number;
  readonly completedAt: number;
}

/** An operation that may have changed something. */
export interface Update extends Call {
  readonly key: string | null;
  readonly value: Json;
  readonly f: string;
  readonly invoked: number;
  /** Whether it is known to have happened. */
  readonly isAcknowledged: boolean;
}

export interface Observations {
  /** The index and time of the last update or nemesis operation; the index is -1 if there is none. */
  readonly quietFrom: { readonly index: number; readonly time: number };
  /** The same time without the final restart, which begins only when the nodes have agreed. */
  readonly convergingFromNs: number;
  /** The last operation of the nemesis; -1 for none. */
  readonly repairedAt: number;
  /** Successful reads whose node is known, in completion order. */
  readonly reads: readonly NodeRead[];
  /** The number of successful reads whose node is unknown. */
  readonly homeless: number;
  readonly updates: readonly Update[];
  /** Every node that a client contacted. */
  readonly nodes: readonly string[];
}

export function observations(history: AnyHistory): Observations {
  const reads: NodeRead[] = [];
  const updates: Update[] = [];
  const nodes = new Set<string>();
  let quiet: Operation | null = null;
  let homeless = 0;
  const later = (operation: Operation): void => {
    if (quiet === null || operation.index > quiet.index) quiet = operation;
  };
  const starts = hasConcurrentTies(history) ? earliestStarts(sharedColumns(history)) : null;
  let row = 0;
  for (const pair of callsOf(history)) {
    const { invocation, completion } = pair;
    const { process } = invocation;
    const earliestStart = starts?.[row++] ?? invocation.index;
    // The node that responded may differ from the one that received the request.
    const node = completion?.node ?? invocation.node;
    if (node !== undefined) nodes.add(node);
    if (accessCalls.of(invocation.f) === 'read') {
      if (completion?.type !== 'ok') continue;
      if (node === undefined) homeless++;
      else reads.push(readOf(node, invocation, completion, earliestStart));
    } else if (isConnectionChange(invocation.f)) later(completion ?? invocation);
    else if (mayHaveHappened(pair)) {
      const { f, key = null, value, index } = invocation;
      updates.push({
        process,
        earliestStart,
        f,
        key,
        value,
        invoked: index,
        isAcknowledged: completion?.type === 'ok',
      });
      later(completion ?? invocation);
    }
  }
  const nemesis = nemesisOf(history);
  const healed = nemesis.findLast(({ value }) => fieldsOf(value)['shape'] !== finalRestartShape);
  const convergingFromNs = Math.max((quiet as Operation | null)?.time ?? 0, healed?.time ?? 0);
  const repair = nemesis.at(-1);
  if (repair !== undefined) later(repair);
  const { index = -1, time = 0 } = (quiet as Operation | null) ?? {};
  return {
    quietFrom: { index, time },
    convergingFromNs,
    repairedAt: repair?.index ?? -1,
    reads: reads.sort((a, b) => a.completed - b.completed),
    homeless,
    updates,
    nodes: [...nodes].sort(),
  };
}

/** A `fail` changed nothing: it either did not happen, or was a comparison that did not match. */
function mayHaveHappened({ completion }: Pair): boolean {
  return completion?.type !== 'fail';
}

function readOf(node: string, invocation: Operation, completion: Operation, earliestStart: number): NodeRead {
  return {
    process: invocation.process,
    earliestStart,
    node,
    key: invocation.key ?? null,
    value: completion.value,
    invoked: invocation.index,
    completed: completion.index,
    invokedAt: invocation.time,
    completedAt: completion.time,
  };
}
