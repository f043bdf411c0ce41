/**
 * A catalogue whose readers see what was written last. Needs the packages `express` and `ioredis`.
 *
 * ```
 * npx clew test ./examples/services/catalogue.clew.ts --cluster sim --faults packet
 * npx clew fuzz ./examples/services/catalogue.clew.ts --set fixed=true
 * ```
 */

import { defineSystem, redis } from 'clew/system';
import { ask } from './ask.ts';
import { isFixed } from './settings.ts';

export const system = defineSystem({
  name: 'catalogue',
  workloads: ['register'],
  recognizableValues: true,
  sizes: [3],
  port: 8080,
  needs: { redis: redis() },
  run: ({ settings }) => ({
    command: ['node', `${import.meta.dirname}/${isFixed(settings) ? 'catalogue-fixed' : 'catalogue'}.ts`],
  }),
  client: (node) => ({
    read: (key) => ask(node, 'GET', `/items/${key}`),
    write: (key, value) => ask(node, 'PUT', `/items/${key}`, { body: value }),
  }),
});
