/** Walks all public option types and callbacks: Clew refuses or warns of each misspelt field and each wrong kind of value. */

import { describe, expect, it } from 'vitest';
import { checkInput, checkResult } from '../../src/core/inputs/check.ts';
import { rules } from '../../src/core/inputs/rules.ts';
import { alternativesOf, isRequired, type Alternative, type Schema } from '../../src/core/inputs/schema.ts';
import { objects, signatures, type TypeName } from '../../src/core/inputs/schemas.ts';
import * as check from '../../src/public/check.ts';
import * as concurrency from '../../src/public/concurrency.ts';
import * as fault from '../../src/public/fault.ts';
import * as index from '../../src/public/index.ts';
import * as scenario from '../../src/public/scenario.ts';
import * as system from '../../src/public/system.ts';
import * as matchers from '../../src/public/vitest.ts';
import * as workload from '../../src/public/workload.ts';
import { remarksOf } from './remarks.ts';

const primitives = {
  any: 1,
  null: null,
  undefined,
  string: 'text',
  number: 1,
  bigint: 1n,
  boolean: false,
  regexp: /(?<term>.)/,
  map: new Map(),
  json: 1,
  object: {},
  function: () => undefined,
  class: Object,
};

function valueOf(schema: Schema): unknown {
  const one = alternativesOf(schema).find((each) => each !== 'undefined' && each !== 'null') ?? 'undefined';
  if (typeof one === 'string') return primitives[one];
  if ('oneOf' in one) return one.oneOf[0];
  if ('list' in one) return [valueOf(one.list)];
  if ('record' in one) return { a: valueOf(one.record) };
  return 'returns' in one ? () => valueOf(one.returns) : smallest(one.type as TypeName);
}

const smallest = (type: TypeName): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(objects[type])
      .filter(([, schema]) => isRequired(schema) || type === 'InvariantWatch')
      .map(([name, schema]) => [name, valueOf(schema)]),
  );

const kindOf = (one: Alternative): string => (typeof one === 'string' ? one : (Object.keys(one)[0] ?? ''));

/** Each value with the kinds of schema that may take it. */
const values: readonly (readonly [value: unknown, kinds: string])[] = [
  ['a sentence', 'string json'],
  [7, 'number json'],
  [NaN, 'json'],
  [true, 'boolean json'],
  [[], 'list json object'],
  [{}, 'type record json object'],
  [new Map([[1, 2]]), 'map object'],
  [new Set([1]), 'object'],
  [new Error('no'), 'object'],
  [() => 1, 'function returns class'],
  [Promise.resolve(new Set()), ''],
];

const wrongValues = (schema: Schema): readonly unknown[] =>
  values
    .filter(([, kinds]) => !alternativesOf(schema).some((one) => `any ${kinds}`.split(' ').includes(kindOf(one))))
    .map(([value]) => value);

const misspelt = (name: string): string => `${name}${name.at(-1) ?? ''}`;
const options = { subject: 'the input' };

it.each(Object.keys(objects) as TypeName[])('%s names each wrong field and each wrong result', async (type) => {
  const given = (more: object) =>
    checkInput<Record<string, unknown>>(type, { ...smallest(type), ...more }, { ...options });
  for (const [name, schema] of Object.entries(objects[type])) {
    expect(await remarksOf(() => given({ [name]: valueOf(schema) }))).toBe('');
    const typo = { [name]: undefined, [misspelt(name)]: valueOf(schema) };
    expect(await remarksOf(() => given(typo))).toContain(`"${misspelt(name)}"; did you mean`);
    for (const value of wrongValues(schema))
      expect(await remarksOf(() => given({ [name]: value })), `${name}: ${String(value)}`).toContain(`"${name}" is`);

    const callback = alternativesOf(schema).find((one) => typeof one === 'object' && 'returns' in one);
    // test/runner/resolve/definition.test.ts has the results of a server's client.
    if (callback === undefined || type === 'ServerClient') continue;
    const { returns, awaited = false } = callback;
    const unwrapped = rules[type]?.unwrapped ?? [];
    const returning = (value: unknown) => () =>
      unwrapped === 'all' || unwrapped.includes(name)
        ? checkResult(type, name, value, options)
        : (given({ [name]: () => value })[name] as () => unknown)();
    expect(await remarksOf(returning(valueOf(returns)))).toBe('');
    for (const value of [...wrongValues(returns), ...(isRequired(returns) ? [undefined, null] : [])])
      expect(await remarksOf(returning(value)), `${name}: ${String(value)}`).toContain(`"${name}" returned`);
    const asynchronous = async () => Promise.resolve(valueOf(returns));
    expect(await remarksOf(() => given({ [name]: asynchronous }))).toMatch(awaited ? /^$/ : 'is async');
  }
});

describe.each(Object.entries({ index, check, system, matchers, concurrency, scenario, fault, workload }))(
  'in %s',
  (_, entry) => {
    it.each(Object.entries(signatures).filter(([name]) => name in entry))(
      '%s checks its arguments',
      async (name, { parameters }) => {
        const exported = Reflect.get(entry, name) as (...args: unknown[]) => unknown;
        const known: Record<string, unknown> = {
          model: name === 'toBeConsistent' ? 'causal' : index.models.register,
          operations: [],
          events: [],
        };
        const args = parameters.map(([parameter, schema]) => known[parameter] ?? valueOf(schema));
        const checked = [...parameters.entries()].filter(([, [, schema]]) => schema !== 'any');
        expect(checked).not.toEqual([]);
        for (const [i, [parameter]] of checked) {
          const remarks = await remarksOf(() => exported.apply({}, args.with(i, Promise.resolve())));
          expect(remarks).toContain(`is wrong: "${parameter}" is a promise`);
        }
      },
    );
  },
);

it(
  'the schemas are those of the current types: "npm run inputs" writes them',
  { tags: ['long'], timeout: 180_000 },
  async () => {
    const { deriveSchemas } = await import('../../packaging/inputs/derive.ts');
    expect({ objects, signatures }).toEqual(deriveSchemas());
  },
);

it('each rule is about a field of its type', () => {
  for (const [type, { strict, lenient, predicates, mayLack, unwrapped, limits = {} }] of Object.entries(rules)) {
    const names = [strict, lenient, predicates, mayLack, unwrapped, Object.keys(limits)].filter(Array.isArray).flat();
    expect(Object.keys(objects[type as TypeName]), type).toEqual(expect.arrayContaining(names));
  }
});
