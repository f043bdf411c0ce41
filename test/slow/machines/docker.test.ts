import { fileURLToPath } from 'node:url';

import { describe } from 'vitest';

import { dockerSupport } from '../../../src/cluster/docker/probe.ts';
import type { ServerSystem } from '../../../src/definitions/server.ts';
import { killedControl, manyMoments } from '../../cluster/killed-control.ts';
import { serverConformance } from '../../cluster/server-conformance.ts';
import { sample } from '../../sample.ts';

const module = fileURLToPath(new URL('../../servers/store-compose.ts', import.meta.url));
const found = (await dockerSupport()) === true ? ((await import(module)) as { readonly system: ServerSystem }) : null;

describe.skipIf(found === null)('with Docker', async () => {
  const software = {
    'a protocol': 'probe-system.ts',
    'servers of an image': '../servers/store-image.ts',
    'a compose project': '../servers/store-compose.ts',
  };
  killedControl('docker', software, sample(manyMoments, 2));

  if (found === null) return;
  const { system } = found;
  const { inContainers } = await import('../../docker/probed-engine.ts');
  serverConformance('Docker with services', { system, module }, inContainers);
});
