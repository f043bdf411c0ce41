/** Validates the `operations` of a service definition and its model class. Each error shows what to write. */

import { holdings, isModelFree, type AnyOperation, type AnyPromises } from '../../../systems/operations/promises.ts';
import { unknownName } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';
import { drawArguments, namedIn } from '../../workloads/service/random-calls.ts';

type Refuse = (why: string) => void;

const operationExample = "book: { arguments: [fc.nat()], call: ({ post }, seat) => post('/bookings', { seat }) }";
const fields = ['arguments', 'call', 'weight', 'mayHappenAgain', 'mayFail', 'atTheEnd', 'mayBeHeld', 'rateLimited'];
/** The field that `fromHar` adds. */
const ownField = 'recorded';

/** Calls `refuse`, which throws, with the first error. */
export function checkOperations(promises: AnyPromises, refuse: Refuse): void {
  const { operations, promise: Class, each, holds } = promises;
  if (!isObject(operations) || Object.keys(operations).length === 0)
    refuse(
      `"operations" has to name the operations that clients can call: write "operations: { ${operationExample} }"`,
    );
  const names = Object.keys(operations);
  const needsClass = (Class as unknown) !== undefined;
  if (!needsClass && promises.races === false && promises.always === undefined)
    refuse('with "races: false", nothing checks the responses: add a "promise" class or "always", or remove it');
  if (isModelFree(promises) && holds === 'own changes')
    refuse(`"holds: 'own changes'" needs a "promise" class; without one, write "holds: 'in the end'"`);
  if (promises.isError !== undefined && (!isModelFree(promises) || typeof (promises.isError as unknown) !== 'function'))
    refuse(
      '"isError" is a function, and only for a service without a "promise" class: write "isError: ({ body }) => …"',
    );
  if (needsClass && typeof Class !== 'function')
    refuse('"promise" has to be a class with a method for each operation: write "promise: class { book(seat) { … } }"');
  const methods = (needsClass ? Class.prototype : {}) as Readonly<Record<string, unknown>>;
  for (const [name, operation] of Object.entries(operations)) {
    checkOperation(name, operation, refuse);
    if (operation.rateLimited !== undefined && (!needsClass || typeof (operation.rateLimited as unknown) !== 'boolean'))
      refuse(`"rateLimited" of "${name}" is true or false, and says whether the "promise" class has the rate limit`);
    if (needsClass && typeof methods[name] !== 'function')
      refuse(`the class of "promise" has no method "${name}", which gives the expected result of that operation`);
    for (const named of drawArguments(operation, 1, 1).flatMap(namedIn)) {
      if (!names.includes(named))
        refuse(`resultOf("${named}") in "${name}": ${unknownName('operation', named, names).message}`);
    }
  }
  if (each !== undefined && (typeof (each as unknown) !== 'string' || !/^[a-z]\w*$/i.test(each)))
    refuse(`"each" is ${JSON.stringify(each)}, and has to be one word: write "each: 'show'"`);
  if (holds !== undefined && !holdings.includes(holds))
    refuse(`"holds": ${unknownName('promise', holds, holdings).message}`);
  checkStatements(promises, names, refuse);
}

function checkOperation(name: string, operation: AnyOperation, refuse: Refuse): void {
  if (!isObject(operation) || typeof operation.call !== 'function')
    refuse(`the operation "${name}" needs "call": write "${operationExample}"`);
  const strange = Object.keys(operation).find((field) => !fields.includes(field) && field !== ownField);
  if (strange !== undefined) refuse(`the operation "${name}": ${unknownName('field', strange, fields).message}`);
  const { arguments: drawn = [], weight = 1 } = operation;
  const isDrawn = (one: unknown): boolean => typeof (one as { generate?: unknown } | null)?.generate === 'function';
  if (!Array.isArray(drawn) || !drawn.every(isDrawn))
    refuse(`"arguments" of "${name}" has to be a list of arbitraries of fast-check, such as [fc.nat(9)]`);
  if (!(typeof weight === 'number' && weight > 0)) refuse(`"weight" of "${name}" has to be a number above 0`);
}

function checkStatements(promises: AnyPromises, names: readonly string[], refuse: Refuse): void {
  const { always = {}, inTheEnd = {}, sometimes = {} } = promises;
  for (const [sentence, statements] of Object.entries(always)) {
    if (!isObject(statements))
      refuse(
        `"always": write for each operation what holds for its result, as in "'${sentence}': { left: (left) => left >= 0 }"`,
      );
    const strange = Object.keys(statements).find((name) => !names.includes(name));
    if (strange !== undefined) refuse(`"always", "${sentence}": ${unknownName('operation', strange, names).message}`);
  }
  for (const [field, statements] of Object.entries({ inTheEnd, sometimes })) {
    const wrong = Object.entries(statements as Readonly<Record<string, unknown>>).find(
      ([, holds]) => typeof holds !== 'function',
    );
    if (wrong !== undefined) refuse(`"${field}", "${wrong[0]}" has to be a function: write "(seen) => seen.some(…)"`);
  }
}
