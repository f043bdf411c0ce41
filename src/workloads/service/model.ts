/**
 * Wraps a definition's `promise` class as a `Model` for the general checkers, for example to test an object within one
 * process.
 */

import { byKey, type Model, type ModelOperation } from '../../../checkers/models/model.ts';
import { nondeterministic, type States } from '../../../checkers/models/nondeterministic.ts';
import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { parseInvocation, parseResponse } from './calls.ts';
import { callText } from './call-text.ts';
import { isGiven, withId, type GivenIds } from './ids.ts';
import { answerText, describeResponse } from './describe.ts';
import { inModelEnvironment, transitionTable, type Call, type State } from './transitions.ts';
import { objectOf } from './usable.ts';

export interface ModelState {
  readonly state: State;
  readonly ids: GivenIds;
}

/** Its operations have the values that `calls.ts` describes. Throws a UsageError for a class that can't be used. */
export function userModel({
  promise,
  operations,
}: Pick<AnyPromises, 'promise' | 'operations'>): Model<States<ModelState>> {
  const table = transitionTable(objectOf(promise, Object.keys(operations)), false);
  return nondeterministic<ModelState>({
    name: 'promise',
    init: { state: table.init, ids: null },
    partition: byKey,
    key: ({ state, ids }) => `${state.number} ${ids?.hash ?? 0}`,
    step: (from, operation) =>
      inModelEnvironment(table, () =>
        table.of(from.state, callOf(operation)).flatMap(({ state, ids }) => {
          if (state === from.state && ids.length === 0) return [from];
          return ids.some((id) => isGiven(from.ids, id)) ? [] : [{ state, ids: ids.reduce(withId, from.ids) }];
        }),
      ),
    describe: ({ state }) => answerText(state.root.object),
    describeOperation(operation) {
      const { f, args, response } = callOf(operation);
      return `${callText(f, args)}${response === undefined ? '' : ` ${describeResponse(response)}`}`;
    },
  });
}

const callOf = ({ f, input, output, outcome }: ModelOperation): Call => ({
  f,
  args: parseInvocation(input).args,
  response: outcome === 'ok' ? parseResponse(output) : undefined,
});
