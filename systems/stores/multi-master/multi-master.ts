/**
 * A key-value store in which every node accepts writes, even while it is partitioned from all others.
 *
 * Guarantees, under any network, clock and crash faults:
 * - Every node serves its clients, whatever the others do.
 * - A write replaces only what its client had read. Concurrent writes are kept as siblings until a client that has read
 *   them all writes. With the setting `conflicts: latest`, one of them wins and the others are lost.
 * - An acknowledged write survives a crash. Connected nodes converge on the same values.
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered,
 * but not forged. Clients send back the context that they were given.
 *
 * Algorithm: dotted version vectors (`versions.ts`). Each value has a dot, the node that accepted it and its sequence
 * number there, and each key has a clock of the known dots. After each write the key's full state is sent to all nodes,
 * as in Parker et al., "Detection of mutual inconsistency in distributed systems" (1983), and anti-entropy repairs
 * losses by comparing clocks. Nothing is sent before it is on disk: a dot that was sent and then lost in a crash would
 * be reused.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  Json,
  NodeId,
  Protocol,
  Request,
  RequestId,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import { ComparingTurns } from '../../parts/comparing.ts';
import { Durable } from '../../parts/durable.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { within, type VectorTime } from '../../parts/vector-time.ts';
import { latestOf, merged, neverWritten, written, type Context, type Versions } from './versions.ts';
import { formatVector } from '../../parts/explain.ts';

/** The sender's full state of a key. */
export type State = { readonly type: 'state'; readonly key: string; readonly versions: Versions };

/** The sender's clocks for the keys in one bucket. */
export type Compare = {
  readonly type: 'compare';
  readonly bucket: number;
  readonly clocks: readonly (readonly [key: string, seen: VectorTime])[];
};

export type MasterMessage = State | Compare;

/** What `inspect` gives. */
export interface MasterState {
  readonly versions: ReadonlyMap<string, Versions>;
}

export interface MasterSettings {
  /** `siblings`: keep all concurrent writes. `latest`: keep one of them. */
  readonly conflicts: string;
  /** The anti-entropy interval: how often a node compares one bucket of keys with a peer. */
  readonly compareMs: number;
  /** The number of buckets into which keys are divided. */
  readonly buckets: number;
}

export const defaultSettings: MasterSettings = { conflicts: 'siblings', compareMs: 50, buckets: 4 };

export class MultiMaster implements Protocol<MasterMessage> {
  protected readonly env: Env<MasterMessage>;
  protected readonly settings: MasterSettings;
  readonly #versions = new Map<string, Versions>();
  readonly #durable: Durable;
  readonly #turns: ComparingTurns;

  constructor(env: Env<MasterMessage>, settings: MasterSettings) {
    this.env = env;
    this.settings = settings;
    this.#durable = new Durable(env.disk);
    this.#turns = new ComparingTurns(settings.buckets);
  }

  start({ values }: DiskImage): void {
    for (const [key, versions] of values) this.#versions.set(key, versions as Versions);
    this.env.setTimer('compare', this.settings.compareMs);
  }

  inspect(): MasterState {
    return { versions: this.#versions };
  }

  onSynced(ticket: SyncTicket): void {
    this.#durable.synced(ticket);
  }

  // Clients

  onRequest(id: RequestId, { f, key, value }: Request): void {
    if ((f !== 'read' && f !== 'write') || key === undefined) {
      this.env.reply(id, { type: 'fail', error: key === undefined ? `${f} needs a key` : `unknown operation ${f}` });
      return;
    }
    if (f === 'read') {
      const { siblings, seen, time } = this.#of(key);
      const values = siblings.map((sibling) => sibling.value);
      const context: Context = { seen, time };
      this.whenKept(() => this.env.reply(id, { type: 'ok', value: { values: this.#shown(values), context } }));
      return;
    }
    const request = value as { readonly value?: Json; readonly context?: Context | null } | undefined;
    this.env.explain?.(
      key,
      `writes ${JSON.stringify(request?.value)} for a client that has seen ${formatVector(request?.context?.seen ?? {})}`,
    );
    const versions = this.write(this.#of(key), request?.context ?? neverWritten, request?.value ?? null);
    const kept = this.#keep(key, versions);
    if (kept.siblings.length > 1) this.env.probe('siblings');
    this.whenKept(() => {
      this.env.reply(id, { type: 'ok' });
      for (const peer of this.env.peers) this.env.send(peer, { type: 'state', key, versions: kept });
    });
  }

  /** If only one value is kept, clients get it instead of a list. */
  #shown(values: readonly Json[]): Json {
    return this.settings.conflicts === 'latest' ? (values[0] ?? null) : values;
  }

  protected write(versions: Versions, context: Context, value: Json): Versions {
    return written(versions, this.env.self, context, value);
  }

  protected merge(one: Versions, other: Versions): Versions {
    return merged(one, other);
  }

  protected whenKept(callback: () => void): void {
    this.#durable.whenDurable(callback);
  }

  #of(key: string): Versions {
    return this.#versions.get(key) ?? neverWritten;
  }

  #keep(key: string, versions: Versions): Versions {
    const kept = this.settings.conflicts === 'latest' ? latestOf(versions) : versions;
    this.env.explain?.(key, `changes ${key} from ${describeVersions(this.#of(key))} to ${describeVersions(kept)}`);
    this.#versions.set(key, kept);
    this.#durable.put(key, kept);
    return kept;
  }

  // Other masters

  onMessage(from: NodeId, message: MasterMessage): void {
    if (message.type === 'compare') {
      this.#onCompare(from, message);
      return;
    }
    const { key, versions } = message;
    const own = this.#of(key);
    if (!within(versions.seen, own.seen)) this.#keep(key, this.merge(own, versions));
  }

  onTimer(): void {
    this.env.setTimer('compare', this.settings.compareMs);
    const turn = this.#turns.next(this.env.peers);
    if (turn === undefined) return;
    const { peer, bucket } = turn;
    const clocks = [...this.#versions].filter(([key]) => this.#turns.has(bucket, key));
    const message = { type: 'compare', bucket, clocks: clocks.map(([key, { seen }]) => [key, seen] as const) } as const;
    this.whenKept(() => this.env.send(peer, message));
  }

  #onCompare(from: NodeId, { bucket, clocks }: Compare): void {
    const theirs = new Map(clocks);
    for (const [key, versions] of this.#versions) {
      if (!this.#turns.has(bucket, key) || within(versions.seen, theirs.get(key) ?? {})) continue;
      this.env.probe('compared');
      this.whenKept(() => this.env.send(from, { type: 'state', key, versions }));
    }
  }
}

/** Returns a factory for nodes of the store or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<MasterMessage>, settings: MasterSettings) => MultiMaster,
  own: Partial<MasterSettings> = {},
): CreateProtocol<MasterMessage> {
  return (env, settings = {}) => new Kind(env, { ...settingsFrom(defaultSettings, settings), ...own });
}

function describeVersions({ siblings, seen }: Versions): string {
  const values = siblings.map(
    ({ value, node, number, time }) => `${JSON.stringify(value)} (${node}: ${number}, time ${time})`,
  );
  return `[${values.join(', ')}] with the vector ${formatVector(seen)}`;
}
