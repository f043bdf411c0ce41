/** The violations of a run, each with its node and time. All outputs are about the first, which is chosen only here. */

import type { Finding } from '../../checkers/finding.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { isTestCommand } from '../../src/core/tests-workload.ts';
import { subjectOfVerdict } from '../../src/store/violation-subject.ts';
import { findingsIn } from './evidence.ts';
import { calledNode, type Call } from './operations.ts';

export interface Violation {
  /** Null for a crash, an invariant, and a verdict that names no operation. */
  readonly finding: Finding | null;
  /** The wrong operation; null if the history has none for it. */
  readonly call: Call | null;
  /** The node that served that operation, that failed by itself, or that the verdict names first. */
  readonly node: string | null;
  /** When it showed; null if the verdict names no time. */
  readonly ns: number | null;
}

const inNs = (ms: Json | undefined): number | null => (typeof ms === 'number' ? Math.ceil(ms * 1e6) : null);

/** Those of an invalid verdict, in its order. There is at least one. */
export function violationsIn(
  verdict: Verdict,
  byIndex: ReadonlyMap<number, Call>,
  nodes: readonly string[] = [],
): readonly Violation[] {
  const ofVerdict = { call: null, node: subjectOfVerdict(verdict, nodes).nodes?.[0] ?? null, ns: inNs(verdict.atMs) };
  const ofClients = findingsIn(verdict).map((finding): Violation => {
    const call = byIndex.get(finding.operation);
    if (call === undefined) return { ...ofVerdict, finding };
    const node = isTestCommand(call.invocation) ? null : calledNode(call);
    return { finding, call, node, ns: (call.completion ?? call.invocation).time };
  });
  if (ofClients.length > 0) return ofClients;
  const { broken, crashes } = fieldsOf(verdict as unknown as Json);
  const ofNodes = listOf(broken ?? crashes).map((one): Violation => {
    const { node, atMs } = fieldsOf(one);
    return { finding: null, call: null, node: typeof node === 'string' ? node : null, ns: inNs(atMs) };
  });
  return ofNodes.length > 0 ? ofNodes : [{ ...ofVerdict, finding: null }];
}
