/** A valid history of a partitioned log, for the benchmark of the data checkers. */

import { random } from '../../src/core/random.ts';
import type { Call } from './data-histories.ts';

const producers = 9;
const activePartitions = 8;
const messagesPerPartition = 1000;

/** In each round, nine clients send a message and one polls them all. As in Jepsen's tests, new partitions replace full ones. */
export function* sendsAndPolls(operations: number): Iterable<readonly Call[]> {
  const rng = random(1);
  const partitions = Array.from({ length: activePartitions }, (_, key) => ({ key, size: 0 }));
  for (let done = 0; done < operations; done += producers + 1) {
    const polled: Record<number, (readonly number[])[]> = {};
    const sends = Array.from({ length: producers }, (): Call => {
      const partition = rng.pick(partitions);
      if (partition.size === messagesPerPartition)
        Object.assign(partition, { key: partition.key + activePartitions, size: 0 });
      const { key, size: offset } = partition;
      const value = ++partition.size;
      (polled[key] ??= []).push([offset, value]);
      return { f: 'send', input: [['send', key, value]], output: [['send', key, [offset, value]]] };
    });
    yield [...sends, { f: 'poll', input: [['poll']], output: [['poll', polled]] }];
  }
}
