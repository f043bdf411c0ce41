/**
 * How fast queues, stacks and priority queues are decided: `clew check` as a whole process, beside any peer, in turns.
 *
 * `npm run bench -- containers [OPERATIONS] [--peer 'fastlin=fastlin -x {history}'] [--rounds 3] [--only text]`
 *
 * The default is 500,000 operations, which are a million events. Clew reads its own lines or a table, and a peer gets the
 * same history in fastlin's format.
 */

import {
  asEvents,
  containerHistory,
  nameOf,
  valueLimit,
  type Container,
  type ContainerCall,
} from './lib/container-histories.ts';
import { benchmark, type BenchRow } from './lib/side-by-side.ts';

const fastlinTags = { 'fifo-queue': 'queue', stack: 'stack', 'priority-queue': 'priorityqueue' } as const;

type Format = (container: Container, calls: readonly ContainerCall[]) => readonly string[];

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
  return [`# ${fastlinTags[container]}`, ...lines];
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
  return (Object.keys(fastlinTags) as Container[]).flatMap((container) => [
    row(container, 'valid', asEvents, false),
    row(container, 'valid, from CSV', asTable, false),
    row(container, 'one violation', asEvents, true),
  ]);
}

/** fastlin prints 1 or 0. */
const verdictIn = (stdout: string): boolean | null => (/^[01] /.test(stdout) ? stdout.startsWith('1') : null);

await benchmark(rowsOf, { time: 'cpuMs', verdictIn });
