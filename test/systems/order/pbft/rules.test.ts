/** Each rule of the paper, tested against the mutant that breaks it. */

import { describe, expect, it } from 'vitest';
import type { PbftMessage, ViewChange, Vote } from '../../../../systems/order/pbft/messages.ts';
import { system as pbft } from '../../../../systems/order/pbft/system.ts';
import { Pbft } from '../../../../systems/order/pbft/pbft.ts';
import { KeyValue } from '../../../../systems/machines/key-value.ts';
import { NamedSessions } from '../../../../systems/parts/sessions.ts';
import type { CreateProtocol, Env, Json } from '../../../../src/definitions/protocol.ts';
import { empty } from '../../alone.ts';
import { alone, by, digestOf, prepared, prePrepare, request, signatures, stable, vote } from './one-replica.ts';

type Create = CreateProtocol<PbftMessage>;

const [one, two] = [[request(1)], [request(2)]];
const wants = (i: string, v: number, certificates: ViewChange['prepared'] = []): ViewChange =>
  by(i, { type: 'view-change', v, n: 0, stable: [], prepared: certificates });

interface Rule {
  readonly rule: string;
  readonly right: unknown;
  readonly wrong: unknown;
  run(create: Create): unknown;
}

/** After how many ms the replica wants its first two views, when others do as well and no primary begins one. */
function patience(create: Create): readonly number[] {
  const replica = alone(create);
  replica.ask(request(1));
  const at: number[] = [];
  for (let ms = 0; ms < 2500; ms += 50) {
    replica.pass(50);
    const change = replica.said().find((message) => message.type === 'view-change');
    if (change === undefined) continue;
    at.push(ms + 50);
    replica.receive(wants('n3', change.v), wants('n4', change.v));
  }
  return at.slice(0, 3);
}

const rules: Readonly<Record<string, Rule>> = {
  'small-quorum': {
    rule: 'a request is prepared with 2f + 1 votes',
    right: ['prepare 1:0 [1]'],
    wrong: ['prepare 1:0 [1]', 'commit 1:0 [1]'],
    run(create) {
      const replica = alone(create);
      replica.receive(prePrepare('n1', 0, 1, one));
      return replica.voted();
    },
  },
  'messages-counted': {
    rule: 'each replica has one vote',
    right: ['prepare 1:0 [1]'],
    wrong: ['prepare 1:0 [1]', 'commit 1:0 [1]'],
    run(create) {
      const replica = alone(create);
      const proposal = prePrepare('n1', 0, 1, one);
      replica.receive(proposal, vote('n1', 'prepare', 0, 1, digestOf(one)));
      return replica.voted();
    },
  },
  'digest-unchecked': {
    rule: 'only votes for the same requests count together',
    right: ['prepare 1:0 [1]'],
    wrong: ['prepare 1:0 [1]', 'commit 1:0 [1]'],
    run(create) {
      const replica = alone(create);
      replica.receive(prePrepare('n1', 0, 1, one), vote('n3', 'prepare', 0, 1, digestOf(two)));
      return replica.voted();
    },
  },
  speculative: {
    rule: 'a request is carried out once 2f + 1 replicas have it prepared',
    right: [0, 1],
    wrong: [1, 1],
    run(create) {
      const replica = alone(create);
      replica.ask(request(1));
      replica.receive(prePrepare('n1', 0, 1, one), vote('n3', 'prepare', 0, 1, digestOf(one)));
      const before = replica.answers.length;
      replica.receive(vote('n3', 'commit', 0, 1, digestOf(one)), vote('n4', 'commit', 0, 1, digestOf(one)));
      return [before, replica.answers.length];
    },
  },
  forgetful: {
    rule: 'a replica that restarts stands by its vote',
    right: ['prepare 1:0 [1]'],
    wrong: ['prepare 1:0 [2]'],
    run(create) {
      const before = alone(create);
      before.receive(prePrepare('n1', 0, 1, one));
      const replica = alone(create, before.image());
      replica.receive(prePrepare('n1', 0, 1, two));
      return replica.voted();
    },
  },
  'prepared-dropped': {
    rule: 'a new view begins with what was prepared',
    right: [digestOf(one)],
    wrong: [digestOf([])],
    run: (create) => beginningOf(create, [prepared(0, 1, one)]),
  },
  'earliest-view': {
    rule: 'of what was prepared in several views, the latest counts',
    right: [digestOf(two)],
    wrong: [digestOf(one)],
    run: (create) => beginningOf(create, [prepared(0, 1, one)], [prepared(1, 1, two)]),
  },
  'votes-while-changing': {
    rule: 'a replica votes in a view once it knows what that begins with',
    right: [],
    wrong: ['prepare 1:2 [1]'],
    run(create) {
      const replica = alone(create);
      replica.receive(wants('n1', 2), wants('n3', 2));
      replica.said();
      replica.receive(prePrepare('n3', 2, 1, one));
      return replica.voted();
    },
  },
  'timer-runs-on': {
    rule: 'a replica does not go from view to view alone',
    right: 1,
    wrong: 3,
    run(create) {
      const replica = alone(create);
      replica.ask(request(1));
      const views = new Set<number>();
      for (let ms = 0; ms < 10_000 && views.size < 3; ms += 50) {
        replica.pass(50);
        for (const message of replica.said()) if (message.type === 'view-change') views.add(message.v);
      }
      return views.size;
    },
  },
  'change-believed': {
    rule: 'what a view change says is proven by the votes in it',
    right: [],
    wrong: [digestOf(two)],
    run: (create) => beginningOf(create, [{ ...prepared(0, 1, two), votes: [] }]),
  },
  'state-believed': {
    rule: 'a state is taken only with the votes of a quorum for it',
    right: [],
    wrong: ['state'],
    run(create) {
      const replica = alone(create);
      const { n, state } = stable(16, emptyState);
      replica.receive({ type: 'state', checkpoint: { n, state, votes: [] } });
      replica.receive({ type: 'status', v: 0, isChanging: false, executed: 0, stable: 0 });
      return replica.said().map(({ type }) => type);
    },
  },
  'answers-not-saved': {
    rule: 'the state of a checkpoint has the last answer of each session',
    right: [[1, 1, { type: 'ok' }]],
    wrong: [[1, 1, { type: 'ok', value: null }]],
    run(create) {
      const replica = alone(create, empty, { checkpointEvery: 1 });
      const votes = (type: Vote['type']) => ['n1', 'n3', 'n4'].map((i) => vote(i, type, 0, 1, digestOf(one)));
      replica.receive(prePrepare('n1', 0, 1, one), ...votes('prepare'), ...votes('commit'));
      const { d } = replica.said().find(({ type }) => type === 'checkpoint') as Vote;
      const [, { sessions }] = JSON.parse(d) as [Json, { readonly sessions: Json }];
      return sessions;
    },
  },
  'helps-before-sync': {
    rule: 'nobody hears of a proposal that its primary may forget',
    right: [],
    wrong: ['pre-prepare'],
    run(create) {
      const replica = alone(create);
      replica.receive(wants('n3', 1), wants('n4', 1));
      replica.said();
      replica.hear({ type: 'request', m: request(1) });
      replica.hear({ type: 'status', v: 1, isChanging: false, executed: 0, stable: 0 });
      return replica.said().map(({ type }) => type);
    },
  },
  'request-believed': {
    rule: 'a request counts only with the signature of its client',
    right: [],
    wrong: ['prepare 1:0 [1]'],
    run(create) {
      const replica = alone(create);
      replica.receive(prePrepare('n1', 0, 1, [{ ...request(1), value: 7 }]));
      return replica.voted();
    },
  },
  'fixed-timeout': {
    rule: 'each view that begins in vain makes the next wait twice as long',
    right: [500, 1500],
    wrong: [500, 1000, 1500],
    run: patience,
  },
};

const emptyState: Json = [[0, []], { machine: [], sessions: [] }];

/** What n2 proposes as the primary of view 5, if n3 and n4 have this prepared. */
function beginningOf(create: Create, ...certificates: readonly ViewChange['prepared'][]): readonly string[] {
  const replica = alone(create);
  replica.receive(wants('n3', 5, certificates[0]), wants('n4', 5, certificates[1]));
  return replica.said().flatMap((message) => (message.type === 'new-view' ? message.votes.map(({ d }) => d) : []));
}

describe.each(pbft.mutants)('$name', ({ name, create }) => {
  const { rule = '', right, wrong, run } = rules[name] ?? {};

  it(`breaks the rule: ${rule}`, () => {
    expect(run?.(create)).toEqual(wrong);
  });

  it('is a rule that correct PBFT keeps', () => {
    expect(run?.(pbft.create)).toEqual(right);
  });
});

/** PBFT, asked how many replicas it takes. */
class Sized extends Pbft {
  constructor(size: number) {
    const peers = Array.from({ length: size - 1 }, (_, i) => `p${i}`);
    const env = { ...signatures('n1'), peers, random: () => 0 } as unknown as Env<PbftMessage>;
    super(env, new NamedSessions(new KeyValue(), Pbft.defaults), Pbft.defaults);
  }
  smallestQuorum(): number {
    return this.nodes.findIndex((_, i) => this.isQuorum(new Set(this.nodes.slice(0, i + 1)))) + 1;
  }
}

describe('a quorum', () => {
  it.each([4, 5, 6, 7, 8, 9, 10])('of %i shares a correct replica with any other, and needs no faulty one', (size) => {
    const quorum = new Sized(size).smallestQuorum();
    const f = Math.floor((size - 1) / 3);
    expect(2 * quorum - size).toBeGreaterThan(f);
    expect(quorum).toBeLessThanOrEqual(size - f);
  });
});

describe('a replica', () => {
  it('votes only once the proposal is durable', () => {
    const replica = alone(pbft.create);
    replica.hear(prePrepare('n1', 0, 1, one));
    expect(replica.voted()).toEqual([]);
    replica.sync();
    expect(replica.voted()).toEqual(['prepare 1:0 [1]']);
  });

  it('accepts the first proposal for a number, and from the primary only', () => {
    const replica = alone(pbft.create);
    replica.receive(prePrepare('n3', 0, 1, two), prePrepare('n1', 0, 1, one), prePrepare('n1', 0, 1, two));
    expect(replica.voted()).toEqual(['prepare 1:0 [1]']);
  });

  it('accepts nothing at numbers that were stable somewhere when the view began', () => {
    const replica = alone(pbft.create);
    const { n, votes } = stable(16, emptyState);
    const changes = ['n1', 'n3', 'n4'].map((i) =>
      by(i, { type: 'view-change', v: 2, n, stable: votes, prepared: [] } as const),
    );
    replica.receive(by('n3', { type: 'new-view', v: 2, changes, votes: [] }));
    replica.receive(prePrepare('n3', 2, 16, one), prePrepare('n3', 2, 17, two));
    expect(replica.voted()).toEqual(['prepare 17:2 [2]']);
  });

  it('does not enter a view whose primary leaves out what was prepared', () => {
    const replica = alone(pbft.create);
    const changes = [wants('n1', 2), wants('n3', 2), wants('n4', 2, [prepared(0, 1, one)])];
    replica.receive(by('n3', { type: 'new-view', v: 2, changes, votes: [] }), prePrepare('n3', 2, 1, two));
    expect(replica.voted()).toEqual([]);
    const votes = [vote('n3', 'prepare', 2, 1, digestOf(one))];
    replica.receive(by('n3', { type: 'new-view', v: 2, changes, votes }));
    expect(replica.voted()).toEqual(['prepare 1:2 [1]']);
  });

  it('refuses a request that its client has not signed', () => {
    const replica = alone(pbft.create);
    replica.ask({ f: 'write', key: 'x', value: 1, session: 1, sequence: 1 });
    expect(replica.answers).toEqual([{ type: 'fail', error: 'the client has not signed it' }]);
  });
});
