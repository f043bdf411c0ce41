/**
 * Each rule of the paper, tested against the mutant that breaks it. The test plays the peers and clients of replica n2.
 */

import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../systems/machines/machine.ts';
import {
  genesis,
  type Block,
  type Entry,
  type HotStuffMessage,
  type QC,
  type TC,
} from '../../../../systems/order/hotstuff/messages.ts';
import { firstOf } from '../../../../systems/order/hotstuff/pacemaker.ts';
import type { HotStuffState } from '../../../../systems/order/hotstuff/tree.ts';
import { system as hotstuff } from '../../../../systems/order/hotstuff/system.ts';
import { sharesOf } from '../../../../systems/parts/signed.ts';
import type {
  CreateProtocol,
  DiskImage,
  Json,
  NodeId,
  Protocol,
  Settings,
} from '../../../../src/definitions/protocol.ts';
import { alone as anyAlone, empty, type Sent } from '../../alone.ts';
import { by, request, signatures } from '../pbft/one-replica.ts';

type Create = CreateProtocol<HotStuffMessage>;

const others = ['n1', 'n3', 'n4'] as const;
const { digest } = signatures('n1');

/** The others have voted for the block. */
function certified(block: Block): QC {
  const place = { height: block.height, block: digest(block) };
  return { ...place, sigs: sharesOf(others.map((i) => by(i, { type: 'vote', ...place }))) };
}

/** The others want this view. */
const wanted = (view: number): TC => ({ view, sigs: sharesOf(others.map((i) => by(i, { type: 'wish', view }))) });

const block = (height: number, justify: QC, ...cmd: readonly Command[]): Block => ({
  height,
  justify,
  cmd,
  state: null,
});

/** So many blocks in a row, the first with a request of client 1. */
function chain(length: number): readonly Block[] {
  const blocks = [block(1, genesis, request(1))];
  for (let height = 2; height <= length; height++) blocks.push(block(height, certified(blocks.at(-1) as Block)));
  return blocks;
}

function alone(create: Create, image: DiskImage = empty, settings: Settings = {}) {
  const replica = anyAlone({ create, peers: others, image, settings, ...signatures('n2') });
  const sent: HotStuffMessage[] = [];
  const heard = (all: readonly Sent<HotStuffMessage>[]): void => {
    for (const { message } of all) if (!sent.includes(message)) sent.push(message);
  };
  const hear = (from: NodeId, message: HotStuffMessage): void => heard(replica.receive(from, message));
  const settle = (): void => heard(replica.settle());
  heard(replica.begun);
  const said = (): readonly HotStuffMessage[] => sent.splice(0);
  return {
    hear(from: NodeId, message: HotStuffMessage): void {
      hear(from, message);
      settle();
    },
    /** The leader of its height proposes each block. */
    propose(blocks: readonly Block[], entry: Entry | null = null): void {
      for (const each of blocks) {
        const leader = ['n1', 'n2', 'n3', 'n4'][Math.floor((each.height - 1) / (firstOf(1) - 1)) % 4] ?? '';
        hear(leader, { type: 'proposal', block: each, entry });
        settle();
      }
    },
    hearOnly: hear,
    settle,
    ask(command: Command): void {
      replica.request(command);
      settle();
    },
    pass: (ms: number): void => heard(replica.pass(ms, settle)),
    said,
    /** Heights that it has voted for since the last call. */
    voted: (): readonly number[] => said().flatMap((message) => (message.type === 'vote' ? [message.height] : [])),
    answers: () => replica.responses().length,
    image: () => replica.crash(),
  };
}

interface Rule {
  readonly rule: string;
  readonly right: unknown;
  readonly wrong: unknown;
  run(create: Create): unknown;
}

/** Whether it votes for a block of view 2 with this certificate, after three blocks of view 0. */
function votesFor(create: Create, justifyOf: (blocks: readonly Block[]) => QC): boolean {
  const replica = alone(create);
  const blocks = chain(3);
  replica.propose(blocks);
  replica.said();
  const height = firstOf(2);
  replica.propose([block(height, justifyOf(blocks))], wanted(2));
  return replica.voted().includes(height);
}

const first = (blocks: readonly Block[]): Block => blocks[0] as Block;

/** After how many ms it wants its first three views, each of which the others want as well, and nobody leads. */
function patience(create: Create): readonly number[] {
  const replica = alone(create);
  replica.ask(request(1));
  const at: number[] = [];
  for (let [ms, view] = [0, 2]; at.length < 3 && ms < 10_000; ms += 25) {
    replica.pass(25);
    const isGivenUp = replica.said().some((message) => message.type === 'new-view');
    if (!isGivenUp) continue;
    at.push(ms + 25);
    // The next view in which it does not lead itself.
    view += view % 4 === 0 ? 2 : 1;
    replica.hear('n3', { type: 'branch', checkpoint: null, blocks: [], qc: genesis, entry: wanted(view) });
    replica.said();
  }
  return at.map((ms, i) => ms - (at[i - 1] ?? 0));
}

const rules: Readonly<Record<string, Rule>> = {
  'gaps-ignored': {
    rule: 'three certificates commit a block if no height is missing between them',
    right: 0,
    wrong: 1,
    run(create) {
      const replica = alone(create);
      replica.ask(request(1));
      const [one, two] = chain(2) as [Block, Block];
      replica.propose([one, two]);
      const three = block(firstOf(2), certified(two));
      replica.propose([three], wanted(2));
      replica.propose([block(firstOf(2) + 1, certified(three))]);
      return replica.answers();
    },
  },
  'two-phases': {
    rule: 'a block is committed by its third certificate',
    right: [0, 1],
    wrong: [1, 1],
    run(create) {
      const replica = alone(create);
      replica.ask(request(1));
      const blocks = chain(4);
      replica.propose(blocks.slice(0, 3));
      const before = replica.answers();
      replica.propose(blocks.slice(3));
      return [before, replica.answers()];
    },
  },
  'locks-early': {
    rule: 'a block is locked by its second certificate, and what extends it is voted for',
    right: true,
    wrong: false,
    run: (create) => votesFor(create, (blocks) => certified(first(blocks))),
  },
  'view-unsigned': {
    rule: 'a certificate is for the height for which others have voted',
    right: false,
    wrong: true,
    run: (create) => votesFor(create, (blocks) => ({ ...certified(first(blocks)), height: 1000 })),
  },
  unjustified: {
    rule: 'a certificate has the votes of a quorum',
    right: false,
    wrong: true,
    run: (create) => votesFor(create, (blocks) => ({ ...certified(first(blocks)), height: 1000, sigs: [] })),
  },
  forgetful: {
    rule: 'a replica that restarts does not vote again',
    right: [],
    wrong: [1],
    run(create) {
      const before = alone(create);
      before.propose([block(1, genesis, request(1))]);
      const replica = alone(create, before.image());
      replica.propose([block(1, genesis, request(2))]);
      return replica.voted();
    },
  },
  'answers-not-saved': {
    rule: 'the state that replicas agree on has the last answer of each session',
    right: [[1, 1, { type: 'ok' }]],
    wrong: [[1, 1, { type: 'ok', value: null }]],
    run(create) {
      const made: Protocol<HotStuffMessage>[] = [];
      const kept: Create = (env, settings) => {
        made.push(create(env, settings));
        return made[0] as Protocol<HotStuffMessage>;
      };
      alone(kept, empty, { checkpointEvery: 1 }).propose(chain(4));
      const { digestAt } = made[0]?.inspect?.() as HotStuffState;
      const [, , [, { sessions }]] = JSON.parse(digestAt(1) ?? '') as [
        number,
        string,
        [Json, { readonly sessions: Json }],
      ];
      return sessions;
    },
  },
  'state-believed': {
    rule: 'a state is taken only with a certified block that names it',
    right: 0,
    wrong: 64,
    run(create) {
      const replica = alone(create);
      const proof = { block: block(70, genesis), qc: certified(block(70, genesis)) };
      const checkpoint = { height: 64, block: 'b', state: [[0, []], { machine: [], sessions: [] }], proof };
      replica.hear('n3', { type: 'branch', checkpoint, blocks: [], qc: genesis, entry: null });
      replica.ask(request(1));
      replica.pass(300);
      return replica.said().find((message) => message.type === 'fetch')?.executed;
    },
  },
  'digest-unchecked': {
    rule: 'a replica votes for a state that it has, and for no other',
    right: [],
    wrong: [1],
    run(create) {
      const replica = alone(create);
      replica.propose([{ ...block(1, genesis, request(1)), state: { height: 1, d: 'a lie' } }]);
      return replica.voted();
    },
  },
  'fixed-timeout': {
    rule: 'each view that begins in vain makes the next wait longer',
    right: true,
    wrong: false,
    run(create) {
      const [one = 0, two = 0, three = 0] = patience(create);
      return two > 1.5 * one && three > 1.5 * two;
    },
  },
};

describe.each(hotstuff.mutants)('$name', ({ name, create }) => {
  const { rule = '', right, wrong, run } = rules[name] ?? {};

  it(`breaks the rule: ${rule}`, () => {
    expect(run?.(create)).toEqual(wrong);
  });

  it('is a rule that correct HotStuff keeps', () => {
    expect(run?.(hotstuff.create)).toEqual(right);
  });
});

describe('a replica', () => {
  it('votes only once the vote is durable', () => {
    const replica = alone(hotstuff.create);
    replica.hearOnly('n1', { type: 'proposal', block: block(1, genesis, request(1)), entry: null });
    expect(replica.voted()).toEqual([]);
    replica.settle();
    expect(replica.voted()).toEqual([1]);
  });

  it('votes once for each height, and for the leader only', () => {
    const replica = alone(hotstuff.create);
    replica.hear('n3', { type: 'proposal', block: block(1, genesis, request(2)), entry: null });
    expect(replica.voted()).toEqual([]);
    replica.propose([block(1, genesis, request(1))]);
    const [vote] = replica.said();
    replica.propose([block(1, genesis, request(2))]);
    expect(replica.said()).toEqual([vote]);
  });

  it('does not enter a view that no quorum has requested', () => {
    const replica = alone(hotstuff.create);
    const { view, sigs } = wanted(2);
    replica.propose([block(firstOf(2), genesis, request(1))], { view, sigs: sigs.slice(1) });
    expect(replica.voted()).toEqual([]);
  });

  it('fetches what it lacks, and then votes', () => {
    const replica = alone(hotstuff.create);
    const blocks = chain(4);
    const last = blocks.at(-1) as Block;
    replica.propose([last]);
    const [question] = replica.said();
    expect(question).toMatchObject({ type: 'fetch', wanted: last.justify, executed: 0 });
    const branch = { type: 'branch', checkpoint: null, qc: last.justify, entry: null } as const;
    replica.hear('n3', { ...branch, blocks: blocks.slice(1, 3) });
    expect(replica.voted()).toEqual([]);
    replica.hear('n3', { ...branch, blocks: blocks.slice(0, 3) });
    expect(replica.voted()).toEqual([4]);
  });
});
