/** How the workload `kafka-txn` calls a user's client, and what it concludes from errors. */

import { expect, it } from 'vitest';
import { NoAnswer, type Cluster } from '../../src/cluster/cluster.ts';
import type { Json } from '../../src/core/json.ts';
import { kafkaTransactions } from '../../src/workloads/kafka/workload.ts';
import type { Request } from '../../src/definitions/protocol.ts';

const results: Readonly<Record<string, Json>> = {
  send: [['send', 'log0', [3, 1]]],
  poll: [['poll', { log1: [[6, 2]] }]],
};
const send = ['send', 'log0', 1];

function mockCluster(failures: Readonly<Record<string, 'timeout' | 'refusal'>> = {}) {
  const calls: (Request & { readonly connection: number })[] = [];
  let connections = 0;
  const connect = () => {
    const connection = connections++;
    const request = (call: Request) => {
      calls.push({ ...call, connection });
      if (failures[call.f] === 'timeout') return Promise.reject(new NoAnswer('timeout', true));
      return Promise.resolve(
        call.f in failures ? { type: 'fail', error: 'refusal' } : { type: 'ok', value: results[call.f] },
      );
    };
    return { request, close: () => undefined };
  };
  const clock = {};
  const open = () => {
    const client = kafkaTransactions.open({ runsServers: true, connect, clock } as unknown as Cluster, 'n1', 0);
    return {
      ...client,
      run: (...value: Json[]) => client.invoke({ type: 'invoke', process: 0, time: 0, f: 'txn', value }),
    };
  };
  return { calls, open };
}

it('a transaction commits the offsets after the messages that it consumed', async () => {
  const { calls, open } = mockCluster();
  expect(await open().run(['consume'], send)).toMatchObject({ type: 'ok' });
  expect(calls.map(({ f }) => f)).toEqual(['init', 'begin', 'subscribe', 'poll', 'send', 'commit']);
  expect(calls.at(-1)?.value).toEqual({ log1: 7 });
});

it.each([
  ['send', 'timeout', 'fail'],
  ['commit', 'refusal', 'fail'],
  ['commit', 'timeout', 'info'],
] as const)('%s with a %s gives the outcome %s, and the producer is replaced', async (method, failure, type) => {
  const { calls, open } = mockCluster({ [method]: failure });
  const client = open();
  expect(await client.run(send)).toMatchObject({ type, error: failure });
  await client.run(send);
  expect(calls.filter(({ f }) => f === 'init').map(({ connection }) => connection)).toEqual([1, 2]);
});

it('a fenced producer tries to commit, and the newer one runs the next transaction', async () => {
  const { calls, open } = mockCluster({ commit: 'timeout' });
  const client = open();
  expect(await client.run(send, ['fence'])).toMatchObject({ type: 'fail', error: 'fenced on purpose' });
  await client.run(['abort']);
  expect(calls.map(({ f, connection }) => `${f} ${connection}`).join(', ')).toBe(
    'init 1, begin 1, send 1, init 2, commit 1, begin 2, abort 2',
  );
});

it('open clients have different transactional ids, and a closed client stops and passes its id on', async () => {
  const { calls, open } = mockCluster();
  const first = open();
  await open().run(['abort']);
  const running = first.run(send);
  first.close();
  expect(await running).toMatchObject({ type: 'fail' });
  await open().run(['abort']);
  expect(calls.filter(({ f }) => f === 'init').map(({ value }) => value)).toMatchObject([
    { id: 'clew-1' },
    { id: 'clew-0' },
    { id: 'clew-0' },
  ]);
  expect(calls.map(({ f }) => f)).not.toContain('send');
});

it('the drain first ends the transaction that another client has left open', async () => {
  const { calls, open } = mockCluster({ send: 'timeout' });
  await open().run(send);
  const consumer = open();
  calls.length = 0;
  const assign = { type: 'invoke', process: 1, time: 0, f: 'assign', key: 'drain', value: [] } as const;
  await consumer.invoke(assign);
  await consumer.invoke(assign);
  expect(calls).toMatchObject([{ f: 'init', value: { id: 'clew-0' } }, { f: 'assign' }, { f: 'assign' }]);
});
