/**
 * Letters that workers send in the background. Each is sent, though perhaps twice. Needs the packages `express` and `ioredis`.
 *
 * ```
 * npx clew fuzz ./examples/services/letters.clew.ts
 * npx clew fuzz ./examples/services/letters.clew.ts --set fixed=true
 * ```
 */

import { defineSystem, redis } from 'clew/system';
import { ask, receive } from './ask.ts';
import { isFixed } from './settings.ts';

export const system = defineSystem({
  name: 'letters',
  workloads: ['at-least-once'],
  recognizableValues: true,
  sizes: [3],
  port: 8080,
  settlesWithinS: 4,
  needs: { redis: redis() },
  run: ({ name, settings }) => ({
    command: ['node', `${import.meta.dirname}/letters.ts`],
    env: { WORKER: name, FIXED: isFixed(settings) ? 'yes' : '' },
  }),
  client: (node) => ({
    enqueue: (box, letter) => ask(node, 'POST', `/boxes/${box}/letters`, { body: letter }),
    // The client acknowledges each letter, so that it is not delivered again.
    dequeue: (box) => receive(node, 'GET', `/boxes/${box}/sent`, `/boxes/${box}/sent`),
  }),
});
