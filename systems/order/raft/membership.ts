/**
 * Tracks the configuration in effect at a server: the last one in its log, committed or not (Raft thesis 4.1). It
 * reverts if that entry is truncated, and a snapshot carries the one in effect at its last entry. If the log has none,
 * the initial configuration applies.
 */

import type { Env, NodeId } from '../../../src/definitions/protocol.ts';
import type { SomeNodes } from '../../parts/quorum.ts';
import { configurationText, isMemberOf, isQuorumOf, isVoterOf, type Configuration } from './configuration.ts';

interface Placed {
  /** The index of its entry; 0 for the initial configuration. */
  readonly index: number;
  readonly configuration: Configuration;
}

/** A read-only view of the membership. */
export interface MembershipView {
  /** The configuration in effect. */
  readonly current: Configuration;
  /** The last configuration that this server knows to be committed: `current` or an earlier one. */
  readonly committed: Configuration;
  /** The index of its log entry or snapshot; 0 for the initial configuration. */
  readonly committedAt: number;
  /** Whether the configuration has ever changed. */
  readonly hasChanged: boolean;
}

export class Membership implements MembershipView {
  current: Configuration;
  hasChanged = false;
  readonly #env: Pick<Env<never>, 'self' | 'probe'>;
  readonly #founding: Placed;
  /** The configurations from the last committed one to the one in effect. */
  #held: [Placed, ...Placed[]];

  constructor(env: Pick<Env<never>, 'self' | 'probe'>, founders: readonly NodeId[]) {
    this.#env = env;
    this.current = { voters: founders, learners: [] };
    this.#founding = { index: 0, configuration: this.current };
    this.#held = [this.#founding];
  }

  get committed(): Configuration {
    return this.#held[0].configuration;
  }

  get committedAt(): number {
    return this.#held[0].index;
  }

  /** Whether the configuration in effect is committed. */
  get isSettled(): boolean {
    return this.#held.length === 1;
  }

  isQuorum(nodes: SomeNodes): boolean {
    return isQuorumOf(this.current, nodes);
  }

  isMember(node: NodeId): boolean {
    return isMemberOf(this.current, node);
  }

  /** Whether this server may stand for election. One that is removed may still be needed until that is committed (4.2.2). */
  mayStand(): boolean {
    return this.#held.some(({ configuration }) => isVoterOf(configuration, this.#env.self));
  }

  /** Records a configuration entry that was appended to the log. */
  add(index: number, configuration: Configuration): void {
    this.#held.push({ index, configuration });
    this.#show();
  }

  /** Drops the configurations from `index` on, after the log was truncated. */
  cut(index: number): void {
    const kept = this.#held.filter((placed, i) => i === 0 || placed.index < index);
    if (kept.length === this.#held.length) return;
    this.#held = kept as [Placed, ...Placed[]];
    this.#show();
  }

  /** Marks everything up to `index` as committed. Returns whether that committed a new configuration. */
  commit(index: number): boolean {
    if (this.#held.length === 1) return false;
    const later = this.#held.findIndex((placed, i) => i > 0 && placed.index > index);
    const done = (later < 0 ? this.#held.length : later) - 1;
    this.#held.splice(0, done);
    return done > 0;
  }

  /** The committed configuration, for a snapshot; undefined if it is still the initial one. */
  save(): Configuration | undefined {
    return this.#held[0].index === 0 ? undefined : this.committed;
  }

  /** Installs the configuration `saved` from a snapshot that ends at `index`. */
  restore(index: number, saved: Configuration | undefined): void {
    const committed = saved === undefined ? this.#founding : { index, configuration: saved };
    this.#held = [committed, ...this.#held.filter((placed) => placed.index > index)];
    this.#show();
  }

  #show(): void {
    const { index, configuration } = this.#held.at(-1) ?? this.#held[0];
    if (configuration === this.current) return;
    this.current = configuration;
    this.hasChanged ||= index > 0;
    this.#env.probe('members', configurationText(configuration));
  }
}
