import { describe, expect, it } from 'vitest';
import { bundledFault } from '../../nemesis/index.ts';
import { drawRow, faultRows, fillsRow, type FaultHit, type TableShape } from '../../nemesis/selection/fault-rows.ts';
import { realProcesses, type Capabilities } from '../../src/cluster/faults.ts';
import { random } from '../../src/core/random.ts';

const capabilities = { ...realProcesses, kill: true, power: true, pause: true, cut: true, clock: true } as Capabilities;
const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

const rowsOf = (kinds: readonly string[], more: Partial<TableShape> = {}) =>
  faultRows({
    kinds: kinds.map((name) => bundledFault(name)),
    roles: [{ name: 'nodes', nodes: five, hasLeader: true }],
    needsFor: () => [],
    mayCrashAll: true,
    capabilities,
    ...more,
  });
const namesOf = (...given: Parameters<typeof rowsOf>) => rowsOf(...given).map(({ name }) => name);

describe('the rows', () => {
  it('are each kind at the leader, at another node, and at all nodes if it has that shape', () => {
    expect(namesOf(['partition', 'kill', 'pause'])).toEqual([
      ...['partition:leader', 'partition:one'],
      ...['kill:leader', 'kill:one', 'kill:all'],
      ...['pause:leader', 'pause:one'],
    ]);
  });

  it('have both directions of a clock, also on a single node', () => {
    const roles = [{ name: 'nodes', nodes: ['n1'], hasLeader: true }];
    expect(namesOf(['partition', 'kill', 'clock'], { roles })).toEqual(['kill', 'clock:forwards', 'clock:backwards']);
  });

  it('have each role and each needed server', () => {
    const roles = [
      { name: 'gateway', nodes: ['gateway1', 'gateway2'], hasLeader: false },
      { name: 'store', nodes: ['store1', 'store2', 'store3'], hasLeader: true },
    ];
    expect(namesOf(['kill'], { roles, needsFor: () => ['db'] })).toEqual(
      ['gateway', 'leader:store', 'store', 'db', 'all'].map((place) => `kill:${place}`),
    );
  });

  it('spare a needed server that does not survive the kind, also as the other side of a partition', () => {
    const rows = rowsOf(['partition', 'kill'], { needsFor: (kind) => (kind === 'kill' ? ['db'] : []) });
    expect(rows.filter(({ machines }) => machines.includes('db')).map(({ name }) => name)).toEqual(
      ['leader', 'one', 'db', 'all'].map((place) => `kill:${place}`),
    );
  });

  it('lack what the definition or the cluster rules out', () => {
    expect(namesOf(['kill'], { mayCrashAll: false })).toEqual(['kill:leader', 'kill:one']);
    expect(namesOf(['power', 'clock'], { capabilities: { ...capabilities, power: 'no', clock: 'no' } })).toEqual([]);
  });
});

describe('a fault', () => {
  const filledBy = (hit: Partial<FaultHit>) =>
    rowsOf(['kill', 'clock'])
      .filter((row) => fillsRow(row, { kind: 'kill', victims: [], leaders: ['n1'], jumpMs: 0, ...hit }))
      .map(({ name }) => name);

  it.each<[Partial<FaultHit>, readonly string[]]>([
    [{ victims: ['n1'] }, ['kill:leader']],
    [{ victims: ['n1', 'n2'] }, ['kill:leader']],
    [{ victims: ['n2'] }, ['kill:one']],
    [{ victims: ['n1', 'n2', 'n3'] }, []],
    [{ victims: five }, ['kill:all']],
    [{ victims: ['n1', 'db'] }, []],
    [{ victims: [] }, []],
    [{ kind: 'clock', victims: ['n1'], jumpMs: -5 }, ['clock:backwards:leader']],
    [{ kind: 'clock', victims: ['n1'] }, []],
  ])('%j fills %j', (hit, names) => expect(filledBy(hit)).toEqual(names));

  it('that is drawn for a row fills that row', () => {
    const leaders = ['n3'];
    for (const row of rowsOf(['partition', 'kill', 'power', 'pause', 'clock'])) {
      const plan = drawRow(row, { capabilities, leaders }, random(1, row.name));
      const victims = (plan?.['nodes'] ?? (plan?.['groups'] as string[][])[0]) as string[];
      const hit = { kind: row.kind.name, victims, leaders, jumpMs: Number(plan?.['offsetMs'] ?? 0) };
      expect(fillsRow(row, hit), row.name).toBe(true);
    }
  });

  it('is not drawn for a leader that nobody knows, unless its kind can aim at one', () => {
    const shapes = rowsOf(['kill', 'clock'])
      .filter(({ place }) => place === 'leader')
      .map((row) => drawRow(row, { capabilities }, random(1))?.shape);
    expect(shapes).toEqual(['primaries', undefined, undefined]);
  });
});
