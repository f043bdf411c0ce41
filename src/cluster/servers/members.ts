/**
 * Membership changes for a cluster of servers. The system's `leave` and `join` functions send the request to the
 * cluster. This file stops the node that has left, and starts the joining node with an empty directory. Only one node
 * changes at a time.
 */

import type { Json, NodeId, Response } from '../../definitions/protocol.ts';
import { canChangeMembers, type ServerSystem } from '../../definitions/server.ts';
import { messageOf, RunError } from '../../core/errors.ts';
import type { FaultControl, Membership } from '../faults.ts';
import type { ServerMachine, ServerMachines } from '../machines/platform.ts';
import type { Site } from '../machines/software.ts';
import { CallFailed, type Driver } from './calls.ts';
import type { Parts } from './parts.ts';
import type { Starts } from './starts.ts';
import { quoted } from '../../core/crash-output.ts';

const askEveryMs = 100;
/** How long one request waits for a joining node to become ready. The next request resumes the wait. */
const servesWithinMs = 2_000;

export interface MembersOptions {
  readonly system: ServerSystem;
  /** The system's own nodes, without the servers that it needs. */
  readonly nodes: readonly NodeId[];
  readonly site: () => Site<ServerMachines>;
  readonly driver: () => Driver;
  readonly parts: Parts;
  readonly starts: Starts;
  /** How long `join` and `leave` may take each. */
  readonly answersWithinMs: number;
}

/** Gives a node that is down the disk of a new one. */
export async function wipe(machine: ServerMachine, parts: Parts, starts: Starts): Promise<void> {
  const { server, runs } = parts.of(machine);
  starts.wiped(machine.name);
  await machine.empty?.();
  await machine.write(runs.files?.(server) ?? {});
  await parts.executeAll(machine, runs.prepare?.(server));
  await machine.sync();
}

export class Members {
  readonly #options: MembersOptions;
  readonly #memberships = new Map<NodeId, Membership>();
  /** What `join` has returned. */
  readonly #joined = new Map<NodeId, Json>();
  /** Nodes that faults keep dead, or paused. */
  readonly #held = new Set<NodeId>();
  /** Nodes that run before their `join`, which has not succeeded yet. */
  readonly #unannounced = new Set<NodeId>();
  #hasChanged = false;
  #isChanging = false;
  /** Counts failures, so that each retry goes to another member. */
  #failures = 0;

  constructor(options: MembersOptions) {
    this.#options = options;
  }

  /** What `join` returned for the node; undefined for an original member. */
  joined(node: NodeId): Json | undefined {
    return this.#joined.get(node);
  }

  /** Whether the node runs, but the cluster has not been asked to add it. */
  awaitsJoin(node: NodeId): boolean {
    return this.#unannounced.has(node);
  }

  /** Whether an exit of the node's programs is expected: it has left the cluster, or can't join yet. */
  mayEnd(node: NodeId): boolean {
    return this.#membershipOf(node) !== 'member';
  }

  /** Reports the members again when a node restarts, for the run's report. */
  started(node: NodeId): void {
    if (this.#hasChanged && this.#options.nodes.includes(node)) this.#reportMembers(node);
  }

  /**
   * Wraps the cluster's faults if the system supports membership changes. Nodes that have left stay down, even if a
   * fault starts them.
   */
  faults(control: FaultControl): FaultControl {
    if (!canChangeMembers(this.#options.system)) return control;
    return {
      ...control,
      get capabilities() {
        return control.capabilities;
      },
      kill: async (node) => {
        this.#held.add(node);
        await control.kill(node);
      },
      start: async (node) => {
        this.#held.delete(node);
        if (!this.#hasLeft(node)) await control.start(node);
      },
      pause: async (node) => {
        this.#held.add(node);
        await control.pause(node);
      },
      resume: async (node) => {
        this.#held.delete(node);
        await control.resume(node);
      },
      ask: async (node, { value = null, ...request }) =>
        value === null
          ? this.#present()
          : this.#change(control, value as readonly NodeId[], node, 'keepsRunning' in request),
      gather: (timeoutMs) => this.#gather(control, timeoutMs),
      membershipOf: (node) => this.#membershipOf(node),
      hasLeft: (node) => this.#hasLeft(node),
      areAllMembers: () => this.#nodesIn('member').length === this.#options.nodes.length,
    };
  }

  #hasLeft(node: NodeId): boolean {
    return ['out', 'joining'].includes(this.#membershipOf(node));
  }

  #membershipOf(node: NodeId): Membership {
    return this.#memberships.get(node) ?? 'member';
  }

  #nodesIn(...some: readonly Membership[]): readonly NodeId[] {
    return this.#options.nodes.filter((node) => some.includes(this.#membershipOf(node)));
  }

  #present(): Response {
    return { type: 'ok', value: this.#nodesIn('member', 'leaving') };
  }

  /** Emits the current members as a probe, which the report draws. */
  #reportMembers(node: NodeId): void {
    const members = this.#nodesIn('member', 'leaving', 'starting').join(' ');
    this.#options.site().emit(node, 'probe', 'members', members);
  }

  /** Records a change that the cluster has accepted. */
  #become(node: NodeId, membership: 'out' | 'starting'): void {
    this.#memberships.set(node, membership);
    this.#hasChanged = true;
    for (const each of this.#options.nodes) this.#reportMembers(each);
  }

  /**
   * Makes one change towards the `wanted` members, and responds with the resulting members. `preferred` is the node to
   * send the request to. With `keepsRunning`, a node that leaves is stopped only when it joins again.
   */
  async #change(
    control: FaultControl,
    wanted: readonly NodeId[],
    preferred: NodeId,
    keepsRunning = false,
  ): Promise<Response> {
    if (this.#isChanging) return { type: 'fail', error: 'another membership change is in progress' };
    this.#isChanging = true;
    try {
      const [begun] = this.#nodesIn('leaving', 'joining', 'starting');
      const next = begun ?? this.#nodesIn('out').find((node) => wanted.includes(node));
      const node = next ?? this.#nodesIn('member').find((one) => !wanted.includes(one));
      if (node === undefined) return this.#present();
      if (['member', 'leaving'].includes(this.#membershipOf(node))) {
        await this.#leave(node, preferred);
        if (!keepsRunning) await control.kill(node);
      } else await this.#join(node, control, preferred);
      return this.#present();
    } catch (thrown) {
      const isRefused = thrown instanceof CallFailed && thrown.isRefused;
      return { type: isRefused ? 'fail' : 'info', error: messageOf(thrown) };
    } finally {
      this.#isChanging = false;
    }
  }

  async #leave(node: NodeId, preferred: NodeId): Promise<void> {
    await this.#ask('leave', node, preferred);
    this.#joined.delete(node);
    this.#become(node, 'out');
  }

  async #join(node: NodeId, control: FaultControl, preferred: NodeId): Promise<void> {
    if (this.#held.has(node)) throw new RunError(`another fault keeps ${node} down or paused`);
    const { system, parts, site, starts } = this.#options;
    const startsFirst = system.startsBeforeJoin === true;
    const machine = site().machines.all.find(({ name }) => name === node) as ServerMachine;
    // Wipe the node only once: after it has run, it may have made promises to the others that it must not forget.
    if (this.#membershipOf(node) !== 'starting') {
      await control.kill(node);
      this.#joined.set(node, startsFirst ? true : await this.#ask('join', node, preferred));
      await wipe(machine, parts, starts);
      if (startsFirst) this.#unannounced.add(node);
      this.#become(node, 'starting');
    }
    await control.start(node);
    if (startsFirst) await this.#ask('join', node, preferred);
    this.#unannounced.delete(node);
    await this.#untilServing(node);
    this.#memberships.set(node, 'member');
  }

  /** Calls `join` or `leave`. After a refusal, the node's state is unchanged. */
  async #ask(what: 'join' | 'leave', node: NodeId, preferred: NodeId): Promise<Json> {
    const { site, driver, answersWithinMs } = this.#options;
    const up = this.#nodesIn('member').filter((one) => one !== node && site().look(one).status === 'up');
    const order = up.toSorted((a, b) => Number(b === preferred) - Number(a === preferred));
    const at = order[this.#failures % order.length];
    if (at === undefined) throw new RunError('no other member is running');
    const before = this.#membershipOf(node);
    if (before !== 'starting') this.#memberships.set(node, what === 'join' ? 'joining' : 'leaving');
    try {
      return await driver().call({ what, node, members: this.#nodesIn('member', 'leaving'), at }, answersWithinMs);
    } catch (thrown) {
      this.#failures++;
      if (thrown instanceof CallFailed && thrown.isRefused) this.#memberships.set(node, before);
      throw thrown;
    }
  }

  async #untilServing(node: NodeId): Promise<void> {
    const { clock, look } = this.#options.site();
    const deadline = clock.now() + servesWithinMs;
    const onError = (error: string): void => {
      const { status, printed } = look(node);
      if (status === 'down') throw new RunError(`${node} exited; ${quoted(printed)}`);
      if (clock.now() > deadline) throw new RunError(`${node} is not ready yet: ${error}`);
    };
    await this.#options.starts.untilReady(node, { pauseMs: askEveryMs, onError });
  }

  async #gather(control: FaultControl, timeoutMs: number): Promise<void> {
    const { system, nodes, site, starts } = this.#options;
    const { clock } = site();
    const startsWithinMs = 1000 * (system.startsWithinS ?? 0);
    let deadline = clock.now() + timeoutMs;
    while (this.#nodesIn('member').length < nodes.length) {
      const answer = await this.#change(control, nodes, '');
      if (answer.type === 'ok') {
        // The next node has time of its own.
        deadline = Math.max(deadline, clock.now() + Math.min(timeoutMs, startsWithinMs));
        continue;
      }
      const isStarting = this.#nodesIn('starting').some((node) => starts.stateOf(node).is === 'starting');
      if (clock.now() > deadline + (isStarting ? startsWithinMs : 0)) {
        const missing = nodes.filter((node) => this.#membershipOf(node) !== 'member').join(' ');
        throw new RunError(`${missing} could not join again: ${'error' in answer ? answer.error : answer.type}`);
      }
      await clock.sleep(askEveryMs);
    }
  }
}
