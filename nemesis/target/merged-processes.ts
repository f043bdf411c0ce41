/**
 * Merges overlapping faults on the nodes' processes and clocks. A process is dead while any fault holds it dead, else paused
 * while any holds it paused, else running. A dead node is not started only to be paused: it stays dead until the last hold
 * on it ends. A node that refuses to start is lost until it is repaired. Changes to one node wait for each other in a queue.
 */

import { serial, type Serial } from '../../src/core/serial.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { RefusedToStart, type FaultControl, type Skew } from '../../src/cluster/faults.ts';
import { RunError } from '../../src/core/errors.ts';
import type { NodeState, Release, Skewing } from '../fault.ts';

export interface MergedProcesses {
  /** With `graceMs`, a running node first gets that long for a clean shutdown. */
  holdDead(node: NodeId, graceMs?: number): Promise<Release>;
  holdPaused(node: NodeId): Promise<Release>;
  addSkew(node: NodeId, skew: Skew): Promise<Skewing>;
  /** Starts a node that has exited or is lost, once no fault holds it. */
  startRepaired(node: NodeId): Promise<void>;
  state(node: NodeId): NodeState;
  skewMs(node: NodeId): number;
  isSkewed(node: NodeId): boolean;
  skewSlackMs(node: NodeId): number;
  skewChanges(node: NodeId): number;
  /**
   * Removes every hold and skew of the node, and brings it back up with a correct clock, unless it is lost. True if it
   * had to be started.
   */
  clear(node: NodeId): Promise<boolean>;
}

interface Share {
  skew: Skew;
  setAt: number;
  /** How many of the node's `clockChanges` this share has caused. */
  changes: number;
}

interface DeadHold {
  readonly graceMs: number | undefined;
}

interface Held {
  readonly inTurn: Serial;
  readonly dead: Set<DeadHold>;
  readonly paused: Set<object>;
  readonly shares: Set<Share>;
  status: NodeState['status'];
  since: number;
  /** The node's clock may not reflect its current shares. */
  clockStale: boolean;
  /**
   * How far the clock may still differ from its shares, in ms. The drift starts when the node applies the change, which
   * may be late.
   */
  clockSlackMs: number;
  /** Counts up before the cluster sets the node's clock, and again after. */
  clockChanges: number;
}

/** The state transitions of node processes. */
function changes(control: FaultControl, limitMs: number) {
  const { clock } = control;
  const become = (process: Held, status: NodeState['status']) => {
    process.status = status;
    process.since = clock.now();
  };
  const start = async (node: NodeId, process: Held) => {
    try {
      await control.start(node);
      become(process, 'running');
    } catch (error) {
      if (!(error instanceof RefusedToStart)) throw error;
      become(process, 'lost');
    }
  };
  const moveTo = async (node: NodeId, process: Held, wanted: NodeState['status']) => {
    if (wanted === process.status || process.status === 'lost') return;
    if (wanted === 'running' && process.status === 'dead') {
      await start(node, process);
      process.clockStale ||= process.shares.size > 0;
      return;
    }
    const [hold] = process.dead;
    if (hold?.graceMs !== undefined) await control.shutDown?.(node, hold.graceMs);
    if (wanted === 'dead') await control.kill(node);
    else if (wanted === 'paused') await control.pause(node);
    else await control.resume(node);
    become(process, wanted);
  };
  /** Makes the process run. Returns whether it had to be restarted. */
  const revive = async (node: NodeId, process: Held): Promise<boolean> => {
    const wasDead = process.status === 'dead';
    await moveTo(node, process, 'running');
    if (wasDead || isLost(process) || (await control.observe(node)) !== null) return wasDead;
    // The process ended by itself, or is paused although no fault here says so.
    await control.resume(node).catch(() => undefined);
    const hasEnded = (await control.observe(node)) === null;
    if (hasEnded) await start(node, process);
    return hasEnded;
  };
  /** Updates the process and its clock to match the holds and shares. `cause` is the hold or share that changed. */
  const settle = async (node: NodeId, process: Held, cause?: object) => {
    await moveTo(node, process, wantedStatus(process));
    if (process.clockStale && process.status === 'running') {
      countChange(process, cause);
      const requestedAt = clock.now();
      const skew = totalSkew(process, requestedAt, limitMs);
      await control.skew(node, skew);
      process.clockSlackMs = Math.abs(skew.rate - 1) * (clock.now() - requestedAt);
      process.clockStale = false;
      countChange(process, cause);
    }
  };
  return { revive, settle };
}

/** No wall clock gets further than `limitMs` from the true time, whatever a stored plan or a user's fault asks for. */
export function mergedProcesses(control: FaultControl, limitMs = Infinity): MergedProcesses {
  const { clock } = control;
  const held = heldOf(control.nodes, clock.now());
  const { revive, settle } = changes(control, limitMs);
  /** Adds `item` and settles the node; removes it again when that fails. A release that failed can be tried again. */
  const add = async <T extends object>(
    node: NodeId,
    set: Set<T>,
    item: T,
    touched: (process: Held) => void,
  ): Promise<Release> => {
    const process = held(node);
    const release = () =>
      process.inTurn(() => {
        if (set.delete(item)) touched(process);
        return settle(node, process, item);
      });
    try {
      await process.inTurn(() => {
        set.add(item);
        touched(process);
        return settle(node, process, item);
      });
    } catch (error) {
      await release().catch(() => undefined);
      throw error;
    }
    return release;
  };
  const untouched = () => undefined;
  const markClock = (process: Held) => {
    process.clockStale = true;
  };

  return {
    holdDead: async (node, graceMs) => add(node, held(node).dead, { graceMs }, untouched),
    holdPaused: async (node) => add(node, held(node).paused, {}, untouched),
    async addSkew(node, skew) {
      const process = held(node);
      const share: Share = { skew, setAt: clock.now(), changes: 0 };
      return {
        release: await add(node, process.shares, share, markClock),
        set: (next) =>
          process.inTurn(() => {
            share.skew = next;
            share.setAt = clock.now();
            markClock(process);
            return settle(node, process, share);
          }),
        shareMs: () => (process.shares.has(share) ? shareMs(share, clock.now()) : 0),
        changes: () => share.changes,
      };
    },
    startRepaired(node) {
      const process = held(node);
      return process.inTurn(() => {
        process.status = 'dead';
        return settle(node, process);
      });
    },
    state(node) {
      const { status, since } = held(node);
      return { status, since };
    },
    skewMs: (node) => totalSkew(held(node), clock.now(), limitMs).offsetMs,
    isSkewed: (node) => held(node).shares.size > 0,
    skewSlackMs: (node) => held(node).clockSlackMs,
    skewChanges: (node) => held(node).clockChanges,
    clear(node) {
      const process = held(node);
      return process.inTurn(async () => {
        process.dead.clear();
        process.paused.clear();
        process.shares.clear();
        const wasDown = await revive(node, process);
        if (isLost(process)) return false;
        await control.skew(node, trueTime);
        process.clockStale = false;
        return wasDown;
      });
    },
  };
}

function heldOf(nodes: readonly NodeId[], since: number): (node: NodeId) => Held {
  const all = new Map(
    nodes.map((node): [NodeId, Held] => {
      const free = { dead: new Set<DeadHold>(), paused: new Set<object>(), shares: new Set<Share>() };
      return [
        node,
        { inTurn: serial(), ...free, status: 'running', since, clockStale: false, clockSlackMs: 0, clockChanges: 0 },
      ];
    }),
  );
  return (node) => {
    const found = all.get(node);
    if (found === undefined) throw new RunError(`there is no node "${node}"; there are ${nodes.join(', ')}`);
    return found;
  };
}

const trueTime: Skew = { offsetMs: 0, rate: 1 };

const isLost = ({ status }: Held): boolean => status === 'lost';

function wantedStatus({ dead, paused, status }: Held): NodeState['status'] {
  if (dead.size > 0) return 'dead';
  if (paused.size > 0) return status === 'dead' ? 'dead' : 'paused';
  return 'running';
}

function countChange(process: Held, cause: object | undefined): void {
  process.clockChanges++;
  for (const share of process.shares) if (share === cause) share.changes++;
}

/** One fault's contribution to the skew at `now`, including the drift so far. */
function shareMs({ skew, setAt }: Share, now: number): number {
  return skew.offsetMs + (skew.rate - 1) * (now - setAt);
}

/** Offsets and drifts add up, so that taking one away leaves exactly the others. */
function totalSkew({ shares }: Held, now: number, limitMs: number): Skew {
  if (limitMs < Infinity) {
    // A drift would exceed any limit in time, so only offsets count.
    const sumMs = [...shares].reduce((sum, { skew }) => sum + skew.offsetMs, 0);
    return { offsetMs: Math.max(-limitMs, Math.min(limitMs, sumMs)), rate: 1 };
  }
  let offsetMs = 0;
  let rate = 1;
  for (const share of shares) {
    offsetMs += shareMs(share, now);
    rate += share.skew.rate - 1;
  }
  return { offsetMs, rate };
}
