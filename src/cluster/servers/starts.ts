/**
 * Knows whether each server is down, starting or ready. Every start is reported here, and only this file asks a starting
 * node whether it is ready. The cluster polls by itself, so a replay of the recorded faults makes the same calls as the run.
 * Whether a node has to become ready is for the runner to say: it may be a standby, or wait for a quorum.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import { messageOf } from '../../core/errors.ts';
import type { NodeStarts, ReadinessWait, StartState } from '../node-starts.ts';
import type { ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import type { Parts } from './parts.ts';

/** A node that needs other servers is asked more often, since an exit during its start is no crash. */
const pollMs = { usual: 200, withNeeds: 50 };

export interface StartsOptions {
  readonly site: () => Site<ServerMachines>;
  readonly parts: Parts;
  /** Calls this function of the definition, and rejects with its error. */
  readonly call: (what: 'ready' | 'afterEachStart', node: NodeId) => Promise<unknown>;
  readonly hasNeeds: boolean;
  /** False while a restarted node can't count as ready, whatever it responds. */
  readonly mayBeReady: (node: NodeId) => boolean;
  readonly onReady: (node: NodeId) => void;
}

/** The latest start of a node. */
interface Start {
  readonly sinceMs: number;
  readonly isPolled: boolean;
  lacksEachStartStep: boolean;
  lastError: string | null;
  /** Null until the node is ready. */
  tookMs: number | null;
}

export class Starts implements NodeStarts {
  readonly #options: StartsOptions;
  readonly #latest = new Map<NodeId, Start>();
  readonly #served = new Set<NodeId>();
  readonly #firstTookMs = new Map<NodeId, number>();
  /** The nodes whose disks lack what `afterStart` has done. */
  readonly #wiped = new Set<NodeId>();

  constructor(options: StartsOptions) {
    this.#options = options;
  }

  /** Called for every start, before the node's programs run. */
  began(node: NodeId): void {
    const { site, parts } = this.#options;
    const { runs } = parts.of(this.#machineOf(node));
    const lacksEachStartStep = runs.afterEachStart !== undefined;
    // The start of the cluster waits for its nodes itself.
    const isPolled = this.hasServed(node);
    const start = { sinceMs: site().clock.now(), isPolled, lacksEachStartStep, lastError: null, tookMs: null };
    this.#latest.set(node, start);
    if (isPolled) void this.#poll(node, start);
  }

  /** Called when a node that is down has got an empty disk. */
  wiped(node: NodeId): void {
    this.#wiped.add(node);
  }

  /** Whether the node has been ready since the cluster's start. */
  hasServed(node: NodeId): boolean {
    return this.#served.has(node);
  }

  /** How long the node took to become ready in the cluster's start. */
  firstTookMs(node: NodeId): number {
    return this.#firstTookMs.get(node) ?? 0;
  }

  /** Makes the node's next start a part of the cluster's start again. */
  forget(node: NodeId): void {
    this.#served.delete(node);
    this.#wiped.delete(node);
  }

  stateOf(node: NodeId): StartState {
    const start = this.#latest.get(node);
    if (start === undefined || this.#options.site().look(node).status === 'down') return { is: 'down' };
    const { sinceMs, lastError, tookMs } = start;
    return tookMs === null ? { is: 'starting', sinceMs, lastError } : { is: 'ready', tookMs };
  }

  async isReady(node: NodeId): Promise<boolean> {
    const start = this.#latest.get(node);
    // A second caller would run the steps twice.
    if (start === undefined || (start.isPolled && start.tookMs === null)) return false;
    return this.#ask(node, start);
  }

  untilReady(node: NodeId, wait: ReadinessWait): Promise<boolean> {
    return this.#repeat(node, () => this.isReady(node), wait);
  }

  async #repeat(node: NodeId, isReady: () => Promise<boolean>, wait: ReadinessWait): Promise<boolean> {
    const { pauseMs = pollMs.usual, hasEnded = () => false, onError } = wait;
    while (!hasEnded()) {
      if (await isReady()) return true;
      onError?.(this.#latest.get(node)?.lastError ?? 'no response yet');
      await this.#options.site().clock.sleep(pauseMs);
    }
    return false;
  }

  async #poll(node: NodeId, start: Start): Promise<void> {
    const { site, hasNeeds } = this.#options;
    if (!hasNeeds) await site().clock.sleep(pollMs.usual);
    await this.#repeat(node, () => this.#ask(node, start), {
      pauseMs: hasNeeds ? pollMs.withNeeds : pollMs.usual,
      hasEnded: () => !this.#isCurrent(node, start),
    });
  }

  /** Runs the steps that are left of this start, and calls `ready`. */
  async #ask(node: NodeId, start: Start): Promise<boolean> {
    const { site, call, mayBeReady, onReady } = this.#options;
    const isStarting = start.tookMs === null;
    const mustWait = (): boolean => isStarting && start.isPolled && !(this.#isCurrent(node, start) && mayBeReady(node));
    try {
      if (start.lacksEachStartStep) await this.#runEachStartStep(node, start);
      if (mustWait()) return false;
      await call('ready', node);
      if (mustWait()) return false;
      if (isStarting && this.#wiped.has(node)) await this.#runAfterStart(node, start);
    } catch (thrown) {
      start.lastError = messageOf(thrown);
      return false;
    }
    if (!isStarting || this.#latest.get(node) !== start) return true;
    start.tookMs = site().clock.now() - start.sinceMs;
    if (!start.isPolled) this.#firstTookMs.set(node, start.tookMs);
    this.#served.add(node);
    onReady(node);
    return true;
  }

  async #runEachStartStep(node: NodeId, start: Start): Promise<void> {
    await this.#options.call('afterEachStart', node).catch((thrown: unknown) => {
      throw new Error(`"afterEachStart" failed: ${messageOf(thrown)}`);
    });
    start.lacksEachStartStep = false;
  }

  async #runAfterStart(node: NodeId, start: Start): Promise<void> {
    const { parts } = this.#options;
    const machine = this.#machineOf(node);
    const { server, runs } = parts.of(machine);
    const programs = runs.afterStart?.(server) ?? [];
    await parts.executeAll(machine, programs);
    // Otherwise a power cut would undo the step, which does not run again.
    if (programs.length > 0) await machine.sync();
    if (this.#isCurrent(node, start)) this.#wiped.delete(node);
  }

  #isCurrent(node: NodeId, start: Start): boolean {
    const { look, isOver } = this.#options.site();
    return !isOver() && this.#latest.get(node) === start && look(node).status !== 'down';
  }

  #machineOf(node: NodeId): ServerMachine {
    return this.#options.site().machines.all.find(({ name }) => name === node) as ServerMachine;
  }
}
