import { describe } from 'vitest';

import { netnsSupport } from '../../../src/cluster/namespaces.ts';
import { killedControl, manyMoments } from '../../cluster/killed-control.ts';
import { sample } from '../../sample.ts';

describe.skipIf((await netnsSupport()) !== true)('with network namespaces', () => {
  killedControl('netns', { 'a protocol': 'probe-system.ts', servers: '../servers/store.ts' }, sample(manyMoments, 2));
});
