/** The `unique-ids` workload: clients request ids, and no id may be issued twice. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { lift } from '../generator/index.ts';
import { passes } from '../promises.ts';
import { requestClient } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { uniqueIdsKind } from './checker.ts';
import { noReads } from '../reads.ts';
import { contentionOf } from '../contention.ts';

const checker = checkerOf('unique-ids', uniqueIdsKind);

export const uniqueIds: Workload = {
  name: 'unique-ids',
  description: 'asks for ids; none is given out twice',
  onRequest: true,
  operatesOn: 'other',
  needs: ['generate'],
  contention: contentionOf('generate'),
  generator: () => lift(() => ({ f: 'generate', key: 'ids' })),
  // There is nothing to read when the run is over.
  reads: noReads,
  finalGenerator: () => lift(null),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker],
};
