/** Compares what the nodes hold after healing: each has to catch up, and have the same data as the others. */

import { canonical, type Json } from '../src/core/json.ts';

/** What one node holds of something that several nodes replicate. */
export interface Replica {
  readonly node: string;
  /** Replicas of one group have to agree. It names them in messages: `the key k1`, `the data`. */
  readonly group: string;
  /** How many entries of the log it has applied. */
  readonly applied?: number;
  /** Its data, or a digest of that. */
  readonly value?: Json;
}

export interface Disagreement {
  readonly group: string;
  /** A clause. */
  readonly problem: string;
  /** The nodes that have not caught up, if that is the problem. */
  readonly lagging?: readonly string[];
}

const valueLengthMax = 80;

/**
 * Returns a function that compares one round of observations. A replica has caught up once it has applied what any had
 * in the first round, since some logs grow without clients. Values are compared where they have applied equally much.
 */
export function replicaComparison(): (replicas: readonly Replica[]) => readonly Disagreement[] {
  const targets = new Map<string, Replica>();
  return (replicas) =>
    [...Map.groupBy(replicas, ({ group }) => group)].flatMap(([group, members]) => {
      const target = targets.get(group) ?? members.reduce((a, b) => ((b.applied ?? 0) > (a.applied ?? 0) ? b : a));
      targets.set(group, target);
      const problem = differenceIn(group, members);
      return problem === null ? lagIn(group, members, target) : [{ group, problem }];
    });
}

/** Only the replicas that differ although they have applied equally much. */
export const divergences = (replicas: readonly Replica[]): readonly Disagreement[] =>
  [...Map.groupBy(replicas, ({ group }) => group)].flatMap(([group, members]) => {
    const problem = differenceIn(group, members);
    return problem === null ? [] : [{ group, problem }];
  });

function lagIn(
  group: string,
  members: readonly Replica[],
  { node, applied: target = 0 }: Replica,
): readonly Disagreement[] {
  const behind = members.filter(({ applied = 0 }) => applied < target);
  const [first] = behind;
  if (first === undefined) return [];
  const problem = `${first.node} has not caught up: it has applied ${group} up to ${first.applied ?? 0}, and ${node} up to ${target}`;
  return [{ group, problem, lagging: behind.map((replica) => replica.node) }];
}

function differenceIn(group: string, members: readonly Replica[]): string | null {
  for (const [applied, peers] of Map.groupBy(members, (replica) => replica.applied)) {
    const byValue = Map.groupBy(peers, ({ value = null }) => canonical(value));
    if (byValue.size === 1) continue;
    const from = excerptStart([...byValue.keys()]);
    const sides = [...byValue].map(
      ([text, side]) => `${excerpt(text, from)} at ${side.map(({ node }) => node).join(', ')}`,
    );
    return `the nodes disagree on ${group}${applied === undefined ? '' : ` up to ${applied}`}: ${sides.join('; ')}`;
  }
  return null;
}

/** Long values are quoted from shortly before their first difference. */
function excerptStart([first = '', ...others]: readonly string[]): number {
  let same = 0;
  const isCommon = (at: number): boolean => at < first.length && others.every((other) => other[at] === first[at]);
  while (isCommon(same)) same++;
  return same < valueLengthMax / 2 ? 0 : same - valueLengthMax / 4;
}

const excerpt = (text: string, from: number): string =>
  `${from > 0 ? '…' : ''}${text.slice(from, from + valueLengthMax)}${text.length > from + valueLengthMax ? '…' : ''}`;
