/** The fields for a cluster that needs an operator once too many of its nodes have crashed. */

import { definitionAt } from './roles.ts';
import type { ServerNode } from './server-node.ts';

/** What `restartGroup` can do with the nodes. Nothing of it counts as a fault or a crash. */
export interface Operator {
  /** Kills the node's programs. It stays down until `start`, or until `restartGroup` ends. */
  readonly stop: (node: ServerNode) => Promise<void>;
  /**
   * Starts a node that is down, and does not wait until it is ready. For this one start, `extraArguments` follow the
   * command of its first program. A container always restarts with its original command, so it takes none.
   */
  readonly start: (node: ServerNode, extraArguments?: readonly string[]) => Promise<void>;
  /**
   * Runs a program on the node's machine; no shell. Resolves to its output, and rejects if it fails. A container has to
   * be running for that.
   */
  readonly run: (command: readonly string[], node: ServerNode) => Promise<string>;
}

/** With `roles`, each field applies to the nodes of each role separately. */
export interface OperatorFields {
  /**
   * How many nodes may be down at once after kills, shutdowns and power cuts. A node counts as down until it is ready
   * again. Of one or two nodes, `minority` is one.
   * @defaultValue all nodes
   * @see docs/reference/definitions.md#clusters-that-need-an-operator
   */
  readonly crashesAtOnce?: number | 'minority';
  /**
   * Does what an operator does after a full outage. Clew calls it if crashes have left no connected majority, once the
   * nodes run again and are connected. The cluster may have recovered by itself. If it throws, Clew calls it again
   * after a second. Its time counts towards `recoversWithinS`.
   * @defaultValue the cluster has to come back by itself
   * @see docs/reference/definitions.md#clusters-that-need-an-operator
   */
  restartGroup?(nodes: readonly ServerNode[], operator: Operator): Promise<unknown>;
}

/** How many of `nodes`, which are all those of one role, may be down at once. */
export function crashLimitOf(system: OperatorFields, nodes: readonly string[]): number {
  const { crashesAtOnce = Infinity } = definitionAt(system, nodes[0] ?? '');
  return crashesAtOnce === 'minority' ? Math.max(1, Math.ceil(nodes.length / 2) - 1) : crashesAtOnce;
}
