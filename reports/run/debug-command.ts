/** The `clew debug` command that stops a simulated run of programs just before the damage, or else before its violation. */

import { clewCommand, quote } from '../../src/core/shell.ts';
import type { RunData } from '../../src/store/read.ts';
import { wentWrong } from '../../src/store/trace.ts';
import { foldRecord } from '../stacks/text.ts';
import { quotedFinding } from './evidence.ts';
import { answeringNode } from './operations.ts';
import type { Summary } from './summary.ts';
import type { Explanation } from '../explanation/explanation.ts';

type Run = Pick<RunData, 'test' | 'trace' | 'stacks'>;

/** The arguments by which a command repeats the run in `place`, an already quoted path. Null if its code is gone. */
export function runArguments({ pack }: Run['test'], place: string): string | null {
  return pack === undefined ? place : typeof pack === 'string' ? `${quote(pack)} --trust` : null;
}

/** A program takes a while to print its error and exit, and a replay can't stop at its very end. */
const marginNs = 10e6;

function targetOf({ test, trace, stacks }: Run, { checkers, byIndex, endNs, answer }: Summary) {
  const finding = quotedFinding(checkers.map(({ verdict }) => verdict));
  const wrong = byIndex.get(finding?.operation ?? -1);
  const called = wrong && (answeringNode(wrong) ?? wrong.invocation.node);
  if (wrong !== undefined && (stacks === undefined || finding?.kind !== 'no-progress'))
    return { node: called, ns: wrong.invocation.time };
  const record = trace.find(wentWrong);
  if (record !== undefined && answer === 'invalid')
    return { node: record.node, ns: record.time < 0 ? -1 : Math.max(0, record.time - marginNs) };
  if (stacks === undefined) return null;
  const [suspect] = foldRecord(stacks).groups[0]?.counts.keys() ?? [];
  const ns = Math.min(endNs, 1e6 * (stacks.stalledAtMs ?? stacks.atMs));
  return { node: stacks.stuck[0] ?? suspect ?? called ?? test.nodes[0], ns: ns - marginNs };
}

/** `place` is the run's directory, quoted for a command line. Null for other runs, and without a node and a moment. */
export function debugCommand(
  run: Run,
  summary: Summary,
  explanation: Explanation | null,
  place: string,
): string | null {
  const { cluster, promise, nodes } = run.test;
  if (cluster !== 'sim' || promise === undefined || summary.answer === 'valid') return null;
  const { node = '', ns = -1 } = explanation?.focus ?? targetOf(run, summary) ?? {};
  const source = runArguments(run.test, place);
  if (source === null || !nodes.includes(node) || !(ns >= 0)) return null;
  return `${clewCommand()} debug ${source} --node ${quote(node)} --at ${Math.floor(ns / 1e6) / 1000}s`;
}
