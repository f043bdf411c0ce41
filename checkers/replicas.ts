/** Compares what the nodes hold after healing: each has to catch up, and have the same data as the others. */

import { canonical, type Json, isList, listOf } from '../src/core/json.ts';
import type { ViolationSubject } from '../src/history/violation-subject.ts';

/** What one node holds of something that several nodes replicate. */
export interface Replica {
  readonly node: string;
  /** Replicas of one group have to agree. It names them in messages: `the key k1`, `the data`. */
  readonly group: string;
  /** The key, if the group is one. */
  readonly key?: string;
  /** How many entries of the log it has applied. */
  readonly applied?: number;
  /** Its data, or a digest of that. */
  readonly value?: Json;
}

export interface Disagreement {
  readonly group: string;
  /** A clause. */
  readonly problem: string;
  /** The nodes that lag, or that the fewest others agree with, come first. */
  readonly subject: ViolationSubject;
  /** The nodes that have not caught up, if that is the problem. */
  readonly lagging?: readonly string[];
}

const valueLengthMax = 80;
const valuesMax = 10;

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
      return differenceIn(group, members) ?? lagIn(group, members, target);
    });
}

/** Only the replicas that differ although they have applied equally much. */
export const divergences = (replicas: readonly Replica[]): readonly Disagreement[] =>
  [...Map.groupBy(replicas, ({ group }) => group)].flatMap(([group, members]) => differenceIn(group, members) ?? []);

function lagIn(
  group: string,
  members: readonly Replica[],
  { node, applied: target = 0 }: Replica,
): readonly Disagreement[] {
  const behind = members.filter(({ applied = 0 }) => applied < target);
  const [first] = behind;
  if (first === undefined) return [];
  const problem = `${first.node} has not caught up: it has applied ${group} up to ${first.applied ?? 0}, and ${node} up to ${target}`;
  const lagging = behind.map((replica) => replica.node);
  return [{ group, problem, lagging, subject: { nodes: [...lagging, node], slots: [(first.applied ?? 0) + 1] } }];
}

function differenceIn(group: string, members: readonly Replica[]): Disagreement | null {
  for (const [applied, peers] of Map.groupBy(members, (replica) => replica.applied)) {
    const byValue = Map.groupBy(peers, ({ value = null }) => canonical(value));
    if (byValue.size === 1) continue;
    const from = excerptStart([...byValue.keys()]);
    const sides = [...byValue].map(
      ([text, side]) => `${excerpt(text, from)} at ${side.map(({ node }) => node).join(', ')}`,
    );
    const problem = `the nodes disagree on ${group}${applied === undefined ? '' : ` up to ${applied}`}: ${sides.join('; ')}`;
    return { group, problem, subject: subjectOf([...byValue.values()]) };
  }
  return null;
}

/** The replicas of each side agree with each other. A digest is no value that a client has written. */
function subjectOf(sides: readonly (readonly Replica[])[]): ViolationSubject {
  const sorted = sides.toSorted((a, b) => a.length - b.length);
  const { key, applied } = sorted[0]?.[0] ?? {};
  return {
    nodes: sorted.flat().map(({ node }) => node),
    ...(key !== undefined && {
      keys: [key],
      values: differingValues(sorted.map(([one]) => one?.value ?? null)).filter(isSmall),
    }),
    ...(applied !== undefined && { slots: [applied] }),
  };
}

/** The results store the subject, and some workloads write very large values. */
const isSmall = (value: Json): boolean => canonical(value).length <= 1000;

/** Of lists, only the elements that some of them lack. */
function differingValues(values: readonly Json[]): readonly Json[] {
  if (!values.some(isList)) return values;
  const lists = values.map((value) => new Map(listOf(value).map((element) => [canonical(element), element])));
  const differing = lists.flatMap((list) => [...list].filter(([text]) => lists.some((other) => !other.has(text))));
  return [...new Map(differing).values()].slice(0, valuesMax);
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
