/** The faults of the disks of real servers, on any cluster that has them. */

import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { damage } from '../../nemesis/faults/damage.ts';
import { nemesisTarget } from '../../nemesis/target/target.ts';
import type { Cluster, ServerOptions } from '../../src/cluster/cluster.ts';
import { diskFaultsOf } from '../../src/cluster/disks.ts';
import type { Platform, ServerMachines } from '../../src/cluster/machines/platform.ts';
import { serverCluster } from '../../src/cluster/servers/cluster.ts';
import { attempt } from '../../src/core/errors.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';

/** The mounts, loop devices and processes that name this run's workspace. */
export function leftOf(runId: string): readonly string[] {
  const read = (path: string): string => attempt(() => readFileSync(path, 'utf8'), '');
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const devices = readdirSync('/sys/block').map((name) => read(`/sys/block/${name}/loop/backing_file`));
  const all = [
    ...read('/proc/self/mounts').split('\n'),
    ...devices,
    ...pids.map((pid) => read(`/proc/${pid}/cmdline`)),
  ];
  return all.filter((text) => text.includes(`clew-nodes-${runId}`));
}

interface Place {
  readonly system: ServerSystem;
  readonly module: string;
  /** The path of Node.js on the node. */
  readonly node: string;
  readonly platform: (options: ServerOptions) => Platform<ServerMachines>;
}

export function diskFaults({ system, module, node, platform }: Place): void {
  describe.runIf(diskFaultsOf(['disk']) === true)('the disk of a real server', () => {
    const runId = `disks-${process.pid}`;
    const fragile = { ...system, damage: { files: ['data'], mayRefuse: true } };
    const options: ServerOptions = {
      runId,
      nodes: ['n1'],
      seed: 1,
      directory: null,
      faultNeeds: ['disk', 'damage'],
      deployment: { system: fragile, module, mutant: null, settings: {} },
    };
    const crashes: string[] = [];
    let cluster: Cluster;
    beforeAll(async () => {
      cluster = serverCluster(options, platform(options));
      cluster.onEvent(({ kind, name }) => kind === 'crash' && crashes.push(name));
      await cluster.start();
    });
    afterAll(() => cluster.stop());

    const evaluate = (script: string) => cluster.faults.run?.('n1', [node, '-p', script]);
    const ask = (f: string, value: number | null = null) =>
      cluster
        .connect('n1')
        .request({ f, key: 'x', value }, 60_000)
        .catch(() => null);
    const disk = async () => (await cluster.faults.observe('n1'))?.disk;
    const restart = async (): Promise<void> => {
      await cluster.faults.start('n1');
      await expect.poll(() => ask('read')).toMatchObject({ type: 'ok' });
    };

    it('is where commands run', async () => {
      expect(await evaluate('process.cwd()')).toBe(cluster.faults.place?.('n1').directory);
      await expect(evaluate('console.log("no"); process.exit(3)')).rejects.toThrow(/code 3: no$/);
    });

    it('takes longer for each sync while it is slow', async () => {
      await cluster.faults.disk?.('n1', [{ kind: 'slow', syncMs: 100 }]);
      const began = performance.now();
      expect(await ask('write', 1)).toMatchObject({ type: 'ok' });
      expect(performance.now() - began).toBeGreaterThan(100);
      await expect.poll(async () => (await disk())?.lastSyncMs).toBeGreaterThanOrEqual(100);
    });

    it('holds writes while it is stalled, and the node can still lose power', async () => {
      await cluster.faults.disk?.('n1', [{ kind: 'stall' }]);
      let isAnswered = false;
      void ask('write', 1).then(() => (isAnswered = true));
      await expect.poll(async () => (await disk())?.waitingMs).toBeGreaterThan(100);
      expect(isAnswered).toBe(false);
      await cluster.faults.kill('n1');
      expect(await cluster.faults.losePower?.('n1')).toBe(true);
      await cluster.faults.disk?.('n1', []);
      await restart();
      expect(await ask('read')).toMatchObject({ value: 1 });
    });

    it('fails one fsync, lets the next succeed, and stays writable', async () => {
      await cluster.faults.disk?.('n1', [{ kind: 'io-error' }]);
      const script = `const file = fs.openSync('other', 'w'); fs.writeSync(file, 'text');
        [1, 2].map(() => { try { fs.fsyncSync(file); return 'ok' } catch ({ code }) { return code } }).join()`;
      expect(await evaluate(script)).toBe('EIO,ok');
      // The store exits at the error, which is no crash.
      await ask('write', 1);
      await expect.poll(() => cluster.faults.isUp?.('n1')).toBe(false);
      await cluster.faults.disk?.('n1', []);
      await restart();
      expect(await ask('write', 2)).toMatchObject({ type: 'ok' });
      expect(crashes).toEqual([]);
    });

    it('restarts a server that notices the error only after the fault', async () => {
      await cluster.faults.disk?.('n1', [{ kind: 'io-error' }]);
      // Linux reports the failed write once to each file that was open.
      await evaluate(
        `const file = fs.openSync('data', 'a'); fs.writeSync(file, '["y",1]\\n'); try { fs.fsyncSync(file) } catch {}`,
      );
      await cluster.faults.disk?.('n1', []);
      expect(await ask('write', 2)).not.toMatchObject({ type: 'ok' });
      await expect.poll(() => ask('write', 2)).toMatchObject({ type: 'ok' });
      expect(crashes).toEqual([]);
    });

    it('has no room while it is full', async () => {
      const script = `try { fs.writeFileSync('big', Buffer.alloc(1e6)); 'ok' } catch ({ code }) { code }`;
      await cluster.faults.disk?.('n1', [{ kind: 'full' }]);
      expect(await evaluate(script)).toBe('ENOSPC');
      await expect.poll(disk).toMatchObject({ isFull: true });
      await cluster.faults.disk?.('n1', []);
      expect(await evaluate(script)).toBe('ok');
    });

    it('loses its last writes when an old copy is restored', async () => {
      const active = await damage.apply(
        { shape: 'restore', node: 'n1', files: 'all', seed: 1 },
        nemesisTarget(cluster.faults),
      );
      await ask('write', 3);
      expect((await active.undo())?.detail).toMatch(/^restored an old copy of data/);
      await expect.poll(() => ask('read')).toMatchObject({ value: 2 });
    });

    it('leaves nothing behind if the cluster stops during a stall', async () => {
      await cluster.faults.disk?.('n1', [{ kind: 'full' }, { kind: 'stall' }]);
      void ask('write', 4);
      await expect.poll(async () => (await disk())?.waitingMs).toBeGreaterThan(0);
      expect(leftOf(runId)).not.toEqual([]);
      await cluster.stop();
      await expect.poll(() => leftOf(runId)).toEqual([]);
    });
  });
}
