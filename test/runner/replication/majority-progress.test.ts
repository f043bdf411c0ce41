import { expect, it } from 'vitest';
import { ClusterView } from '../../../nemesis/reactive/view.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { majorityProgress } from '../../../src/runner/replication/majority-progress.ts';
import type { Definition } from '../../../systems/definition.ts';

const system = { systemKind: 'servers', claims: ['majority-progress'], recoversWithinS: 20 } as unknown as Definition;

type Partition = readonly [node: string, fromS: number, untilS: number];

/** Cuts off one node after the other. Updates are tried only during the last partition, and none succeeds. */
function outageDuring(partitions: readonly Partition[], isListed = false) {
  const nodes = ['n1', 'n2', 'n3'];
  let isolated = '';
  const isCut = ([a, b]: readonly string[]) => a !== b && (a === isolated || b === isolated);
  const view = new ClusterView(nodes, { isCut, state: () => ({ status: 'running' }) as never }, () => true);
  const progress = majorityProgress(system, view);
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
    expect(outageDuring([...earlier, cut('n2', 300, dueS - 1)], isListed).verdict?.valid).not.toBe(false);
  }
});

it('an outage whose fault ends too early for a verdict gives a warning', () => {
  expect(outageDuring([cut('n1', 0, 10), cut('n2', 10, 35)]).verdict).toMatchObject({
    valid: true,
    warning: expect.stringMatching(/in 25 s, while n1, n3 were up and connected\. TCP's backoff/) as string,
  });
});
