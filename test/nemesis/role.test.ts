/** Faults at one role, and at the leader of one shard. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { crashes } from '../../checkers/crashes.ts';
import type { FaultKind } from '../../nemesis/fault.ts';
import { leadersIn } from '../../nemesis/selection/leaders.ts';
import type { Capabilities } from '../../src/cluster/faults.ts';
import { random } from '../../src/core/random.ts';
import { checkDefinition } from '../../src/runner/resolve/definition.ts';
import { chooseFaults } from '../../src/runner/resolve/extensions.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { requestedCount } from '../../src/definitions/roles.ts';
import { system } from '../servers/versions/roles.ts';

const module = resolve(import.meta.dirname, '../servers/versions/roles.ts');
const nodes = ['broker1', 'broker2', 'controller1', 'controller2', 'controller3'];
const capabilities = { kill: true, cut: true, real: true } as Capabilities;
const load = async (name: string) => (await chooseFaults([name], system)).kinds[0] as FaultKind;

it('clients are bound only to the roles that have some, and --nodes sizes the roles without a count', async () => {
  const { plan } = await resolveOptions({ system: module, nodes: 3, settings: { controllers: 2 } });
  expect(plan).toMatchObject({ nodes: ['broker1', 'broker2', 'broker3'], needs: ['controller1', 'controller2'] });
  expect(requestedCount(system, plan.nodes, plan.settings)).toBe(3);
  await expect(resolveOptions({ system: module, settings: { controllers: 0 } })).rejects.toThrow(
    'the role controller needs from 1',
  );
  const simulated = await resolveOptions({ system: module, cluster: 'sim' });
  expect(simulated.plan).toMatchObject({ nodes: ['broker1', 'broker2'], needs: ['controller1'] });
});

it.each([
  ['kill:controller', /^controller/],
  ['kill:controller:majority', /^controller/],
  ['kill:broker2', /^broker2$/],
  ['upgrade', /^broker/],
])('%s draws only nodes that match %s', async (name, pattern) => {
  const kind = await load(name);
  const plans = kind.shapes(nodes, capabilities).map((shape, seed) => kind.draw(random(seed), nodes, shape));
  const named = JSON.stringify(plans).match(/(?:broker|controller)\d/g) ?? [];
  expect(kind.name).toBe(name);
  expect(named.length).toBeGreaterThan(0);
  for (const node of named) expect(node).toMatch(pattern);
});

it('a partition at a role cuts one of its nodes off from the other roles too', async () => {
  const { groups } = (await load('partition:controller')).draw(random(1), nodes, 'one');
  expect(groups).toEqual([[expect.stringMatching(/^controller/)], expect.arrayContaining(['broker1', 'broker2'])]);
  expect((await load('partition:broker:leader')).shapes(nodes, capabilities)).toEqual(['primaries']);
});

it('a wrong role gets the right one', async () => {
  await expect(load('kill:controler')).rejects.toThrow('did you mean "controller"?');
});

it('a fault hits all nodes that claim one shard, and no leader of another', () => {
  const claims = Object.entries({
    broker1: { leads: [0, 1] },
    broker2: { leads: [2] },
    broker3: { leads: [2], term: 5 },
    broker4: { leads: [], role: 'follower' },
    controller1: { role: 'leader' },
  }).map(([node, probes]) => ({ node, probes }));
  expect(leadersIn(claims, { preferred: 'broker1' })).toEqual(['broker1']);
  expect(leadersIn(claims, { preferred: 'broker2' })).toEqual(['broker3', 'broker2']);
  expect(leadersIn(claims, { preferred: 'broker4', among: ['controller1'] })).toEqual(['controller1']);
  expect(leadersIn(claims)).toEqual(['broker3', 'broker1', 'broker2', 'controller1']);
});

it.each([
  [{ roles: { Broker: {} } }, 'the role "Broker" needs another name'],
  [{ roles: { broker: { cuont: 3 } } }, 'did you mean "count"?'],
  [{ roles: { broker: { count: 0 } } }, 'has to be a whole number from 1'],
  [{ roles: { broker: { run: 'kafka' } } }, '"roles.broker.run" is "kafka", and has to be a function'],
  [{ roles: { broker: null } }, 'has to be an object'],
  [{ roles: { broker: { hasClients: false } } }, 'needs a role that has clients'],
  [{ join: () => null }, `"roles" can't be combined with "join"`],
  [{ upgrade: {} }, '"upgrade" needs the "run" or the "image"'],
])('the definition %j is refused', (more, message) => {
  expect(() => checkDefinition('x.ts', { ...system, ...more })).toThrow(message);
});

it('exits on purpose are counted, and are no violation', () => {
  const checker = crashes([], { broker1: 2 });
  const verdict = checker.check([]);
  expect(verdict).toMatchObject({ valid: true, restarts: { broker1: 2 } });
  expect(checker.summary?.(verdict)).toContain('restarted: broker1 2 times');
});
