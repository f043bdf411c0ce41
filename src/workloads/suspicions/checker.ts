/**
 * The failure-detector checker compares suspicions with the injected faults (Chandra and Toueg 1996). A node that stays
 * down must be suspected by all others, and after healing no node may stay suspected. Earlier false suspicions are
 * allowed, and counted.
 */

import { verdictOn, type DataVerdict, type Finding } from '../../../checkers/data/data-checker.ts';
import { passIfAny, type DescribedChecker } from '../../../checkers/verdict.ts';
import { formatValue, isList, listOf, type Json } from '../../core/json.ts';
import { baseName, nemesisRecord, nodesHit, type RecordedFault } from '../../history/nemesis-record.ts';
import type { History } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count, duration } from '../../history/format.ts';

export interface SuspicionsVerdict extends Omit<DataVerdict, 'counts'> {
  readonly reads: number;
  /** Reads that suspected a node which was responding to clients at the time. */
  readonly mistakes: number;
}

/** Every node must detect a crash within this time. */
const detectedNs = 1.2e9;
/** The time that a node needs to recover from a fault of its own. */
const startedNs = 1.5e9;
/** The copy of a dead node's heartbeat may arrive 2 s after a packet fault, and is then believed for one timeout. */
const lateCopyNs = 2.9e9;
/** After this long without faults, there must be no false suspicions. */
const settledNs = 1.4e9;

interface Read {
  readonly operation: Pair;
  readonly node: string;
  readonly suspected: readonly Json[];
}

export function suspicions(): DescribedChecker<SuspicionsVerdict> {
  return {
    name: 'suspicions',
    description: 'nodes that are down and not suspected, and nodes that are up and suspected in the end',
    check,
    summary: ({ reads, mistakes }) =>
      `${count(reads, 'response')} checked: nodes that stayed down were suspected, and no live node stayed suspected; ${count(mistakes, 'response')} suspected a live node temporarily.`,
  };
}

const isNodeList = (value: Json): boolean => isList(value) && value.every((node) => typeof node === 'string');

function check(history: History): SuspicionsVerdict {
  const reads = pairs(history).flatMap((operation): readonly Read[] => {
    const { invocation, completion } = operation;
    const node = completion?.node ?? invocation.node;
    if (invocation.f !== 'read' || completion?.type !== 'ok' || node === undefined) return [];
    return [{ operation, node, suspected: listOf(completion.value) }];
  });
  const malformed = reads
    .map(({ operation }) => operation.completion?.value ?? null)
    .find((value) => !isNodeList(value));
  if (malformed !== undefined) {
    const reason = `read returns a list of nodes, not ${formatValue(malformed)}`;
    return verdictOn([], { valid: 'unknown', reason }, { reads: 0, mistakes: 0 });
  }
  const faults = nemesisRecord(history).faults;
  const answers = new Map<Json, number[]>();
  for (const { node, operation } of reads) {
    const times = answers.get(node) ?? [];
    times.push(operation.completion?.time ?? 0);
    answers.set(node, times);
  }
  const answered = (node: Json, fromNs: number, toNs: number): boolean =>
    answers.get(node)?.some((time) => time >= fromNs && time <= toNs) === true;

  const findings = [...overlooked(reads, faults, answered), ...neverTrusted(reads, faults, history)].sort(
    (a, b) => a.operation - b.operation,
  );
  const aboutAgo = 0.1e9;
  const mistakes = reads.filter(({ operation, suspected }) => {
    const { time } = operation.invocation;
    return suspected.some((node) => answered(node, time - aboutAgo, time));
  });
  return verdictOn(findings, passIfAny(reads.length, 'response', 'no node reported its suspicions'), {
    reads: reads.length,
    mistakes: mistakes.length,
  });
}

const nameOf = (node: Json): string => (typeof node === 'string' ? node : 'a node');

/** Kill shapes in which nodes restart during the fault. */
const comesBack: readonly Json[] = ['bounce', 'storm', 'unseat', 'last-words', 'forgotten-messages'];

/** From this time on, the fault no longer excuses a missing suspicion. */
const excusesUntilNs = ({ kind, overNs }: RecordedFault): number =>
  overNs + (baseName(kind) === 'packet' ? lateCopyNs : startedNs + detectedNs);

/** Finds nodes that were not suspected, although they stayed down while no other fault was active. */
function overlooked(
  reads: readonly Read[],
  faults: readonly RecordedFault[],
  answered: (node: Json, fromNs: number, toNs: number) => boolean,
): readonly Finding[] {
  const kills = faults.filter(({ kind, shape }) => baseName(kind) === 'kill' && !comesBack.includes(shape));
  return kills.flatMap((kill): readonly Finding[] => {
    const isFaultFree = (atNs: number): boolean =>
      faults.every((other) => other === kill || other.begunNs > atNs || excusesUntilNs(other) < atNs);
    for (const { operation, node, suspected } of reads) {
      const { time, index } = operation.invocation;
      const since = time - detectedNs;
      if (since < kill.begunNs || (operation.completion?.time ?? Infinity) > kill.toNs || !isFaultFree(time)) continue;
      const dead = nodesHit(kill).find(
        (other) => other !== node && !suspected.includes(other) && !answered(other, since, time),
      );
      if (dead === undefined || nodesHit(kill).includes(node)) continue;
      const down = duration(time - kill.begunNs);
      return [
        {
          kind: 'overlooked',
          reason: `${node} does not suspect ${nameOf(dead)}, which has been down for ${down}`,
          operation: index,
          others: [],
        },
      ];
    }
    return [];
  });
}

/** Finds nodes that one node suspects in all of its last responses, long after all faults. */
function neverTrusted(reads: readonly Read[], faults: readonly RecordedFault[], history: History): readonly Finding[] {
  if (faults.some(({ overNs }) => overNs === Infinity)) return [];
  const lastNs = history.findLast(({ process }) => process === 'nemesis')?.time ?? 0;
  const last = reads.filter(({ operation }) => operation.invocation.time >= lastNs + settledNs);
  return [...Map.groupBy(last, ({ node }) => node)].flatMap(([node, own]): readonly Finding[] => {
    const [first, ...others] = own;
    const wrong = first?.suspected.find((other) => others.every(({ suspected }) => suspected.includes(other)));
    if (first === undefined || others.length === 0 || wrong === undefined) return [];
    const faultFree = duration(first.operation.invocation.time - lastNs);
    const reason = `${node} still suspects ${nameOf(wrong)} ${faultFree} after all faults were over`;
    return [{ kind: 'never-trusted', reason, operation: first.operation.invocation.index, others: [] }];
  });
}
