/**
 * Represents transactions as read and commit events that have to be ordered, with the edges that hold for every version
 * order: wr edges and, if the level requires them, session order or real time.
 *
 * Real time uses auxiliary events ("moments") instead of edges between transactions. There is one moment after each run
 * of completions that an invocation follows. Transactions that completed before a moment precede it, and those invoked
 * later follow it.
 */

import { NEVER } from '../../src/history/columns.ts';
import { groupsOf, type Each, type Groups } from '../dependencies/groups.ts';
import { poBefore, type Relations } from '../dependencies/relations.ts';
import { needsSessionEdges, type OrderRules } from './levels.ts';
import { endOf, type Versions } from './versions.ts';
import { earliestStarts } from '../../src/history/ties.ts';

export interface Events {
  readonly count: number;
  /** The events of a node of the relations. */
  reads(node: number): number;
  commits(node: number): number;
  /** The node of an event, -1 for moments. */
  nodeOf(event: number): number;
}

export interface Timeline extends Events {
  /** By event: the events that follow it in every valid order. */
  readonly must: Groups;
}

export function timeline(
  relations: Relations,
  versions: Versions,
  { isSnapshot, order }: Pick<OrderRules, 'isSnapshot' | 'order'>,
): Timeline {
  const { nodes, accesses, isWrite, node } = relations;
  const moments = order === 'real-time' ? momentsOf(relations) : noMoments;
  const hasSessions = needsSessionEdges(order, relations.columns);
  const shift = isSnapshot ? 1 : 0;
  const ofNodes = nodes << shift;
  const reads = (n: number): number => n << shift;
  const commits = (n: number): number => (n << shift) + shift;
  const count = ofNodes + moments.count;

  const inTime: Each = (edge) => {
    for (let n = 0; moments.count > 0 && n < nodes; n++) {
      const [opens, closes] = [moments.opens[n] as number, moments.closes[n] as number];
      if (opens >= 0) edge(ofNodes + opens, reads(n));
      if (closes >= 0) edge(commits(n), ofNodes + closes);
    }
    for (let event = ofNodes + 1; event < count; event++) edge(event - 1, event);
  };
  const must = groupsOf(count, (edge) => {
    for (let access = 0, lastWriter = -1, lastReader = -1; access < accesses; access++) {
      const version = versions.versionAt[access] as number;
      if (isWrite[access] === 1 || version < 0) continue;
      const [writer, reader] = [versions.writer[version] as number, node[access] as number];
      // Consecutive reads of a transaction often have the same writer.
      if (writer < 0 || (writer === lastWriter && reader === lastReader)) continue;
      edge(commits(writer), reads(reader));
      [lastWriter, lastReader] = [writer, reader];
    }
    for (let n = 0; n < nodes; n++) {
      if (isSnapshot) edge(reads(n), commits(n));
      if (hasSessions && poBefore(relations, n) >= 0) edge(commits(poBefore(relations, n)), reads(n));
    }
    inTime(edge);
  });
  return {
    count,
    reads,
    commits,
    nodeOf: (event) => (event < ofNodes ? event >> shift : -1),
    must,
  };
}

const noMoments = { count: 0, opens: new Int32Array(0), closes: new Int32Array(0) };

/** By node: the last moment before its invocation, and the first after its completion; -1 where there is none. */
function momentsOf(relations: Relations) {
  const { columns, nodes, row } = relations;
  const starts = earliestStarts(columns);
  const isEnd = new Uint8Array(columns.positions);
  const isStart = new Uint8Array(columns.positions);
  for (let n = 0; n < nodes; n++) {
    const completed = endOf(relations, n);
    isStart[starts[row[n] as number] as number] = 1;
    if (completed !== NEVER) isEnd[completed] = 1;
  }
  /** By position: how many moments come before it. */
  const before = new Int32Array(columns.positions);
  let count = 0;
  let isOpen = false;
  for (let position = 0; position < columns.positions; position++) {
    if (isStart[position] === 1 && isOpen) {
      count++;
      isOpen = false;
    }
    isOpen ||= isEnd[position] === 1;
    before[position] = count;
  }
  const opens = new Int32Array(nodes);
  const closes = new Int32Array(nodes).fill(-1);
  for (let n = 0; n < nodes; n++) {
    opens[n] = (before[starts[row[n] as number] as number] as number) - 1;
    const completed = endOf(relations, n);
    const next = completed === NEVER ? count : (before[completed] as number);
    if (next < count) closes[n] = next;
  }
  return { count, opens, closes };
}
