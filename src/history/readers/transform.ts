/**
 * `--transform`: passes each invocation and completion through the user's function, after it was parsed from any format
 * and before it is added to the history.
 */

import { messageOf, UsageError } from '../../core/errors.ts';
import { equal, isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { columnsBuilder } from '../columns-builder.ts';
import { ABSENT } from '../columns.ts';
import type { Json, OperationType } from '../operation.ts';
import { runBuilder } from '../run-columns.ts';
import type { Left } from './field-reader.ts';
import { Fields } from './fields.ts';
import { INFO, INVOKE, types } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { operationOf, type OperationLine } from './operation-line.ts';
import { abbreviated } from './operation-names.ts';
import { SyntaxProblem, type SequenceProblem } from './problem.ts';
import { NEMESIS, Processes } from './processes.ts';

/** The invocation or the completion of a client's call, as Clew has read it from a file. */
export interface ParsedOperation {
  /** The client's number or name. The function may also return it as `client`. */
  readonly process?: number | string | undefined;
  readonly type: OperationType;
  readonly f?: string | undefined;
  readonly key?: string | number | undefined;
  /** The argument in an invocation, and the result in a completion. */
  readonly value: unknown;
  /** In the file's unit, or in ns for dates and for fields with a unit. Very large times count from a later origin. */
  readonly time?: number | undefined;
  readonly error?: string | undefined;
  readonly node?: string | undefined;
  /** The fields that Clew does not know. A completion also has those of its invocation. */
  readonly [field: string]: unknown;
}

/** Changes an operation of a history, or returns null to leave out the whole call. `line` counts from 1. */
export type TransformOperation = (
  operation: ParsedOperation,
  place: { readonly file: string; readonly line: number },
) => ParsedOperation | null;

const knownNames = ['process', 'client', 'type', 'f', 'key', 'value', 'time', 'error', 'node'];

type Event = Parameters<HistoryBuilder['client']>;

/** A call that has not ended yet. */
interface OpenCall {
  readonly f: string | undefined;
  readonly unknown: readonly Left[];
  /** What the function made of its invocation; null if the call is left out. */
  readonly added: { readonly process: number; readonly key: number } | null;
}

export function withTransform(inner: HistoryBuilder, transform: TransformOperation, source: string): HistoryBuilder {
  const step = new TransformStep(inner, transform, source);
  return {
    ...inner,
    // What the function replaces must not stay among the names, keys and values of the history.
    builder: step.parsed,
    processes: step.processes,
    run: step.run,
    renamed: new Map(),
    value: (value) => step.parsed.value(abbreviated(value)),
    unread: (type, left) => step.holdBack(type, left),
    openName: (process) => step.openName(process),
    client: (...event) => step.take(event),
    leaveOut: () => step.leaveOut(),
    endFile() {
      step.passOnUnread();
      inner.endFile();
    },
  };
}

class TransformStep {
  readonly parsed = columnsBuilder();
  readonly processes = new Processes();
  readonly run = runBuilder();

  readonly #inner: HistoryBuilder;
  readonly #transform: TransformOperation;
  readonly #source: string;
  readonly #open = new Map<number, OpenCall>();
  /** The unknown fields of the next operation. */
  #held: { readonly type: number; readonly left: readonly Left[]; readonly line: number } | null = null;
  #hasAddedLast = false;

  constructor(inner: HistoryBuilder, transform: TransformOperation, source: string) {
    this.#inner = inner;
    this.#transform = transform;
    this.#source = source;
  }

  holdBack(type: number, left: readonly Left[]): void {
    this.passOnUnread();
    this.#held = { type, left, line: this.#inner.order.line };
  }

  /** Reports fields that belong to no operation, so that the function never sees them. */
  passOnUnread(): void {
    if (this.#held === null) return;
    const { order } = this.#inner;
    const { line } = order;
    order.line = this.#held.line;
    this.#inner.unread(this.#held.type, this.#held.left);
    order.line = line;
    this.#held = null;
  }

  openName(process: number): string | undefined {
    const call = this.#open.get(process);
    return call && (call.f ?? '');
  }

  leaveOut(): void {
    if (this.#hasAddedLast) this.#inner.leaveOut();
  }

  take(event: Event): SequenceProblem | null {
    const [process, type, , , , time, index] = event;
    const call = type === INVOKE ? undefined : this.#open.get(process);
    this.#open.delete(process);
    if (this.#held?.line !== this.#inner.order.line) this.passOnUnread();
    const { type: unknownType = type, left = [] } = this.#held ?? {};
    this.#held = null;
    this.#hasAddedLast = false;
    if (call?.added === null) return null;
    // A record that never returned has no completion to show.
    if (call !== undefined && time === Infinity) return this.#endWithoutResult(call.added, event);

    const given = this.#operationOf(event, call, left);
    const made = this.#call(given);
    if (made === null) return this.#leaveOutCall(event, given, call);
    const operation = this.#checked(made);
    const isInherited = ([name, value]: Left): boolean =>
      !left.some(([own]) => own === name) &&
      call?.unknown.some(([other, before]) => other === name && equal(before, value)) === true;
    // A field of the record that has the name of a known one was never shown to the function.
    const hidden = left.filter(([name]) => knownNames.includes(name));
    const unknown = Object.entries(made).filter(([name, value]) => !knownNames.includes(name) && value !== undefined);
    const unread = [...hidden, ...(unknown as readonly Left[]).filter((field) => !isInherited(field))];
    this.#inner.unread(operation.type === type ? unknownType : operation.type, unread);
    this.#trustChangedValue(given, operation);
    const added = this.#add(operation, made.time ?? time, index);
    if (type === INVOKE) this.#open.set(process, { f: given.f, unknown: left, added });
    return null;
  }

  #operationOf(event: Event, call: OpenCall | undefined, left: readonly Left[]): ParsedOperation {
    const [process, type, f, key, value, time, , error, node = -1] = event;
    const { names, keys, values } = this.parsed;
    const unknown = [...(call?.unknown ?? []), ...left].filter(([name]) => !knownNames.includes(name));
    const optional = omitUndefined({
      process: this.processes.asWritten(process),
      f: names[f] ?? call?.f,
      key: keys[key],
      time: Number.isNaN(time) ? undefined : time,
      error,
      node: this.run.nodes[node],
    });
    // Equal values are one object, which the function may change.
    const held = values[value];
    const copy = typeof held === 'object' && held !== null ? structuredClone(held) : held;
    return { ...Object.fromEntries(unknown), ...optional, type: types[type] as OperationType, value: copy };
  }

  /** The result, with the client and the time of `given` unless it has its own. */
  #call(given: ParsedOperation): ParsedOperation | null {
    const { line } = this.#inner.order;
    let made: unknown;
    try {
      made = this.#transform({ ...given }, { file: this.#source, line });
    } catch (thrown) {
      const message = `${this.#source}:${line}: the function of --transform failed: ${messageOf(thrown)}`;
      throw new UsageError(message, { cause: thrown });
    }
    if (made === null) return null;
    if (!isObject(made) || made instanceof Promise) {
      const found = made instanceof Promise ? 'a promise' : Array.isArray(made) ? 'a list' : typeof made;
      throw this.#wrongResult({ expected: 'an operation as an object, or null to leave it out', found });
    }
    return { ...made, process: made['client'] ?? made['process'] ?? given.process } as ParsedOperation;
  }

  #checked({ process, type, f, key, value = null, time, error, node }: ParsedOperation): OperationLine {
    if (time !== undefined && !Number.isFinite(time))
      throw this.#wrongResult({ expected: 'time to be a number', found: String(time) });
    if (!isJson(value)) throw this.#wrongResult({ expected: 'a value that JSON can hold', found: 'another' });
    try {
      const fields = omitUndefined({ process, type, f, key, value, error, node });
      return operationOf(Fields.ofObject(fields, 0), 0);
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      throw this.#wrongResult({ expected: thrown.expected, found: thrown.found ?? 'something else' });
    }
  }

  /** A reader's doubts about the form of a value are settled once the function has replaced that value. */
  #trustChangedValue({ f = '', type, value }: ParsedOperation, made: OperationLine): void {
    if (equal(value as Json, made.value)) return;
    this.#inner.wholeValues.forget(f, type === 'invoke' ? 'argument' : 'result');
    this.#inner.missing.spreadsCas ||= f === 'cas';
  }

  #add(operation: OperationLine, time: number, index: number): OpenCall['added'] {
    const { client, type, f, error } = operation;
    const { builder, processes, run } = this.#inner;
    if (operation.process === NEMESIS) {
      this.#inner.nemesis(type, null, time, index, operation);
      return null;
    }
    const process = client === undefined ? operation.process : processes.named(client);
    const name = f === null ? -1 : builder.name(f);
    const key = builder.key(operation.key);
    const value = this.#inner.value(operation.value, type);
    const problem = this.#inner.client(
      process,
      type,
      name,
      key,
      value,
      time,
      index,
      error,
      run?.number(operation.node),
    );
    if (problem !== null) throw this.#wrongResult(problem);
    this.#hasAddedLast = true;
    return { process, key };
  }

  #leaveOutCall(event: Event, given: ParsedOperation, call: OpenCall | undefined): SequenceProblem | null {
    this.#inner.leaveOutAs('the function of --transform returned null');
    this.#inner.order.allowGaps();
    if (given.type === 'invoke') this.#open.set(event[0], { f: given.f, unknown: [], added: null });
    const added = call?.added ?? null;
    if (added === null) return null;
    // An ignored operation has no row.
    const isKept = this.#inner.openName(added.process) !== '';
    const problem = this.#endWithoutResult(added, event);
    if (isKept) this.#inner.leaveOut();
    return problem;
  }

  #endWithoutResult({ process, key }: NonNullable<OpenCall['added']>, event: Event): SequenceProblem | null {
    const [, , , , , time, index, error] = event;
    return this.#inner.client(process, INFO, -1, key, ABSENT, time, index, error);
  }

  #wrongResult({ expected, found }: Pick<SequenceProblem, 'expected' | 'found'>): UsageError {
    const place = `${this.#source}:${this.#inner.order.line}`;
    return new UsageError(`${place}: in the result of --transform: expected ${expected}, found ${found}`);
  }
}

/** All maps and sets would count as equal, as would all promises. */
function isJson(value: unknown): value is Json {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object') return ['string', 'boolean', 'bigint'].includes(typeof value);
  if (value === null) return true;
  const isPlain = Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
  return isPlain && Object.values(value).every(isJson);
}
