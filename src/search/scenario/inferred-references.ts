/** A script passes the ids and tokens of earlier results as plain values. Another instance of the service gives out others. */

import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { canonical, fieldsOf, isFields, isList, listOf, type Json } from '../../core/json.ts';
import type { TrialCall } from '../../runner/check/races/calls.ts';
import { drawArguments } from '../../workloads/service/random-calls.ts';

/** A value and all its parts, with their paths as `resultOf` takes them. */
function partsOf(value: Json, path: readonly string[] = []): readonly (readonly [path: string, value: Json])[] {
  const inner = isList(value) || isFields(value) ? Object.entries<Json>(value) : [];
  return [[path.join('.'), value], ...inner.flatMap(([name, part]) => partsOf(part, [...path, name]))];
}

/** A shorter text may equal a part of a result by chance. */
const tokenLengthMin = 8;

/** Replaces each argument by a reference, if its operation declares one there, or if the service has made up that text. */
export function withInferredReferences(calls: readonly TrialCall[], { operations }: AnyPromises): readonly TrialCall[] {
  const literals = new Set<Json>();
  return calls.map((call) => {
    const sources = calls.flatMap(({ f, n, end, response }) =>
      end < call.invocation.index && response.kind === 'result'
        ? partsOf(response.value).map(([part, value]) => ({ f, n, part, text: canonical(value) }))
        : [],
    );
    const infer = (value: Json, declared: Json = null): Json => {
      const { $resultOf: f, part } = fieldsOf(declared);
      const equal = sources.filter(({ text }) => text === canonical(value));
      const isToken = typeof value === 'string' && value.length >= tokenLengthMin && !literals.has(value);
      const source = equal.findLast((one) => one.f === f && one.part === part) ?? (isToken ? equal[0] : undefined);
      if (source !== undefined) return { $resultOf: source.f, part: source.part, n: source.n };
      if (isList(value)) return value.map((element, i) => infer(element, listOf(declared)[i]));
      if (isFields(value))
        return Object.fromEntries(
          Object.entries(value).map(([name, field]) => [name, infer(field, fieldsOf(declared)[name])]),
        );
      literals.add(value);
      return value;
    };
    const operation = operations[call.f];
    const declared = operation === undefined ? [] : drawArguments(operation, 1, 1);
    return { ...call, args: call.args.map((value, i) => infer(value, declared[i])) };
  });
}
