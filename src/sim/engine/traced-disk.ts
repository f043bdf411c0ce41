/** Describes what each sync of a protocol's disk makes durable, for the trace. */

import type { Disk, SyncTicket } from '../../definitions/protocol.ts';
import { isFields, type Json } from '../../core/json.ts';

const textMax = 24;
const itemsMax = 6;

/** Only short values and fields, since a value may be a whole snapshot. */
function describeValue(value: Json, depth = 0): string {
  if (typeof value === 'string') return value.length > textMax ? '…' : value;
  if (typeof value !== 'object' || value === null) return String(value);
  if (depth > 1 || Object.keys(value).length > itemsMax) return '…';
  if (!isFields(value)) return `[${value.map((item) => describeValue(item, depth + 1)).join(' ')}]`;
  const fields = Object.entries(value).map(([name, part]) => `${name} ${describeValue(part, depth + 1)}`);
  return `{${fields.join(', ')}}`;
}

export interface TracedDisk {
  readonly disk: Disk;
  /** The writes between the previous sync and this one. Each ticket can be taken once. */
  takeWrites(ticket: SyncTicket): readonly string[];
}

export function tracedDisk(disk: Disk): TracedDisk {
  const values = new Map<string, Json>();
  const appended = new Map<string, number>();
  const cuts = new Set<string>();
  const syncs = new Map<SyncTicket, readonly string[]>();
  return {
    disk: {
      put(name, value) {
        disk.put(name, value);
        values.set(name, value);
      },
      append(log, record) {
        disk.append(log, record);
        appended.set(log, (appended.get(log) ?? 0) + 1);
      },
      truncate(log, length) {
        disk.truncate(log, length);
        cuts.add(`a truncation of ${log}`);
      },
      trim(log, first) {
        disk.trim(log, first);
        cuts.add(`a compaction of ${log}`);
      },
      sync() {
        const ticket = disk.sync();
        syncs.set(ticket, [
          ...Array.from(values, ([name, value]) => `${name} = ${describeValue(value)}`),
          ...cuts,
          ...Array.from(appended, ([log, count]) => `${count} more ${count === 1 ? 'record' : 'records'} of ${log}`),
        ]);
        for (const writes of [values, appended, cuts]) writes.clear();
        return ticket;
      },
    },
    takeWrites(ticket) {
      const writes = syncs.get(ticket) ?? [];
      syncs.delete(ticket);
      return writes;
    },
  };
}
