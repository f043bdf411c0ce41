import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, it } from 'vitest';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { daemonModule, expectDaemonVerdict } from '../verdicts/daemon.ts';

const folder = temporaryFolder('daemon');
const system = join(folder, 'image.mjs');
let node = '';

beforeAll(async () => {
  const built = await nodeImage(await openEngine());
  ({ node } = built);
  const definition = `export const system = { ...daemon, image: ${JSON.stringify(built.image)} };`;
  writeFileSync(system, `import { system as daemon } from ${JSON.stringify(daemonModule)};\n${definition}\n`);
});

it.concurrent.each([
  ['none', 'kill:shutdown'],
  ['memory-only', 'kill:bounce'],
] as const)('a daemon in a container, with the bug %s, gets its verdict under %s', (flag, fault) =>
  expectDaemonVerdict(flag, fault, {
    system,
    cluster: 'docker',
    settings: { nodeInImage: node },
    storeDirectory: join(folder, flag),
  }),
);
