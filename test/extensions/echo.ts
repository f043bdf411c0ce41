/** A minimal Byzantine fault-tolerant system: a node asks its peers to echo a word, and returns what they agree on. */

import { passes } from '../../src/workloads/promises.ts';
import { requestClient } from '../../src/workloads/request-client.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import { lift } from '../../src/workloads/generator/index.ts';
import { pairs } from '../../src/history/pairs.ts';
import type { Checker } from '../../checkers/verdict.ts';
import type { Command } from '../../systems/machines/machine.ts';
import { isSignedByClient } from '../../systems/parts/signed.ts';
import { silent, twins } from '../../systems/parts/traitors.ts';
import { invariant, type CreateProtocol, type Json, type NodeId, type System } from '../../src/definitions/protocol.ts';

type Message =
  | { readonly type: 'repeat'; readonly id: number; readonly word: Json }
  | { readonly type: 'repeated'; readonly id: number; readonly word: Json };

const traitorsMax = (nodes: number): number => Math.floor((nodes - 1) / 3);
const lie = 'a lie';

/** Believes a word once so many more nodes have said it than `trusted` gives for this number of nodes. */
const echo =
  (trusted: (nodes: number) => number): CreateProtocol<Message> =>
  (env) => {
    const heard = new Map<number, Map<NodeId, Json>>();
    return {
      start: () => env.probe('role', 'listener'),
      onRequest(id, request) {
        if (!isSignedByClient(request as Command, env)) {
          env.reply(id, { type: 'fail', error: 'nobody has signed it' });
          return;
        }
        heard.set(id, new Map());
        for (const peer of env.peers) env.send(peer, { type: 'repeat', id, word: request.value ?? null });
      },
      onMessage(from, message) {
        const { id, word } = message;
        if (message.type === 'repeat') {
          env.send(from, { type: 'repeated', id, word });
          return;
        }
        const words = heard.get(id)?.set(from, word);
        const alike = [...(words?.values() ?? [])].filter((other) => other === word);
        if (alike.length > trusted(env.peers.length + 1)) env.reply(id, { type: 'ok', value: word });
      },
      onTimer: () => undefined,
      onSynced: () => undefined,
    };
  };

/** Lies to nodes and clients, and ends as soon as it is asked for the second time. */
const liar = (honest: CreateProtocol<Message>): CreateProtocol<Message> => {
  return (env, settings) => {
    const node = honest({ ...env, send: (to, message) => env.send(to, { ...message, word: lie }) }, settings);
    let requests = 0;
    return {
      ...node,
      onRequest(id) {
        env.reply(id, { type: 'ok', value: lie });
        invariant(++requests < 2, 'a liar is asked once');
      },
    };
  };
};

export const system: System<Message> = {
  name: 'echo',
  description: 'repeats what it is told',
  workloads: ['echo'],
  survives: ['byzantine', 'kill', 'packet'],
  budget: { progress: traitorsMax, damage: () => 0, traitors: traitorsMax },
  sizes: [4, 7],
  traitors: { liar, twins, silent },
  invariants: [
    {
      name: 'truth',
      promise: 'honest nodes answer what they were asked',
      watch: () => ({
        onReply: (node, request, response) =>
          response.type === 'ok' && response.value !== request.value ? `${node} lies` : null,
      }),
    },
  ],
  create: echo(traitorsMax),
  mutants: [
    {
      name: 'believes-anyone',
      broken: 'believes the first that says something',
      source: 'made up for a test',
      faults: ['byzantine'],
      killedBy: 'echoes',
      create: echo(() => 0),
    },
  ],
};

const echoes: Checker = {
  name: 'echoes',
  description: 'whether clients heard what they had said',
  check(history) {
    const wrong = pairs(history).find(
      ({ invocation, completion }) => completion?.type === 'ok' && completion.value !== invocation.value,
    );
    return wrong === undefined ? { valid: true } : { valid: false, reason: `a client heard ${lie}` };
  },
  summary: () => 'Every client heard its own words.',
};

export const workload: Workload = {
  name: 'echo',
  description: 'says words, and listens',
  generator: () => lift((_context, ordinal) => ({ f: 'say', value: ordinal })),
  finalGenerator: () => lift(null),
  open: requestClient,
  promise: passes(echoes),
  checkers: () => [echoes],
};
