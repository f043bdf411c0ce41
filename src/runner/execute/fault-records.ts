/** The history's operations for faults that are injected without the nemesis. */

import type { Trouble, FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { unmeasured } from '../../history/nemesis-record.ts';
import type { Json } from '../../history/operation.ts';
import type { Run } from './run.ts';

export const faultRecorder =
  ({ recorder, time }: Run) =>
  (f: string, value: Json): void => {
    const nowNs = Math.round(time.nowMs() * 1e6);
    const begun = recorder.invoke({ type: 'invoke', process: 'nemesis', f, value, time: nowNs }, nowNs);
    recorder.complete(begun, { type: 'info', value }, nowNs);
  };

/** Only damage knows its effect without a measurement. */
function evidenceOf({ faults }: Run, primitive: Trouble): Json {
  if (primitive.kind !== 'damage') return unmeasured;
  const records: readonly Trouble[] = faults.target.records();
  const { changes = [] } =
    records.filter((one) => one.kind === 'damage').findLast(({ how }) => how.seed === primitive.how.seed) ?? {};
  if (changes.length > 0) return { effect: 'observed', detail: changes.join(', ') };
  return { effect: 'unknown', detail: `${primitive.node} had no file that could be damaged`, reachedNoData: true };
}

/** What several primitive faults of one kind have done as one fault. */
export const combinedDone = (primitives: readonly Trouble[]): Json => ({
  nodes: [...new Set(primitives.flatMap((primitive) => ('node' in primitive ? [primitive.node] : [])))],
  parts: primitives.map(({ kind: _kind, ...what }) => what as Json),
});

export function faultValue(run: Run, record: FaultRecord, id: number, begins: boolean): Json {
  const { kind, atMs: _atMs, untilMs: _untilMs, ...what } = record;
  const nodes = 'node' in what ? { nodes: [what.node] } : {};
  const outcome = begins
    ? { done: { ...nodes, ...(what as Readonly<Record<string, Json>>) } }
    : { evidence: evidenceOf(run, record) };
  return { id, kind, shape: 'listed', ...outcome };
}
