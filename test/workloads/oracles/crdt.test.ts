/**
 * The oracle for replicated data types: one order of the updates has to explain every response. Replicas see updates in
 * causal order. Whether they report them truthfully is up to `strong-eventual`.
 *
 * @module-tag long
 */

import { canonical, equal, fieldsOf, listOf, textOf, type Fields, type Json } from '../../../src/core/json.ts';
import type { Random } from '../../../src/core/random.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { permutations } from '../../checkers/exhaustive.ts';
import { agreesWithOracle, named, subsets, type Call, type Calls } from './compare.ts';

type Saw = (later: Call, earlier: Call) => boolean;

interface DataType {
  update(draw: Random, id: number): readonly [string, Fields];
  /** The state after these updates. Their order decides conflicts, or is that of a text's pieces. */
  state(view: Calls, saw: Saw): Json;
  /** Only for types whose state depends on the order. */
  allows?(order: Calls, saw: Saw): boolean;
  readonly ignoresContext?: true;
}

const field = (call: Call | undefined, name: string): Json => fieldsOf(call?.input)[name] ?? null;
const setOf = (calls: Calls, name: string): Json =>
  [...new Set(calls.map((call) => canonical(field(call, name))))].sort().map((text) => JSON.parse(text) as Json);
const notRemoved = (view: Calls, f: string, name: string, saw: Saw): Calls =>
  named(view, f).filter(
    (add) => !named(view, 'remove').some((one) => equal(field(one, name), field(add, name)) && saw(one, add)),
  );
const isCausal = (order: Calls, saw: Saw): boolean =>
  order.every((one, i) => !order.slice(i).some((later) => saw(one, later)));

function piecesOf(view: Calls, saw: Saw): Calls {
  const deleted = named(view, 'delete').map(
    (one) =>
      piecesOf(
        view.filter((other) => saw(one, other)),
        saw,
      )[Number(field(one, 'at'))],
  );
  return named(view, 'insert').filter((one) => !deleted.includes(one));
}

const counter = (amounts: readonly number[]): DataType => ({
  update: (draw) => ['increment', { by: draw.pick(amounts) }],
  state: (view) => view.reduce((sum, one) => sum + Number(field(one, 'by')), 0),
  ignoresContext: true,
});
const someValue = (draw: Random): Json => draw.pick<Json>(['a', { b: 1 }]);
const addOrRemove: DataType['update'] = (draw) => [draw.pick(['add', 'remove']), { element: someValue(draw) }];
const write: DataType['update'] = (draw, id) => ['write', { value: draw.pick([id, someValue(draw)]) }];

const types: Readonly<Record<string, DataType>> = {
  'g-counter': counter([1, 2]),
  'pn-counter': counter([-1, 1, 2]),
  'g-set': {
    update: (draw) => ['add', { element: someValue(draw) }],
    state: (view) => setOf(view, 'element'),
    ignoresContext: true,
  },
  '2p-set': {
    update: addOrRemove,
    state: (view) =>
      setOf(
        notRemoved(view, 'add', 'element', () => true),
        'element',
      ),
    ignoresContext: true,
  },
  'or-set': { update: addOrRemove, state: (view, saw) => setOf(notRemoved(view, 'add', 'element', saw), 'element') },
  'mv-register': {
    update: write,
    state: (view, saw) =>
      setOf(
        view.filter((one) => !view.some((other) => saw(other, one))),
        'value',
      ),
  },
  'lww-register': { update: write, state: (view) => field(view.at(-1), 'value'), allows: isCausal },
  map: {
    update: (draw, id) => [
      draw.pick(['put', 'put', 'put', 'remove']),
      { field: draw.pick(['a', 'a', 'a', 'b']), value: id },
    ],
    state: (view, saw) =>
      Object.fromEntries(
        notRemoved(view, 'put', 'field', saw).map((put) => [textOf(field(put, 'field')), field(put, 'value')]),
      ),
    allows: isCausal,
  },
  text: {
    update: (draw, id) => [draw.int(4) < id ? 'delete' : 'insert', { at: draw.int(2), text: `t${id}` }],
    state: (view, saw) => piecesOf(view, saw).map((one) => field(one, 'text')),
    allows: (order, saw) =>
      named(order, 'insert').every((insert) => {
        const pieces = piecesOf(
          order.filter((one) => one === insert || saw(insert, one)),
          saw,
        );
        return (pieces[Number(field(insert, 'at'))] ?? pieces.at(-1)) === insert;
      }),
  },
};

const reports = ({ output }: Call, update: Call): boolean =>
  listOf(fieldsOf(output)['seen']).includes(field(update, 'id'));
const updatesOf = (calls: Calls): Calls => calls.filter(({ f }) => f !== 'read');
const responsesOf = (calls: Calls): Calls => calls.filter(({ type }) => type === 'ok');
const visibleOf = (calls: Calls): Calls => updatesOf(calls).filter((one) => calls.some((call) => reports(call, one)));
const unansweredOf = (calls: Calls): Call | undefined => visibleOf(calls).find(({ type }) => type === 'info');

/** Tries every order, and everything that the replica of an update without a response may have seen. */
function explains(type: DataType, calls: Calls, responses: Calls): boolean {
  const [updates, unanswered] = [visibleOf(calls), unansweredOf(calls)];
  const mayPrecede = (one: Call): boolean =>
    unanswered !== undefined &&
    one !== unanswered &&
    !reports(one, unanswered) &&
    calls.every((call) => !reports(call, unanswered) || reports(call, one));
  const seen = updates.filter((one) => responses.some((call) => reports(call, one)));
  return subsets(updates.filter(mayPrecede)).some((context) => {
    const saw: Saw = (a, b) => (a === unanswered ? context.some((one) => reports(one, b)) : a !== b && reports(a, b));
    return (type.allows === undefined ? [seen] : permutations(seen)).some(
      (order) =>
        type.allows?.(order, saw) !== false &&
        responses.every((call) =>
          equal(
            fieldsOf(call.output)['state'] ?? null,
            type.state(
              order.filter((one) => reports(call, one)),
              saw,
            ),
          ),
        ),
    );
  });
}

function drawResponse(type: DataType, draw: Random, call: Call, all: Calls): Json {
  const others = updatesOf(all).filter((one) => one !== call && one.end < Infinity);
  // Only one update without a response ever becomes visible, which keeps the search small.
  const unanswered = unansweredOf(all) ?? others.find((one) => one.type === 'info');
  const received = others.filter(
    (one) => (one.type === 'ok' || one === unanswered) && draw.int(6) < (call.f === 'read' ? 5 : 3),
  );
  const view = updatesOf(all).filter(
    (one) => one === call || received.some((other) => other === one || reports(other, one)),
  );
  const applied = draw.int(3) === 0 ? draw.pick(subsets(updatesOf(all))) : view;
  const state = type.state(draw.shuffle(applied), (a, b) => a !== b && (a === call || reports(a, b)));
  return { seen: view.map((one) => field(one, 'id')), state: structuredClone(state) };
}

for (const [name, type] of Object.entries(types)) {
  const decidable = (calls: Calls): Calls => {
    const unanswered = unansweredOf(calls);
    return responsesOf(calls).filter((call) => unanswered === undefined || !reports(call, unanswered));
  };
  agreesWithOracle(`crdt with the type ${name}`, {
    checker: dataChecker('crdt'),
    key: () => `${name}:x`,
    call(draw, earlier) {
      const id = updatesOf(earlier).length;
      if (id === 4 || draw.int(6) <= id) return ['read', null];
      const [f, fields] = type.update(draw, id);
      return [f, { id, ...fields }];
    },
    result: (draw, call, all) => drawResponse(type, draw, call, all),
    holds: (calls) => explains(type, calls, responsesOf(calls)),
    limits: {
      ...(type.ignoresContext !== true && {
        'a wrong state after an update without a response': (calls: Calls) => explains(type, calls, decidable(calls)),
      }),
      ...(type.allows === isCausal && {
        'different winners of concurrent writes': (calls: Calls) =>
          decidable(calls).every((one) => explains(type, calls, [one])),
      }),
    },
  });
}
