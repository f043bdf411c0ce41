/**
 * Draws the block tree of a blockchain-like system from the probe `block`. The probe's `{ name, parent, state }` means
 * that the node has the block in this state from now on.
 */

import type { Lane, Mark, Picture } from '../../checkers/picture.ts';
import { fieldsOf } from '../../src/core/json.ts';
import type { ActivitiesIdiom, TraceRecord } from '../../src/store/run.ts';
import { wentWrong } from '../../src/store/trace.ts';

interface Block {
  readonly name: string;
  readonly parent: string;
  /** When a node first reported the block, and when a node last changed its state. */
  readonly from: number;
  until: number;
  /** For each node, the index of the block's last state in the idiom's list of states. */
  readonly ranks: Map<string, number>;
}

/**
 * The weight of a block together with its heaviest chain of descendants: blocks in the first state, then all blocks.
 */
type Weight = readonly [first: number, all: number];

const isHeavier = (one: Weight, other: Weight): boolean =>
  one[0] > other[0] || (one[0] === other[0] && one[1] > other[1]);

/**
 * One row per branch: first the chain with the most blocks in the first state, then its forks. A block's bar lasts
 * until the next block of its branch; the last block's bar lasts until its last state change. A block is drawn in the
 * first of the idiom's states that any node has it in at the end, or at a node's first violation, which later blocks would hide.
 */
export function blocksIn(trace: readonly TraceRecord[], idiom: ActivitiesIdiom, runEndNs: number): Picture {
  const violation = trace.find(wentWrong);
  const endNs = Math.min(runEndNs, violation?.time ?? Infinity);
  const names = Object.keys(idiom.states);
  const blocks = reportedIn(
    violation === undefined ? trace : trace.filter(({ time }) => time <= violation.time),
    names,
    endNs,
  );
  const rankOf = ({ ranks }: Block): number => Math.min(...ranks.values());
  const children = Map.groupBy(blocks.values(), ({ parent }) => parent);
  const roots = [...blocks.values()].filter(({ parent }) => !blocks.has(parent));
  const fromRoots = [...roots];
  // Breadth-first: the list grows during iteration, so each block comes after its parent.
  for (const block of fromRoots) fromRoots.push(...(children.get(block.name) ?? []));

  const weights = new Map<Block, Weight>();
  const next = new Map<Block, Block>();
  for (const block of fromRoots.toReversed()) {
    let above: Weight = [0, 0];
    for (const child of children.get(block.name) ?? []) {
      const weight = weights.get(child) ?? above;
      if (!isHeavier(weight, above)) continue;
      above = weight;
      next.set(block, child);
    }
    weights.set(block, [above[0] + (rankOf(block) === 0 ? 1 : 0), above[1] + 1]);
  }

  const rows = new Map<string, string>();
  const marks = fromRoots.map((block): Mark => {
    const { name, parent, from, until } = block;
    const below = blocks.get(parent);
    const isContinued = below !== undefined && next.get(below) === block;
    const row = isContinued ? (rows.get(parent) ?? name) : name;
    rows.set(name, row);
    const to = next.get(block)?.from ?? (rankOf(block) === 0 ? endNs : until);
    return {
      name,
      state: names[rankOf(block)] ?? '',
      from,
      to: Math.max(from, to),
      row,
      ...(below === undefined ? {} : { after: parent }),
      operations: [],
    };
  });
  const lanes: readonly Lane[] = [{ name: '', marks }];
  return { ...idiom, ...(violation && { legend: `${idiom.legend} The tree ends at the first violation.` }), lanes };
}

function reportedIn(
  trace: readonly TraceRecord[],
  states: readonly string[],
  endNs: number,
): ReadonlyMap<string, Block> {
  const blocks = new Map<string, Block>();
  const reports = trace.filter(({ kind, name }) => kind === 'probe' && name === 'block');
  for (const { time, node, detail } of reports.toSorted((a, b) => a.time - b.time)) {
    const { name, parent, state } = fieldsOf(detail);
    const rank = typeof state === 'string' ? states.indexOf(state) : -1;
    if (typeof name !== 'string' || typeof parent !== 'string' || rank < 0) continue;
    const at = Math.min(Math.max(0, time), endNs);
    const block = blocks.get(name) ?? { name, parent, from: at, until: at, ranks: new Map<string, number>() };
    if (block.ranks.get(node) !== rank) block.until = at;
    block.ranks.set(node, rank);
    blocks.set(name, block);
  }
  return blocks;
}
