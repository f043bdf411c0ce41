/** Servers from a user's image: the store of test/servers, in a container that has only Node.js. */

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openEngine } from '../../src/cluster/docker/engine.ts';
import { nodeImage } from '../../src/cluster/docker/image.ts';
import { powerSupport } from '../../src/cluster/disks.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { runTest, type RunResult } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { readRun } from '../../src/store/read.ts';
import { decided, untilFound } from '../servers/decided.ts';

const folder = mkdtempSync(join(tmpdir(), 'clew-images-'));
const store = resolve(import.meta.dirname, '../servers');
let image = '';

const system = (more: string): string => `
import { system as store } from ${JSON.stringify(join(store, 'store.ts'))};
export const system = { ...store, sizes: undefined, recoversWithinS: 6, ${more} };
`;

beforeAll(async () => {
  ({ image } = await nodeImage(await openEngine()));
  const text = readFileSync(join(store, 'store.mjs'), 'utf8');
  const files = `run: ({ settings }) => ({ command: ['/bin/node', 'store.mjs', settings.disk ?? 'synced'] }),
    files: () => ({ 'store.mjs': ${JSON.stringify(text)} })`;
  writeFileSync(join(folder, 'image.ts'), system(`image: ${JSON.stringify(image)}, ${files}`));
  const assertion = { assert_type: 'always', message: 'the store is sane', hit: true, condition: false };
  const line = JSON.stringify(`${JSON.stringify({ antithesis_assert: assertion })}\n`);
  const asserts = `process.getBuiltinModule('fs').appendFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, ${line});`;
  const asserting = `files: () => ({ 'store.mjs': ${JSON.stringify(text + asserts)} })`;
  const redirected = `run: () => ({ command: ['/bin/node', 'store.mjs', 'synced'], env: { ANTITHESIS_SDK_LOCAL_OUTPUT: 'own' } })`;
  writeFileSync(
    join(folder, 'asserting.ts'),
    system(`image: ${JSON.stringify(image)}, ${files}, ...{ ${asserting}, ${redirected} }`),
  );
});

/** What these tests have made outside their folder. */
const left = (): readonly string[] =>
  readdirSync(tmpdir()).filter((name) => {
    const owner = join(tmpdir(), name, 'owner');
    return existsSync(owner) && readFileSync(owner, 'utf8').startsWith(`${process.pid}:`);
  });
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
  expect(left()).toEqual([]);
});

const run = (module: string, more: Partial<TestOptions> = {}): Promise<RunResult> =>
  decided({
    system: join(folder, module),
    cluster: 'docker',
    faultIntervalS: 2,
    timeLimitS: 10,
    seed: 3,
    storeDirectory: folder,
    ...more,
  });

// Together: they mostly wait.
describe.concurrent('servers in containers', () => {
  it('of an image are killed, paused and partitioned, and keep their files', async () => {
    const { runs, valid } = await run('image.ts', { nodes: 3 });
    const { results, history, test } = await readRun(runs[0]?.directory ?? '');
    expect(results?.reason).toBeUndefined();
    expect(valid).toBe(true);
    expect(test.cluster).toBe('docker');
    expect(history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(100);
    expect(existsSync(join(runs[0]?.directory ?? '', 'n1', 'log.jsonl'))).toBe(true);
  });

  it(
    'that talk through the control node have partitions without a known effect',
    { tags: ['exhaustive'] },
    async () => {
      writeFileSync(
        join(folder, 'proxied.ts'),
        `import { system as proxied } from ${JSON.stringify(join(store, 'through-proxy.ts'))};
      export const system = { ...proxied, image: ${JSON.stringify(image)} };`,
      );
      const options = {
        system: join(folder, 'proxied.ts'),
        cluster: 'docker',
        nodes: 3,
        timeLimitS: 6,
        faultIntervalS: 2,
        seed: 3,
      } as const;
      const { runs } = await runTest(
        { ...options, storeDirectory: folder },
        silentObserver,
        new AbortController().signal,
      );
      expect(runs[0]?.reason).toContain('its effect was never observed');
      expect(readFileSync(join(runs[0]?.directory ?? '', 'results.json'), 'utf8')).toMatch(
        /gone around the fault: n\d talked to 10\.87\.\d+\.1:7100/,
      );
    },
  );

  it('report the assertions inside their programs', async () => {
    const { runs } = await run('asserting.ts', { nodes: 1, timeLimitS: 1, faults: ['none'] });
    expect(runs[0]?.reason).toBe('the store is sane: the assertion is false on n1');
  });

  it.each([
    ['unsynced', 'power', powerSupport() !== true],
    ['synced', 'power', true],
  ])('with their disk %s after the fault %s: valid is %s', async (disk, fault, expected) => {
    if (fault === 'power' && powerSupport() !== true) return;
    const more = expected ? {} : untilFound;
    const result = await run('image.ts', { nodes: 1, timeLimitS: 6, settings: { disk }, faults: [fault], ...more });
    expect(result.valid).toBe(expected);
  });
});
