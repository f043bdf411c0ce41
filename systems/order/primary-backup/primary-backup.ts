/**
 * Primary-backup replication: one primary orders all commands, and responds once every backup has them on disk.
 *
 * Guarantees: linearizable; no acknowledged write is lost while one disk is left. Progress needs all nodes: the primary
 * is fixed by a setting, and there is no failover (which would need a consensus group).
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered,
 * but not forged.
 *
 * With `shape: star` the primary sends to each backup (Budhiraja, Marzullo, Schneider, Toueg, "The primary-backup
 * approach", 1993). With `shape: chain` each node sends to the next, and the tail's acknowledgement travels back along
 * the chain (van Renesse and Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI 2004,
 * section 2).
 */

import type { DiskImage, NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import { Flow } from '../../parts/flow.ts';
import { Order, orderDefaults, type OrderSettings } from '../../parts/order.ts';

export type PrimaryBackupMessage =
  /** The commands from position `first` on, and the number of committed commands. */
  | {
      readonly type: 'update';
      readonly first: number;
      readonly commands: readonly Command[];
      readonly committed: number;
    }
  /** Acknowledges the number of commands that the sender and all nodes downstream have on disk. */
  | { readonly type: 'stored'; readonly count: number };

export interface PrimaryBackupSettings extends OrderSettings {
  /** `star` or `chain`. */
  readonly shape: string;
  /** The index of the primary among the nodes in name order, from 0, modulo the number of nodes. */
  readonly primary: number;
  /** How often a node retransmits what its downstream nodes lack. */
  readonly repeatMs: number;
  readonly snapshotEvery: number;
}

const commandsPerMessage = 64;

export class PrimaryBackup extends Order<PrimaryBackupMessage, PrimaryBackupSettings> {
  static readonly defaults: PrimaryBackupSettings = {
    ...orderDefaults,
    shape: 'star',
    primary: 0,
    repeatMs: 50,
    snapshotEvery: 1000,
  };
  static readonly mayBeZero: readonly (keyof PrimaryBackupSettings)[] = ['primary'];

  /** The primary, and then the backups in the order of the chain. */
  readonly #chain = [...this.nodes.slice(this.#first), ...this.nodes.slice(0, this.#first)];
  readonly #isStar = this.settings.shape === 'star';
  /** The downstream nodes, to which this one sends. */
  readonly #downstream = this.#neighbours();
  /** The number of commands that each of them, and all nodes downstream of it, have on disk. */
  readonly #stored = new Map<NodeId, number>();
  readonly #flow = new Flow(this.env);

  /** Commands from position `#trimmed` on. */
  #commands: Command[] = [];
  #trimmed = 0;
  /** The number of commands on this node's disk. */
  #durable = 0;
  /** The number of commands that this node has acknowledged upstream. */
  #acknowledged = 0;
  /** The number of commands that this node knows to be committed. */
  #committed = 0;
  #snapshotAt = 0;

  get #first(): number {
    return this.settings.primary % this.nodes.length;
  }

  #neighbours(): readonly NodeId[] {
    const index = this.#chain.indexOf(this.env.self);
    if (this.#isStar) return index === 0 ? this.#chain.slice(1) : [];
    return this.#chain.slice(index + 1, index + 2);
  }

  protected override get leader(): NodeId | null {
    return this.#chain[0] ?? null;
  }

  protected get length(): number {
    return this.#trimmed + this.#commands.length;
  }

  start({ values, logs }: DiskImage): void {
    const log = logs.get('commands');
    this.#trimmed = log?.first ?? 0;
    this.#commands = [...((log?.records ?? []) as readonly Command[])];
    this.#durable = this.length;
    const snapshot = values.get('snapshot');
    if (snapshot !== undefined) this.restore(snapshot);
    this.#committed = this.#snapshotAt = this.delivered;
    // Trimmed commands were committed, so every node has them.
    for (const node of this.#downstream) this.#stored.set(node, this.#trimmed);
    this.env.probe('role', this.leader === this.env.self ? 'primary' : 'backup');
    this.env.probe('leader', this.leader);
    if (this.#downstream.length > 0) this.env.setTimer('repeat', this.settings.repeatMs);
  }

  protected propose(command: Command): void {
    this.#append(command);
  }

  #append(command: Command): void {
    this.#commands.push(command);
    this.disk.append('commands', command);
    const length = this.length;
    this.disk.whenDurable(() => {
      this.#durable = Math.max(this.#durable, length);
      this.#replicate();
      this.#advance();
    });
  }

  /**
   * Only durable commands may be forwarded: after a crash, this node could assign the position of any other one again.
   */
  protected get forwardable(): number {
    return this.#durable;
  }

  /** Sends the downstream nodes what they lack. */
  #replicate(): void {
    for (const node of this.#downstream) {
      const first = this.#stored.get(node) ?? this.#trimmed;
      if (first < this.forwardable && this.#flow.mayAsk(node)) this.#update(node, first);
    }
  }

  #update(node: NodeId, first: number): void {
    const end = Math.min(first + commandsPerMessage, this.forwardable);
    const commands = this.#commands.slice(first - this.#trimmed, end - this.#trimmed);
    this.env.send(node, { type: 'update', first, commands, committed: this.#committed });
  }

  onTimer(): void {
    this.#replicate();
    // With no new commands, this only carries the commit count.
    for (const node of this.#downstream) {
      const stored = this.#stored.get(node) ?? 0;
      if (stored >= this.forwardable) this.#update(node, stored);
    }
    this.env.setTimer('repeat', this.settings.repeatMs);
  }

  onMessage(from: NodeId, message: PrimaryBackupMessage): void {
    if (message.type === 'stored') {
      const before = this.#stored.get(from) ?? 0;
      if (message.count <= before) return;
      this.#stored.set(from, message.count);
      this.#flow.answered(from);
      this.#advance();
      this.#replicate();
      return;
    }
    const { first, commands, committed } = message;
    const news = commands.slice(Math.max(0, this.length - first));
    for (const command of news) this.#append(command);
    this.#commit(Math.min(committed, this.length));
    // A retransmission means that the acknowledgement was lost.
    if (commands.length > news.length) this.#advance(true);
  }

  /**
   * Handles commands that are durable here and downstream: the primary commits them, a backup acknowledges them
   * upstream.
   */
  #advance(isRetransmission = false): void {
    const count = this.storedCount(this.#durable, [...this.#stored.values()]);
    if (this.leader === this.env.self) {
      this.#commit(count);
      return;
    }
    if (count <= this.#acknowledged && !isRetransmission) return;
    this.#acknowledged = count;
    const before = this.#isStar ? this.leader : this.#chain[this.#chain.indexOf(this.env.self) - 1];
    if (before !== undefined && before !== null) this.env.send(before, { type: 'stored', count });
  }

  /** A command is stored once every node has it: `own` and `behind` are counts of commands on disk. */
  protected storedCount(own: number, behind: readonly number[]): number {
    return Math.min(own, ...behind);
  }

  #commit(count: number): void {
    if (count <= this.#committed) return;
    this.#committed = count;
    while (this.delivered < count) this.deliver(this.#commands[this.delivered - this.#trimmed] ?? null);
    this.env.probe('commit', count);
    if (count - this.#snapshotAt >= this.settings.snapshotEvery) this.#takeSnapshot();
  }

  /** Committed commands are on every disk, so no node will need them again. */
  #takeSnapshot(): void {
    const { delivered: count } = this;
    this.disk.put('snapshot', this.save());
    this.disk.trim('commands', count);
    this.#commands.splice(0, count - this.#trimmed);
    this.#trimmed = this.#snapshotAt = count;
  }
}
