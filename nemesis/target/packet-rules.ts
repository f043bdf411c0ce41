/** Merges and formats the packet rules and edges of overlapping faults. */

import { packetEffectNames, packetEffects, type Edge, type PacketRule } from '../../src/cluster/faults.ts';
import { edgeKey } from '../topology.ts';

export function union(edges: readonly Edge[]): readonly Edge[] {
  return [...new Map(edges.map((edge) => [edgeKey(edge), edge])).values()];
}

/**
 * Merges rules so that each edge occurs once. A packet is subject to the loss, duplication and reordering of every rule
 * on its edge, and to the sum of their delays. Amounts are rounded to thousandths.
 */
export function mergeRules(rules: readonly PacketRule[]): readonly PacketRule[] {
  const perEdge = new Map<string, { readonly edge: Edge; readonly rules: PacketRule[] }>();
  for (const rule of rules) {
    for (const edge of union(rule.edges)) {
      const known = perEdge.get(edgeKey(edge));
      if (known === undefined) perEdge.set(edgeKey(edge), { edge, rules: [rule] });
      else known.rules.push(rule);
    }
  }
  const merged = new Map<string, PacketRule & { readonly edges: Edge[] }>();
  for (const { edge, rules: concerned } of perEdge.values()) {
    const amounts = packetEffectNames.map((effect) => {
      const amount = concerned.reduce((sum, rule) => packetEffects[effect].merge(sum, rule[effect] ?? 0), 0);
      return [effect, Math.round(amount * 1000) / 1000] as const;
    });
    const effects = Object.fromEntries(amounts.filter(([, amount]) => amount > 0));
    const name = JSON.stringify(effects);
    const rule = merged.get(name) ?? { edges: [], ...effects };
    rule.edges.push(edge);
    merged.set(name, rule);
  }
  return [...merged.values()];
}

/** Formats cut edges: `n3 | n1 n5` if they separate groups, otherwise as senders and receivers, `n3 → n1 n5`. */
export function describeEdges(edges: readonly Edge[], nodes: readonly string[]): string {
  const silent = new Set(edges.map((edge) => JSON.stringify(edge)));
  const isCut = (a: string, b: string): boolean => silent.has(JSON.stringify([a, b]));
  const groups: string[][] = [];
  for (const node of nodes) {
    const own = groups.find((group) => group.every((other) => !isCut(node, other) && !isCut(other, node)));
    if (own === undefined) groups.push([node]);
    else own.push(node);
  }
  const between = groups.flatMap((group) =>
    group.flatMap((a) => groups.filter((other) => other !== group).flatMap((other) => other.map((b) => isCut(a, b)))),
  );
  if (groups.length > 1 && between.every(Boolean)) return groups.map((group) => group.join(' ')).join(' | ');
  const inOrder = (some: readonly string[]): string => nodes.filter((node) => some.includes(node)).join(' ');
  const receivers = [...Map.groupBy(edges, ([from]) => from)].map(([from, some]) => {
    return { from, to: inOrder(some.map(([, to]) => to)) };
  });
  return [...Map.groupBy(receivers, ({ to }) => to)]
    .map(([to, some]) => `${inOrder(some.map(({ from }) => from))} → ${to}`)
    .join(', ');
}

export function describeRule(rule: PacketRule, nodes: readonly string[]): string {
  const { edges } = rule;
  const what = packetEffectNames.flatMap((effect) => {
    const amount = rule[effect] ?? 0;
    return amount > 0 ? (packetEffects[effect].describe(amount, rule) ?? []) : [];
  });
  const every = edges.length === nodes.length * (nodes.length - 1);
  return `${what.join(', ') || 'nothing'}${every ? '' : `: ${describeEdges(edges, nodes)}`}`;
}
