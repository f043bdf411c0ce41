/** Records in a full trace what a protocol node's disk loses in a crash, and what the next process reads from it. */

import type { DiskImage, NodeId } from '../../definitions/protocol.ts';
import type { DiskWrite } from '../../cluster/protocol-host/disk-image.ts';
import { jsonText } from '../../core/json.ts';
import type { NodeWorld } from './node-world.ts';
import { describeEvent } from '../../core/program-event.ts';

/** A store may have a value for each key. */
const namesMax = 8;
const valueMax = 40;

const nouns = { put: 'write', append: 'record', truncate: 'truncation', trim: 'trim' } as const;
const plural = (amount: number, noun: string): string => `${amount} ${noun}${amount === 1 ? '' : 's'}`;

export function traceLoss(world: NodeWorld, id: NodeId, lost: readonly DiskWrite[]): void {
  for (const [name, writes] of [...Map.groupBy(lost, ([, target]) => target)].slice(0, namesMax)) {
    const amounts = [...Map.groupBy(writes, ([kind]) => kind)].map(([kind, { length }]) =>
      plural(length, `unsynced ${nouns[kind]}`),
    );
    const loss = { verb: 'loses', file: name, lost: amounts.join(' and ') } as const;
    world.emit(id, 'file', describeEvent(loss), loss);
  }
}

export function traceRecovery(world: NodeWorld, id: NodeId, { logs, values }: DiskImage): void {
  if (logs.size + values.size === 0) world.emit(id, 'recovery', 'its disk', 'empty');
  for (const [name, { first, records }] of [...logs].slice(0, namesMax)) {
    const from = first === 0 ? '' : ` from position ${first}`;
    world.emit(id, 'recovery', name, plural(records.length, 'record') + from);
  }
  for (const [name, value] of [...values].slice(0, namesMax)) {
    const text = jsonText(value);
    world.emit(id, 'recovery', name, text.length > valueMax ? `${text.slice(0, valueMax)}…` : text);
  }
}
