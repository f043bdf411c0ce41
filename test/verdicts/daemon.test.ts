/** @module-tag long */

import { it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { expectDaemonVerdict } from './daemon.ts';

const storeDirectory = temporaryFolder('daemon');

it.each(['none', 'memory-only', 'wipes-on-term'] as const)(
  'timed kills give a simulated daemon with the bug %s its verdict',
  (flag) => expectDaemonVerdict(flag, 'kill', { cluster: 'sim', timeLimitS: 40, rate: 5, storeDirectory }),
);
