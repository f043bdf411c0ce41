/**
 * The client that calls a service's own operations. Arguments that refer to earlier responses are resolved at
 * invocation.
 */

import { isRefusal } from '../../definitions/operations/promises.ts';
import type { ResultOf } from '../../definitions/operations/helpers.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { NoAnswer, type Cluster } from '../../cluster/cluster.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { fieldsOf, isObject, type Json } from '../../core/json.ts';
import { connectionsOf } from '../connections.ts';
import type { Client } from '../workload.ts';
import { parseInvocation, parseResponse } from './calls.ts';
import { absent, withAnswers } from './earlier-answers.ts';

interface Answered {
  readonly n: number;
  readonly answer: Json;
}

/** The responses so far, in order, by key and operation. All clients of a run share them. */
type Known = Map<string, Answered[]>;

/** Keyed by the run's clock, which identifies the run. */
const known = new WeakMap<object, Known>();

const nothing = 'there is nothing yet that it could name';

/** `limited`: the operations whose rate limit the class models. `isNumbered`: each request carries its call's number. */
export function callingClient(
  cluster: Cluster,
  home: NodeId,
  limited: ReadonlySet<string>,
  isNumbered = false,
): Client {
  const connections = connectionsOf(cluster);
  const answers = known.getOrInsertComputed(cluster.clock, () => new Map());
  return {
    asked(operation) {
      const { key = '', value } = operation;
      const { args, drawn = args, ...others } = parseInvocation(value);
      const find = (wanted: ResultOf) => latest(answers.get(`${key} ${wanted.$resultOf}`) ?? [], wanted);
      const all = drawn.map((argument) => withAnswers(argument, find));
      const named = all.map((one) => one.drawn as Json);
      if (all.some((one) => one.resolved === absent))
        return { ...operation, value: { ...others, args: named, isOpen: true } };
      const isPlain = all.every((one) => one.resolved === one.drawn);
      const resolved = all.map((one) => one.resolved as Json);
      return { ...operation, value: { ...others, args: resolved, ...(isPlain ? {} : { drawn: named }) } };
    },
    async invoke({ f, key = '', value: argument, node = home }) {
      const value = argument;
      if (isObject(value) && value['isOpen'] === true) return { type: 'fail', value, error: nothing };
      const { n, args, user } = parseInvocation(value);
      const numbers = isNumbered
        ? omitUndefined({ n, cookiesOf: fieldsOf(value)['cookiesOf'] as number[] | undefined })
        : {};
      try {
        const answer = await connections.to(node).request(
          {
            f: 'call',
            key,
            value: { f, args, user, ...(limited.has(f) && { isLimited: true }), ...numbers },
          },
          cluster.clients?.answersWithinMs ?? 5_000,
        );
        if (answer.type !== 'ok')
          return { type: 'fail', value, error: answer.type === 'redirect' ? 'sent elsewhere' : answer.error };
        const response = parseResponse(answer.value ?? null);
        if (!isRefusal(response)) {
          const name = `${key} ${f}`;
          answers.set(name, [...(answers.get(name) ?? []), { n, answer: response.answer }]);
        }
        return { type: 'ok', value: response as Json };
      } catch (thrown) {
        if (!(thrown instanceof NoAnswer)) throw thrown;
        return { type: thrown.sent ? 'info' : 'fail', value, error: thrown.message };
      }
    },
    close: connections.close,
  };
}

/** The response of call `n`. If there is none, or `n` is not set yet, picks another one, favouring recent ones. */
function latest(all: readonly Answered[], { n, pick }: ResultOf): Answered | undefined {
  return all.find((answered) => answered.n === n) ?? all[Math.floor(all.length * (1 - pick ** 2) * 0.9999)];
}
