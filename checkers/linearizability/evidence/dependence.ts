/**
 * Computes the value dependencies between the operations of a part: a read depends on the writes of the value that it
 * returned. Values and elements get their own numbering here, in which equal ones share a number.
 */

import { placeIn } from '../../../src/core/arrays.ts';
import { outcomes } from '../../../src/history/columns.ts';
import { canonical, equal, listOf } from '../../../src/core/json.ts';
import type { Json } from '../../../src/history/operation.ts';
import { casOf } from '../../models/register.ts';
import { isBundled, type CompleteModel, type TimedOperation } from '../../models/model.ts';
import { inspectionCalls, kvCalls, registerCalls, setCalls } from '../../models/vocabulary.ts';
import { operationAt, type Part } from '../part.ts';
import { wasPresent } from '../../models/set.ts';

/**
 * - `cell`: one value, which every effect replaces.
 * - `elements`: things that are put in, seen and taken out one by one.
 * - `opaque`: any effect may matter to any operation.
 */
export type DependenceKind = 'cell' | 'elements' | 'opaque';

export interface Dependence {
  readonly kind: DependenceKind;
  /** By operation: the values that it observed, according to its completion. */
  readonly shows: readonly (readonly number[])[];
  /** By operation: the values that it leaves if it takes effect. This is also set for a failed compare-and-set. */
  readonly makes: readonly (readonly number[])[];
  /** By operation: all values that it mentions. */
  readonly touches: readonly (readonly number[])[];
  /** By operation: 1 if it may change the state. */
  readonly effects: Uint8Array;
  /** By value: the indices of the operations that produce it, in increasing order. */
  readonly makers: readonly (readonly number[])[];
  /** The number of a value. */
  valueOf(value: Json): number;
  /** The value with a number. */
  valueAt(number: number): Json;
}

interface Values {
  readonly shows?: readonly Json[];
  readonly makes?: readonly Json[];
  readonly touches?: readonly Json[];
}

export function dependence(model: CompleteModel<unknown>, part: Part): Dependence {
  const { kind, valuesOf } = readerOf(model, part);
  const { numberOf, valueAt } = numbering();
  const numbers = (values: readonly Json[] = []): readonly number[] => values.map(numberOf);
  const shows: (readonly number[])[] = [];
  const makes: (readonly number[])[] = [];
  const touches: (readonly number[])[] = [];
  const makers: number[][] = [];
  const effects = new Uint8Array(part.count);
  for (let place = 0; place < part.count; place++) {
    const operation = operationAt(part, place);
    const values = valuesOf(operation);
    const made = numbers(values.makes);
    const shown = numbers(values.shows);
    makes.push(made);
    shows.push(shown);
    touches.push([...made, ...shown, ...numbers(values.touches)]);
    effects[place] = model.observes(operation) || part.outcome[place] === outcomes.mismatch ? 0 : 1;
    for (const value of made) (makers[value] ??= []).push(place);
  }
  return { kind, shows, makes, touches, effects, makers, valueOf: numberOf, valueAt };
}

function readerOf(
  model: CompleteModel<unknown>,
  part: Part,
): { kind: DependenceKind; valuesOf: (operation: TimedOperation) => Values } {
  // Under a user's `step`, the names of operations may mean anything.
  const family = isBundled(model) ? model.family : undefined;
  switch (family) {
    case 'register':
      return { kind: 'cell', valuesOf: (operation) => inCell(registerCalls.known(operation.f), operation) };
    case 'kv': {
      const used = new Set(part.f);
      const appends = part.columns.names.some((name, f) => used.has(f) && kvCalls.of(name) === 'append');
      if (appends) break;
      return { kind: 'cell', valuesOf: (operation) => inCell(kvCalls.known(operation.f), operation) };
    }
    case 'set':
      return { kind: 'elements', valuesOf: inSet };
    case 'append-list':
    case 'fifo-queue':
    case 'unordered-queue':
    case 'stack':
    case 'priority-queue':
      // A size depends on all elements.
      if (part.columns.names.some((name) => (inspectionCalls.of(name) ?? 'peek') !== 'peek')) break;
      return { kind: 'elements', valuesOf: (operation) => inContainer(family === 'append-list', operation) };
    case undefined:
  }
  return { kind: 'opaque', valuesOf: () => ({}) };
}

function inCell(call: string, operation: TimedOperation): Values {
  const { input, output, outcome } = operation;
  if (call === 'read' || call === 'get') return outcome === 'ok' ? { shows: [output] } : {};
  if (call !== 'cas') return { makes: [call === 'delete' ? null : input] };
  const [from, to] = casOf(operation);
  return { shows: outcome === 'fail' ? [] : [from], makes: equal(from, to) ? [] : [to] };
}

function inSet(operation: TimedOperation): Values {
  const { f, input, output, outcome } = operation;
  const shows = wasPresent(operation) === true ? [input] : [];
  switch (setCalls.known(f)) {
    case 'add':
      return shows.length > 0 ? { shows } : { makes: [input] };
    case 'remove':
    case 'contains':
      return shows.length > 0 ? { shows } : { touches: [input] };
    case 'read':
      return outcome === 'ok' ? { shows: listOf(output) } : {};
  }
}

function inContainer(isRead: boolean, { input, output, outcome }: TimedOperation): Values {
  if (input !== null) return { makes: [input] };
  if (outcome !== 'ok' || output === null) return {};
  return { shows: isRead ? listOf(output) : [output] };
}

function numbering(): { numberOf(value: Json): number; valueAt(number: number): Json } {
  const values: Json[] = [];
  const scalars = new Map<Json, number>();
  const texts = new Map<string, number>();
  return {
    numberOf: (value) =>
      typeof value === 'object' && value !== null
        ? placeIn(texts, values, canonical(value), value)
        : placeIn(scalars, values, value, value),
    valueAt: (index) => values[index] as Json,
  };
}
