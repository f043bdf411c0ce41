/**
 * The `bank` and `transfers` workloads: transfers between accounts, and transactions that read all of them. The total
 * must stay the same.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import type { Json } from '../../definitions/protocol.ts';
import { Refused } from '../../definitions/server.ts';
import { resultOf } from '../service-client.ts';
import { RunError } from '../../core/errors.ts';
import { random } from '../../core/random.ts';
import { eachThread, lift } from '../generator/index.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { passes } from '../promises.ts';
import { plainUpdate } from '../declarations.ts';
import { declaredClient } from '../request-client.ts';
import type { Client, Workload } from '../workload.ts';
import { bankKind } from './checker.ts';
import { Transactions } from './client.ts';
import { transactionReads } from '../reads.ts';
import { failoverClient } from '../failover-client.ts';

const accounts = ['a1', 'a2', 'a3', 'a4', 'a5', 'a6', 'a7', 'a8'];
const balance = 10;
const amountMax = 5;
const ownReads = 0.5;

const readAll = { f: 'txn', value: accounts.map((account) => ['r', account, null]) };
const opening = { type: 'invoke', f: 'txn', value: accounts.map((account) => ['w', account, balance]) } as const;
const openingsMax = 20;

type Transfer = { readonly from: string; readonly to: string; readonly amount: number };

const checker = checkerOf('bank', bankKind, { total: accounts.length * balance, accounts });

/**
 * Writes the opening balances. A transaction of unknown outcome is safe to retry, and may even apply late: it does not
 * change the total.
 */
async function open(client: Client, process: number): Promise<void> {
  for (let left = openingsMax; left > 0; left--) {
    const { type } = await client.invoke({ ...opening, process, time: 0 });
    if (type === 'ok') return;
  }
  throw new RunError('the accounts could not be opened');
}

/** A transfer as a client-side transaction: reads both balances and writes new ones. */
async function transfer(transactions: Transactions, { from, to, amount }: Transfer): Promise<void> {
  await transactions.run(async (scope) => {
    const [left, right] = [Number(await scope.read(from)), Number(await scope.read(to))];
    if (left < amount) throw new Refused('not enough');
    scope.write(from, left - amount);
    scope.write(to, right + amount);
  });
}

const transferring: Doing = (client) => {
  const transactions = new Transactions(client);
  return async ({ f, value }) => {
    if (f !== 'transfer') return resultOf(await client.command({ f, value: value as Json }));
    await transfer(transactions, value as unknown as Transfer);
    return undefined;
  };
};

const bankClient = declaredClient({ transfer: plainUpdate });

const banking: Workload = {
  name: 'bank',
  description: 'transfers between accounts and reads of all accounts; money only moves, and no account is overdrawn',
  onRequest: true,
  mixes: ['reads'],
  refusals: ['not enough'],
  updates: ['transfer'],
  contention: {
    keysOf: ({ f, value }) => (f === 'transfer' ? [(value as Transfer).from, (value as Transfer).to] : []),
  },
  generator: ({ seed, mix }) =>
    lift((_context, ordinal) => {
      const draw = random(seed, 'bank', ordinal);
      if (draw.next() < (mix?.reads ?? ownReads)) return readAll;
      const [from = '', to = ''] = draw.shuffle(accounts);
      return { f: 'transfer', value: { from, to, amount: 1 + draw.int(amountMax) } };
    }),
  reads: { ...transactionReads, of: () => readAll },
  finalGenerator: () => eachThread(readAll),
  open(cluster, node, process) {
    const client = bankClient(cluster, node, process);
    async function setup(): Promise<void> {
      if (cluster.runsServers !== true) return open(client, process);
      const anywhere = failoverClient(cluster, node, (at) => bankClient(cluster, at, process));
      return open(anywhere, process).finally(() => anywhere.close());
    }
    return { ...client, setup };
  },
  promise: passes(checker),
  checkers: () => [checker],
};

export const bank: Workload = { ...banking, operatesOn: 'transactions', needs: ['txn', 'transfer'] };

export const transfers: Workload = {
  ...banking,
  name: 'transfers',
  description: 'as bank, but clients read two balances and write new ones in a transaction of their own',
  open(cluster, node, process) {
    const client = typedClient(cluster, node, process, transferring);
    return { ...client, setup: () => open(client, process) };
  },
};
