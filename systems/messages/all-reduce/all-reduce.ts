/**
 * Data-parallel training with ring all-reduce: each worker computes a gradient on its share of the examples, and all
 * workers continue with the sum.
 *
 * Guarantees, under any network, clock and crash faults: after a step all workers have the same parameters, namely
 * those that a single worker would compute from all examples of that step. Parameters that a worker has returned to a
 * client survive a crash.
 *
 * Assumptions: workers crash and restart with what they synced. Messages may be lost, delayed, duplicated and
 * reordered, but not forged. Training waits for the slowest worker, and stalls while one is unreachable.
 *
 * Algorithm: the workers form a ring and sum their gradients without a parameter server (Patarasuk and Yuan, "Bandwidth
 * optimal all-reduce algorithms for clusters of workstations", 2009). The gradient is split into one part for each
 * worker. First each part travels once around the ring and every worker adds its own (reduce-scatter); then the sums
 * travel once around (all-gather). A worker that misses a part requests it from its predecessor. If the predecessor has
 * finished the step, it sends its parameters instead, since they are the same.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  NodeId,
  Protocol,
  Request,
  RequestId,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import { Coverage } from '../../parts/coverage.ts';
import { Durable } from '../../parts/durable.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { dimensions, gradientOf, improved, initial, type Numbers } from './task.ts';

/** A worker's state after a step. */
export type Checkpoint = { readonly step: number; readonly parameters: Numbers };

export type Part = { readonly type: 'part'; readonly step: number; readonly round: number; readonly values: Numbers };
/** Requests a part from the predecessor. */
export type Want = { readonly type: 'want'; readonly step: number; readonly round: number };
export type Finished = { readonly type: 'finished' } & Checkpoint;
export type ReduceMessage = Part | Want | Finished;

export interface ReduceSettings {
  /** The pause between two steps, which models a real worker's computation. */
  readonly stepMs: number;
  /** The timeout after which a part counts as lost. */
  readonly retryMs: number;
}

export const defaultSettings: ReduceSettings = { stepMs: 100, retryMs: 50 };

export class AllReduce implements Protocol<ReduceMessage> {
  protected readonly env: Env<ReduceMessage>;
  protected readonly settings: ReduceSettings;
  protected readonly durable: Durable;
  readonly #ring: readonly NodeId[];
  readonly #rank: number;
  #checkpoint: Checkpoint = { step: 0, parameters: initial };
  /** The last durable checkpoint. Clients see only this one. */
  #durableCheckpoint: Checkpoint = this.#checkpoint;
  /** The parts of the gradient, while a step is being summed. */
  protected parts: Numbers[] | null = null;
  /** The round of the next expected part. */
  protected round = 0;
  readonly #sent = new Map<number, Part>();
  /** Parts that arrived early. */
  #early: Part[] = [];
  readonly #coverage: Coverage;

  constructor(env: Env<ReduceMessage>, settings: ReduceSettings) {
    this.env = env;
    this.#coverage = new Coverage(env);
    this.settings = settings;
    this.durable = new Durable(env.disk);
    this.#ring = [env.self, ...env.peers].sort();
    this.#rank = this.#ring.indexOf(env.self);
  }

  start(recovered: DiskImage): void {
    this.#checkpoint = this.#durableCheckpoint = this.recover(recovered) ?? this.#checkpoint;
    this.env.explain?.(
      'step',
      `resumes after step ${this.#checkpoint.step} with the parameters [${this.#checkpoint.parameters.join(' ')}]`,
    );
    this.env.setTimer('step', this.settings.stepMs);
  }

  protected recover({ values }: DiskImage): Checkpoint | undefined {
    return values.get('checkpoint') as Checkpoint | undefined;
  }

  protected save(checkpoint: Checkpoint): void {
    this.durable.put('checkpoint', checkpoint);
  }

  onSynced(ticket: SyncTicket): void {
    this.durable.synced(ticket);
  }

  onRequest(id: RequestId, { f }: Request): void {
    if (f !== 'read') this.env.reply(id, { type: 'fail', error: `unknown operation ${f}` });
    else this.env.reply(id, { type: 'ok', value: { workers: this.#ring.length, ...this.#durableCheckpoint } });
  }

  onTimer(name: string): void {
    if (name === 'step') this.#begin();
    else if (this.parts !== null) this.onLate();
  }

  onMessage(from: NodeId, message: ReduceMessage): void {
    switch (message.type) {
      case 'part':
        if (this.isNext(message)) this.take(message.values);
        else if (this.#isLater(message)) this.#early.push(message);
        else this.onStale(message);
        break;
      case 'want':
        this.#onWant(from, message);
        break;
      case 'finished':
        if (message.step <= this.#checkpoint.step) break;
        this.env.probe('caught-up');
        this.#finish({ step: message.step, parameters: message.parameters });
    }
  }

  #begin(): void {
    const { step, parameters } = this.#checkpoint;
    const gradient = gradientOf(parameters, step + 1, this.#rank, this.#ring.length);
    this.parts = this.#ring.map((_, part) => gradient.filter((_each, i) => i % this.#ring.length === part));
    this.round = 0;
    this.#sent.clear();
    this.#early = this.#early.filter((part) => part.step > step);
    if (this.#rounds === 0) {
      this.#end(this.parts);
      return;
    }
    this.#send(0);
    this.#takeEarly();
  }

  /** Half of the rounds compute the sums, and half distribute them. */
  get #rounds(): number {
    return 2 * (this.#ring.length - 1);
  }

  protected get isAdding(): boolean {
    return this.round < this.#ring.length - 1;
  }

  /** The index of the part that arrives in a round. The next round forwards it. */
  protected partOf(round: number): number {
    const count = this.#ring.length;
    return (((this.#rank - 1 - round) % count) + count) % count;
  }

  #send(round: number): void {
    const values = this.parts?.[this.partOf(round - 1)] ?? [];
    const part: Part = { type: 'part', step: this.#checkpoint.step + 1, round, values };
    this.#sent.set(round, part);
    const next = this.#ring[(this.#rank + 1) % this.#ring.length];
    if (next !== undefined) this.env.send(next, part);
    this.env.setTimer('retry', this.settings.retryMs);
  }

  protected isNext({ step, round }: Part): boolean {
    return this.parts !== null && step === this.#checkpoint.step + 1 && round === this.round;
  }

  #isLater({ step, round }: Part): boolean {
    const own = this.#checkpoint.step + 1;
    return step > own || (step === own && (this.parts === null || round > this.round));
  }

  /** Handles a part that was already received. */
  protected onStale(_part: Part): void {
    this.#coverage.pass('came-again');
  }

  protected take(values: Numbers): void {
    const { parts } = this;
    if (parts === null) return;
    const part = this.partOf(this.round);
    this.env.explain?.(
      `step ${this.#checkpoint.step + 1}`,
      `${this.isAdding ? 'adds' : 'copies'} [${values.join(' ')}] to part ${part} in round ${this.round} of step ${this.#checkpoint.step + 1}`,
    );
    parts[part] = this.isAdding ? (parts[part] ?? []).map((own, i) => own + (values[i] ?? 0)) : values;
    this.round++;
    if (this.round === this.#rounds) {
      this.#end(parts);
      return;
    }
    this.#send(this.round);
    this.#takeEarly();
  }

  #takeEarly(): void {
    const next = this.#early.find((early) => this.isNext(early));
    if (next === undefined) return;
    this.#early = this.#early.filter((early) => early !== next);
    this.take(next.values);
  }

  #end(parts: readonly Numbers[]): void {
    const gradient = Array.from(
      { length: dimensions },
      (_, i) => parts[i % parts.length]?.[Math.floor(i / parts.length)] ?? 0,
    );
    const { step, parameters } = this.#checkpoint;
    this.#finish({ step: step + 1, parameters: improved(parameters, gradient, this.#ring.length) });
  }

  #finish(checkpoint: Checkpoint): void {
    this.#checkpoint = checkpoint;
    this.parts = null;
    this.save(checkpoint);
    this.whenKept(() => {
      if (this.#checkpoint !== checkpoint) return;
      this.#durableCheckpoint = checkpoint;
      this.env.probe('term', checkpoint.step);
      this.env.setTimer('step', this.settings.stepMs);
    });
  }

  protected whenKept(callback: () => void): void {
    this.durable.whenDurable(callback);
  }

  /** Handles a timeout while waiting for this round's part. */
  protected onLate(): void {
    const before = this.#ring.at(this.#rank - 1);
    this.#coverage.pass('asked-again');
    if (before !== undefined)
      this.env.send(before, { type: 'want', step: this.#checkpoint.step + 1, round: this.round });
    this.env.setTimer('retry', this.settings.retryMs);
  }

  #onWant(from: NodeId, { step, round }: Want): void {
    const part = this.#sent.get(round);
    if (step <= this.#checkpoint.step) this.env.send(from, { type: 'finished', ...this.#checkpoint });
    else if (part?.step === step) this.env.send(from, part);
  }
}

/** Returns a factory for correct workers or for a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<ReduceMessage>, settings: ReduceSettings) => AllReduce,
): CreateProtocol<ReduceMessage> {
  return (env, settings = {}) => new Kind(env, settingsFrom(defaultSettings, settings));
}
