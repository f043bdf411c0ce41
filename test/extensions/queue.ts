/** A user-defined system, workload and checker: a queue in the memory of the first node. */

import { linearizable } from '../../checkers/linearizability/linearizable.ts';
import { models } from '../../checkers/models/index.ts';
import type { Checker } from '../../checkers/verdict.ts';
import { lift, repeat, limit } from '../../src/workloads/generator/index.ts';
import { linearizableAs } from '../../src/workloads/promises.ts';
import { requestClient } from '../../src/workloads/request-client.ts';
import type { Workload } from '../../src/workloads/workload.ts';
import type { CreateProtocol, Json, System } from '../../src/definitions/protocol.ts';

/** The other nodes are told how long the queue is. With `forgets`, every tenth job is dropped. */
const creating =
  (forgets: boolean): CreateProtocol =>
  (env) => {
    const keeper = [env.self, ...env.peers].sort()[0] ?? env.self;
    const queue: Json[] = [];
    let enqueued = 0;
    return {
      start: () => env.probe('role', env.self === keeper ? 'keeper' : 'pointer'),
      onRequest(id, { f, value = null }) {
        if (env.self !== keeper) {
          env.reply(id, { type: 'redirect', leader: keeper });
          return;
        }
        if (f === 'dequeue') env.reply(id, { type: 'ok', value: queue.shift() ?? null });
        else if (f !== 'enqueue') env.reply(id, { type: 'fail', error: `unknown operation ${f}` });
        else {
          if (!forgets || ++enqueued % 10 !== 0) queue.push(value);
          env.reply(id, { type: 'ok' });
        }
        for (const peer of env.peers) env.send(peer, { type: 'length', jobs: queue.length });
      },
      onMessage: () => undefined,
      onTimer: () => undefined,
      onSynced: () => undefined,
    };
  };

export const system: System = {
  name: 'one-queue',
  description: 'a queue in the memory of one node',
  workloads: ['jobs'],
  survives: ['partition', 'packet', 'pause'],
  sizes: [2, 4],
  idiom: {
    glyph: (role) => (role === 'keeper' ? '□' : '·'),
    message(message) {
      const { jobs } = message as { readonly jobs: number };
      return { kind: 'length', text: `the queue has ${jobs} jobs`, brief: `${jobs} in line`, routine: false };
    },
    legend: 'The line is the queue.',
  },
  create: creating(false),
  mutants: [
    {
      name: 'forgets-jobs',
      broken: 'drops every tenth job',
      source: 'made up for a test',
      faults: [],
      killedBy: 'linearizable',
      create: creating(true),
    },
  ],
};

const jobs: Checker = {
  name: 'jobs',
  description: 'whether there was any work at all',
  check: (history) =>
    history.some(({ f }) => f === 'enqueue') ? { valid: true } : { valid: 'unknown', reason: 'there were no jobs' },
  summary: () => 'There was work to do.',
};

export const workload: Workload = {
  name: 'jobs',
  description: 'puts jobs into a queue and takes them out',
  generator: () =>
    lift((_context, ordinal) => (ordinal % 3 === 2 ? { f: 'dequeue' } : { f: 'enqueue', value: ordinal })),
  finalGenerator: () => limit(3, repeat({ f: 'dequeue' })),
  open: requestClient,
  promise: linearizableAs(models['fifo-queue']),
  checkers: (budgetMs) => [linearizable(models['fifo-queue'], { budgetMs }), jobs],
};
