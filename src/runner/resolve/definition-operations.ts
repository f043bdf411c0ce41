/** Validates the `operations` of a service definition and its model class. Each error shows what to write. */

import { isModelFree, type AnyOperation, type AnyPromises } from '../../definitions/operations/promises.ts';
import { unknownName } from '../../core/errors.ts';
import { drawArguments, namedIn } from '../../workloads/service/random-calls.ts';

type Refuse = (why: string) => void;

const operationExample = "book: { arguments: [fc.nat()], call: ({ post }, seat) => post('/bookings', { seat }) }";

export const operationExamples = {
  operations: `{ ${operationExample} }`,
  promise: 'class { book(seat) { … } }',
  each: "'show'",
  always: "{ 'never oversold': { left: (left) => left >= 0 } }",
  inTheEnd: "{ 'all were served': (seen) => seen.every(…) }",
  sometimes: "{ 'sold out': (seen) => seen.some(…) }",
  isError: '({ body }) => …',
};

/** Calls `refuse`, which throws, with the first error. */
export function checkOperations(promises: AnyPromises, refuse: Refuse): void {
  const { operations, promise: Class, each, holds } = promises;
  if (Object.keys(operations).length === 0)
    refuse(
      `"operations" has to name the operations that clients can call: write "operations: { ${operationExample} }"`,
    );
  const names = Object.keys(operations);
  const needsClass = (Class as unknown) !== undefined;
  if (!needsClass && promises.races === false && promises.always === undefined)
    refuse('with "races: false", nothing checks the responses: add a "promise" class or "always", or remove it');
  if (isModelFree(promises) && holds === 'own changes')
    refuse(`"holds: 'own changes'" needs a "promise" class; without one, write "holds: 'in the end'"`);
  if (promises.isError !== undefined && !isModelFree(promises))
    refuse(
      '"isError" is a function, and only for a service without a "promise" class: write "isError: ({ body }) => …"',
    );
  const methods = (needsClass ? Class.prototype : {}) as Readonly<Record<string, unknown>>;
  for (const [name, operation] of Object.entries(operations)) {
    checkOperation(name, operation, refuse);
    if (operation.rateLimited !== undefined && !needsClass)
      refuse(`"rateLimited" of "${name}" is true or false, and says whether the "promise" class has the rate limit`);
    if (needsClass && typeof methods[name] !== 'function')
      refuse(`the class of "promise" has no method "${name}", which gives the expected result of that operation`);
    for (const named of drawArguments(operation, 1, 1).flatMap(namedIn)) {
      if (!names.includes(named))
        refuse(`resultOf("${named}") in "${name}": ${unknownName('operation', named, names).message}`);
    }
  }
  if (each !== undefined && !/^[a-z]\w*$/i.test(each))
    refuse(`"each" is ${JSON.stringify(each)}, and has to be one word: write "each: 'show'"`);
  checkStatements(promises, names, refuse);
}

function checkOperation(name: string, operation: AnyOperation, refuse: Refuse): void {
  const { arguments: drawn = [] } = operation;
  const isDrawn = (one: unknown): boolean => typeof (one as { generate?: unknown } | null)?.generate === 'function';
  if (!drawn.every(isDrawn))
    refuse(`"arguments" of "${name}" has to be a list of arbitraries of fast-check, such as [fc.nat(9)]`);
}

function checkStatements(promises: AnyPromises, names: readonly string[], refuse: Refuse): void {
  const { always = {} } = promises;
  for (const [sentence, statements] of Object.entries(always)) {
    const strange = Object.keys(statements).find((name) => !names.includes(name));
    if (strange !== undefined) refuse(`"always", "${sentence}": ${unknownName('operation', strange, names).message}`);
  }
}
