/** Claims that a majority keeps serving, but only n1 has the data. */

import { system as oneCopy } from '../../../../examples/one-copy.ts';

export const system = { ...oneCopy, name: 'no-failover', sizes: [3], claims: ['majority-progress'] };
