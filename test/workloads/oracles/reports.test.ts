/**
 * Oracles for the checkers of what nodes report about their own work.
 *
 * @module-tag long
 */

import { canonical, equal, fieldsOf, listOf, type Json } from '../../../src/core/json.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { suspicions } from '../../../src/workloads/suspicions/checker.ts';
import { sequentialTraining } from '../../../src/workloads/training/sequential.ts';
import {
  agreesWithOracle,
  hasOrder,
  isPrefix,
  mayHaveReached,
  named,
  precedes,
  someInputs,
  subsets,
  succeeded,
  type Call,
  type Calls,
} from './compare.ts';

const readsByNode = (calls: Calls): readonly Calls[] => [
  ...Map.groupBy(succeeded(calls, 'read'), ({ node }) => node).values(),
];
const delivered = ({ output }: Call): readonly Json[] => listOf(fieldsOf(output)['delivered']);

function isBroadcast(calls: Calls, order: string): boolean {
  const [sends, reads] = [named(calls, 'send'), succeeded(calls, 'read')];
  const causesOf = (send: Call): readonly Json[] => {
    const earlier = order === 'none' ? [] : calls.filter((call) => call.node === send.node && precedes(call, send));
    return [
      ...succeeded(earlier, 'send').map(({ input }) => input),
      ...(order === 'fifo' ? [] : succeeded(earlier, 'read').flatMap(delivered)),
    ];
  };
  const isLegal = (read: Call): boolean =>
    delivered(read).every((message, i) => {
      const before = delivered(read).slice(0, i);
      const send = sends.find((one) => one.input === message && mayHaveReached(one, read));
      return send !== undefined && !before.includes(message) && causesOf(send).every((cause) => before.includes(cause));
    });
  const grows = (own: Calls): boolean =>
    hasOrder<readonly Json[]>(own, [], (log, read) => (isPrefix(log, delivered(read)) ? [delivered(read)] : []));
  const owed = [...succeeded(calls, 'send').map(({ input }) => input), ...reads.flatMap(delivered)];
  const finals = readsByNode(calls)
    .flatMap((own) => own.slice(-1))
    .filter(({ start }) => sends.every(({ end }) => end < start));
  const hasOneOrder = reads.every((a) =>
    reads.every((b) => isPrefix(delivered(a), delivered(b)) || isPrefix(delivered(b), delivered(a))),
  );
  return (
    reads.every(isLegal) &&
    readsByNode(calls).every(grows) &&
    finals.every((read) => owed.every((message) => delivered(read).includes(message))) &&
    (order !== 'total' || hasOneOrder)
  );
}

for (const order of ['none', 'fifo', 'causal', 'total'])
  agreesWithOracle(`deliveries in the order ${order}`, {
    checker: dataChecker('deliveries'),
    call: (draw, { length }) => (draw.int(6) < length ? ['read', null] : ['send', length]),
    result: (draw, { f, input }, all) =>
      f === 'send' ? input : { order, delivered: draw.shuffle(someInputs(draw, all, 'send')) },
    holds: (calls) => isBroadcast(calls, order),
  });

const parametersAfter = sequentialTraining(2);
const reportAt = (step: number, trained = step): Json => ({ workers: 2, step, parameters: parametersAfter(trained) });

agreesWithOracle('training', {
  checker: dataChecker('training'),
  call: () => ['read', null],
  result: (draw) => (draw.int(10) === 0 ? reportAt(1, 2) : reportAt(draw.int(4))),
  holds: (calls) =>
    readsByNode(calls).every((own) =>
      hasOrder(own, 0, (reached, { output }) =>
        [0, 1, 2, 3].filter((step) => step >= reached && equal(output, reportAt(step))),
      ),
    ),
});

const services = ['car', 'room'];

/** The stocks in which, for each service, these sagas have taken `amount`. */
const stocksAfter = (takers: readonly Calls[], amount = 1, total = 9): Json =>
  Object.fromEntries(
    services.map((service, step) => {
      const taken = (takers[step] ?? []).map(
        ({ input }) => [`${fieldsOf(input)['saga'] as string}/${step}`, amount] as const,
      );
      return [service, { left: total - amount * taken.length, taken: Object.fromEntries(taken) }];
    }),
  );

agreesWithOracle('all-or-compensated', {
  checker: dataChecker('all-or-compensated'),
  call: (draw, earlier) =>
    draw.int(2) === 0 || named(earlier, 'saga').length === 2
      ? ['read', null]
      : ['saga', { saga: `s${earlier.length}`, steps: services.map((service) => [service, 1]) }],
  result(draw, { f, input }, all) {
    const takers = services.map(() => named(all, 'saga').filter(() => draw.int(4) > 0));
    return f === 'saga' ? input : stocksAfter(takers, draw.int(10) === 0 ? 2 : 1, draw.int(10) === 0 ? 8 : 9);
  },
  holds(calls) {
    const reads = succeeded(calls, 'read');
    const isPossible = (read: Call, total: number): boolean => {
      const begun = named(calls, 'saga').filter(({ start }) => start < read.end);
      const takers = subsets(begun).filter((some) =>
        begun.every((saga) => !precedes(saga, read) || some.includes(saga) === (saga.type === 'ok')),
      );
      // Until the end, the services may differ.
      return takers.some((cars) =>
        (read === reads.at(-1) ? [cars] : takers).some((rooms) =>
          equal(read.output, stocksAfter([cars, rooms], 1, total)),
        ),
      );
    };
    return [8, 9].some((total) => reads.every((read) => isPossible(read, total)));
  },
});

/** Each node starts with 5 tokens. It sends to the next node of the ring, and then receives from the previous one. */
const ring = [0, 1, 2];
const sentBy = (node: number): number => node + 1;

/** The snapshot in which each node has taken that many of its two steps. */
function snapshotAt(steps: readonly number[], extra: readonly number[] = []) {
  return ring.map((node) => {
    const sender = (node + 2) % 3;
    const taken = steps[node] ?? 0;
    const held = 5 - (taken > 0 ? sentBy(node) : 0) + (taken === 2 ? sentBy(sender) : 0) + (extra[node] ?? 0);
    const moving = { [`n${sender}`]: steps[sender] !== 0 && taken < 2 ? sentBy(sender) : 0 };
    return [`n${node}`, { held, moving, clock: { [`n${node}`]: taken, [`n${sender}`]: Number(taken === 2) } }] as const;
  });
}

/** The global states of all executions. */
const statesFrom = (steps: readonly number[]): readonly (readonly number[])[] => [
  steps,
  ...steps.flatMap((taken, node) =>
    taken === 0 || (taken === 1 && steps[(node + 2) % 3] !== 0) ? statesFrom(steps.with(node, taken + 1)) : [],
  ),
];
const snapshotsWith = (extra: readonly number[]): ReadonlySet<string> =>
  new Set(statesFrom([0, 0, 0]).map((steps) => canonical(Object.fromEntries(snapshotAt(steps, extra)))));
const [reachable, misplaced] = [snapshotsWith([]), snapshotsWith([1, -1])];
const unreachable = (calls: Calls): readonly Json[] =>
  succeeded(calls, 'snapshot').flatMap(({ output }) => (reachable.has(canonical(output)) ? [] : [output]));
const lacksNode = (snapshot: Json): boolean => Object.keys(fieldsOf(snapshot)).length < ring.length;

agreesWithOracle('snapshots', {
  checker: dataChecker('snapshots', { each: 5 }),
  call: () => ['snapshot', null],
  result(draw) {
    const parts = snapshotAt(
      ring.map(() => draw.int(3)),
      [[1], [-1], [1, -1]][draw.int(8)],
    );
    return Object.fromEntries(parts.slice(draw.int(8) === 0 ? 1 : 0));
  },
  holds: (calls) => unreachable(calls).length === 0,
  limits: {
    'a missing node, if the others have as many tokens as at first': (calls) => unreachable(calls).every(lacksNode),
    'tokens in the wrong place': (calls) =>
      unreachable(calls).every((snapshot) => lacksNode(snapshot) || misplaced.has(canonical(snapshot))),
  },
});

const [stepMs, killedMs, restartedMs] = [700, 100, 3600];
const suspects = ({ output }: Call, node: string): boolean => listOf(output).includes(node);
const isComplete = (calls: Calls): boolean =>
  succeeded(calls, 'read').every(
    (read) => read.start * stepMs < killedMs + 1200 || read.end * stepMs > restartedMs || suspects(read, 'n3'),
  );
const settled = (calls: Calls): Calls =>
  succeeded(calls, 'read').filter(({ start }) => start * stepMs >= restartedMs + 1400);
const hasLastingSuspicion = (calls: Calls): boolean =>
  readsByNode(settled(calls)).some(
    (own) => own.length > 1 && ['n3', 'n4'].some((node) => own.every((read) => suspects(read, node))),
  );

for (const hasPause of [false, true])
  agreesWithOracle(`suspicions after a kill${hasPause ? ' and a pause' : ''}`, {
    checker: suspicions(),
    stepMs,
    nemesis: [
      [killedMs, 'start-kill', { id: 0, shape: 'one', done: { nodes: ['n3'] } }],
      [restartedMs, 'stop-kill', { id: 0 }],
      ...(hasPause
        ? ([
            [200, 'start-pause', { id: 1, done: { nodes: ['n4'] } }],
            [300, 'stop-pause', { id: 1 }],
          ] as const)
        : []),
    ],
    call: () => ['read', null],
    result: (draw) => ['n3', 'n4'].filter(() => draw.int(3) > 0),
    holds: (calls) => isComplete(calls) && settled(calls).every(({ output }) => equal(output, [])),
    limits: {
      'a false suspicion that does not last': (calls) => isComplete(calls) && !hasLastingSuspicion(calls),
      ...(hasPause && {
        'an overlooked crash soon after another fault': (calls: Calls) => !hasLastingSuspicion(calls),
      }),
    },
  });
