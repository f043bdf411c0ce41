/**
 * Checks eventual consistency: once updates and faults have stopped, all nodes converge on the same values (Vogels,
 * "Eventually consistent", CACM 2009; Bailis and Ghodsi, CACM 2013).
 *
 * The final read of a key at a node is the last read that was invoked after the run became quiescent. That is after the
 * last update and the last nemesis operation. A write of unknown outcome may take effect late, so quiescence also waits
 * for the first read of its value. Different results count as a violation only if the nodes had settled (`settled.ts`);
 * otherwise they may just have been read too early.
 */

import { canonical, isList, listOf, formatValue } from '../../src/core/json.ts';
import { possiblyLostNodes } from '../../src/history/nemesis-record.ts';
import { pairs } from '../../src/history/pairs.ts';
import type { Json } from '../../src/history/operation.ts';
import { andMore, count, duration } from '../../src/history/format.ts';
import { accessCalls } from '../dependencies/accesses.ts';
import type { Finding } from '../finding.ts';
import { passOn, readsAny, type DescribedChecker, type Verdict } from '../verdict.ts';
import { observations, type NodeRead, type Observations } from './quiescence.ts';
import { unsettled, defaultTimeoutS } from './settled.ts';
import type { AnyHistory } from '../../src/history/compact-history.ts';
import { reportedState } from './strong-eventual.ts';
import { comparable, valueTypes } from './values.ts';

/** A node's final read of a key. */
export interface FinalRead {
  readonly node: string;
  readonly value: Json;
  /** Indices of its invocation and completion in the history. */
  readonly invoked: number;
  readonly completed: number;
}

/** A key on which the final reads disagree, with one read for each node, sorted by node name. */
export interface Divergence {
  readonly key: string | null;
  readonly reads: readonly FinalRead[];
}

export interface ConvergenceVerdict extends Verdict {
  /** The nodes that clients contacted. */
  readonly nodes: readonly string[];
  /** How many keys had final reads at two or more nodes, by whether those agreed. */
  readonly keys: { readonly agreed: number; readonly diverged: number };
  /** At most 50 diverged keys, in the order in which the divergence showed. */
  readonly divergences: readonly Divergence[];
  /** The divergences between settled nodes, which are violations. */
  readonly findings: readonly Finding[];
  /** Keys that lack a final read at some node; at most 50. */
  readonly unread: readonly (string | null)[];
  /** The index of the operation after which the run was quiescent; -1 if it always was. */
  readonly quietFrom: number;
  /**
   * How many ms after that the nodes agreed on all keys. `atLeast` runs to the invocation of the last read with another
   * value, and `atMost` until every node had returned the final value. Null unless they agreed. The final restart of a run
   * does not start this time again.
   */
  readonly tookMs: { readonly atLeast: number; readonly atMost: number } | null;
}

export interface ConvergenceOptions {
  /** Maps a result to a string that is the same for results that count as equal. By default, values are compared by their type. */
  readonly same?: (value: Json) => string;
  /** A node that still differs after this many seconds without updates and repairs is a violation. Default: 30. */
  readonly settlesWithinS?: number;
  /**
   * The cluster has one node, which trivially agrees with itself. The history alone can't distinguish that from nodes
   * that no client contacted.
   */
  readonly isSingleNode?: boolean;
  /** Nodes that may stay behind, because they have a bad disk and say that they are not ready. Their reads are left out. */
  readonly stoppedNodes?: readonly string[];
}

type Comparable = (read: Pick<NodeRead, 'key' | 'value'>) => string;

const listedMax = 50;
const nsPerMs = 1e6;

export function convergence({
  same,
  settlesWithinS = defaultTimeoutS,
  isSingleNode = false,
  stoppedNodes = [],
}: ConvergenceOptions = {}): DescribedChecker<ConvergenceVerdict> {
  return {
    name: 'convergence',
    needsFinalState: true,
    description: 'whether all nodes agree on every key once the faults are over, and after how long',
    check: readsAny((history) => check(history, { settlesWithinS, isSingleNode, stoppedNodes }, same)),
    summary,
  };
}

function summary({ keys, tookMs }: ConvergenceVerdict): string {
  const agreed = `All nodes agree on ${count(keys.agreed, 'key')}`;
  if (tookMs === null) return `${agreed}.`;
  const [atLeast, atMost] = [duration(tookMs.atLeast * nsPerMs), duration(tookMs.atMost * nsPerMs)];
  const took = tookMs.atLeast === 0 ? `at most ${atMost}` : `${atLeast} to ${atMost}`;
  return `${agreed}, ${took} after the last update or repair.`;
}

function check(
  history: AnyHistory,
  options: Required<Omit<ConvergenceOptions, 'same'>>,
  ownSame: ConvergenceOptions['same'],
): ConvergenceVerdict {
  const { settlesWithinS, isSingleNode, stoppedNodes } = options;
  const nodesMin = isSingleNode ? 1 : 2;
  const observed = observations(history);
  const typeOf = valueTypes(observed.updates);
  // Of a read that also reports the updates seen, only the state counts.
  const same: Comparable = ({ key, value }) =>
    ownSame?.(value) ?? comparable((reportedState(value) ?? { state: value }).state, typeOf(key));
  const quietOf = quietByKey(observed);
  const finals = new Map<string | null, Map<string, NodeRead>>();
  for (const { key } of [...observed.updates, ...observed.reads]) if (!finals.has(key)) finals.set(key, new Map());
  for (const read of observed.reads) {
    if (read.earliestStart > quietOf(read.key) && !stoppedNodes.includes(read.node))
      finals.get(read.key)?.set(read.node, read);
  }
  const unread: (string | null)[] = [];
  const diverged: (Divergence & { readonly at: number; readonly doubt: string | null })[] = [];
  const whyUnsettled = unsettled(
    observed,
    [...finals.values()].flatMap((reads) => [...reads.values()]),
    same,
    settlesWithinS,
  );
  const lost = [...possiblyLostNodes(history), ...stoppedNodes];
  const expected = Math.max(nodesMin, observed.nodes.filter((node) => !lost.includes(node)).length);
  let agreed = 0;
  for (const [key, reads] of finals) {
    const all = [...reads.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
    if (all.length < expected) unread.push(key);
    const differ = (some: readonly NodeRead[]): boolean => new Set(some.map(same)).size > 1;
    if (differ(all)) {
      const doubts = all.map(whyUnsettled);
      const isProof = differ(all.filter((_, i) => doubts[i] === null));
      const doubt = isProof ? null : (doubts.find((one) => one !== null) ?? null);
      diverged.push({ key, reads: all.map(finalOf), at: Math.max(...all.map(({ completed }) => completed)), doubt });
    } else if (all.length >= nodesMin) agreed++;
  }
  diverged.sort((a, b) => a.at - b.at);
  const proofs = diverged.filter(({ doubt }) => doubt === null);
  const evidence = {
    nodes: observed.nodes,
    keys: { agreed, diverged: diverged.length },
    divergences: diverged.slice(0, listedMax).map(({ key, reads }) => ({ key, reads })),
    findings: proofs.slice(0, listedMax).map((proof) => findingOf(proof, same)),
    unread: unread.slice(0, listedMax),
    quietFrom: observed.quietFrom.index,
  };
  const [proof] = evidence.findings;
  if (proof !== undefined) {
    const more = proofs.length === 1 ? '' : `; ${proofs.length} keys in all`;
    return { valid: false, reason: `${proof.reason}${more}`, ...evidence, tookMs: null };
  }
  const [first] = diverged;
  if (first !== undefined) {
    const reason = `the nodes differ on ${first.key ?? 'the value'}, but ${first.doubt ?? ''}`;
    return { valid: 'unknown', reason, advice: 'Read every key until all nodes agree.', ...evidence, tookMs: null };
  }
  const [node, ...others] = observed.nodes;
  if (!isSingleNode && node !== undefined && others.length === 0 && observed.homeless === 0) {
    const reason = `clients contacted only ${node}, and convergence needs at least two nodes to compare`;
    return { valid: 'unknown', reason, advice: 'Run the test with more nodes.', ...evidence, tookMs: null };
  }
  if (unread.length > 0 || agreed === 0)
    return {
      valid: 'unknown',
      reason: `${missing(observed, unread)}${ifForwarded(history, unread)}`,
      ...evidence,
      tookMs: null,
    };
  return { ...passOn(evidence.keys.agreed, 'key'), ...evidence, tookMs: timeToAgree(observed, finals, same) };
}

const finalOf = ({ node, value, invoked, completed }: NodeRead): FinalRead => ({ node, value, invoked, completed });

/** For each key, the index after which it is quiescent. */
function quietByKey({ quietFrom, reads, updates }: Observations): (key: string | null) => number {
  const open = new Map<string, string | null>();
  for (const { isAcknowledged, f, key, value } of updates) {
    if (!isAcknowledged && accessCalls.of(f) === 'write') open.set(shownAs(key, value), key);
  }
  const quiet = new Map<string | null, number>();
  for (const { key, value, completed } of open.size === 0 ? [] : reads) {
    const text = shownAs(key, value);
    if (!open.delete(text)) continue;
    quiet.set(key, Math.max(quiet.get(key) ?? -1, completed));
  }
  return (key) => Math.max(quietFrom.index, quiet.get(key) ?? -1);
}

const shownAs = (key: string | null, value: Json): string => canonical([key, value]);

/**
 * Long lists are printed without their middle, which may hide the difference. So this names an element that the
 * shortest list lacks. Null for other values.
 */
function lackIn(reads: readonly FinalRead[]): string | null {
  if (!reads.every(({ value }) => isList(value)) || reads.every(({ value }) => formatValue(value) === canonical(value)))
    return null;
  const bySize = reads.toSorted((a, b) => listOf(a.value).length - listOf(b.value).length);
  const [least] = bySize;
  if (least === undefined) return null;
  const has = new Set(listOf(least.value).map((element) => canonical(element)));
  const beyond = ({ value }: FinalRead): readonly Json[] =>
    listOf(value).filter((element) => !has.has(canonical(element)));
  // Lists of the same length may differ, too.
  const most = bySize.findLast((read) => beyond(read).length > 0);
  if (most === undefined) return null;
  const lacking = beyond(most);
  const [first = null] = lacking;
  const lacks = `node ${least.node} lacks ${formatValue(first)}${andMore(lacking.length)} in its last read (operation ${least.invoked})`;
  return `${lacks}, which node ${most.node} has (operation ${most.invoked})`;
}

/** Blames the read whose result the fewest nodes share; of several, the last. */
function findingOf({ key, reads }: Divergence, same: Comparable): Finding {
  const answers = reads.map(
    ({ node, value, invoked }) => `node ${node} read ${formatValue(value)} (operation ${invoked})`,
  );
  const alike = Map.groupBy(reads, ({ value }) => same({ key, value }));
  const shareOf = ({ value }: FinalRead): number => alike.get(same({ key, value }))?.length ?? 0;
  const [odd, ...others] = reads.toSorted((a, b) => shareOf(a) - shareOf(b) || b.completed - a.completed);
  return {
    kind: 'diverged',
    needsFinalState: true,
    reason: `the nodes did not converge on ${key ?? 'the value'}: ${lackIn(reads) ?? answers.join(', ')}`,
    operation: odd?.invoked ?? -1,
    others: others.map(({ invoked }) => invoked),
  };
}

function missing({ homeless, quietFrom }: Observations, unread: readonly (string | null)[]): string {
  if (homeless > 0) {
    const reads = homeless === 1 ? 'a read' : `${homeless} reads`;
    return `it is not known which node served ${reads}, so the results can't be compared`;
  }
  const since =
    quietFrom.index < 0 ? '' : ` after operation ${quietFrom.index}, the last that updated or healed anything`;
  const [key] = unread;
  if (key === undefined) return `no read succeeded${since}`;
  const more = unread.length === 1 ? '' : `, nor were ${unread.length - 1} other keys`;
  return `${key ?? 'the value'} was not read at every node${since}${more}: there is nothing to compare`;
}

/** Advice for the case that a client library redirected reads of these keys away from the node that was to be read. */
function ifForwarded(history: AnyHistory, unread: readonly (string | null)[]): string {
  const keys = new Set(unread);
  const isForwarded = pairs(history).some(
    ({ invocation: { f, key = null, node }, completion }) =>
      f === 'read' &&
      keys.has(key) &&
      node !== undefined &&
      completion?.type === 'ok' &&
      (completion.node ?? node) !== node,
  );
  return isForwarded
    ? `. Other nodes served these reads: give the client a method "final" that reads the node's own copy, or that repeats "read" if keys are sharded`
    : '';
}

/** See `tookMs`. */
function timeToAgree(
  { convergingFromNs, reads }: Observations,
  finals: ReadonlyMap<string | null, ReadonlyMap<string, NodeRead>>,
  same: Comparable,
): { atLeast: number; atMost: number } {
  let atLeast = convergingFromNs;
  let atMost = convergingFromNs;
  /**
   * By final read: whether all reads of its key and node so far returned the final value. The loop goes backward in
   * time.
   */
  const isSettled = new Map<NodeRead, boolean>();
  const firstFinal = new Map<NodeRead, number>();
  for (const read of reads.toReversed()) {
    const final = finals.get(read.key)?.get(read.node);
    if (final === undefined || isSettled.get(final) === false) continue;
    const isSame = same(read) === same(final);
    isSettled.set(final, isSame);
    if (isSame) firstFinal.set(final, read.completedAt);
    else atLeast = Math.max(atLeast, read.invokedAt);
  }
  for (const time of firstFinal.values()) atMost = Math.max(atMost, time);
  return { atLeast: (atLeast - convergingFromNs) / nsPerMs, atMost: (atMost - convergingFromNs) / nsPerMs };
}
