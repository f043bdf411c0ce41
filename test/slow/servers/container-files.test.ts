/** Kept files in containers. The gate runs the same tests in namespaces. */

import { resolve } from 'node:path';
import { describe, it } from 'vitest';
import { dockerSupport } from '../../../src/cluster/docker/probe.ts';
import { evidence } from '../../cluster/evidence.ts';
import { inventory } from '../../docker/inventory.ts';

describe('in containers', async () => {
  const support = await dockerSupport();
  if (support !== true) {
    it.skip(`needs Docker: ${support}`);
    return;
  }
  const servers = resolve(import.meta.dirname, '../../servers');
  evidence('docker', `${servers}/noisy-image.ts`, async (runId) =>
    (await inventory(runId)).filter((line) => line.includes(runId)),
  );
});
