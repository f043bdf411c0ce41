/** Counts the keys that end with concurrent updates at different nodes. On other keys, the last update may have repaired a divergence. */

import { isConnectionChange } from '../../src/history/data-types.ts';
import { count, number } from '../../src/history/format.ts';
import { baseName, nemesisRecord } from '../../src/history/nemesis-record.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { isOk, readerOf } from '../data/data-checker.ts';
import { passOn, notNeeded, notChecked, readsCompact, type Checker, type Verdict } from '../verdict.ts';
import { lastBefore, merged, ReplicaPeriods } from './offline.ts';

export interface FinalConflictsVerdict extends Verdict {
  /** The keys with an acknowledged update. */
  readonly keys: number;
  /** Those whose last acknowledged update overlapped one at another node. Each is counted once; `partitioned` goes first. */
  readonly conflicts: { readonly connected: number; readonly partitioned: number; readonly offline: number };
}

const endOf = ({ completion }: Pair): number => completion?.index ?? -1;

export const finalConflicts: Checker<FinalConflictsVerdict> = {
  name: 'final-conflicts',
  description: 'evidence that keys ended with concurrent updates at different nodes',
  check: readsCompact((history): FinalConflictsVerdict => {
    /** By key: the last update, after those that were in flight when it began. */
    const lastUpdates = new Map<string | undefined, readonly Pair[]>();
    const connectionChanges: Pair[] = [];
    const writers = new Set<string>();
    for (const call of history.calls()) {
      const { f, key, index } = call.invocation;
      if (isConnectionChange(f)) connectionChanges.push(call);
      else if (f !== 'read' && isOk(call)) {
        writers.add(readerOf(call));
        lastUpdates.set(key, [...(lastUpdates.get(key) ?? []).filter((one) => endOf(one) > index), call]);
      }
    }
    const { faults } = nemesisRecord(history);
    const periods = new ReplicaPeriods(connectionChanges, faults);
    const partitions = merged(
      faults.flatMap(({ kind, begunNs, toNs }) => (baseName(kind) === 'partition' ? { fromNs: begunNs, toNs } : [])),
    );
    const conflicts = { connected: 0, partitioned: 0, offline: 0 };
    for (const updates of lastUpdates.values()) {
      const nodes = [...new Set(updates.map(readerOf))];
      const timeNs = updates.at(-1)?.invocation.time ?? 0;
      if (nodes.length < 2) continue;
      if ((lastBefore(partitions, timeNs)?.toNs ?? -1) > timeNs) conflicts.partitioned++;
      else if (nodes.some((node) => periods.wasOffline(node, { fromNs: timeNs, toNs: timeNs }))) conflicts.offline++;
      else conflicts.connected++;
    }
    const counts = { keys: lastUpdates.size, conflicts };
    const contended = Object.values(conflicts).reduce((sum, keys) => sum + keys);
    if (contended > 0) return { ...passOn(contended, 'key'), ...counts };
    if (writers.size < 2) return { ...notNeeded('fewer than two nodes acknowledged updates'), ...counts };
    const reason = `none of ${count(counts.keys, 'key')} ended with concurrent updates at different nodes, so a wrong merge would pass`;
    return { ...notChecked(reason), ...counts };
  }),
  summary({ keys, conflicts: { connected, partitioned, offline } }) {
    const away = offline === 0 ? '' : `, ${number(offline)} with a node offline,`;
    return `${number(connected + partitioned + offline)} of ${count(keys, 'key')} ended with concurrent updates at different nodes: ${number(partitioned)} during a partition${away} and ${number(connected)} between connected nodes.`;
  },
};
