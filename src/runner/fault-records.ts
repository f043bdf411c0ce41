/** The history's operations for faults that are injected without the nemesis. */

import type { FaultRecord } from '../../nemesis/target/troubles.ts';
import { unmeasured } from '../history/nemesis-record.ts';
import type { Json } from '../history/operation.ts';
import type { Run } from './run.ts';

export const faultRecorder =
  ({ notes, time }: Run) =>
  (f: string, value: Json): void => {
    const nowNs = Math.round(time.nowMs() * 1e6);
    const begun = notes.log.invoke({ type: 'invoke', process: 'nemesis', f, value, time: nowNs }, nowNs);
    notes.log.complete(begun, { type: 'info', value }, nowNs);
  };

export function faultValue(record: FaultRecord, id: number, begins: boolean): Json {
  const { kind, atMs: _atMs, untilMs: _untilMs, ...what } = record;
  const nodes = 'node' in what ? { nodes: [what.node] } : {};
  const outcome = begins
    ? { done: { ...nodes, ...(what as Readonly<Record<string, Json>>) } }
    : { evidence: unmeasured };
  return { id, kind, shape: 'listed', ...outcome };
}
