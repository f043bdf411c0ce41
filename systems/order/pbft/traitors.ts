/** Byzantine behaviours specific to PBFT. All Byzantine nodes of a run deceive the same replicas. */

import { saying, silent, twins } from '../../parts/traitors.ts';
import { signed } from '../../parts/signed.ts';
import type { Env, Json, Traitor } from '../../../src/definitions/protocol.ts';
import type { PbftMessage, Requests, Vote } from './messages.ts';

const voteFor = (m: Requests, { type, v, n }: Vote, env: Env<PbftMessage>): Vote =>
  signed({ type, v, n, d: env.digest(m) }, env);

/** Sends every second replica the null request in place of its real proposal, with matching votes. */
const equivocator = saying<PbftMessage>((message, to, env) => {
  const isDeceived = [env.self, ...env.peers].sort().indexOf(to) % 2 === 1;
  if (!isDeceived) return message;
  switch (message.type) {
    case 'pre-prepare':
      return { ...message, vote: voteFor([], message.vote, env), m: [] };
    case 'prepare':
    case 'commit':
      return voteFor([], message, env);
    default:
      return message;
  }
});

const lie = 'a lie';

/** A state in which the machine has lost everything. */
function emptied(state: Json): Json {
  const [deliveries = null, sessions = {}] = state as readonly Json[];
  return [deliveries, { ...(sessions as Readonly<Record<string, Json>>), machine: [] }];
}

/**
 * Forges the values of requests and the states of checkpoints that it sends. In view changes it claims that null
 * requests were prepared at the next numbers, in a later view than any real ones.
 */
const forger = saying<PbftMessage>((message, _to, env) => {
  const forged = (m: Requests): Requests =>
    m.map((request) => (request.f === 'cas' ? request : { ...request, value: lie }));
  switch (message.type) {
    case 'request':
      return { ...message, m: { ...message.m, value: lie } };
    case 'pre-prepare': {
      const m = forged(message.m);
      return { ...message, vote: voteFor(m, message.vote, env), m };
    }
    case 'state': {
      const { n, state, votes } = message.checkpoint;
      return { ...message, checkpoint: { n, votes, state: emptied(state) } };
    }
    case 'view-change': {
      const { type, v, n, stable } = message;
      const prepared = Array.from({ length: 8 }, (_, i) => ({ v, n: n + 1 + i, m: [], votes: [] }));
      return signed({ type, v, n, stable, prepared }, env);
    }
    default:
      return message;
  }
});

export const traitors: Readonly<Record<string, Traitor<PbftMessage>>> = { equivocator, forger, twins, silent };
