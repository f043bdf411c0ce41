/** The Go examples and Maelstrom nodes in Go, run as users run them. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scenario } from 'clew/scenario';
import { system as stock } from '../../examples/go/stock/stock.clew.ts';
import { runTest } from '../../src/public/index.ts';
import { whyNotRun } from '../../systems/servers/maelstrom-program.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { inRepository, seedsOf, withGo } from './go.ts';
import { system as panics } from './programs/panics.clew.ts';

const store = temporaryFolder('go-services');

withGo('services in Go', () => {
  const lastItem = (fixed: boolean) =>
    scenario({ system: stock, settings: { fixed } }, async (t) => {
      await t.client('ida').deliver(1).returns(1);
      const sales = [t.client('anna').sell(1), t.client('ben').sell(1)];
      for (const sale of sales) await sale.outcome();
    });

  it('let other goroutines run while one waits for the disk', async () => {
    await expect(lastItem(false)).rejects.toThrow('returned -1');
    await lastItem(true);
  });

  it('have their source lines and their clients in the trace', async () => {
    const system = inRepository('examples/go/stock/stock.clew.ts');
    const { runs } = await runTest({
      system,
      cluster: 'sim',
      faults: ['power'],
      timeLimitS: 3,
      faultIntervalS: 1,
      seed: 1,
      settings: { fixed: true },
      storeDirectory: store,
    });
    expect(runs[0]).toMatchObject({ valid: true });
    const trace = readFileSync(join(runs[0]?.directory ?? '', 'trace.jsonl'), 'utf8').split('\n');
    const sync = trace.find((line) => line.includes('syncs stock.journal'));
    expect(sync).toMatch(/"at":"main\.go:\d+","code":"if err := s\.journal\.Sync\(\).*"client":"process \d+"/);
  });

  it("show Go's stack trace when they panic", async () => {
    const night = scenario({ system: panics }, async (t) => {
      await t.client('anna').read('k').outcome();
      await t.runFor('1s');
    });
    await expect(night).rejects.toThrow(
      /panic: assignment to entry in nil map at main\.count \(.*panics\/main\.go:9\)/,
    );
  });

  it(
    'on hashicorp/raft are deterministic, with and without source lines in the trace',
    { tags: ['exhaustive'] },
    async () => {
      const run = await seedsOf({
        system: inRepository('examples/go/raftkv/raftkv.clew.ts'),
        faults: ['power', 'partition'],
        settings: { fixed: true },
      });
      const [plain, traced] = [await run(1), await run(1, 'full')];
      expect(plain.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(20);
      expect(traced.hash).toBe(plain.hash);
    },
  );
});

withGo('a node of Maelstrom in Go', () => {
  const source = inRepository('examples/maelstrom/go');
  const run = async (bin: string, args: readonly string[], cluster: 'sim' | 'auto' = 'sim') => {
    const options = { system: 'maelstrom', workload: 'broadcast', nodes: 3, timeLimitS: 3, rate: 20, seed: 1 };
    const faults = { faults: cluster === 'sim' ? ['partition'] : ['none'], faultIntervalS: 1 };
    return (await runTest({ ...options, ...faults, cluster, settings: { bin, args }, storeDirectory: store })).runs[0];
  };

  it('is built by Clew, and fails if it never retries a message', async () => {
    expect(await run(source, [])).toMatchObject({ valid: true });
    expect(await run(source, ['careless'])).toMatchObject({
      valid: false,
      reason: expect.stringContaining('lacks') as string,
    });
  });

  it('runs as the WebAssembly that plain go build produces', async () => {
    const bin = join(store, 'node.wasm');
    execFileSync('go', ['build', '-trimpath', '-o', bin], {
      cwd: source,
      env: { ...process.env, GOOS: 'wasip1', GOARCH: 'wasm' },
    });
    expect(await run(bin, [])).toMatchObject({ valid: true });
    expect(whyNotRun(bin, false)).toContain('add --seeds');
  });

  it.runIf(process.platform === 'linux')(
    'runs in real time from its source, and its native binary is not simulated',
    { tags: ['exhaustive'] },
    async () => {
      expect(await run(source, [], 'auto')).toMatchObject({ valid: true });
      const bin = join(store, 'node');
      execFileSync('go', ['build', '-o', bin], { cwd: source });
      expect(whyNotRun(bin, true)).toContain('GOOS=wasip1 GOARCH=wasm go build');
    },
  );
});
