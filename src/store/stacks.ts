/** `stacks.json`: what the threads of the nodes were doing in a run that got stuck. */

import { fieldsOf, listOf, textOf, type Json } from '../core/json.ts';
import type { NodeStacks, ProcessStacks, StackFrame, ThreadStack } from '../core/stacks.ts';

export interface StacksRecord {
  readonly version: 1;
  /** When they were taken, since the test started. */
  readonly atMs: number;
  /** The run was stuck earlier, and may have recovered by `atMs`. */
  readonly stalledAtMs?: number;
  /** The nodes that the verdict names; empty if any of them may be the stuck one. */
  readonly stuck: readonly string[];
  readonly nodes: readonly NodeStacks[];
  /** Why there are none, as a clause. */
  readonly problem?: string;
}

export function frameFrom(json: Json): StackFrame {
  const { function: name, at, isRuntime } = fieldsOf(json);
  return { function: textOf(name), at: textOf(at), ...(isRuntime === true && { isRuntime }) };
}

function threadFrom(json: Json): ThreadStack {
  const { name, state, isBlocked, isIdle, frames, count } = fieldsOf(json);
  return {
    state: textOf(state),
    frames: listOf(frames).map(frameFrom),
    ...(typeof name === 'string' && { name }),
    ...(isBlocked === true && { isBlocked }),
    ...(isIdle === true && { isIdle }),
    ...(typeof count === 'number' && { count }),
  };
}

function processFrom(json: Json): ProcessStacks {
  const { program, unit, threads, problem } = fieldsOf(json);
  return {
    program: textOf(program),
    unit: unit === 'goroutine' ? unit : 'thread',
    threads: listOf(threads).map(threadFrom),
    ...(typeof problem === 'string' && { problem }),
  };
}

/** The file may come from anywhere, so a field of another type counts as empty. */
export function stacksFrom(json: Json): StacksRecord {
  const { atMs, stalledAtMs, stuck, nodes, problem } = fieldsOf(json);
  return {
    version: 1,
    atMs: typeof atMs === 'number' ? atMs : 0,
    stuck: listOf(stuck).map(textOf),
    nodes: listOf(nodes)
      .map(fieldsOf)
      .map(({ node, processes }) => ({ node: textOf(node), processes: listOf(processes).map(processFrom) })),
    ...(typeof stalledAtMs === 'number' && { stalledAtMs }),
    ...(typeof problem === 'string' && { problem }),
  };
}
