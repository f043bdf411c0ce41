/** Runs one node. Nothing happens until `take` is called. */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  Json,
  NodeId,
  Protocol,
  Request,
  Response,
} from '../../definitions/protocol.ts';
import { simulatedDisk, type SimulatedDisk } from '../../sim/engine/disk.ts';
import { drawn, epochMs, firstDue } from '../../sim/engine/scheduled.ts';
import { signatures } from '../../sim/engine/signatures.ts';
import { messageOf } from '../../core/errors.ts';
import { notingWrites, snapshot } from '../../cluster/protocol-host/disk-image.ts';
import { violationOf, type Violation } from './violation.ts';

/** What is explored. */
export interface ProtocolUnderTest {
  readonly create: CreateProtocol;
  readonly settings: Readonly<Record<string, Json>>;
  readonly nodes: readonly NodeId[];
  /** Clients send them in this order, each to any node. */
  readonly requests: readonly Request[];
}

export type Input =
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Json }
  /** The next timer fires, and what comes due up to `passMs` later. */
  | { readonly kind: 'timer'; readonly passMs: number }
  /** Until the next timer at most. */
  | { readonly kind: 'wait'; readonly passMs: number }
  | { readonly kind: 'synced' }
  /** By its place among the requests of the subject; after the last one they begin again. */
  | { readonly kind: 'request'; readonly request: number };

export interface Output {
  readonly sent: { readonly to: NodeId; readonly message: Json }[];
  readonly replies: { readonly request: number; readonly response: Response }[];
  /** An exception in the protocol. */
  crash: Violation | null;
  /** The disk and output if the power had failed before the first sync completed. Null if there was no sync. */
  unsynced: { readonly disk: DiskImage; readonly sent: number; readonly replies: number } | null;
}

const unchanged = <T>(value: T): T => value;

export class LiveNode {
  readonly protocol: Protocol<Json>;
  /** The environment objects given to the protocol. They are not part of its state. */
  readonly world: readonly object[];
  readonly timers = new Map<string, number>();
  nowMs = 0;
  readsClock = false;
  draws = 0;
  readonly #underTest: ProtocolUnderTest;
  readonly #storage: SimulatedDisk;
  readonly #syncing: number[] = [];
  /**
   * The writes that are not durable, one list per sync. The last list has those for which no sync was requested yet.
   */
  readonly #unsynced: unknown[][] = [[]];
  #isSlow = false;
  #output = nothing();

  /** `found` is the initial disk content. `life` counts the node's restarts. */
  constructor(underTest: ProtocolUnderTest, position: number, found: DiskImage, life: number) {
    this.#underTest = underTest;
    this.#storage = simulatedDisk({ onSync: (ticket) => void this.#syncing.push(ticket), freeze: unchanged, found });
    const self = underTest.nodes[position] ?? '';
    const env: Env<Json> = {
      self,
      peers: underTest.nodes.filter((node) => node !== self),
      send: (to, message) => void this.#output.sent.push({ to, message }),
      setTimer: (name, afterMs) => {
        // The last one set comes last among those that are due at the same time.
        this.timers.delete(name);
        this.timers.set(name, this.nowMs + Math.max(0, afterMs));
      },
      cancelTimer: (name) => void this.timers.delete(name),
      monotonicNow: () => this.#readClock(),
      wallNow: () => epochMs + this.#readClock(),
      random: () => drawn(position, life, this.draws++),
      disk: this.#disk(),
      ...signatures(self),
      reply: (request, response) => void this.#output.replies.push({ request: request - 1, response }),
      probe: () => undefined,
      buggify: () => false,
    };
    this.world = [env, env.disk, env.peers, underTest.settings];
    this.protocol = underTest.create(env, underTest.settings);
  }

  start(): Output {
    return this.#run(() => this.protocol.start(snapshot(this.#storage.durable() as never)));
  }

  durable(): DiskImage {
    return this.#storage.durable();
  }

  get isSyncing(): boolean {
    return this.#syncing.length > 0;
  }

  /** The writes that are not durable yet. */
  get unsynced(): readonly (readonly unknown[])[] {
    return this.#unsynced;
  }

  /** Handles one input. With `isSlow`, syncs stay pending until a `synced` input. */
  take(input: Input, isSlow = false): Output {
    this.#isSlow ||= isSlow;
    return this.#run(() => {
      switch (input.kind) {
        case 'message':
          this.protocol.onMessage(input.from, input.message);
          break;
        case 'timer':
          this.#fire(input.passMs);
          break;
        case 'wait':
          this.nowMs = Math.min(this.nowMs + input.passMs, firstDue(this.timers)?.dueMs ?? Infinity);
          break;
        case 'synced':
          this.#isSlow = false;
          break;
        case 'request': {
          const { requests } = this.#underTest;
          const request = requests[input.request % requests.length];
          if (request !== undefined) this.protocol.onRequest(input.request + 1, request);
        }
      }
    });
  }

  #fire(passMs: number): void {
    let next = firstDue(this.timers);
    const untilMs = (next?.dueMs ?? 0) + passMs;
    do {
      if (next === null) return;
      this.nowMs = Math.max(this.nowMs, next.dueMs);
      this.timers.delete(next.name);
      this.protocol.onTimer(next.name);
      next = firstDue(this.timers);
    } while (next !== null && next.dueMs < untilMs);
  }

  /** Runs a handler, and then what its syncs lead to, unless the disk is slow. */
  #run(handler: () => void): Output {
    const output = (this.#output = nothing());
    try {
      handler();
      if (this.isSyncing) {
        const disk = snapshot(this.#storage.durable() as never);
        output.unsynced = { disk, sent: output.sent.length, replies: output.replies.length };
      }
      while (this.isSyncing && !this.#isSlow) {
        const ticket = this.#syncing.shift() ?? 0;
        this.#storage.completeSync();
        this.#unsynced.shift();
        this.protocol.onSynced(ticket);
      }
    } catch (thrown) {
      output.crash = violationOf(thrown instanceof Error ? thrown.name : 'Error', messageOf(thrown));
    }
    return output;
  }

  #readClock(): number {
    this.readsClock = true;
    return this.nowMs;
  }

  #disk(): Env<Json>['disk'] {
    const { disk } = this.#storage;
    return {
      ...notingWrites(disk, (write) => void this.#unsynced.at(-1)?.push(write)),
      sync: () => {
        this.#unsynced.push([]);
        return disk.sync();
      },
    };
  }
}

const nothing = (): Output => ({ sent: [], replies: [], crash: null, unsynced: null });
