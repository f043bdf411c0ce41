import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { runTest } from '../../src/runner/run-test.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const system = resolve(import.meta.dirname, '../servers/versions/role-setup.ts');
const storeDirectory = temporaryFolder('role-setup');

it('a role is set up before the next role starts, and the definition last', { tags: ['long'] }, async () => {
  const { runs } = await runTest({
    system,
    cluster: 'sim',
    settings: { controllers: 2 },
    faults: ['none'],
    storeDirectory,
  });
  expect(runs[0]?.reason).toContain(
    'failed: controller1,controller2 with brokers down, then broker1,broker2 with brokers up',
  );
});
