/** Records concurrent calls of a bank, and checks them against a model. docs/guides/porcupine.md explains it. */

import { setImmediate as pause } from 'node:timers/promises';
import { checkOperations, impossible, recorder, type Model } from 'clew/check';
import { expect, test } from 'vitest';

interface Withdrawal {
  readonly account: string;
  readonly amount: bigint;
}

/** The state is the balance of one account. The output says whether the money was paid. */
const model: Model<bigint, Withdrawal, boolean> = {
  init: 100n,
  partition: ({ input }) => input.account,
  step(balance, { input, output, outcome }) {
    const isCovered = input.amount <= balance;
    if (outcome === 'ok' && output !== isCovered) return impossible;
    return isCovered ? balance - input.amount : balance;
  },
};

async function checkBank(withdraw: (input: Withdrawal) => Promise<boolean>) {
  const { record, operations } = recorder<Withdrawal, boolean>();
  const clients = [0, 1, 2].map(async (client) => {
    for (const account of ['ann', 'bob', 'ann', 'bob']) {
      const input = { account, amount: 30n };
      await record({ client, f: 'withdraw', input }, () => withdraw(input));
    }
  });
  await Promise.all(clients);
  return checkOperations(operations(), model);
}

test('withdrawals are linearizable', async () => {
  const result = await checkBank(bank({ isAtomic: true }));
  if (result.valid !== true) await result.writePage('store/withdrawals.html');
  expect(result.valid, result.reason).toBe(true);
});

test('a bank that waits between reading and writing pays too much', async () => {
  const result = await checkBank(bank({ isAtomic: false }));
  expect(result.valid).toBe(false);
});

/** The system under test. */
function bank({ isAtomic }: { readonly isAtomic: boolean }) {
  const balances = new Map<string, bigint>();
  return async ({ account, amount }: Withdrawal): Promise<boolean> => {
    await pause();
    const balance = balances.get(account) ?? 100n;
    if (!isAtomic) await pause();
    if (amount <= balance) balances.set(account, balance - amount);
    return amount <= balance;
  };
}
