/**
 * The `sagas` workload: trips that each need a flight, a hotel and a car, from services with limited stock. In the end,
 * each trip must have all of its steps or none.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { random } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import type { Template } from '../generator/index.ts';
import type { Json } from '../../history/operation.ts';
import { untilFinished } from '../final-work.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { mixesOfKeys, readsAndUpdates } from '../mix.ts';
import { passes } from '../promises.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { sagasKind } from './checker.ts';
import { Item, Saga, type Stock } from './client.ts';

const services = ['flights', 'hotels', 'cars'];
const amountMax = 2;

interface Trip {
  readonly saga: string;
  readonly steps: readonly (readonly [service: string, amount: number])[];
}

/** The steps are shuffled, so that each service is sometimes the first to refuse and sometimes the last. */
function trip(seed: number, ordinal: number): Template {
  const draw = random(seed, 'saga', ordinal);
  const steps = draw.shuffle(services).map((service) => [service, 1 + draw.int(amountMax)]);
  return { f: 'saga', value: { saga: `s${ordinal}`, steps } };
}

type Stocks = Readonly<Record<string, Stock>>;

/** Whether each saga that has taken something has done so everywhere. */
function isSettled(stocks: Stocks): boolean {
  const sagas = Object.values(stocks).flatMap(({ taken }) => Object.keys(taken).map((call) => call.split('/')[0]));
  const counts = Map.groupBy(sagas, (saga) => saga);
  return [...counts.values()].every(({ length }) => length === services.length);
}

/** How long running sagas get to finish. */
const timeoutS = 10;
const lookS = 0.25;

/** Looks at each of `keys` until nothing is half done. */
const settled = ({ settlesWithinS = timeoutS }: WorkloadOptions, keys: readonly string[]): Generator =>
  untilFinished<null>(
    {
      first: null,
      timeoutS: settlesWithinS,
      next: () => ({ f: 'read', value: null }),
      after: (state, { type, value }) =>
        type === 'ok' && isSettled(value as unknown as Stocks) ? null : { state, isProgress: false, restS: lookS },
    },
    keys,
  );

/** Runs operations through the typed clients. */
const doing: Doing =
  (client) =>
  async ({ f, key = '', value }) => {
    if (f === 'saga') {
      const { saga: name, steps } = value as unknown as Trip;
      const saga = new Saga(client, name);
      for (const [service, amount] of steps) saga.take(service, key, amount);
      await saga.run();
      return undefined;
    }
    const stocks: Record<string, Stock> = {};
    for (const service of services) stocks[service] = await new Item(client, service, key).stock();
    return stocks as unknown as Json;
  };

const checker = checkerOf('all-or-compensated', sagasKind);

export const sagas: Workload = {
  name: 'sagas',
  description:
    'trips that take from three limited stocks, step by step; in the end all steps are done, or all are compensated',
  mixes: mixesOfKeys,
  generator: (options) =>
    readsAndUpdates(
      {
        name: 'sagas',
        keys: { active: 2, operations: 30, prefix: 'trip' },
        reads: 0.2,
        read: { f: 'read' },
        update: (ordinal) => trip(options.seed, ordinal),
      },
      options,
    ),
  // A step that is retried after its refusal gets the second error.
  refusals: services.flatMap((service) => [`${service}: sold out`, `${service}: refused before`]),
  finalGenerator: settled,
  open: (cluster, node, process) => typedClient(cluster, node, process, doing),
  promise: passes(checker),
  checkers: () => [checker],
};
