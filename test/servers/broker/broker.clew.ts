/** A small broker for the workload `kafka-txn`. `--set bug=NAME` switches on one of the `bugs` of broker.ts. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { defineSystem } from '../../../src/definitions/define.ts';
import { Refused, type ServerNode } from '../../../src/definitions/server.ts';
import { choiceOf } from '../../../systems/servers/settings.ts';
import {
  bugs,
  offsetsAfter,
  type Messages,
  type Offsets,
  type Producer,
  type Request,
  type Response,
} from './broker.ts';

const port = 9092;

async function client({ host }: ServerNode) {
  const socket = connect({ host, port, noDelay: true }).on('error', () => undefined);
  await once(socket, 'connect');
  const lines = createInterface({ input: socket })
    .on('error', () => undefined)
    [Symbol.asyncIterator]();
  const call = async (request: Request): Promise<Response['result']> => {
    socket.write(`${JSON.stringify(request)}\n`);
    const line = await lines.next();
    if (line.done === true) throw new Error('the connection was closed');
    const { result, error } = JSON.parse(line.value) as Response;
    if (error !== undefined) throw new Refused(error);
    return result;
  };
  let producer: Producer | null = null;
  let from: Offsets = {};
  return {
    async send([[, log, value]]: readonly [readonly ['send', string, number]]) {
      return [['send', log, [await call({ f: 'send', producer, log, value }), value]]];
    },
    assign(logs: readonly string[]) {
      from = Object.fromEntries(logs.map((log) => [log, from[log] ?? 0]));
      return logs;
    },
    async poll() {
      if (producer !== null) return [['poll', await call({ f: 'consume', producer })]];
      const polled = (await call({ f: 'fetch', from })) as Messages;
      from = { ...from, ...offsetsAfter(polled) };
      return [['poll', polled]];
    },
    async init({ id, timeoutMs }: { readonly id: string; readonly timeoutMs: number }) {
      producer = { id, epoch: (await call({ f: 'init', id, timeoutMs })) as number };
    },
    subscribe: () => call({ f: 'subscribe', producer: producer as Producer }),
    // A transaction begins with its first send.
    begin: () => undefined,
    commit: (offsets: Offsets) => call({ f: 'commit', producer: producer as Producer, offsets }),
    abort: () => call({ f: 'abort', producer: producer as Producer }),
    close: () => void socket.destroy(),
  };
}

export const system = defineSystem({
  name: 'broker',
  workloads: ['kafka-txn', 'kafka'],
  sizes: [1],
  port,
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/server.ts`],
    env: { PORT: String(port), BUG: choiceOf(settings, 'bug', ['none', ...Object.keys(bugs)]) },
  }),
  client,
});
