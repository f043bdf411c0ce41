/** Which faults scenarios may inject, and how the history records them. */

import { expect, it } from 'vitest';
import { separate } from '../../../../nemesis/topology.ts';
import { nemesisRecord } from '../../../../src/history/nemesis-record.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { harmedDisk } from '../../../../src/runner/execute/scenarios/harmed-disk.ts';
import { injectorOf } from '../../../../src/runner/execute/scenarios/injector.ts';
import { PlannedFaults } from '../../../../src/runner/execute/scenarios/planned-faults.ts';
import { primitiveFaults } from '../../../../src/runner/execute/primitive-faults.ts';
import type { Script } from '../../scripted-cluster.ts';
import { inRun, newRun, recordCall, scenarioPlan, withFaultControl } from '../../scripts.ts';

const primitivesOf = (run: Run) => primitiveFaults(run, (ms) => run.cluster.clock.sleep(ms));
const injectorFor = (run: Run) => injectorOf(run, primitivesOf(run), new PlannedFaults(run));
const asking = (asked: readonly string[], changes = {}) => ({
  course: { asked, reactive: { untilMs: 6000 }, scenarios: scenarioPlan([], changes) },
});
const able = (capabilities: object) => ({ cluster: withFaultControl({}, capabilities) });
const primitive = { faults: 'primitive' };
const variants = [
  ...['kill', 'shutdown', 'pause', 'slowNode', 'slowSync', 'partition', 'packet', 'clog', 'packet.loss'],
  ...['clock', 'clock.jump', 'clock.drift', 'clock.bounded', 'upgrade'],
];

it.each<[string, Script]>([
  ['kill shutdown', asking(['kill'])],
  ['pause', { ...asking(['pause', 'kill']), plan: { avoid: ['kill'] } }],
  ['pause slowNode', { ...asking(['pause']), ...able({ slow: true, disk: true }) }],
  ['pause slowSync', { ...asking(['pause']), ...able({ disk: true }), rules: { measuresFaults: false } }],
  ['slowSync', { ...asking(['disk']), ...able({ disk: true }) }],
  ['', { ...asking(['disk']), ...able({ disk: true, real: true }) }],
  ['', asking(['disk'])],
  ['', { ...asking(['partition']), nodes: ['n1'] }],
  ['partition', { ...asking(['partition']), ...able({ clog: true, clock: true, slow: true, loss: true }) }],
  ['partition packet clog', { ...asking(['partition', 'packet']), ...able({ clog: true }) }],
  ['partition packet', asking(['partition', 'packet'])],
  ['packet packet.loss', { ...asking(['packet']), ...able({ clog: true, loss: true }) }],
  ['packet', { ...asking(['packet'], primitive), ...able({ loss: true }) }],
  ['clock', asking(['clock'])],
  ['clock clock.jump clock.drift', { ...asking(['clock']), ...able({ clock: true }) }],
  ['clock clock.jump clock.bounded', { ...asking(['clock']), ...able({ clock: true }), fields: { maxClockSkewMs: 5 } }],
  ['upgrade', asking(['upgrade'])],
  ['', asking(['upgrade'], { hasVersionPhases: true })],
])('scenarios get only the faults that the plan asks for and the cluster has: "%s" (%#)', (expected, script) => {
  expect(variants.filter(injectorFor(newRun(script)).allows).join(' ')).toBe(expected);
});

it('an extra step may be any bundled fault that ends by itself', () => {
  const kindsOf = (script: Script) => injectorFor(newRun(script)).transient.map(({ kind }) => kind.name);
  expect(kindsOf(asking(['pause', 'kill', 'clock', 'byzantine']))).toEqual(['pause', 'kill']);
  expect(kindsOf(asking(['pause', 'kill'], primitive))).toEqual([]);
});

it('scenarios run the selected commands that fit their target, and that need no undoing', () => {
  const start = () => undefined;
  const faultCommands = {
    compact: { start },
    stepDown: { start, shapes: ['leader'] },
    freeze: { start, stop: start },
    unselected: { start },
  };
  const { commands } = injectorFor(newRun({ ...asking(['compact', 'stepDown', 'freeze']), fields: { faultCommands } }));
  expect([commands('one'), commands('leader')]).toEqual([['compact'], ['compact', 'stepDown']]);
});

it('a crash may upgrade an old node only where no phases change the versions', () => {
  const upgradable = (script: Script) => {
    const cluster = withFaultControl({ versions: { of: (node: string) => (node === 'n1' ? 'new' : 'old') } });
    const injector = injectorFor(newRun({ cluster, fields: { upgrade: { run: () => ({}) } }, ...script }));
    return [injector.machines.filter(injector.isUpgraded), injector.machines.filter(injector.mayUpgrade)];
  };
  expect(upgradable(asking(['upgrade'], primitive))).toEqual([['n1'], ['n2', 'n3']]);
  expect(upgradable(asking(['upgrade']))).toEqual([['n1'], []]);
  expect(upgradable(asking(['kill'], primitive))).toEqual([['n1'], []]);
  expect(upgradable({ ...asking(['upgrade'], primitive), fields: {} })).toEqual([['n1'], []]);
});

it('members are compared only if the definition claims agreement, and a status lists them', async () => {
  const compares = (script: Script) =>
    inRun({ status: () => ({ members: ['n1'] }), fields: { claims: ['replicas-agree'] }, ...script }, async (run) => {
      await run.cluster.clock.sleep(1);
      return injectorFor(run).comparesMembers?.();
    });
  const scripts = [{}, { fields: {} }, { status: () => ({}) }];
  expect(await Promise.all(scripts.map(compares))).toEqual([true, false, false]);
});

it('nodes have to join again only in a run that changes the members', () => {
  const cluster = withFaultControl({ areAllMembers: () => false });
  const scripts = [{ ...asking(['membership']), cluster }, { ...asking(['kill']), cluster }, asking(['membership'])];
  expect(scripts.map((script) => injectorFor(newRun(script)).areAllMembers())).toEqual([false, true, true]);
});

const five = ['n1', 'n2', 'n3', 'n4', 'n5'];
const faultsIn = ({ history }: Run) => nemesisRecord(history).faults;

it.each([
  ['kill', ['n2'], 'kill one'],
  ['kill', ['n1', 'n2'], 'kill minority'],
  ['kill', five, 'kill all'],
  ['shutdown', ['n2'], 'kill one'],
  ['power', ['n1', 'n2', 'n3'], 'power majority'],
  ['pause', five, 'pause minority'],
  ['partition', ['n2'], 'partition one'],
] as const)('%s of %j is recorded as "%s"', (how, nodes, expected) =>
  inRun(
    { ...asking(['kill']), nodes: five, cluster: withFaultControl({ losePower: async () => true }, { power: true }) },
    async (run) => {
      await injectorFor(run).takeOut(how, nodes);
      const grace = how === 'shutdown' ? { graceMs: 10_000 } : {};
      expect(faultsIn(run).map(({ kind, shape }) => `${kind} ${shape}`)).toEqual([expected]);
      expect(faultsIn(run)[0]?.done).toMatchObject({ nodes, ...grace });
    },
  ),
);

it('primitive faults hit exactly their nodes, and end when they are released', () =>
  inRun(asking(['kill', 'partition'], primitive), async (run) => {
    const injector = injectorFor(run);
    const restart = await injector.takeOut('shutdown', ['n1']);
    await injector.takeOut('partition', ['n3']);
    await restart();
    expect(run.faults.listed().faults).toEqual([
      { kind: 'kill', node: 'n1', graceMs: 10_000, atMs: 0, untilMs: 2 },
      { kind: 'partition', edges: separate(['n3'], ['n1', 'n2', 'n3']), atMs: 1, untilMs: null },
    ]);
  }));

it.each(['kill', 'power'] as const)(
  '%s spares the nodes beyond "crashesAtOnce", and the history names none of them',
  (kind) => {
    const cluster = withFaultControl({ isBack: () => true, losePower: async () => true }, { power: true });
    return inRun({ ...asking([kind], primitive), cluster, fields: { crashesAtOnce: 1 } }, async (run) => {
      const injector = injectorFor(run);
      await injector.takeOut(kind, ['n1', 'n2']);
      await injector.takeOut(kind, ['n3']);
      await injector.takeOut('pause', ['n2', 'n3']);
      expect(faultsIn(run).map(({ done }) => done)).toMatchObject([
        { nodes: ['n1'] },
        { nodes: ['n2'] },
        { nodes: ['n3'] },
      ]);
    });
  },
);

it('a kind of fault counts as tested once it has had an effect, and nothing is recorded after an abort', () =>
  inRun(asking(['kill', 'pause']), async (run) => {
    const nemesis = new PlannedFaults(run);
    recordCall(run);
    const { release } = await nemesis.inject('kill', { shape: 'one', nodes: ['n1'] });
    expect([...nemesis.tested]).toEqual([]);
    await release();
    expect([...nemesis.tested]).toEqual(['kill']);
    run.abort.request();
    await nemesis.inject('pause', { shape: 'one', nodes: ['n1'] });
    expect(faultsIn(run).map(({ kind }) => kind)).toEqual(['kill']);
  }));

it('a partition waits for its measurement, except in a step that must not wait or once it is known to work', () =>
  inRun(asking(['partition']), async (run) => {
    const nemesis = new PlannedFaults(run);
    const waits: boolean[] = [];
    const partition = async (): Promise<void> => {
      const fromMs = run.time.nowMs();
      const { release } = await nemesis.inject('partition', { shape: 'one', groups: [['n1'], ['n2', 'n3']] });
      await release();
      waits.push(run.time.nowMs() - fromMs > 100);
    };
    await nemesis.withoutWaiting(partition);
    await partition();
    await partition();
    nemesis.onComposing();
    await partition();
    expect(waits).toEqual([false, true, true, false]);
  }));

it('a run with a bad disk knows which harms its cluster lacks, and only a test needs a node that writes', () => {
  const diskOf = (script: Script) => {
    const run = newRun({ plan: { badDisk: ['errors'] }, ...script });
    const disk = harmedDisk(run, primitivesOf(run), new PlannedFaults(run));
    return disk && [disk.unsupported, 'syncsOf' in disk];
  };
  expect(diskOf({ plan: {} })).toBeUndefined();
  expect(diskOf(able({ real: true }))).toEqual([['unreadable', 'write-error', 'wipe'], true]);
  expect(diskOf({ ...able({ anew: true }), rules: { requiresCoverage: false } })).toEqual([[], false]);
});
