/**
 * How fast queues, stacks and priority queues are decided: `clew check` as a whole process, beside any peer, in turns.
 *
 * `npm run bench -- containers [OPERATIONS] [--peer 'fastlin=fastlin -x {history}'] [--rounds 3] [--only text]`
 *
 * The default is 500,000 operations, which are a million events. Clew reads its own lines or a table, and a peer gets the
 * same history in fastlin's format.
 */

import { containerHistory, valueLimit, type Container, type ContainerCall } from './lib/container-histories.ts';
import { benchmark, type BenchRow } from './lib/side-by-side.ts';

/** Clew and fastlin both know these names of the operations. */
const containers = {
  'fifo-queue': { tag: 'queue', insert: 'enq', remove: 'deq' },
  stack: { tag: 'stack', insert: 'push', remove: 'pop' },
  'priority-queue': { tag: 'priorityqueue', insert: 'insert', remove: 'poll' },
} as const;

type Format = (container: Container, calls: readonly ContainerCall[]) => readonly string[];

const nameOf = (container: Container, { inserts }: ContainerCall): string =>
  containers[container][inserts ? 'insert' : 'remove'];

const asEvents: Format = (container, calls) =>
  calls
    .flatMap((call) => {
      const { client: process, inserts, value, start, end } = call;
      const f = nameOf(container, call);
      return [
        { process, type: 'invoke', f, value: inserts ? value : null, time: start },
        { process, type: 'ok', f, value, time: end },
      ];
    })
    .sort((a, b) => a.time - b.time)
    .map((event, index) => JSON.stringify({ index, ...event }));

const asTable: Format = (container, calls) => [
  'client,op,value,start,end',
  ...calls.map((call) => [call.client, nameOf(container, call), call.value, call.start, call.end].join()),
];

const forFastlin: Format = (container, calls) => {
  // Its priority queue returns the largest value first, and -1 stands for an empty container.
  const valueOf = ({ value }: ContainerCall): number => {
    if (value === null) return -1;
    return container === 'priority-queue' ? valueLimit - value : value;
  };
  const lines = calls.map((call) => [nameOf(container, call), valueOf(call), call.start, call.end].join(' '));
  return [`# ${containers[container].tag}`, ...lines];
};

function rowsOf([operations = '500000']: readonly string[]): readonly BenchRow[] {
  const row = (container: Container, name: string, format: Format, isReordered: boolean): BenchRow => {
    const calls = () =>
      containerHistory({ container, operations: Number(operations), clients: 20, seed: 1, isReordered });
    return {
      name: `${container}: ${name}`,
      lines: () => format(container, calls()),
      peerLines: () => forFastlin(container, calls()),
      options: `--model ${container}`,
      valid: !isReordered,
    };
  };
  return (Object.keys(containers) as Container[]).flatMap((container) => [
    row(container, 'valid', asEvents, false),
    row(container, 'valid, from CSV', asTable, false),
    row(container, 'one violation', asEvents, true),
  ]);
}

/** fastlin prints 1 or 0. */
const verdictIn = (stdout: string): boolean | null => (/^[01] /.test(stdout) ? stdout.startsWith('1') : null);

await benchmark(rowsOf, { time: 'cpuMs', verdictIn });
