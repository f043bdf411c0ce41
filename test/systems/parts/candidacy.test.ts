import { expect, it } from 'vitest';
import { Candidacy, type PreVoteMessage } from '../../../systems/parts/candidacy.ts';
import { isMajority } from '../../../systems/parts/quorum.ts';
import type { Env } from '../../../src/definitions/protocol.ts';

/** One of five nodes, and how often it has stood for election. */
function candidate() {
  const world = { now: 0, stood: 0 };
  const env = {
    self: 'a',
    peers: ['b', 'c', 'd', 'e'],
    monotonicNow: () => world.now,
    random: () => 0,
    setTimer: () => undefined,
    send: () => undefined,
    probe: () => undefined,
    buggify: () => false,
  } as unknown as Env<PreVoteMessage>;
  const isQuorum = (nodes: Parameters<typeof isMajority>[1]) => isMajority(['a', 'b', 'c', 'd', 'e'], nodes);
  const candidacy = new Candidacy(env, isQuorum, () => world.stood++, 100);
  candidacy.wait();
  return {
    world,
    candidacy,
    grant(...peers: readonly string[]) {
      for (const peer of peers) candidacy.onMessage(peer, { type: 'pre-vote-granted' });
    },
  };
}

it('a node stands for election once a quorum has no leader either', () => {
  const { world, candidacy, grant } = candidate();
  world.now = 100;
  candidacy.onTimer();
  grant('b');
  expect(world.stood).toBe(0);
  grant('c');
  expect(world.stood).toBe(1);
});

it('a node yields to another candidate, although its own PreVote grants still arrive', () => {
  const { world, candidacy, grant } = candidate();
  world.now = 100;
  candidacy.onTimer();
  candidacy.heard(null);
  grant('b', 'c', 'd', 'e');
  expect(world.stood).toBe(0);
});
