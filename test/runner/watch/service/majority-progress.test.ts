import { expect, it } from 'vitest';
import { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { Operation } from '../../../../src/history/operation.ts';
import { majorityProgress } from '../../../../src/runner/watch/service/majority-progress.ts';
import { SlowRecoveries } from '../../../../src/runner/watch/service/slow-recoveries.ts';
import { ServiceTable } from '../../../../src/runner/watch/service/table.ts';
import { Timeline, type TimelineOptions } from '../../../../src/runner/watch/service/timeline.ts';
import type { Definition } from '../../../../src/definitions/definition.ts';
import { definedFaults } from '../../../../nemesis/faults/defined.ts';
import { disk } from '../../../../nemesis/faults/disk.ts';
import { membership } from '../../../../nemesis/faults/membership.ts';

const system = {
  systemKind: 'servers',
  survives: [],
  claims: ['majority-progress'],
  recoversWithinS: 20,
} as unknown as Definition;

function watch(view: ClusterView, options: Partial<TimelineOptions> = {}) {
  const timeline = new Timeline(system, {
    tiers: [view],
    losesPackets: (a, b) => !view.areConnected(a, b),
    ...options,
  });
  const table = new ServiceTable({ workload: { conditionalUpdates: ['cas'] }, isUpdate: view.isUpdate });
  const progress = majorityProgress(system, view, timeline, table, {
    checksAll: true,
    grace: 1,
    slow: new SlowRecoveries(),
    startedAtMs: () => 0,
  });
  return {
    ...progress,
    onOperation(operation: Operation) {
      if (operation.process === 'nemesis') {
        if (timeline.isAffectedBy(operation)) progress.onFault(operation.time / 1e6);
        timeline.onNemesis(operation);
        return;
      }
      table.onOperation(operation);
      progress.onCall(operation.time / 1e6);
    },
  };
}

type Partition = readonly [node: string, fromS: number, untilS: number];

/** Cuts off one node after the other. Updates are tried only during the last partition, and none succeeds. */
function outageDuring(partitions: readonly Partition[], isListed = false) {
  const nodes = ['n1', 'n2', 'n3'];
  let isolated = '';
  const isCut = ([a, b]: readonly string[]) => a !== b && (a === isolated || b === isolated);
  const view = new ClusterView(nodes, { isCut, state: () => ({ status: 'running' }) as never }, () => true);
  const progress = watch(view);
  const record = (atS: number, fields: object) => {
    const operation = { time: atS * 1e9, ...fields } as Operation;
    view.onOperation(operation);
    progress.onOperation(operation);
  };
  const fault = (atS: number, f: string, node: string) => {
    record(atS, { process: 'nemesis', type: 'invoke', f, value: null });
    if (!isListed) isolated = node;
    record(atS, { process: 'nemesis', type: 'info', f, value: { shape: 'one' } });
    isolated = node;
  };
  let backoffMs = 0;
  for (const [i, [node, fromS, untilS]] of partitions.entries()) {
    fault(fromS, 'start-partition', node);
    backoffMs = progress.backoffMs(fromS * 1000);
    for (let s = fromS; s < untilS && i === partitions.length - 1; s++)
      record(s, { process: s, type: 'invoke', f: 'write', node: nodes[s % 3] });
    fault(untilS, 'stop-partition', '');
  }
  return { backoffMs, verdict: progress.verdict() };
}

const cut = (...partition: Partition) => partition;

it.each([
  ['no earlier partition', [], 0],
  ['a partition long ago', [cut('n1', 100, 110)], 0],
  ['a partition of the node that is cut off again', [cut('n2', 290, 300)], 0],
  ['a partition that has just healed', [cut('n1', 288, 298)], 8200],
  ['two partitions in quick succession', [cut('n1', 270, 288), cut('n3', 296, 300)], 30_200],
  ['two partitions with a retransmission between them', [cut('n1', 270, 275), cut('n3', 296, 300)], 4200],
  ['a very long partition', [cut('n1', 0, 300)], 120_000],
])("after %s, the time for recovery begins when TCP's backoff has ended", (_, earlier, backoffMs) => {
  const dueS = 320 + Math.ceil(backoffMs / 1000);
  for (const isListed of [false, true]) {
    expect(outageDuring([...earlier, cut('n2', 300, dueS)], isListed)).toMatchObject({
      backoffMs,
      verdict: { valid: false },
    });
    expect(outageDuring([...earlier, cut('n2', 300, dueS - 1)], isListed).verdict.valid).not.toBe(false);
  }
});

it('an outage whose fault ends too early for a verdict is not checked', () => {
  expect(outageDuring([cut('n1', 0, 10), cut('n2', 10, 35)]).verdict).toMatchObject({
    isChecked: false,
    reason: expect.stringMatching(/in 25 s, while n1, n3 were up and connected, but the fault ended/) as string,
  });
});

interface Minute {
  /** A fault that has ended before. */
  readonly earlier?: readonly [kind: string, done?: object];
  readonly fault?: readonly [kind: string, done: object];
  readonly isCut?: (edge: readonly string[]) => boolean;
  /** The result of the update in this second; null if there is none. */
  readonly result?: (s: number) => 'ok' | 'fail' | null;
  /** The result of a `cas` in each second. */
  readonly cas?: 'ok' | 'fail';
  readonly skew?: 'declared';
  readonly areAllMembers?: boolean;
}

/** n1 is out for a minute, in which n2 and n3 get updates. */
function verdictOf({
  earlier,
  fault = ['partition', {}],
  result = () => 'fail',
  areAllMembers = false,
  cas,
  skew,
  ...links
}: Minute) {
  const { isCut = ([a, b]) => (a === 'n1') !== (b === 'n1') } = links;
  const view = new ClusterView(
    ['n1', 'n2', 'n3'],
    { isCut, state: () => ({ status: 'running' }) as never },
    ({ f }) => f === 'write',
  );
  const start = () => ['true'];
  const faults = [
    disk,
    membership({}),
    ...definedFaults({ faultCommands: { compact: { start }, evict: { start, changesQuorum: true } } }),
  ];
  const progress = watch(view, { faults, isSkewDeclared: skew === 'declared', areAllMembers: () => areAllMembers });
  const record = (s: number, types: readonly string[], fields: object) => {
    for (const type of types) {
      const operation = { time: s * 1e9 + (type === 'invoke' ? 0 : 1e6), type, ...fields } as Operation;
      view.onOperation(operation);
      progress.onOperation(operation);
    }
  };
  const nemesis = (s: number, verb: string, [kind, done]: NonNullable<Minute['earlier']>) =>
    record(s, ['invoke', 'info'], {
      process: 'nemesis',
      f: `${verb}-${kind}`,
      value: { id: kind, shape: 'listed', done },
    });
  if (earlier) for (const verb of ['start', 'stop']) nemesis(0, verb, earlier);
  nemesis(0, 'start', fault);
  for (let s = 1; s < 60; s++) {
    if (cas) record(s - 0.5, ['invoke', cas], { process: 1, f: 'cas', node: s % 2 ? 'n2' : 'n3' });
    const type = result(s);
    if (type !== null) record(s, ['invoke', type], { process: 0, f: 'write', node: s % 2 ? 'n2' : 'n3' });
  }
  nemesis(60, 'stop', fault);
  return progress.verdict().valid;
}

it.each<[string, boolean | 'unknown', Minute]>([
  ['failing writes between successful cas operations', true, { cas: 'ok' }],
  ['only refused cas operations', 'unknown', { cas: 'fail', result: () => null }],
  ['an outage after a command', false, { earlier: ['compact'] }],
  ['an outage after a listed command', false, { earlier: ['command', { name: 'compact' }] }],
  ['an outage after a command that changes the quorum', 'unknown', { earlier: ['command', { name: 'evict' }] }],
  ['an outage after a change of members', 'unknown', { earlier: ['membership'] }],
  ['an outage after all members have returned', false, { earlier: ['membership'], areAllMembers: true }],
  ['an outage on queued links', false, { fault: ['packet', { clogged: [] }] }],
  ['an outage while a sync stalls', 'unknown', { fault: ['disk', { trouble: { kind: 'stall' } }] }],
  ['an outage after that', false, { earlier: ['disk', { trouble: { kind: 'stall' } }] }],
  ['an outage under any skew', 'unknown', { fault: ['clock', { skew: {} }] }],
  ['an outage under the declared skew', false, { fault: ['clock', { skew: {} }], skew: 'declared' }],
  ['an outage under wrong timers', 'unknown', { fault: ['clock', { timerRate: 2 }], skew: 'declared' }],
  ['an outage on lossy links', 'unknown', { fault: ['packet', { rules: [] }] }],
  ['an outage while a deaf node can still send', 'unknown', { isCut: ([a, b]) => a !== b && b === 'n1' }],
  ['an outage with all nodes up, of which one got no update', 'unknown', { isCut: () => false }],
  ['an outage after a first success', false, { result: (s) => (s === 1 ? 'ok' : 'fail') }],
  ['an outage that ends too late', false, { result: (s) => (s > 30 ? 'ok' : 'fail') }],
  ['outages below the limit', true, { result: (s) => (s % 15 === 0 ? 'ok' : 'fail') }],
  ['idle clients', true, { result: (s) => (s === 1 ? 'ok' : s > 55 ? 'fail' : null) }],
])('the verdict on %s is %s', (_, valid, minute) => {
  expect(verdictOf(minute)).toBe(valid);
});
