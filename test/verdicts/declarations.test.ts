import { expect, it } from 'vitest';
import { unusedDeclarations } from '../../src/runner/resolve/declarations.ts';
import { normalize } from '../../src/definitions/definition.ts';
import { servers, systems } from '../../systems/index.ts';
import { system as raft } from '../../systems/order/raft/system.ts';
import { system as etcd } from '../../systems/servers/etcd.ts';

// Settings normalize a definition a second time.
const unused = (system: Parameters<typeof normalize>[0], command: 'test' | 'fuzz' = 'test') =>
  unusedDeclarations({ system: normalize(normalize(system)), command, cluster: 'sim', hasDefaultFaults: true }).map(
    (check) => `${check.name}: ${'reason' in check ? check.reason : ''}`,
  );

it.each([
  [{ invariant: () => 'broken' }, 'invariant: only a definition of servers has this field'],
  [{ badDisk: { survives: ['errors'] } }, 'badDisk: only a definition of servers has this field'],
  [{ forbiddenLogs: [/panic/] }, 'forbiddenLogs: only a definition of servers has this field'],
  [{ survives: [...raft.survives, 'partitions'] }, 'survives: this system has no fault "partitions"'],
  [{ survives: ['pause'] }, `membership: "survives" lacks 'membership'`],
])('a protocol with %j has a line that was not checked', (fields, line) => {
  expect(unused({ ...raft, ...fields })).toEqual([line]);
});

it('invariants in the definition of a server are reported as unused', () => {
  const fields = { invariants: raft.invariants ?? [] };
  expect(unused({ ...etcd, ...fields })).toContain('invariants: only a protocol has this field');
  expect(servers.flatMap((server) => unused(server)).join()).not.toContain('only a protocol');
});

it('tests and campaigns use all that the bundled protocols declare', () => {
  const lines = systems.flatMap((one) => [...unused(one), ...unused(one, 'fuzz')].map((line) => `${one.name} ${line}`));
  expect(lines).toEqual([]);
});
