import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem } from '../../../src/public/system.ts';
import { serverRecords } from '../../../src/runner/store/server-records.ts';
import type { TestRecord } from '../../../src/store/run.ts';
import { normalize } from '../../../src/definitions/definition.ts';

async function recordOf(command: readonly string[], cluster: TestRecord['cluster'] = 'netns') {
  const system = defineSystem({
    name: 'store',
    workloads: ['register'],
    port: 1,
    image: 'store:1',
    run: () => ({ command }),
    versionCommand: () => [basename(process.execPath), '--version'],
    client: () => ({}),
  });
  const [record] = await serverRecords(
    { system: normalize(system), module: import.meta.filename },
    { nodes: ['n1', 'n2'], settings: {}, cluster },
  );
  return record;
}

it('a version comes only from the program that the node has run', async () => {
  expect((await recordOf([process.execPath, 'server.mjs']))?.version).toBe(process.version);
  expect((await recordOf([process.execPath, 'server.mjs'], 'docker'))?.version).toBeUndefined();
  expect((await recordOf(['./wrapper.sh']))?.version).toBeUndefined();
  expect((await recordOf(['go', 'run', 'example.org/store@v1.2.3']))?.version).toBe('example.org/store@v1.2.3');
});

it('a command has its secrets masked, also short ones and those in a script or a URL', async () => {
  const record = await recordOf([
    'store',
    '--requirepass',
    'tiger',
    'pg://me:lion@db/x',
    'init --password=puma; run',
    '--port',
    '80',
  ]);
  expect(record?.commands[0]).toMatch(/^store --requirepass .* --port 80$/);
  expect(record?.commands[0]).not.toMatch(/tiger|lion|puma/);
});
