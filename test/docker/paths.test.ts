/** The matrices of clients and of starts, in containers. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { NodeEvent } from '../../src/cluster/cluster.ts';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { probeEngine } from '../../src/cluster/docker/probe.ts';
import { containerPlatform } from '../../src/cluster/servers/containers.ts';
import { runTest } from '../../src/runner/run-test.ts';
import { clientPaths, expectRow } from '../servers/paths/client-matrix.ts';
import { starts, startsOfServers } from '../servers/paths/start-matrix.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runDefinition } from '../verdicts/run-cell.ts';

// The process of the clients loads the definitions too, and inherits this variable.
process.env['PATHS_IMAGE'] = (await nodeImage(await openEngine())).image;
const engine = await probeEngine({ triesPackets: false });
const folder = temporaryFolder('paths');

startsOfServers('in containers', (options) => containerPlatform(options, engine));

describe('in containers', () => {
  it.each(clientPaths)('$path gets every hook', async (path) => {
    const events: NodeEvent[] = [];
    const hooks = { onEvent: (event: NodeEvent) => void events.push(event) };
    const options = { workload: path.workload, faults: ['none'], timeLimitS: 3, rate: 20, concurrency: 3, hooks };
    const { verdict, reason, outcome } = await runDefinition(path.system, { ...options, cluster: 'docker' });
    expect([verdict, reason]).toEqual(['valid', '']);
    expectRow(path, outcome.history, events);
  });

  it('a restart gets the program that "run" returns for it, and the data of the first start', async () => {
    const system = join(folder, 'founder.mjs');
    // It exits if it founds twice, or finds nothing after a restart.
    const guard = `const { existsSync, writeFileSync } = process.getBuiltinModule('fs');
      const isServer = process.argv[1].endsWith('server.mjs');
      if (isServer && existsSync('founded') === (process.env.FOUNDS === 'true')) process.exit(4);
      writeFileSync('founded', '');`;
    const NODE_OPTIONS = `--import=data:text/javascript;base64,${btoa(guard)}`;
    const env = `{ FOUNDS: String(!isRestart), NODE_OPTIONS: '${NODE_OPTIONS}' }`;
    const run = `(node, isRestart) => ({ ...base.run(node), env: ${env} })`;
    writeFileSync(
      system,
      `import { system as base } from '${starts}';\nexport const system = { ...base, upgrade: undefined, badDisk: undefined, survives: ['kill'], run: ${run} };`,
    );
    const options = { cluster: 'docker', faults: ['kill:one'], timeLimitS: 6, rate: 5, nodes: 1 } as const;
    // Unlike `runDefinition`, it gives the node no disk of Clew's own, which would keep the data anyway.
    const { runs } = await runTest({ system, ...options, storeDirectory: folder });
    const [{ directory, valid, reason }] = runs as [(typeof runs)[number]];
    // On a busy machine, the node may be down for most of so short a test.
    expect(valid, reason ?? '').not.toBe(false);
    expect(readFileSync(join(directory, 'history.jsonl'), 'utf8')).toContain('kill');
  });
});
