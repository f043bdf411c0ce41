/**
 * Groups operations into equivalence classes. Operations that look the same to the model have the same effect on every
 * state, so one model step serves the whole class.
 */

import { clientAt, outcomes } from '../../../src/history/columns.ts';
import { isBundled, type CompleteModel, type ModelOperation } from '../../models/model.ts';
import { operationAt, type Part } from '../part.ts';
import { mixed } from './tries.ts';

export interface Classes {
  readonly count: number;
  /** The class of each operation of the part. */
  readonly classOf: Int32Array;
  /** An operation of class `cls`. */
  operation(cls: number): ModelOperation;
  /** Whether the operations of a class only observe (`Model.observes`). */
  readonly observes: Uint8Array;
  /** Whether the model names no observers, so that the search has to notice where an operation changes nothing. */
  readonly infersObservers: boolean;
  /** Whether the model has looked at the process, in which the operations of a class differ. Its results are void then. */
  isTooCoarse(): boolean;
}

/**
 * Operations with the same function, key, input, output and outcome share a class, provided that they have the same
 * process or the model ignores processes. Classes are numbered in order of first appearance. An operation that has or is
 * a predecessor can't swap places with another, so it has its own class.
 */
export function classesOf<State>(model: CompleteModel<State>, part: Part): Classes {
  const { count, row, f, input, output, outcome, columns } = part;
  const classOf = new Int32Array(count);
  /** The index of the first operation of each class. */
  const first: number[] = [];
  const slots = new Int32Array(2 << (32 - Math.clz32(count)));
  const mask = slots.length - 1;
  const isByProcess = model.distinguishesProcesses === true;
  const isAlone = new Uint8Array(count);
  part.predecessor?.forEach((earlier, i) => {
    if (earlier >= 0) isAlone[earlier] = isAlone[i] = 1;
  });
  const isShared = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    if (isAlone[i] === 1) {
      classOf[i] = first.push(i) - 1;
      continue;
    }
    const key = columns.key[row[i] as number] as number;
    const does = f[i] as number;
    const given = input[i] as number;
    const gave = output[i] as number;
    const became = outcome[i] as number;
    const caller = isByProcess ? clientAt(columns, row[i] as number) : 0;
    let slot = mixed(does ^ Math.imul(caller, 0x9e3779b1), key, given, gave, became) & mask;
    let found = -1;
    for (let known = slots[slot] as number; known !== 0; known = slots[slot] as number) {
      const other = first[known - 1] as number;
      if (
        input[other] === given &&
        output[other] === gave &&
        f[other] === does &&
        outcome[other] === became &&
        columns.key[row[other] as number] === key &&
        (!isByProcess || clientAt(columns, row[other] as number) === caller)
      ) {
        found = known - 1;
        isShared[found] = 1;
        break;
      }
      slot = (slot + 1) & mask;
    }
    if (found === -1) {
      found = first.push(i) - 1;
      slots[slot] = found + 1;
    }
    classOf[i] = found;
  }
  // For a bundled model, operations are not cached: a class is rarely requested twice, and there may be a million.
  const build = (cls: number): ModelOperation => operationAt(part, first[cls] as number);
  const { operation, isTooCoarse } = isBundled(model)
    ? { operation: build, isTooCoarse: () => false }
    : watchProcess(build, first.length, (cls) => !isByProcess && isShared[cls] === 1);
  const observes = new Uint8Array(first.length);
  const infersObservers = !model.namesObservers && !isBundled(model);
  if (!infersObservers)
    for (let cls = 0; cls < first.length; cls++) if (model.observes(operation(cls))) observes[cls] = 1;
  return { count: first.length, classOf, operation, observes, infersObservers, isTooCoarse };
}

/** A pure function that has not read `process` would have returned the same for every process. */
function watchProcess(
  build: (cls: number) => ModelOperation,
  count: number,
  isShared: (cls: number) => boolean,
): Pick<Classes, 'operation' | 'isTooCoarse'> {
  const operations = new Array<ModelOperation | undefined>(count).fill(undefined);
  let wasRead = false;
  const onRead = (): void => {
    wasRead = true;
  };
  return {
    operation: (cls) => (operations[cls] ??= isShared(cls) ? new WatchedOperation(build(cls), onRead) : build(cls)),
    isTooCoarse: () => wasRead,
  };
}

class WatchedOperation implements ModelOperation {
  readonly f;
  readonly key;
  readonly input;
  readonly output;
  readonly outcome;
  declare readonly process: number;
  readonly #process: number;
  readonly #onRead: () => void;

  /** An own property, so that spreading copies it. One shared getter keeps all instances in one hidden class. */
  static readonly #descriptor = {
    enumerable: true,
    get(this: WatchedOperation): number {
      this.#onRead();
      return this.#process;
    },
  };

  constructor({ f, key, input, output, outcome, process }: ModelOperation, onRead: () => void) {
    this.f = f;
    this.key = key;
    this.input = input;
    this.output = output;
    this.outcome = outcome;
    this.#process = process;
    this.#onRead = onRead;
    Object.defineProperty(this, 'process', WatchedOperation.#descriptor);
  }
}

/** One operation of each class. */
export function operationsOf({ count, operation }: Classes): readonly ModelOperation[] {
  return Array.from({ length: count }, (_, cls) => operation(cls));
}

/**
 * The operations of unknown outcome that the search has to try. Excluded are observers, and those that the model can do
 * without (`Model.neededAmong`).
 */
export function pendingOf<State>(
  model: CompleteModel<State>,
  { outcome, count, row, columns }: Part,
  classes: Classes,
  areAllNeeded: boolean,
): Int32Array {
  const { classOf, observes } = classes;
  const pending: number[] = [];
  for (let i = 0; i < count; i++) {
    if (outcome[i] === outcomes.info && observes[classOf[i] as number] === 0) pending.push(i);
  }
  if (areAllNeeded || pending.length === 0 || model.neededAmong === undefined) return Int32Array.from(pending);
  const operations = operationsOf(classes);
  const all = Array.from(classOf, (its) => operations[its] as ModelOperation);
  const isNeeded = model.neededAmong(all);
  // The model assumes that a client's calls take effect in the order of their invocations.
  const overlapping = new Set(model.distinguishesProcesses === true ? columns.clients?.values() : []);
  return Int32Array.from(
    pending.filter((i) => overlapping.has(clientAt(columns, row[i] as number)) || isNeeded(all[i] as ModelOperation)),
  );
}
