/**
 * Enforces the memory limit of Node.js programs. They share a heap with each other and with Clew, and V8 can't say who holds
 * what. So nothing happens until a run has grown by more than all its nodes may use. Then the run is over: the nodes are
 * killed one by one, and each has held what the collector frees after its death. Histories, traces and simulated files
 * survive that, and so are never counted.
 */

import { setImmediate } from 'node:timers';
import { getHeapStatistics } from 'node:v8';
import { collectGarbage } from '../../core/collect-garbage.ts';
import { RunError } from '../../core/errors.ts';
import { isRealMemoryShort, MiB } from '../../core/real-memory.ts';
import type { SimulatedHost } from '../os/host.ts';
import { formatMiB } from '../os/memory-limits.ts';
import { contextNow, Process } from '../os/process.ts';
import type { Task, World } from '../os/world.ts';

const eventsPerCheck = 16;
/** Beyond this share of its limit, V8 mostly collects, and soon ends the thread. */
const heapShareMax = 0.75;
/** A run that has grown less is not the reason why the real machine is short of memory. */
const largeBytes = 1024 * MiB;

function usage() {
  const { used_heap_size: heap, external_memory: buffers, heap_size_limit: limit } = getHeapStatistics();
  return { bytes: heap + buffers, heapShare: heap / limit };
}

const nodejsProcesses = ({ processes }: SimulatedHost): readonly Process[] =>
  [...processes].filter((process): process is Process => process instanceof Process && process.isNodejs);

export class HeapWatch {
  readonly #world: World;
  readonly #nodes: readonly SimulatedHost[];
  /** The hosts of the clients and of Clew's stand-ins. */
  readonly #others: readonly SimulatedHost[];
  readonly #limitBytes: number;
  readonly #growthBytesMax: number;
  /** The least usage so far, since a run begins with the garbage of earlier ones. */
  #baseBytes = Infinity;
  /** Spares a run that stays just below the bounds from constant collections. */
  #quietBelowBytes = 0;
  #events = 0;
  #deferredExits: (() => void)[] | null = null;

  constructor(world: World, hosts: readonly SimulatedHost[], isNode: (host: SimulatedHost) => boolean) {
    this.#world = world;
    this.#nodes = hosts.filter(isNode);
    this.#others = hosts.filter((host) => !isNode(host));
    this.#limitBytes = world.memory.bytesFor('nodejs');
    const ownBytes = Math.max(256 * MiB, 2 * this.#limitBytes);
    this.#growthBytesMax = this.#nodes.length * this.#limitBytes + ownBytes;
  }

  /** Reports the exit of a program, but not before its reason is known. */
  reportExit(report: () => void): void {
    if (this.#deferredExits === null) report();
    else this.#deferredExits.push(report);
  }

  /** Calls `abort` if memory has run out, and no node is beyond its limit. */
  beforeEvent(abort: (error: Error) => void): void {
    if (this.#events++ % eventsPerCheck !== 0 || !this.#isFull()) return;
    this.#world.whenDone(this.#check().catch(abort), () => undefined);
  }
  async #check(): Promise<void> {
    this.#quietBelowBytes = 0;
    await this.#collect();
    const { tracer } = this.#world;
    if (tracer !== null && this.#isFull()) {
      // They would die with their program, and so count as its memory.
      tracer.dropStacks();
      await this.#collect();
    }
    if (this.#isFull()) await this.#endRun();
    else this.#quietBelowBytes = 1.1 * usage().bytes;
  }
  #isFull(): boolean {
    const { bytes, heapShare } = usage();
    this.#baseBytes = Math.min(this.#baseBytes, bytes);
    if (bytes < this.#quietBelowBytes) return false;
    if (heapShare > heapShareMax) return true;
    const growth = bytes - this.#baseBytes;
    if (growth <= Math.min(largeBytes, this.#growthBytesMax)) return false;
    const runsNodejs = this.#nodes.some((node) => nodejsProcesses(node).length > 0);
    return runsNodejs && (growth > this.#growthBytesMax || isRealMemoryShort());
  }

  async #endRun(): Promise<void> {
    const totalBytes = usage().bytes;
    const exits: (() => void)[] = (this.#deferredExits = []);
    const nodes = await this.#weigh(this.#nodes);
    const [largest] = nodes;
    if (largest === undefined || largest.bytes <= this.#limitBytes) {
      const hosts = [...nodes, ...(await this.#weigh(this.#others))];
      const rest = hosts.reduce((left, { bytes }) => left - bytes, totalBytes);
      const shares = hosts.map(({ name, bytes }) => `${name} ${formatMiB(bytes)}, `).join('');
      throw new RunError(
        `the simulator ran out of memory with no node beyond its limit of ${formatMiB(this.#limitBytes)}: ` +
          `${shares}Clew with the simulated disks ${formatMiB(rest)}. ` +
          'Shorten the run, or raise memoryLimitMb and the --max-old-space-size in NODE_OPTIONS',
      );
    }
    this.#world.memory.exceeded(largest.name, 'nodejs');
    this.#deferredExits = null;
    for (const report of exits) report();
  }
  /** Kills the hosts that run Node.js, and returns what each has held, the most first. */
  async #weigh(hosts: readonly SimulatedHost[]) {
    const weights = [];
    for (const host of hosts.filter((one) => nodejsProcesses(one).length > 0)) {
      const before = usage().bytes;
      host.kill();
      // Drops the syncs that wait for a stalled disk.
      host.boot();
      await this.#collect();
      weights.push({ name: host.name, bytes: Math.max(0, before - usage().bytes) });
    }
    return weights.toSorted((a, b) => b.bytes - a.bytes);
  }
  async #collect(): Promise<void> {
    this.#releaseDead();
    // The HTTP parsers of a dead process are closed in the next iteration of the real event loop.
    await new Promise((resolve) => setImmediate(resolve));
    collectGarbage();
  }
  /** Makes the objects of dead programs unreachable. That does not change the run. */
  #releaseDead(): void {
    const { memory, holds, time } = this.#world;
    for (const process of memory.ended.splice(0)) process.deref()?.release();
    const context = contextNow('cancelled');
    const release = (task: Task): null => {
      // The kernel still has to handle a segment that arrives.
      const action = task.arrives === undefined ? null : task.action;
      if (!task.owner.isAlive) Object.assign(task, { action, context, sourceLine: undefined });
      return null;
    };
    holds.waiting().forEach(release);
    time.moveTasks((task) => release(task as Task));
  }
}
