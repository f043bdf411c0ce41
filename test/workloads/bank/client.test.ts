import { describe, expect, it } from 'vitest';
import { InDoubt } from '../../../src/workloads/service-client.ts';
import { Transactions, type Scope } from '../../../src/workloads/bank/client.ts';
import { KeyValue } from '../../../systems/machines/key-value.ts';
import { Refused } from '../../../src/definitions/server.ts';
import { localService } from '../local-service.ts';

const writing = (key: string, value: number) => (scope: Scope) => {
  scope.write(key, value);
  return Promise.resolve();
};

function shop(attempts = 3) {
  const service = localService(new KeyValue());
  const [anna, ben] = [1, 2].map(() => new Transactions(service.client(), { attempts })) as [
    Transactions,
    Transactions,
  ];
  const stock = (): Promise<unknown> => ben.run((scope) => scope.read('apples'));
  return { anna, ben, stock };
}

describe('a transaction', () => {
  it('sees its own writes, and others see them together at the end', async () => {
    const { anna, ben } = shop();
    await anna.run(async (scope) => {
      expect(await scope.read('apples')).toBeNull();
      scope.write('apples', 3);
      scope.write('pears', null);
      expect([await scope.read('apples'), await scope.read('pears')]).toEqual([3, null]);
      expect(await ben.run((other) => other.read('apples'))).toBeNull();
    });
    expect(await ben.run((scope) => scope.read('apples'))).toBe(3);
  });

  it('runs again if what it read has changed, and gives up after some attempts', async () => {
    const { anna, ben, stock } = shop();
    let runs = 0;
    const taking = (rivals: number) =>
      anna.run(async (scope) => {
        const apples = Number(await scope.read('apples'));
        if (runs++ < rivals) await ben.run(writing('apples', apples + 10));
        scope.write('apples', apples + 1);
      });
    await taking(2);
    expect([runs, await stock()]).toEqual([3, 21]);
    runs = 0;
    await expect(taking(3)).rejects.toThrow(new Refused('mismatch'));
    expect(await stock()).toBe(51);
  });

  it('writes nothing if the program throws, and throws only if its reads were consistent', async () => {
    const { anna, ben, stock } = shop();
    let runs = 0;
    const buying = anna.run(async (scope) => {
      const apples = Number(await scope.read('apples'));
      scope.write('apples', -1);
      if (runs++ === 0) await ben.run(writing('apples', 5));
      throw new Refused(`there are ${apples}`);
    });
    await expect(buying).rejects.toThrow('there are 5');
    expect(await stock()).toBe(5);
  });

  it('reports an unknown outcome', async () => {
    const lost = () => Promise.resolve({ type: 'info', value: null, error: 'no answer' } as const);
    const transactions = new Transactions({ query: lost, command: lost });
    await expect(transactions.run(writing('x', 1))).rejects.toThrow(InDoubt);
  });
});
