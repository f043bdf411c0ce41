/**
 * The nemesis injects each fault of a run, and records it as two operations of the history.
 * - `start-<kind>` completes with {id, kind, shape, done, error?}.
 * - `stop-<kind>` completes with {id, kind, shape, evidence: {effect, detail, isMissed?, isRefused?, reachedNoData?, hasOnlyRun?}, error?}.
 * - `heal` completes with {ended, started, silent, lost?, errors}; see `Healed`.
 * All completions are `info`, as in Jepsen. Any error is in `error`. Once the run is ending, it does and records nothing.
 */

import { fieldsOf, listOf } from '../src/core/json.ts';
import { serial } from '../src/core/serial.ts';
import type { Json, NodeId } from '../src/definitions/protocol.ts';
import { baseName, unmeasured } from '../src/history/nemesis-record.ts';
import { INTERRUPTED } from '../src/history/operation.ts';
import type { Release } from './fault.ts';
import { startPlanned, type FaultSetting, type Outcome, type PlannedFault } from './planned-fault.ts';
import type { Trouble } from './target/primitive-faults.ts';
import { begin, type RecordingTarget } from './target/records.ts';

/** A primitive fault, or several of one kind that count as one. */
export interface PrimitiveFault {
  readonly primitives: readonly Trouble[];
  readonly id?: number;
  /** Default: `listed`. */
  readonly shape?: string;
  /** Default: the fields of the primitive faults. */
  readonly done?: Json;
  /** Replaces the plain start of each, for a caller that needs more of it than its end. */
  readonly begin?: (primitive: Trouble) => Promise<Release>;
  /** Replaces the samples, just before the fault ends. */
  readonly evidence?: () => Outcome;
  /** Its end is recorded, and `evidence` is asked, only when its nodes are back. */
  readonly isRecordedUntilOver?: boolean;
}

export interface Injected {
  /** What the fault has done, as in the history. */
  readonly done: Json;
  /** Measures and ends the fault. A second call only waits for the first. Null if the run has ended. */
  readonly end: () => Promise<Outcome | null>;
}

/** How one fault ended. */
export type Ended = {
  readonly id: number;
  readonly kind: string;
  readonly shape: string;
  readonly evidence: Outcome;
  readonly error?: string;
};

/** The result of healing everything. */
export type Healed = {
  /** Faults that were still active. */
  readonly ended: readonly Ended[];
  readonly started: readonly NodeId[];
  readonly silent: readonly NodeId[];
  /** Nodes that permanently refuse to start; absent if there are none. This is not a healing error. */
  readonly lost?: readonly NodeId[];
  readonly errors: readonly string[];
};

export interface NemesisOptions extends FaultSetting {
  readonly target: RecordingTarget;
  /** Records the invocation of an operation, and returns a function that records its completion. */
  readonly record: (f: string, value: Json) => (value: Json, error?: string) => void;
  /** The run is ending. */
  readonly signal: AbortSignal;
}

/** How long healing waits for nodes to respond. */
const healTimeoutMs = 15_000;
const nothingInjected: Injected = { done: null, end: () => Promise.resolve(null) };

export class Nemesis {
  /** A run may surround the start of each planned fault with calls of its own. */
  aroundStart = <Result>(_kind: string, start: () => Promise<Result>): Promise<Result> => start();
  readonly #options: NemesisOptions;
  readonly #queue = serial();
  /** By id, what ends each planned fault that is in force. */
  readonly #active = new Map<number, () => Promise<Ended>>();
  /** Observers tell overlapping faults apart by their ids. Those of a list count from 0 too. */
  readonly #nextId = { planned: 0, primitive: 1_000_000 };
  #lastHit: readonly unknown[] = [];
  #interrupt: (() => void) | null = null;

  constructor(options: NemesisOptions) {
    this.#options = options;
    options.signal.addEventListener('abort', () => this.#interrupt?.(), { once: true });
  }

  /**
   * Resolves when the fault is in force. A planned fault takes time to choose its targets and to measure itself, so its
   * operations wait for those before them. A primitive one is recorded at once, since its moment matters.
   */
  async inject(fault: PlannedFault | PrimitiveFault): Promise<Injected> {
    if (this.#options.signal.aborted) return nothingInjected;
    const { done, end } = await ('plan' in fault ? this.#startPlanned(fault) : this.#startPrimitives(fault));
    let ended: Promise<Outcome | null> | undefined;
    return { done, end: () => (ended ??= this.#options.signal.aborted ? Promise.resolve(null) : end()) };
  }

  /** Records a fault that the cluster brings about by itself. Returns a function that records its end. */
  report(
    kind: string,
    done: Json,
    { id = this.#nextId.primitive++, shape = 'listed' } = {},
  ): (evidence?: Outcome) => void {
    this.#note(`start-${kind}`, { id, kind, shape, done });
    return (evidence = unmeasured) => this.#note(`stop-${kind}`, { id, kind, shape, evidence });
  }

  /** Ends every active fault, starts every node, heals the network and resets the clocks. `afterwards` is part of the operation. */
  heal(afterwards?: () => Promise<void>): Promise<Healed | null> {
    return this.#perform('heal', null, async () => {
      const ended: Ended[] = [];
      // In reverse order, so that no fault is measured under one that started after it.
      for (const stop of [...this.#active.values()].reverse()) ended.push(await stop());
      this.#active.clear();
      const value = { ended, ...(await this.#options.target.clear(healTimeoutMs)) };
      await afterwards?.();
      const silent = value.silent.map((node) => `${node} does not answer ${healTimeoutMs / 1000} s after healing`);
      return { value, errors: [...ended.flatMap(({ error }) => error ?? []), ...value.errors, ...silent] };
    });
  }

  /** The healing of a list, whose next event waits for no node. */
  async healAtOnce(): Promise<void> {
    this.#note('heal', { ended: [], started: [], silent: [], errors: [] });
    await this.#options.target.clear(healTimeoutMs);
  }

  /**
   * Steps overlap, but the nemesis is one process of the history. A step that had to wait begins a microsecond after the one
   * before. At the same instant, a replay would put it before the end of a restart, or of a kill that waits for a message.
   */
  enqueue<Result>(step: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#options.target;
    const queuedMs = clock.now();
    return this.#queue(() => (clock.now() > queuedMs ? clock.sleep(0.001).then(step) : step()));
  }

  async #startPlanned(fault: PlannedFault): Promise<Injected> {
    const { kind, id = this.#nextId.planned++ } = fault;
    let stop: (() => Promise<Ended>) | undefined;
    const begun = await this.#perform(`start-${kind}`, { id }, async () => {
      const started = await this.aroundStart(baseName(kind), () => startPlanned(this.#options, fault, this.#lastHit));
      const { shape, done, error } = started;
      stop = async () => {
        const { evidence, errors, isOver } = await started.stop();
        // Otherwise healing tries again.
        if (isOver) this.#active.delete(id);
        return { id, kind, shape, evidence, ...withError(errors) };
      };
      const errors = error === undefined ? [] : [error];
      if (error === undefined) {
        this.#lastHit = listOf(fieldsOf(done)['nodes']);
        this.#active.set(id, stop);
      }
      return { value: { id, kind, shape, done, ...withError(errors) }, errors };
    });
    if (begun === null || stop === undefined) return nothingInjected;
    const stopping = stop;
    const end = () =>
      this.#perform(`stop-${kind}`, { id }, async () => {
        const value = await stopping();
        return { value, errors: value.error === undefined ? [] : [value.error] };
      });
    return { done: begun.done, end: async () => (await end())?.evidence ?? null };
  }

  async #startPrimitives(fault: PrimitiveFault): Promise<Injected> {
    const { target, sampler, signal } = this.#options;
    const { primitives, done = doneBy(primitives), isRecordedUntilOver = false } = fault;
    const [first] = primitives;
    if (first === undefined) return nothingInjected;
    const recordEnd = this.report(first.kind, done, fault);
    const sampling = fault.evidence === undefined ? sampler?.() : undefined;
    const releases = await Promise.all(
      primitives.map(fault.begin ?? ((one) => begin(one, sampling?.target ?? target))),
    );
    const release = () => Promise.all(releases.map((one) => one()));
    const end = async (): Promise<Outcome | null> => {
      if (isRecordedUntilOver) await release();
      // Without samples, the end is recorded in the turn that asks for it.
      const evidence = fault.evidence?.() ?? (sampling && (await sampling.evidence())) ?? evidenceOf(first, target);
      if (signal.aborted) return null;
      recordEnd(evidence);
      if (!isRecordedUntilOver) await release();
      return evidence;
    };
    return { done, end };
  }

  /** An operation that lasts as long as `work`. Resolves to its value, or to null if the run is ending. */
  #perform<Value extends Json>(
    f: string,
    invoked: Json,
    work: () => Promise<{ readonly value: Value; readonly errors: readonly string[] }>,
  ): Promise<Value | null> {
    const { record, signal } = this.#options;
    return this.enqueue(async () => {
      if (signal.aborted) return null;
      const complete = record(f, invoked);
      this.#interrupt = () => complete(invoked, INTERRUPTED);
      const { value, errors } = await work().finally(() => (this.#interrupt = null));
      if (this.#options.signal.aborted) return null;
      complete(value, withError(errors).error);
      return value;
    });
  }

  /** An operation that takes no time. */
  #note(f: string, value: Json): void {
    this.#options.record(f, value)(value);
  }
}

const withError = (errors: readonly string[]): { readonly error?: string } =>
  errors.length > 0 ? { error: errors.join('; ') } : {};

function doneBy(primitives: readonly Trouble[]): Json {
  const nodes = [...new Set(primitives.flatMap((primitive) => ('node' in primitive ? [primitive.node] : [])))];
  const parts = primitives.map(({ kind: _kind, ...fields }) => fields as Readonly<Record<string, Json>>);
  return parts.length > 1 ? { nodes, parts } : { ...(nodes.length > 0 && { nodes }), ...parts[0] };
}

/** Only damage knows its effect without a measurement. */
function evidenceOf(primitive: Trouble, target: RecordingTarget): Outcome {
  if (primitive.kind !== 'damage') return unmeasured;
  const records: readonly Trouble[] = target.records();
  const { changes = [] } =
    records.filter((one) => one.kind === 'damage').findLast(({ how }) => how.seed === primitive.how.seed) ?? {};
  if (changes.length > 0) return { effect: 'observed', detail: changes.join(', ') };
  return { effect: 'unknown', detail: `${primitive.node} had no file that could be damaged`, reachedNoData: true };
}
