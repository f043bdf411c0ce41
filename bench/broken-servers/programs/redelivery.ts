/**
 * A queue that delivers one message at a time, and delivers it again if no acknowledgement comes.
 * The bug: an acknowledgement clears only its own delivery. After a restart, an earlier delivery is pending again.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from './files.ts';
import { configuration, Refusal, serve } from './http.ts';

interface Message {
  readonly key: string;
  readonly value: number;
}

interface Delivery extends Message {
  readonly id: number;
}

type Entry = ({ readonly type: 'enqueued' } & Message) | ({ readonly type: 'delivered' | 'acknowledged' } & Delivery);

const { hasBug, directory } = configuration();
const log = openLog<Entry>(`${directory}/log`);
const redeliveryMs = 500;
const queues = new Map<string, number[]>();
/** The delivery of each queue's first message, while it may be acknowledged. */
const inFlight = new Map<string, { id: number; deadline: number }>();
let lastId = 0;

function queueOf(key: string): number[] {
  const queue = queues.get(key) ?? [];
  queues.set(key, queue);
  return queue;
}

function recover(): void {
  const pending = new Map<number, Delivery>();
  for (const entry of log.recovered) {
    if (entry.type === 'enqueued') {
      queueOf(entry.key).push(entry.value);
    } else if (entry.type === 'delivered') {
      pending.set(entry.id, entry);
      lastId = entry.id;
    } else {
      pending.delete(entry.id);
      const queue = queueOf(entry.key);
      if (queue.includes(entry.value)) queue.splice(queue.indexOf(entry.value), 1);
    }
  }
  if (!hasBug) return;
  for (const { key, value } of pending.values()) {
    if (!queueOf(key).includes(value)) queueOf(key).unshift(value);
  }
}

function enqueue({ key, value }: Message): void {
  log.append({ type: 'enqueued', key, value });
  queueOf(key).push(value);
}

async function receive({ key }: { key: string }): Promise<Delivery | null> {
  while (performance.now() < (inFlight.get(key)?.deadline ?? 0)) await sleep(10);
  const [value] = queueOf(key);
  if (value === undefined) return null;
  const delivery = { key, value, id: ++lastId };
  log.append({ type: 'delivered', ...delivery });
  inFlight.set(key, { id: delivery.id, deadline: performance.now() + redeliveryMs });
  return delivery;
}

function acknowledge(delivery: Delivery): void {
  if (inFlight.get(delivery.key)?.id !== delivery.id) throw new Refusal('the delivery has expired');
  log.append({ type: 'acknowledged', ...delivery });
  inFlight.delete(delivery.key);
  queueOf(delivery.key).shift();
}

recover();
serve({ enqueue, receive, acknowledge });
