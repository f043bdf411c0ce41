/**
 * Damage to the files of a node, and the nodes that a schedule chooses for it.
 *
 * @module-tag symlinks
 */

import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { convergence } from '../../checkers/eventual/convergence.ts';
import { damageableOf } from '../../nemesis/faults/damage.ts';
import type { FileDamage } from '../../src/cluster/faults.ts';
import { damageFiles } from '../../src/cluster/storage/damage.ts';
import type { Operation } from '../../src/history/operation.ts';
import { checkDefinition } from '../../src/runner/resolve/definition.ts';
import { chooseFaults } from '../../src/runner/resolve/extensions.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { planTest } from '../../src/runner/plan/test-plan.ts';
import { simulatorCapabilities } from '../../src/sim/engine/fault-control.ts';
import { system as etcd } from '../../systems/servers/etcd.ts';
import { system as store } from '../servers/store.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { dataFilesIn } from '../../src/cluster/storage/data-file.ts';

const home = temporaryFolder('damage');
const original = Buffer.concat([Buffer.alloc(100, 'x'), Buffer.alloc(3_000_000)]);

function node() {
  const base = mkdtempSync(join(home, 'node-'));
  const folder = join(base, 'data');
  mkdirSync(join(folder, 'wal'), { recursive: true });
  for (const name of ['wal/1.log', 'wal/2.log', 'my.conf', '../outside.log'])
    writeFileSync(join(folder, name), original);
  symlinkSync(join(base, 'outside.log'), join(folder, 'wal/link.log'));
  symlinkSync(base, join(folder, 'up'));
  return {
    folder,
    read: (name: string) => readFileSync(join(folder, name)),
    async damage(what: Partial<FileDamage>) {
      const logs = (await dataFilesIn(folder)).filter(({ name }) => name.endsWith('.log'));
      const damage = { kind: 'bit-flip', files: 'all', bits: 1, seed: 1, ...what } as const;
      return (await damageFiles(logs, damage, () => join(base, 'copies'))).map(({ text }) => text);
    },
  };
}

it('a flip changes one bit of the data in each matching file, and follows no link', async () => {
  const { damage, read } = node();
  const changes = await damage({});
  expect(changes).toHaveLength(2);
  for (const change of changes) {
    const [, name = '', offset] = /^flipped 1 bit of (\S+) \(byte (\d+)\)$/.exec(change) ?? [];
    const damaged = read(name);
    expect(Number(offset)).toBeLessThan(100);
    expect(Math.log2(damaged.readUInt8(Number(offset)) ^ original.readUInt8()) % 1).toBe(0);
    expect(damaged.fill('x', Number(offset), Number(offset) + 1).equals(original)).toBe(true);
  }
  for (const name of ['my.conf', '../outside.log']) expect(read(name).equals(original)).toBe(true);
  expect(await node().damage({})).toEqual(changes);
});

it('a truncation of one file cuts into its data', async () => {
  const { damage, read } = node();
  expect(await damage({ kind: 'truncate', files: 'one' })).toHaveLength(1);
  const sizes = ['wal/1.log', 'wal/2.log'].map((name) => read(name).length).sort((a, b) => a - b);
  expect(sizes[0]).toBeLessThan(100);
  expect(sizes[1]).toBe(original.length);
});

it('a restore puts back the files that have changed since the copy', async () => {
  const { damage, read, folder } = node();
  await damage({ kind: 'copy' });
  writeFileSync(join(folder, 'wal/2.log'), Buffer.alloc(4_000_000, 'y'));
  writeFileSync(join(folder, 'wal/3.log'), 'new');
  expect(await damage({ kind: 'restore' })).toEqual([expect.stringContaining('an old copy of wal/2.log')]);
  expect(read('wal/2.log').equals(original)).toBe(true);
  expect(read('wal/3.log').toString()).toBe('new');
});

async function scheduled(asked: Partial<TestOptions>) {
  const options = await resolveOptions({ system: 'etcd', cluster: 'docker', timeLimitS: 200, ...asked });
  const capabilities = { ...simulatorCapabilities, real: true, damage: true } as const;
  const { course } = planTest(options, { kind: 'docker', reason: '' }, capabilities, 1).plan;
  return course.kind === 'drawn' ? course.schedule : [];
}

it('a run damages a minority of the nodes, or the one that is named, and only on request', async () => {
  const hit = async (faults: readonly string[]) =>
    new Set((await scheduled({ nodes: 5, faults })).map(({ plan }) => plan['node']));
  expect((await hit(['damage:bit-flip', 'damage:truncate'])).size).toBe(2);
  for (const name of ['n1', 'n2', 'n3']) expect(await hit([`damage:${name}`])).toEqual(new Set([name]));
  expect((await scheduled({})).filter(({ kind }) => kind === 'damage' || kind === 'disk')).toEqual([]);
  await expect(scheduled({ nodes: 2, faults: ['damage'] })).rejects.toThrow('set "nodes" in "damage"');
});

it('a run damages a minority of each role', () => {
  const nodes = ['broker1', 'broker2', 'broker3', 'voter1', 'voter2', 'voter3', 'proxy1'];
  const system = { ...etcd, roles: { broker: {}, voter: {}, proxy: {} } };
  expect(damageableOf(system, nodes, [])(nodes)).toEqual(['broker1', 'voter1']);
});

it('a definition must name files inside the directory', async () => {
  await expect(chooseFaults(['damage'], store)).rejects.toThrow('add "badDisk: { survives:');
  for (const damage of [{}, { files: ['/etc/*'] }, { files: ['a'], mayRefuses: true }])
    expect(() => checkDefinition('x.ts', { ...etcd, damage })).toThrow('"damage.');
});

it('convergence does not wait for a node that refuses to start', () => {
  const historyOf = (lost: readonly string[]): Operation[] => {
    const read = (process: number) =>
      (['invoke', 'ok'] as const).map((type) => ({
        process,
        type,
        f: 'read',
        key: 'k',
        value: null,
        node: `n${process}`,
      }));
    const heal = (['invoke', 'info'] as const).map((type) => ({
      process: 'nemesis' as const,
      type,
      f: 'heal',
      value: { lost },
    }));
    return [...read(3), ...heal, ...read(1), ...read(2)].map((one, index) => ({ ...one, index, time: index }));
  };
  expect(convergence().check(historyOf(['n3'])).valid).toBe(true);
  expect(convergence().check(historyOf([])).valid).toBe('unknown');
});
