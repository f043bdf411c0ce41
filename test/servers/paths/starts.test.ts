// @module-tag long

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../src/runner/execute/run-events.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { drawFor } from '../../../src/search/fuzz/execute/work.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';
import { servicePlatform } from '../../../src/sim/programs/platform.ts';
import { clew } from '../../cli/clew.ts';
import { searchSeeds } from '../../seeds.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { runDefinition } from '../../verdicts/run-cell.ts';
import { starts, startsOfServers } from './start-matrix.ts';

const folder = temporaryFolder('start-paths');
let modules = 0;

/** `changes` is the source of fields that replace those of the definition. */
function changed(changes: string): string {
  const path = join(folder, `starts-${++modules}.mjs`);
  writeFileSync(path, `import { system as base } from '${starts}';\nexport const system = { ...base, ${changes} };`);
  return path;
}

const plain = 'join: undefined, leave: undefined, upgrade: undefined, badDisk: undefined, restarts: undefined';
const withKills = { faults: ['kill:one'], timeLimitS: 30, rate: 1 };

startsOfServers('simulated', servicePlatform);

describe('a server that is locked after each start', () => {
  it.each([
    ['"afterEachStart" unlocks it', plain],
    ['"ready" unlocks it', `${plain}, afterEachStart: undefined, ready: base.afterEachStart`],
    [
      '"restartGroup" starts it',
      `${plain}, restartGroup: async (nodes, { stop, start }) => { for (const node of nodes) await stop(node); await Promise.all(nodes.map((node) => start(node))); }`,
    ],
  ])('passes a test with its final restart if %s', async (_, changes) => {
    const { verdict, reason, outcome } = await runDefinition(changed(changes), {
      ...withKills,
      faults: ['kill:all'],
      // A single fault, since a second one may follow before any of these few calls.
      faultIntervalS: 25,
    });
    expect([verdict, reason]).toEqual(['valid', '']);
    expect(outcome.checks).toContainEqual(expect.objectContaining({ name: 'availability', status: 'passed' }));
  });

  it('passes the runs of a campaign', async () => {
    const system = changed(`${plain}, afterEachStart: undefined, ready: base.afterEachStart`);
    const draw = await drawFor(
      (await resolveFuzz({ system, workload: 'unique-ids', faults: ['kill'], storeDirectory: folder })).requested,
    );
    const restartsIn = async (seed: number): Promise<number> => {
      const plan = draw(seed);
      let restarts = 0;
      const onEvent = ({ kind }: { kind: string }, atMs: number) => {
        if (kind === 'start' && atMs > 0) restarts++;
      };
      expect((await simulate(plan, await systemUnderTestOf(plan), { onEvent })).failures).toEqual([]);
      return restarts;
    };
    await searchSeeds({ count: 20 }, restartsIn, (restarts) => restarts > 0);
  });

  it('passes doctor', async () => {
    const { stdout } = await clew(['doctor', changed(plain), '--cluster', 'sim', '--seed', '1']);
    expect(stdout).toMatch(/✓ restart .*✓ full-outage/s);
  });

  it('does not start if "afterEachStart" keeps failing', async () => {
    const system = changed(`${plain}, startsWithinS: 2, afterEachStart: () => Promise.reject(new Error('wrong key'))`);
    await expect(runDefinition(system, withKills)).rejects.toThrow('"afterEachStart" failed: wrong key');
  });
});

describe('a server whose restart takes 90 s', () => {
  const settings = { trait: 'slow' };

  it('has "startsWithinS" for a join', async () => {
    const options = { faults: ['membership'], timeLimitS: 20, rate: 1, settings };
    const { verdict, reason } = await runDefinition(changed('startsWithinS: 120'), options);
    expect([verdict, reason]).toEqual(['valid', '']);
  });

  it('has it at the end of a test', async () => {
    const options = { faults: ['kill:one'], timeLimitS: 20, rate: 1, settings };
    const { verdict, reason } = await runDefinition(changed(`${plain}, startsWithinS: 100`), options);
    expect([verdict, reason]).toEqual(['valid', '']);
  });

  it('has it in doctor', async () => {
    const system = changed(`${plain}, startsWithinS: 120`);
    const { stdout } = await clew([
      'doctor',
      system,
      '--cluster',
      'sim',
      '--seed',
      '1',
      '--set',
      'trait=slow',
      '--from',
      'kill',
    ]);
    expect(stdout).toMatch(/✓ restart .* after 90\.\d s.*✓ full-outage/s);
  });
});

describe('a test in which a restarted server never listens', () => {
  async function run(trait: string, more: Partial<TestOptions> = {}, fields = '') {
    const events: RunEvent[] = [];
    const hooks = { observer: { onEvent: (event: RunEvent) => void events.push(event) } };
    const options = { timeLimitS: 30, rate: 2, settings: { trait }, hooks, ...more };
    const result = await runDefinition(changed(`${plain}, survives: ['kill'], claims: undefined, ${fields}`), options);
    const ticks = events.filter((event) => event.kind === 'tick');
    return { ...result, awaited: ticks.map(({ waitingFor }) => waitingFor), lastS: ticks.at(-1)?.timeS ?? 0 };
  }

  it('names the node, its last error and the deadline', async () => {
    const { verdict, awaited, lastS } = await run('hangs');
    expect(verdict).toBe('invalid');
    expect(awaited).toContainEqual(
      expect.stringMatching(/^n\d to become ready \("afterEachStart" failed: no response\), until 3 min \d+ s$/),
    );
    expect(awaited).not.toContain('the last faults');
    expect(lastS).toBeGreaterThan(180);
  });

  it.each(['kill:one', 'kill:all'])('ends soon after "startsWithinS" under %s', async (fault) => {
    const { verdict, reason, lastS } = await run('hangs', { faults: [fault] }, 'startsWithinS: 15');
    expect([verdict, reason]).toEqual(['invalid', expect.stringContaining('never became ready after a restart')]);
    expect(lastS).toBeLessThan(60);
  });

  it('does not wait long once it is invalid', async () => {
    const { verdict, reason, lastS } = await run('hangs', { workload: 'register' });
    expect([verdict, reason]).toEqual(['invalid', expect.stringContaining('not linearizable')]);
    expect(lastS).toBeLessThan(60);
  });
});

it('calls "run" only with a cluster of an allowed size', async () => {
  const run = `run(node) { if (node.nodes.length !== 3) globalThis.sawOtherSize = true; return base.run(node); }`;
  const { verdict } = await runDefinition(changed(`${plain}, ${run}`), { faults: ['none'], timeLimitS: 2, rate: 5 });
  expect([verdict, 'sawOtherSize' in globalThis]).toEqual(['valid', false]);
});
