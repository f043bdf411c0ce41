/** A generator whose continuation depends on the responses to its operations. */

import { canonical } from '../core/json.ts';
import type { Operation } from '../history/operation.ts';
import type { Generator } from './generator/generator.ts';
import { lift, phases } from './generator/index.ts';

/** The last successful response for each node and key, in canonical form. */
export type Responses = ReadonlyMap<string, string>;

/** A linked list, newest first: generators are immutable, and copying a map for each response takes quadratic time. */
type Completions = { readonly last: Operation; readonly earlier: Completions } | null;

/** Runs `first`, waits until its operations have completed, and then runs what `then` returns. That also gets the unsuccessful completions. */
export function withResponses(
  first: Generator,
  then: (responses: Responses, failures: readonly Operation[]) => Generator,
): Generator {
  const collecting = (inner: Generator, completions: Completions): Generator => ({
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return then(...outcomesOf(completions)).next(context);
      return { ...step, rest: collecting(step.rest ?? lift([]), completions) };
    },
    update: (context, event) =>
      collecting(
        inner.update(context, event),
        event.type === 'invoke' ? completions : { last: event, earlier: completions },
      ),
  });
  return collecting(phases(first, []), null);
}

function outcomesOf(completions: Completions): readonly [Responses, readonly Operation[]] {
  const failures: Operation[] = [];
  const responses = new Map<string, string>();
  for (let rest = completions; rest !== null; rest = rest.earlier) {
    const { type, node = null, key = null, value } = rest.last;
    const read = canonical([node, key]);
    if (type !== 'ok') failures.push(rest.last);
    else if (!responses.has(read)) responses.set(read, canonical(value));
  }
  return [responses, failures];
}
