/**
 * A job queue that runs each job at least once. Needs the packages `express` and `ioredis`.
 *
 * ```
 * npx clew fuzz ./examples/services/jobs.clew.ts
 * npx clew fuzz ./examples/services/jobs.clew.ts --set fixed=true
 * ```
 */

import { defineSystem, redis } from 'clew/system';
import { ask, receive } from './ask.ts';
import { isFixed } from './settings.ts';

export const system = defineSystem({
  name: 'jobs',
  workloads: ['at-least-once'],
  recognizableValues: true,
  sizes: [3],
  port: 8080,
  // An unfinished job is redelivered after two seconds.
  settlesWithinS: 4,
  needs: { redis: redis() },
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/${isFixed(settings) ? 'jobs-fixed' : 'jobs'}.ts`],
  }),
  client: (node) => ({
    enqueue: (key, job) => ask(node, 'POST', `/queues/${key}/jobs`, { body: job }),
    dequeue: (key) => receive(node, 'POST', `/queues/${key}/take`, `/queues/${key}/jobs`),
  }),
});
