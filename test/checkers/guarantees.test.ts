// @module-tag long
/** Compares the checkers of lists and replicas with searches for a state that meets their guarantees. */

import { expect, it } from 'vitest';
import { append } from '../../checkers/append.ts';
import { updates } from '../../checkers/data/updates.ts';
import { convergence } from '../../checkers/eventual/convergence.ts';
import { disordered } from '../../checkers/eventual/data-types.ts';
import { strongEventual } from '../../checkers/eventual/strong-eventual.ts';
import { replicaComparison } from '../../checkers/replicas.ts';
import { equal, listOf } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import type { History } from '../../src/history/operation.ts';
import { pairs } from '../../src/history/pairs.ts';
import { dataChecker } from '../../src/workloads/index.ts';
import { subsets } from '../workloads/oracles/compare.ts';
import { did, history } from './build.ts';
import { nodeHistory, read, write, type Done } from './eventual/node-history.ts';
import { expectAgreement, outcomesOf, permutations } from './exhaustive.ts';
import { randomListHistory } from './random-history.ts';

const nodes = ['n1', 'n2'];
const drawType = (prng: Random) => prng.pick(['ok', 'ok', 'ok', 'info', 'fail'] as const);
const some = <Item>(prng: Random, draw: (i: number) => Item): Item[] =>
  Array.from({ length: 1 + prng.int(4) }, (_, i) => draw(i));

/** Each operation has had time to reach all nodes before the next begins. */
const slowHistory = (calls: readonly Done[]): History =>
  nodeHistory(...calls).map((one) => ({ ...one, time: one.index * 60e9 }));

it('append: each read is a prefix of one list, with what was acknowledged before it and nothing that began after it', () => {
  expectAgreement(800, (prng) => {
    const drawn = randomListHistory(prng, {
      operations: 2 + prng.int(5),
      processes: 3,
      values: 6,
      unknown: 0.15,
      lies: 0.3,
    });
    const calls = pairs(drawn).map(({ invocation, completion }) => ({
      ...invocation,
      type: completion?.type ?? 'info',
      end: completion?.type === 'ok' ? completion.index : Infinity,
      result: listOf(completion?.value),
    }));
    const reads = calls.filter(({ f, type }) => f === 'read' && type === 'ok');
    const lists = outcomesOf(calls.filter(({ f }) => f === 'append')).flatMap(permutations);
    const holds = lists.some((list) =>
      reads.every(
        ({ index, end, result }) =>
          result.length <= list.length &&
          list.every((one, i) => (i < result.length ? one.value === result[i] && one.index < end : one.end > index)),
      ),
    );
    return { input: drawn, holds, valid: append().check(drawn).valid };
  });
});

it('a stated limit: append leaves the order of real time to the check of linearizability', () => {
  expect(
    append().check(history(...did(0, 'append', 1), ...did(0, 'append', 2), ...did(0, 'read', null, [2, 1]))).valid,
  ).toBe(true);
});

it('updates of a list: reads show only appends that happened, once each, and some node has each of them in the end', () => {
  expectAgreement(800, (prng) => {
    const appends = some(prng, (input) => ({
      at: prng.pick(nodes),
      f: 'append',
      key: 'x',
      input,
      type: drawType(prng),
    }));
    const readAt = (node: string, count: number): Done => {
      const shown = appends.slice(0, count).filter(({ type }) => prng.next() < (type === 'fail' ? 0.1 : 0.7));
      return read(
        node,
        'x',
        prng.shuffle([...shown.map(({ input }) => input), ...(prng.next() < 0.1 ? [prng.int(5)] : [])]),
      );
    };
    const [early, mayLose] = [prng.int(appends.length), prng.next() < 0.2];
    const finals = nodes.map((node) => readAt(node, appends.length));
    const calls = [...appends.slice(0, early), readAt('n1', early), ...appends.slice(early), ...finals];
    const holds = outcomesOf(appends).some((happened) => {
      const isExplained = ({ f, output }: Done, i: number): boolean =>
        f !== 'read' ||
        subsets(happened.filter((one) => calls.indexOf(one) < i)).some((shown) =>
          equal(
            shown.map(({ input }) => input),
            listOf(output).toSorted((a, b) => Number(a) - Number(b)),
          ),
        );
      const kept = finals.flatMap(({ output }) => listOf(output));
      return (
        calls.every(isExplained) &&
        (mayLose || happened.every(({ type, input }) => type !== 'ok' || kept.includes(input)))
      );
    });
    return { input: calls, holds, valid: updates({ mayLose }).check(slowHistory(calls)).valid };
  });
});

it('updates of a register: reads show only requested values, and some node has one after an acknowledged write', () => {
  expectAgreement(400, (prng) => {
    const types = some(prng, () => drawType(prng));
    // A refusal between the writes of two nodes shows a failover, after which more is demanded (data/standbys.test.ts).
    const writers = types.includes('fail') ? nodes.slice(0, 1) : nodes;
    const writes = types.map((type, i) => write(prng.pick(writers), 'x', i, type));
    const finals = nodes.map((node) => read(node, 'x', prng.pick([null, prng.int(writes.length + 1)])));
    const states = [null, ...writes.map(({ input }) => input)];
    const isLost = writes.some(({ type }) => type === 'ok') && finals.every(({ output }) => output === null);
    const holds = finals.every(({ output }) => states.includes(output)) && !isLost;
    const calls = [...writes, ...finals];
    return { input: calls, holds, valid: updates({ mayLose: false }).check(slowHistory(calls)).valid };
  });
});

it("after a failover, a primary's write is not lost if another node's value may have replaced it", () => {
  const writes = [write('n2', 'x', 0), write('n2', 'x', 1, 'fail'), write('n1', 'x', 2), write('n2', 'x', 3)];
  const validWith = (atFirst: number) =>
    updates({ mayLose: false }).check(slowHistory([...writes, read('n1', 'x', atFirst), read('n2', 'x', 0)])).valid;
  expect([validWith(2), validWith(0)]).toEqual([true, false]);
});

it('a stated limit: updates lets a register end with any requested value, also an older or a refused one', () => {
  for (const type of ['ok', 'fail'] as const) {
    const calls = [write('n1', 'x', 1, type), write('n1', 'x', 2), read('n1', 'x', 1)];
    expect(updates({ mayLose: false }).check(slowHistory(calls)).valid).toBe(true);
  }
});

it('convergence: nodes that have settled return one value for each key', () => {
  expectAgreement(400, (prng) => {
    const keys = ['x', 'y'];
    const early = some(prng, (i) => [
      write(prng.pick(nodes), prng.pick(keys), i, drawType(prng)),
      read(prng.pick(nodes), prng.pick(keys), prng.int(4)),
    ]);
    const finals = keys.flatMap((key) => nodes.map((node) => read(node, key, prng.next() < 0.8 ? 0 : prng.int(4))));
    const calls = [...early.flat(), ...prng.shuffle(finals), ...prng.shuffle(finals)];
    const holds = keys.every((key) =>
      [0, 1, 2, 3].some((value) => finals.every((one) => one.key !== key || one.output === value)),
    );
    return { input: calls, holds, valid: convergence().check(slowHistory(calls)).valid };
  });
});

it('strong-eventual: a state is a function of the updates seen, which have happened and reach every node', () => {
  expectAgreement(800, (prng) => {
    const adds = some(prng, (id) => ({
      at: prng.pick(nodes),
      f: 'add',
      key: 'x',
      input: { id },
      type: drawType(prng),
    }));
    const viewAt = (node: string, count: number) => {
      const seen = adds.flatMap(({ type }, id) =>
        prng.next() < (type === 'fail' || id >= count ? 0.1 : 0.9) ? [id] : [],
      );
      const state = prng.next() < 0.9 ? 0 : 1;
      return { count, seen, state, call: read(node, 'x', { seen: prng.shuffle(seen), state }) };
    };
    const early = viewAt('n1', prng.int(adds.length));
    const finals = nodes.map((node) => viewAt(node, adds.length));
    const views = [early, ...finals];
    const isFunction = views.every((a) => views.every((b) => !equal(a.seen, b.seen) || a.state === b.state));
    const isDelivered = outcomesOf(adds).some(
      (happened) =>
        views.every(({ seen, count }) =>
          seen.every((id) => id < count && happened.some(({ input }) => input.id === id)),
        ) && finals.every(({ seen }) => happened.every(({ type, input }) => type !== 'ok' || seen.includes(input.id))),
    );
    const calls = [
      ...adds.slice(0, early.count),
      early.call,
      ...adds.slice(early.count),
      ...finals.map(({ call }) => call),
    ];
    return { input: calls, holds: isFunction && isDelivered, valid: strongEventual().check(slowHistory(calls)).valid };
  });
});

it('texts: one order of the pieces agrees with every read, also if long pieces differ only in the middle', () => {
  const pieces = [0, 1, 2, 3].map((i) => `${'a'.repeat(50)}${i}${'z'.repeat(50)}`);
  expectAgreement(400, (prng) => {
    const reads = some(prng, () => prng.shuffle(pieces).slice(1 + prng.int(2)));
    const holds = permutations(pieces).some((order) =>
      reads.every((one) =>
        equal(
          one,
          order.filter((piece) => one.includes(piece)),
        ),
      ),
    );
    return { input: reads, holds, valid: disordered(reads) < 0 };
  });
});

it('replicas: each has reached what any had at first, and the data is a function of the position', () => {
  expectAgreement(400, (prng) => {
    const first = some(prng, (i) => ({
      node: `n${i}`,
      group: prng.pick(['a', 'a', 'b']),
      applied: prng.int(2),
      value: 0,
    }));
    const second = first.map((one) => ({ ...one, applied: one.applied + prng.int(2), value: prng.int(2) }));
    const holds = second.every(
      ({ group, applied, value }) =>
        first.every((other) => other.group !== group || other.applied <= applied) &&
        second.every((other) => other.group !== group || other.applied !== applied || other.value === value),
    );
    const compare = replicaComparison();
    compare(first);
    return { input: [first, second], holds, valid: compare(second).length === 0 };
  });
});

it('g2: in some serial order, each insert that happened found its key empty', () => {
  expectAgreement(400, (prng) => {
    const inserts = some(prng, (i) => ({ f: 'insert', input: [prng.int(2), [i, null]], type: drawType(prng) }));
    const holds = outcomesOf(inserts)
      .flatMap(permutations)
      .some((order) => order.every(({ input: [key] }, i) => order.slice(0, i).every(({ input }) => input[0] !== key)));
    return { input: inserts, holds, valid: dataChecker('g2').check(nodeHistory(...inserts)).valid };
  });
});

it('replicas that differ state the key, the elements at issue, and first the node in the minority', () => {
  const replicas = [[1, 2], [1], [1, 2]].map((value, i) => ({ node: `n${i + 1}`, group: 'g', key: 'k', value }));
  expect(replicaComparison()(replicas)[0]?.subject).toEqual({ nodes: ['n2', 'n1', 'n3'], keys: ['k'], values: [2] });
});
