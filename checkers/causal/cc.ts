/**
 * Checks causal consistency (CC): every read returns a write of its key that no other write in the read's causal past
 * overwrote.
 *
 * For differentiated histories (no value is written to a key twice), CC is the absence of four bad patterns:
 * ThinAirRead, CyclicCO, WriteCOInitRead and WriteCORead (Bouajjani, Enea, Guerraoui, Hamza, POPL 2017). A read of a
 * failed write is reported separately from a read of a value that was never written, as AbortedRead.
 */

import { type Causality, type CausalOrder, eventOf } from '../dependencies/causality.ts';
import { cyclicComponents } from '../../src/core/components.ts';
import { modelVerdict, byCause, shownAt, type Occurrences } from '../dependencies/violations.ts';
import { nodePath, type NodeStep } from '../dependencies/paths.ts';
import type { Arrow, ModelVerdict, Violation } from '../dependencies/patterns.ts';
import { isPoBefore, keyName, type Relations, poNext } from '../dependencies/relations.ts';
import type { Triples } from '../dependencies/triples.ts';
import type { Conflicts } from './conflicts.ts';

export function checkCC(causal: Causality, found: Conflicts): ModelVerdict {
  return modelVerdict('CC', causal.relations, ccCauses(causal, found), causal.cut);
}

/** The violations of CC. They also violate every model that implies CC. */
export function ccCauses(causal: CausalOrder, { staleReads, initialReads }: Conflicts): readonly Occurrences[] {
  const { relations } = causal;
  return [
    ...unwritten(relations),
    ...causalCycles(causal),
    ...initial(relations, initialReads),
    ...stale(relations, staleReads),
  ];
}

/** Reads of values that were never written, or only by failed writes. They violate every model of this family. */
export function unwritten(relations: Relations): readonly Occurrences[] {
  const { columns, row, node, key, value, thinAir, aborted } = relations;
  const rowOf = (access: number): number => row[node[access] as number] as number;
  const thin = byCause(
    thinAir.length,
    (i) => (key[thinAir[i] as number] as number) * 2 ** 32 + (value[thinAir[i] as number] as number),
    (i) => shownAt(columns, rowOf(thinAir[i] as number)),
    (i) => {
      const read = thinAir[i] as number;
      return { pattern: 'ThinAirRead', key: keyName(relations, read), core: [rowOf(read)], arrows: [] };
    },
  );
  const at = (i: number): { read: number; writer: number } => aborted[i] as { read: number; writer: number };
  const failed = byCause(
    aborted.length,
    (i) => at(i).writer,
    (i) => shownAt(columns, rowOf(at(i).read)),
    (i) => {
      const { read, writer } = at(i);
      const core = [writer, rowOf(read)] as const;
      const arrows: Arrow[] = [{ from: core[0], to: core[1], relation: 'rf' }];
      return { pattern: 'AbortedRead', key: keyName(relations, read), core, arrows };
    },
  );
  return [...thin, ...failed];
}

function initial(relations: Relations, found: Triples): readonly Occurrences[] {
  const { columns, row, node, key } = relations;
  const rowOf = (access: number): number => row[node[access] as number] as number;
  return byCause(
    found.count,
    (i) => key[found.at(i, 2)] as number,
    (i) => shownAt(columns, rowOf(found.at(i, 2))),
    (i) => {
      const [write, read] = [found.at(i, 1), found.at(i, 2)];
      return {
        pattern: 'WriteCOInitRead',
        key: keyName(relations, read),
        core: [rowOf(write), rowOf(read)],
        arrows: [arrow(relations, write, read)],
      };
    },
  );
}

function stale(relations: Relations, found: Triples): readonly Occurrences[] {
  const { columns, row, node } = relations;
  const rowOf = (access: number): number => row[node[access] as number] as number;
  return byCause(
    found.count,
    (i) => found.at(i, 0),
    (i) => shownAt(columns, rowOf(found.at(i, 2))),
    (i) => {
      const [w1, w2, read] = [found.at(i, 0), found.at(i, 1), found.at(i, 2)];
      return {
        pattern: 'WriteCORead',
        key: keyName(relations, read),
        core: [rowOf(w1), rowOf(w2), rowOf(read)],
        arrows: [
          arrow(relations, w1, w2),
          arrow(relations, w2, read),
          { from: rowOf(w1), to: rowOf(read), relation: 'rf' },
        ],
      };
    },
  );
}

/** The edge from the operation of one access to the operation of another access that follows it in CO. */
export function arrow(relations: Relations, from: number, to: number): Arrow {
  const { row, node } = relations;
  const a = node[from] as number;
  const b = node[to] as number;
  return { from: row[a] as number, to: row[b] as number, relation: isPoBefore(relations, a, b) ? 'po' : 'co' };
}

// CyclicCO: finds operations that precede themselves in po + rf, and the shortest cycle that shows it.

/** One cause for each strongly connected component. */
export function causalCycles({ relations, topological, cyclic }: CausalOrder): readonly Occurrences[] {
  if (!cyclic) return [];
  const { nodes, columns, row } = relations;
  const components = cyclicComponents(nodes, unplaced(topological.rank), successorIn(relations));
  return components.map((component) => {
    const { cycle, key } = shortestCycle(relations, component);
    return {
      at: Math.max(...cycle.core.map((node) => shownAt(columns, row[node] as number))),
      repeats: 1,
      violation: (): Omit<Violation, 'repeats'> => ({
        pattern: 'CyclicCO',
        key,
        core: cycle.core.map((node) => row[node] as number),
        arrows: cycle.arrows.map(([a, b, relation]) => ({ from: row[a] as number, to: row[b] as number, relation })),
      }),
    };
  });
}

function* unplaced(rank: Int32Array): Generator<number> {
  for (let n = 0; n < rank.length; n++) if ((rank[n] as number) < 0) yield n;
}

/** The i-th direct successor of a node in po + rf, or -1. */
function successorIn(relations: Relations): (node: number, i: number) => number {
  const { messageStart, messages } = relations;
  return (node, i) => {
    const message = (messageStart[node] as number) + i;
    const end = messageStart[node + 1] as number;
    if (message < end) return messages[message] as number;
    return message === end ? poNext(relations, node) : -1;
  };
}

interface Cycle {
  readonly core: readonly number[];
  readonly arrows: readonly (readonly [from: number, to: number, relation: Arrow['relation']])[];
}

/** The approximate number of nodes to visit when looking for a short cycle in one component. */
const lookedAtMax = 20_000_000;

/**
 * Every cycle has an rf edge that points backward in the history. This searches the shortest cycle through each such
 * edge.
 */
function shortestCycle(relations: Relations, component: Int32Array): { cycle: Cycle; key: string | null } {
  const { start, node: nodeOf, from, columns, key, nodes } = relations;
  const within = new Set(component);
  let best: { access: number; path: readonly NodeStep[] } | null = null;
  let tries = Math.max(1, Math.min(64, Math.floor(lookedAtMax / nodes)));
  for (const reader of component.toSorted((a, b) => a - b)) {
    for (let access = start[reader] as number; access < (start[reader + 1] as number); access++) {
      const writer = from[access] as number;
      if (writer < 0 || !within.has(nodeOf[writer] as number)) continue;
      const wrote = nodeOf[writer] as number;
      if (eventOf(relations, wrote) < eventOf(relations, reader)) continue;
      const path = wrote === reader ? [] : nodePath(relations, reader, wrote);
      if (path !== null && (best === null || path.length < best.path.length)) best = { access, path };
      if (--tries === 0 || (best !== null && best.path.length <= 1)) break;
    }
    if (tries <= 0 || (best !== null && best.path.length <= 1)) break;
  }
  if (best === null) throw new Error('a cycle in po + rf has no message');
  const reader = nodeOf[best.access] as number;
  const writer = nodeOf[from[best.access] as number] as number;
  const messages = [[writer, reader] as const, ...best.path.filter(([, , relation]) => relation === 'rf')];
  const last = messages.at(-1) ?? [writer, reader];
  const ends = messages.length > 1 ? [writer, reader, last[0], last[1]] : [writer, reader];
  const arrows: [number, number, Arrow['relation']][] = [];
  ends.forEach((a, i) => {
    const b = ends[(i + 1) % ends.length] as number;
    if (i % 2 === 0) arrows.push([a, b, 'rf']);
    else if (a !== b) arrows.push([a, b, isPoBefore(relations, a, b) ? 'po' : 'co']);
  });
  const isOneKey = messages.length === 1;
  return {
    cycle: { core: [...new Set(ends)], arrows },
    key: isOneKey ? (columns.keys[key[best.access] as number] ?? null) : null,
  };
}
