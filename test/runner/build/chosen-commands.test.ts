/** The settings of a run that was sent can't make a bundled server start other commands. */

import { expect, it } from 'vitest';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { refuseChosenCommands } from '../../../src/runner/build/native-programs.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { system as postgres } from '../../../systems/servers/postgres.ts';

const check = async (system: string, settings: RunPlan['settings']): Promise<void> =>
  refuseChosenCommands({ system, settings, cluster: 'netns' }, await loadAnySystem(system), 'the run');

it.each<[string, RunPlan['settings']]>([
  ['valkey-cluster', { program: 'reboot' }],
  ['mariadb', { 'init-file': '/tmp/sent.sql' }],
  ['mariadb', { 'init-file=/tmp/sent': 1 }],
  ['nats', { sync: 'always }\ninclude "sent.conf"' }],
  ['redis-sentinel', { minReplicas: '0\nloadmodule sent.so' }],
])('%s is not started with %j', async (system, settings) => {
  await expect(check(system, settings)).rejects.toThrow(`name the system yourself: --system ${system}`);
});

it.each<[string, RunPlan['settings']]>([
  ['mariadb', { snapshot: 'ON', isolation: 'repeatable read', 'innodb-flush-log-at-trx-commit': 0 }],
  ['nats', { sync: 'always' }],
  ['redis-sentinel', { minReplicas: 1 }],
  ['etcd', { reads: 'serializable' }],
])('%s is started with %j', async (system, settings) => {
  await expect(check(system, settings)).resolves.toBeUndefined();
});

it('the isolation level of postgres can hold no statement', () => {
  const promiseFor = (isolation: string) =>
    (postgres.consistency as (...given: unknown[]) => string)('txn-list-append', { isolation });
  expect(promiseFor('repeatable read')).toBe('snapshot-isolation');
  expect(() => promiseFor('serializable; select 1')).toThrow('expected read committed, repeatable read, serializable');
});
