/**
 * The `barrier` workload: clients enter barriers and are released together. At the end, each barrier must release a
 * full group.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { family, uniform } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { lift } from '../generator/index.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { passes } from '../promises.ts';
import { aNumber } from '../results.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { barrierKind } from './checker.ts';
import { Barrier } from './client.ts';
import { failoverClient } from '../failover-client.ts';

const choices = family('barriers');

const sizeFor = ({ concurrency }: WorkloadOptions): number => Math.min(3, concurrency);

/** Few enough barriers that the clients can't deadlock by all waiting at different ones. */
const barriersFor = (options: WorkloadOptions): number =>
  Math.min(options.mix?.activeKeys ?? 2, Math.floor(options.concurrency / sizeFor(options)));

/** The maximum number of attempts to pass a barrier in the final phase. */
const roundsMax = 8;
/** By this time after a client gave up, its session has expired, even on a slow clock. */
const forgottenMs = 3500;

interface Round {
  readonly number: number;
  readonly isRested: boolean;
  /** How many clients have yet to enter (`missing`), and how many have yet to return (`under`). */
  readonly missing: number;
  readonly under: number;
  readonly haveAllLeft: boolean;
}

/** The final phase: `size` clients enter each barrier together, and retry until all of them are released. */
function passedInTheEnd(keys: readonly string[], size: number, round: Round): Generator {
  const [key] = keys;
  const { number, isRested, missing, under } = round;
  const self: Generator = {
    next({ free, threads, processOf, time }) {
      const [thread] = free;
      if (key === undefined) return { kind: 'done' };
      const isReady = missing < size || free.length === threads.length;
      if (thread === undefined || missing === 0 || !isReady) return { kind: 'pending', rest: self };
      const at = { process: processOf(thread), time };
      return isRested
        ? {
            kind: 'operation',
            operation: { type: 'invoke', ...at, f: 'enter', key, value: size },
            rest: passedInTheEnd(keys, size, { ...round, missing: missing - 1 }),
          }
        : {
            kind: 'operation',
            operation: { type: 'sleep', ...at, f: 'sleep', value: forgottenMs / 1000 },
            rest: passedInTheEnd(keys, size, { ...round, isRested: true }),
          };
    },
    update(_context, { type }) {
      if (type === 'invoke') return self;
      const haveAllLeft = round.haveAllLeft && type === 'ok';
      if (under > 1) return passedInTheEnd(keys, size, { ...round, under: under - 1, haveAllLeft });
      return haveAllLeft || number === roundsMax
        ? passedInTheEnd(keys.slice(1), size, { ...firstRound(size), isRested: haveAllLeft })
        : passedInTheEnd(keys, size, { ...firstRound(size), number: number + 1 });
    },
  };
  return self;
}

const firstRound = (size: number): Round => ({
  number: 1,
  isRested: false,
  missing: size,
  under: size,
  haveAllLeft: true,
});

const doing: Doing =
  (client) =>
  ({ key = '', value }) =>
    new Barrier(client, key, Number(value)).enter();

export const barrier: Workload = {
  name: 'barrier',
  description: 'clients that wait for each other at barriers, and leave together',
  operatesOn: 'other',
  needs: ['enter'],
  mixes: ['activeKeys'],
  generator(options) {
    const [value, barriers] = [sizeFor(options), barriersFor(options)];
    return lift((_context, ordinal) => {
      const key = `gate${Math.floor(uniform(choices(options.seed), ordinal) * barriers)}`;
      return { f: 'enter', key, value };
    });
  },
  finalGenerator(options, keys) {
    const size = sizeFor(options);
    return passedInTheEnd(keys, size, firstRound(size));
  },
  // The clients of a primary alone may be too few to fill a barrier.
  open: (cluster, home, process) =>
    failoverClient(cluster, home, (node) =>
      typedClient(cluster, node, process, doing, { enter: aNumber('the generation') }),
    ),
  promise: passes(checkerOf('barrier', barrierKind)),
  checkers: () => [checkerOf('barrier', barrierKind, { forgottenMs })],
};
