/** `clew/system`: a client for the workload `kafka-txn`. `--set mistake=aborts` delivers aborted messages. */

import { defineSystem, Refused, type ServerNode } from 'clew/system';

type Offsets = Record<string, number>;
type Messages = Record<string, [offset: number, value: number][]>;

function client({ host }: ServerNode) {
  let producer = {};
  let subscribed: readonly string[] | undefined;
  let from: Offsets = {};
  async function call<Result>(f: string, fields: object = {}): Promise<Result> {
    const response = await fetch(`http://${host}:8080`, { method: 'POST', body: JSON.stringify({ f, ...producer, ...fields }) });
    const result = (await response.json()) as { error?: string } | null;
    if (result?.error !== undefined) throw new Refused(result.error);
    return result as Result;
  }
  return {
    async send([[, log, value]]: readonly [readonly ['send', string, number]]) {
      return [['send', log, [await call<number>('send', { log, value }), value]]];
    },
    assign(logs: readonly string[]) {
      from = Object.fromEntries(logs.map((log) => [log, from[log] ?? 0]));
      return logs;
    },
    async poll() {
      if (subscribed !== undefined) return [['poll', await call<Messages>('consume', { logs: subscribed })]];
      const polled = await call<Messages>('fetch', { from });
      for (const [log, messages] of Object.entries(polled)) for (const [offset] of messages) from[log] = offset + 1;
      return [['poll', polled]];
    },
    async init({ id }: { readonly id: string; readonly timeoutMs: number }) {
      producer = { id, epoch: await call<number>('init', { id }) };
    },
    subscribe: (logs: readonly string[]) => void (subscribed = logs),
    begin: () => undefined,
    commit: (offsets: Offsets) => call('commit', { offsets }),
    abort: () => call('abort'),
    close: () => undefined,
  };
}

export const system = defineSystem({
  name: 'broker',
  workloads: ['kafka-txn'],
  sizes: [1],
  port: 8080,
  run: ({ settings: { mistake = 'none' } }) => ({ command: ['node', `${import.meta.dirname}/broker.mjs`, String(mistake)] }),
  client,
});
