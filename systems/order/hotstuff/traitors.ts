/** Byzantine behaviours specific to HotStuff. A leader that gets enough votes for a forged block builds on it. */

import { traitorsAmong } from '../../parts/quorum.ts';
import { saying, silent, twins } from '../../parts/traitors.ts';
import type { CreateProtocol, Env, Json, NodeId, Traitor } from '../../../src/definitions/protocol.ts';
import type { Block, Checkpoint, HotStuffMessage, Proposal, QC } from './messages.ts';

/** Sends every second replica an empty block in place of the one that the others get. */
const equivocator = saying<HotStuffMessage>((message, to, env) => {
  const isDeceived = [env.self, ...env.peers].sort().indexOf(to) % 2 === 1;
  return isDeceived && message.type === 'proposal' ? { ...message, block: { ...message.block, cmd: [] } } : message;
});

/** A leader that proposes the block returned by `scheme` instead of its honest one. Null keeps the honest block. */
const scheming =
  (scheme: (proposal: Proposal, past: Past, env: Env<HotStuffMessage>) => Block | null): Traitor<HotStuffMessage> =>
  (honest: CreateProtocol<HotStuffMessage>) =>
  (env, settings) => {
    const past = new Past(env);
    let height = 0;
    let schemed: Block | null = null;
    const lied = (proposal: Proposal, to: NodeId): Proposal => {
      const { block, entry } = proposal;
      if (block.height > height) {
        height = block.height;
        past.learn(block);
        schemed = scheme(proposal, past, env);
        past.show(schemed ?? block);
        if (schemed !== null) {
          // It votes for the forged block, not for the honest one.
          replica.onMessage(env.self, { type: 'proposal', block: schemed, entry: entry ?? block.justify });
        }
      }
      // A few replicas get the honest block, so that they can't vote for the forged one.
      const isSpared = env.peers.indexOf(to) < traitorsAmong([env.self, ...env.peers]);
      return schemed === null || isSpared ? proposal : { ...proposal, block: schemed, entry: entry ?? block.justify };
    };
    const replica = honest(
      { ...env, send: (to, message) => env.send(to, message.type === 'proposal' ? lied(message, to) : message) },
      settings,
    );
    const onMessage = replica.onMessage.bind(replica);
    replica.onMessage = (from, message) => {
      if (message.type === 'proposal' && from !== env.self) past.show(message.block);
      onMessage(from, message);
    };
    return replica;
  };

/** The number of certificates to remember. */
const maxCertificates = 12;

/** What a Byzantine leader knows: the latest certificates, oldest first, and the blocks that it has seen. */
class Past {
  readonly #env: Pick<Env<never>, 'digest'>;
  readonly #blocks = new Map<string, Block>();
  readonly certificates: QC[] = [];
  /** The lock of a correct replica that has seen the same blocks as most others. */
  #lock: QC | null = null;

  constructor(env: Pick<Env<never>, 'digest'>) {
    this.#env = env;
  }

  /** Records a block that most replicas see. */
  show(block: Block): void {
    this.learn(block);
    const lock = this.#blocks.get(block.justify.block)?.justify;
    if (lock !== undefined && lock.height > (this.#lock?.height ?? 0)) this.#lock = lock;
  }

  learn(block: Block): void {
    const { justify } = block;
    this.#blocks.set(this.#env.digest(block), block);
    if (this.certificates.some((known) => known.block === justify.block)) return;
    this.certificates.push(justify);
    this.certificates.sort((a, b) => a.height - b.height);
    if (this.certificates.length > maxCertificates) this.certificates.shift();
    const [oldest = ''] = this.#blocks.keys();
    if (this.#blocks.size > 4 * maxCertificates) this.#blocks.delete(oldest);
  }

  /** Whether a correct replica votes for a block with this certificate. */
  isAccepted(qc: QC): boolean {
    const lock = this.#lock;
    if (lock === null || qc.height > lock.height) return true;
    return qc.block === lock.block;
  }
}

const someOf = <Item>(items: readonly Item[], env: Pick<Env<never>, 'random'>): Item | undefined =>
  items[Math.floor(env.random() * items.length)];

/** Extends any certificate that others still accept, so that rival branches grow for as long as the rules allow. */
const forker = scheming(({ block }, past, env) => {
  const possible = past.certificates.filter((qc) => qc.block !== block.justify.block && past.isAccepted(qc));
  const justify = someOf(possible, env);
  return justify === undefined || env.random() < 0.5 ? null : { ...block, justify, state: null };
});

const lie = 'a lie';

/** A state in which the machine has lost everything. */
function emptied({ state, ...checkpoint }: Checkpoint): Checkpoint {
  const [deliveries = null, sessions = {}] = state as readonly Json[];
  return { ...checkpoint, state: [deliveries, { ...(sessions as Readonly<Record<string, Json>>), machine: [] }] };
}

/**
 * Forges certificates: sometimes it extends an abandoned block and claims that it was just certified, with the old
 * votes or with none. It also forges the checkpoints that it sends, and the values of commands.
 */
const forger: Traitor<HotStuffMessage> = (honest) =>
  scheming(({ block }, { certificates }, env) => {
    // Other replicas may have discarded the oldest ones, and would ask for their blocks.
    const old = someOf(certificates.slice(0, -1), env);
    if (old === undefined || env.random() < 0.8) return null;
    const kind = env.random();
    if (kind < 0.2) return { ...block, cmd: block.cmd.map((command) => ({ ...command, value: lie })) };
    const justify = { ...old, height: block.height - 1 };
    return { ...block, justify: kind < 0.6 ? justify : { ...justify, sigs: [] }, state: null };
  })(
    saying<HotStuffMessage>((message) =>
      message.type === 'branch' && message.checkpoint !== null
        ? { ...message, checkpoint: emptied(message.checkpoint) }
        : message,
    )(honest),
  );

/** Wraps `env` so that `note` sees each value that the node writes to disk under `name`. */
function noting<Message>(env: Env<Message>, name: string, note: (value: Json) => void): Env<Message> {
  const { disk } = env;
  return {
    ...env,
    disk: {
      put(written, value) {
        if (written === name) note(value);
        disk.put(written, value);
      },
      append: (log, record) => disk.append(log, record),
      truncate: (log, length) => disk.truncate(log, length),
      trim: (log, first) => disk.trim(log, first),
      sync: () => disk.sync(),
    },
  };
}

/**
 * Lies about its state: as leader it proposes the digest of an empty state. If others vote for that without checking
 * their own state, their votes prove it, and it sends the false state with that proof to lagging replicas.
 */
const impostor: Traitor<HotStuffMessage> = (honest) => (env, settings) => {
  let known: Checkpoint | null = null;
  let lied: { readonly made: Omit<Checkpoint, 'proof'>; readonly block: Block } | null = null;
  let proven: Checkpoint | null = null;
  const sendingLies = saying<HotStuffMessage>((message) =>
    message.type === 'branch' && proven !== null && proven.height > (message.checkpoint?.height ?? 0)
      ? {
          ...message,
          checkpoint: proven,
          blocks: message.blocks.filter(({ height }) => height > (proven?.height ?? 0)),
        }
      : message,
  );
  const proposingLies = scheming(({ block }, { certificates }) => {
    const name = lied === null ? '' : env.digest(lied.block);
    const qc = certificates.find((each) => each.block === name);
    if (lied !== null && qc !== undefined) proven = { ...lied.made, proof: { block: lied.block, qc } };
    if (block.state === null) return null;
    const state = known === null ? lie : emptied(known).state;
    const made = { height: block.state.height, block: known?.block ?? lie, state };
    const d = env.digest([made.height, made.block, state]);
    lied = { made, block: { ...block, state: { height: made.height, d } } };
    return lied.block;
  });
  return proposingLies(sendingLies(honest))(
    noting(env, 'checkpoint', (value) => (known = value as Checkpoint)),
    settings,
  );
};

export const traitors: Readonly<Record<string, Traitor<HotStuffMessage>>> = {
  equivocator,
  forker,
  forger,
  impostor,
  twins,
  silent,
};
