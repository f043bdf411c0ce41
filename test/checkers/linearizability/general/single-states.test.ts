/** The search follows the single states of a nondeterministic model. `random-models.test.ts` compares it with brute force. */

import { expect, test } from 'vitest';
import { search } from '../../../../checkers/linearizability/general/search.ts';
import { defaultLimits } from '../../../../checkers/linearizability/general/setting.ts';
import { checkLinearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { complete, impossible, type CompleteModel, type Model } from '../../../../checkers/models/model.ts';
import { nondeterministic, withoutPowerSet } from '../../../../checkers/models/nondeterministic.ts';
import { prepareModel } from '../../../../checkers/models/own-model.ts';
import { dataTypes } from '../../../../bench/own-models/data-types.ts';
import { historyOf } from '../../../../bench/own-models/history.ts';
import { modelOf } from '../../../../bench/own-models/model.ts';
import { columnsOf } from '../../../../src/history/columns-builder.ts';
import { history, type Line } from '../../build.ts';
import { never, partsOf } from './trial.ts';

test('with many clients, it visits far fewer configurations than with sets of states', { tags: ['long'] }, () => {
  const lines = historyOf(dataTypes.leases, { operations: 150, clients: 16, timeouts: 0, isStale: true }, 1);
  const model = complete(prepareModel(modelOf(dataTypes.leases)));
  const [part = expect.unreachable()] = partsOf(model, columnsOf(lines));
  const visitedWith = (its: CompleteModel<unknown>): number => {
    const running = search(its, part, { ...defaultLimits, greedyStepsMax: 0 });
    expect(running.advance(never)).toBe('invalid');
    return running.visited();
  };
  expect(2 * visitedWith(model)).toBeLessThan(visitedWith(withoutPowerSet(model)));
});

const call = (f: string, output: number | null): Line[] => [
  [0, 'invoke', f, null],
  [0, 'ok', f, output],
];
/** Each toss appends a bit. */
const coins = nondeterministic<number>({
  init: 0,
  key: (bits) => bits,
  step: (bits, { f, output }) => (f === 'toss' ? [2 * bits, 2 * bits + 1] : output === bits ? [bits] : []),
});
const tosses = (count: number): Line[] => Array.from({ length: count }, () => call('toss', null)).flat();

test('too many possible states cost the confirmation, and not the verdict', { tags: ['long'] }, () => {
  expect(checkLinearizable(history(...tosses(40), ...call('read', 0)), coins)).toMatchObject({
    valid: true,
    confirmed: false,
  });
});

test('a step of your own that looks at the whole set still gets it', () => {
  const counting: Model<readonly number[]> = {
    ...coins,
    step: (states, operation) =>
      operation.f !== 'count'
        ? coins.step(states, operation)
        : operation.output === states.length
          ? states
          : impossible,
  };
  const model = complete(prepareModel(counting)) as CompleteModel<unknown>;
  const [part = expect.unreachable()] = partsOf(model, columnsOf(history(...tosses(2), ...call('count', 4))));
  expect(search(model, part, { ...defaultLimits, greedyStepsMax: 0 }).advance(never)).toBe('valid');
});
