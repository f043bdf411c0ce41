/** Names the field of the definition for a violation of something that a product may never have promised. */

import type { Crash } from '../../../checkers/crashes.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { roleOf } from '../../definitions/roles.ts';
import { findingsIn } from './final-state.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Results } from './results.ts';

export type CrashKind = 'kill' | 'power';

/** For data that is wrong after all of so many nodes have crashed. `doctor` gives the same advice. */
export function adviceOnOutage(kind: CrashKind, nodes: number): { readonly field: string; readonly advice: string } {
  if (kind === 'power')
    return {
      field: 'excludedFaults',
      advice: `if the system does not sync its files, by design, write "excludedFaults: ['power']"`,
    };
  const inMemory = `if the system keeps its data only in memory, write "excludedFaults: ['kill', 'power']"`;
  const ofReplicas = nodes > 2 ? `, or "crashesAtOnce: 'minority'" if the other nodes keep a copy` : '';
  return { field: 'excludedFaults', advice: `${inMemory}${ofReplicas}` };
}

/** Undefined unless the node has exited while one of an earlier role was unavailable. */
export function adviceOnExit(system: object, { node, unavailable }: Crash): string | undefined {
  if (unavailable === undefined) return undefined;
  return `if ${node} exits on purpose while ${unavailable} is down, for a supervisor to restart it, add "restarts: true" to the role ${roleOf(system, node) ?? ''}`;
}

/** How all nodes with clients were down at some moment of this span, if they were. */
function outageBetween({ plan, faults }: FinishedRun, fromMs: number, toMs: number): CrashKind | undefined {
  const crashes = faults.target.records().flatMap((one) => (one.kind === 'kill' || one.kind === 'power' ? one : []));
  for (const { atMs } of crashes.filter((one) => fromMs <= one.atMs && one.atMs <= toMs)) {
    const held = crashes.filter((one) => one.atMs <= atMs && atMs < (one.untilMs ?? Infinity));
    if (plan.nodes.every((node) => held.some((one) => one.node === node)))
      return held.every(({ kind }) => kind === 'kill') ? 'kill' : 'power';
  }
  return undefined;
}

function aboutOutage(run: FinishedRun, verdict: Verdict): string | undefined {
  const [first] = findingsIn(verdict);
  // A user's checker may return anything.
  const indices = [first?.operation, first?.others].flat().filter((index) => typeof index === 'number');
  const timesMs = indices.map((index) => (run.history.at(index)?.time ?? NaN) / 1e6);
  const kind = outageBetween(run, Math.min(...timesMs), Math.max(...timesMs));
  if (kind === undefined) return undefined;
  const event = kind === 'kill' ? 'were killed' : 'lost power';
  return `All nodes ${event} in between: ${adviceOnOutage(kind, run.plan.nodes.length).advice}.`;
}

function aboutExit({ underTest, watchers }: FinishedRun): string | undefined {
  const [crash] = watchers.failures.crashes;
  const advice = crash && adviceOnExit(underTest.system, crash);
  return advice && `I${advice.slice(1)}.`;
}

export function addFieldAdvice(results: Results, run: FinishedRun): void {
  const ofData = ['consistency', ...run.requirements.checkers.map(({ name }) => name)];
  results.annotate((verdict, check) => {
    if (verdict.valid !== false || verdict.advice !== undefined) return {};
    const advice = check === 'crashes' ? aboutExit(run) : ofData.includes(check) && aboutOutage(run, verdict);
    return advice ? { advice } : {};
  });
}
