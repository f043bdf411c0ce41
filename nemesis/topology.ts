/**
 * Partitions as pure data: functions from nodes to the edges that are cut. The shapes are the "grudges" of jepsen.nemesis.
 * Where a grudge lists the nodes from which each node refuses packets, these list edges `[from, to]`.
 */

import type { NodeId } from '../src/definitions/protocol.ts';
import type { Edge } from '../src/cluster/faults.ts';
import type { Random } from '../src/core/random.ts';

/** The sizes of the largest minority and of the smallest majority of `n` nodes. */
export const minorityOf = (n: number): number => Math.floor((n - 1) / 2);
export const majorityOf = (n: number): number => Math.floor(n / 2) + 1;

/** Every ordered pair of different nodes. */
export function allEdges(nodes: readonly NodeId[]): readonly Edge[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to): Edge => [from, to]));
}

/** Edges that go into or out of `node`. */
export function edgesOf(node: NodeId, nodes: readonly NodeId[]): readonly Edge[] {
  return allEdges(nodes).filter(([from, to]) => from === node || to === node);
}

/** A complete partition: nodes can reach only their own group (jepsen.nemesis/complete-grudge). */
export function split(groups: readonly (readonly NodeId[])[]): readonly Edge[] {
  return groups.flatMap((group) =>
    groups.filter((other) => other !== group).flatMap((other) => group.flatMap((a) => other.map((b): Edge => [a, b]))),
  );
}

/** Cuts `some` off from the other nodes. They still reach each other. */
export function separate(some: readonly NodeId[], nodes: readonly NodeId[]): readonly Edge[] {
  return allEdges(nodes).filter(([from, to]) => some.includes(from) !== some.includes(to));
}

/**
 * Every node is connected to a different majority (jepsen.nemesis/majorities-ring). Each node on the ring keeps the
 * same number of neighbours on both sides, the fewest that form a majority with it. Links therefore stay intact in both
 * directions, which TCP needs. With five nodes, each majority has three. With three nodes only a line works, in which
 * the middle node reaches all. Needs at least three nodes.
 */
export function majoritiesRing(ring: readonly NodeId[]): readonly Edge[] {
  const n = ring.length;
  const [first, , last] = ring;
  if (n === 3 && first !== undefined && last !== undefined) return split([[first], [last]]);
  const reach = Math.floor(majorityOf(n) / 2);
  return ring.flatMap((from, i) =>
    ring.filter((_, j) => Math.min((i - j + n) % n, (j - i + n) % n) > reach).map((to): Edge => [from, to]),
  );
}

/** Cuts all edges into `node`; it can still send. */
export function deaf(node: NodeId, nodes: readonly NodeId[]): readonly Edge[] {
  return nodes.filter((other) => other !== node).map((other): Edge => [other, node]);
}

/** Cuts all edges out of `node`; it can still receive. */
export function mute(node: NodeId, nodes: readonly NodeId[]): readonly Edge[] {
  return nodes.filter((other) => other !== node).map((other): Edge => [node, other]);
}

/** Each edge with probability `p`, each direction on its own; at least one. Needs at least two nodes. */
export function someEdges(random: Random, nodes: readonly NodeId[], p: number): readonly Edge[] {
  const edges = allEdges(nodes);
  const chosen = edges.filter(() => random.next() < p);
  return chosen.length > 0 ? chosen : [random.pick(edges)];
}

/** The edge as a map key and for messages: `n1→n2`. */
export const edgeKey = ([from, to]: Edge): string => `${from}→${to}`;
