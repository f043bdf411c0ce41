/**
 * Checkpoints for state transfer to a replica that has fallen far behind; the paper omits them. A block carries the
 * digest of its leader's state after some committed block. Replicas vote for it only if their own state matches, so the
 * block's certificate proves that state.
 */

import type { Durable } from '../../parts/durable.ts';
import type { DiskImage, Env, Json } from '../../../src/definitions/protocol.ts';
import type { Block, Checkpoint, Digest, BlockRef, QC } from './messages.ts';

/** The number of recent states to keep: a lagging leader may refer to one that the others have passed. */
const maxStates = 4;

export class Checkpoints {
  /** The latest proven checkpoint; null for the initial state. */
  stable: Checkpoint | null = null;
  readonly #env: Pick<Env<never>, 'digest'>;
  readonly #disk: Durable;
  /** By height, oldest first. */
  readonly #taken = new Map<number, BlockRef & { readonly state: Json; readonly d: string }>();

  constructor(env: Pick<Env<never>, 'digest'>, disk: Durable) {
    this.#env = env;
    this.#disk = disk;
  }

  get height(): number {
    return this.stable?.height ?? 0;
  }

  take({ height, block }: BlockRef, state: Json): void {
    this.#taken.set(height, { height, block, state, d: this.#env.digest([height, block, state]) });
    const [oldest = 0] = this.#taken.keys();
    if (this.#taken.size > maxStates) this.#taken.delete(oldest);
  }

  /** The latest state that is not proven yet. */
  get unproven(): Digest | null {
    const latest = [...this.#taken.values()].at(-1);
    return latest === undefined || latest.height <= this.height ? null : { height: latest.height, d: latest.d };
  }

  /** Whether this replica's state at that height has the same digest. */
  agree(digest: Digest | null): boolean {
    return digest === null || this.digestAt(digest.height) === digest.d;
  }

  digestAt(height: number): string | undefined {
    return this.#taken.get(height)?.d;
  }

  /** `qc` certifies the block, and so the state digest in it. Returns whether that made a checkpoint stable. */
  prove(block: Block, qc: QC): boolean {
    const taken = block.state === null ? undefined : this.#taken.get(block.state.height);
    if (taken === undefined || taken.height <= this.height || taken.d !== block.state?.d) return false;
    const { height, block: at, state } = taken;
    this.#keep({ height, block: at, state, proof: { block, qc } });
    return true;
  }

  /** Installs another replica's checkpoint, whose proof the caller has verified. */
  adopt(checkpoint: Checkpoint): void {
    this.take(checkpoint, checkpoint.state);
    this.#keep(checkpoint);
  }

  /** Whether the state matches the digest in the certified block of its proof. */
  isOfProof({ height, block, state, proof }: Checkpoint): boolean {
    const { digest } = this.#env;
    return digest(proof.block) === proof.qc.block && proof.block.state?.d === digest([height, block, state]);
  }

  #keep(checkpoint: Checkpoint): void {
    this.stable = checkpoint;
    this.#disk.put('checkpoint', checkpoint);
  }

  recall({ values }: DiskImage): Checkpoint | null {
    this.stable = (values.get('checkpoint') as Checkpoint | undefined) ?? null;
    if (this.stable !== null) this.take(this.stable, this.stable.state);
    return this.stable;
  }
}
