/** The store beside this file, with a log file and a printed line that its definition forbids. */

import type { ServerSystem } from '../../src/definitions/server.ts';
import { system as store } from './store.ts';

export const noisy = (base: ServerSystem): ServerSystem => ({
  ...base,
  files: (node) => ({
    ...base.files?.(node),
    'store.log': 'ready\npanic: recovered',
    'large.bin': 'x'.repeat(1_100_000),
  }),
  logFiles: ['*.log'],
  forbiddenLogs: [/panic/g, /^started/, /never/],
});

export const system = noisy(store);
