/** Builds the columns with the nodes that clients called and the nemesis operations. */

import { placeIn } from '../core/arrays.ts';
import type { RunColumns } from './columns.ts';
import type { Json, Operation, OperationType } from './operation.ts';

export interface RunBuilder {
  /** The names of the nodes, by number. */
  readonly nodes: readonly string[];
  /** Interns a node's name, and returns its number; -1 for none. */
  number(node: string | undefined): number;
  /** The operation at `position` was sent to, or answered by, the node with this number; -1 for none. */
  at(position: number, node: number): void;
  /** `type` is null if the format does not distinguish invocations from completions; they then alternate. */
  nemesis(
    position: number,
    type: OperationType | null,
    did: { readonly f: string | null; readonly value: Json },
    time: number,
  ): void;
  columns(positions: number): RunColumns;
}

export function runBuilder(): RunBuilder {
  const nodes: string[] = [];
  const numbers = new Map<string, number>();
  const nemesis: Operation[] = [];
  let node = new Int32Array(0);
  return {
    nodes,
    number: (name) => (name === undefined ? -1 : placeIn(numbers, nodes, name, name)),
    at(position, number) {
      if (number < 0) return;
      if (position >= node.length) node = widened(node, Math.max(1024, 2 * position));
      node[position] = number;
    },
    nemesis(position, type, { f, value }, time) {
      const isOpen = nemesis.at(-1)?.type === 'invoke';
      nemesis.push({
        index: position,
        process: 'nemesis',
        type: type ?? (isOpen ? 'info' : 'invoke'),
        f: f ?? 'fault',
        value,
        time,
      });
    },
    columns: (positions) => ({ nodes, node: widened(node, positions), nemesis }),
  };
}

function widened(node: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const wider = new Int32Array(length).fill(-1);
  wider.set(node.subarray(0, length));
  return wider;
}
