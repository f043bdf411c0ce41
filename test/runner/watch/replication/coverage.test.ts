/** Which situations a run has been in, from scripted events. */

import { expect, it } from 'vitest';
import { ClusterView } from '../../../../nemesis/scenarios/view.ts';
import type { Operation } from '../../../../src/history/operation.ts';
import { coverageWatch, snapshotProbe } from '../../../../src/runner/watch/replication/coverage.ts';
import type { Family } from '../../../../src/definitions/protocol.ts';

/**
 * Plays steps such as `lead n1`, 100 ms apart, and returns the situations that occurred. `write` and `read` succeed at a node,
 * and `try` is an update that fails there. `cut` isolates a node, and `heal` ends that.
 */
function situationsAfter(steps: string, family: Family = 'leader') {
  const isolated = new Set<string>();
  const isCut = ([a, b]: readonly string[]) => a !== b && (isolated.has(a ?? '') || isolated.has(b ?? ''));
  const view = new ClusterView(
    ['n1', 'n2', 'n3'],
    { isCut, state: () => ({ status: 'running' }) } as never,
    ({ f }) => f === 'write',
  );
  const watch = coverageWatch([view], false, family);
  let nowMs = 0;
  const event = (node: string, kind: string, name = kind, detail?: unknown): void => {
    view.onNodeEvent({ node, kind, name, detail });
    watch.onNodeEvent({ node, kind, name, detail } as never, nowMs);
  };
  const record = (fields: object, result: string): void => {
    for (const type of ['invoke', result]) {
      const operation = { ...fields, type, time: nowMs * 1e6 } as Operation;
      watch.onOperation(operation, view.onOperation(operation));
    }
  };
  const fault = (): void => record({ process: 'nemesis' }, 'info');
  const atNode = (node: string, kind: string): void => {
    fault();
    event(node, kind);
  };
  const onLinks = (node: string, change: 'add' | 'delete'): void => {
    isolated[change](node);
    fault();
  };
  const actions: Record<string, (node: string, other: string) => unknown> = {
    lead: (node) => event(node, 'probe', 'role', 'leader'),
    follow: (node, leader) => event(node, 'probe', 'leader', leader),
    betray: (node) => event(node, 'probe', 'role', 'traitor'),
    snapshot: (node) => event(node, 'probe', snapshotProbe),
    coordinate: (node) => event(node, 'probe', 'phases', ['prepared']),
    reorganise: (node) => event(node, 'probe', 'reorganised'),
    kill: (node) => atNode(node, 'exit'),
    start: (node) => atNode(node, 'start'),
    cut: (node) => onLinks(node, 'add'),
    heal: (node) => onLinks(node, 'delete'),
    write: (node) => record({ process: Number(node[1]), f: 'write', node }, 'ok'),
    try: (node) => record({ process: Number(node[1]), f: 'write', node }, 'fail'),
    read: (node) => record({ process: 0, f: 'read', node }, 'ok'),
    wait: () => (nowMs += 1000),
  };
  for (const step of steps.split(', ')) {
    const [name = '', node = '', other = ''] = step.split(' ');
    nowMs += 100;
    actions[name]?.(node, other);
  }
  return watch.coverage();
}

const occurred = (coverage: object) => Object.fromEntries(Object.entries(coverage).filter(([, times]) => times !== 0));
const served = 'lead n1, write n1';

it.each<[string, object]>([
  ['lead n1, lead n2, write n2, lead n2', {}],
  [`${served}, lead n2`, { leaderChanges: 1 }],
  [`${served}, kill n3, write n1, write n1`, { bareMajorities: 1 }],
  [`${served}, kill n3, start n3`, {}],
  [`${served}, kill n3, start n3, write n1, write n1`, { recoveries: 1 }],
  [`${served}, kill n3, start n3, kill n3`, { recoveryCrashes: 1 }],
  [`${served}, kill n3, start n3, wait, kill n3`, {}],
  [`${served}, kill n1, kill n2, kill n3, start n1, start n2, start n3, write n1`, { fullRestarts: 1, recoveries: 3 }],
  // Without a successor, there may have been no election.
  [`${served}, kill n1, try n2, kill n2`, {}],
  [`${served}, kill n1, try n2, kill n2, lead n3`, { electionCrashes: 1, leaderChanges: 1 }],
  [`${served}, kill n1, try n2, lead n2, write n2, kill n3`, { leaderChanges: 1, bareMajorities: 1 }],
  [
    `${served}, cut n1, try n1, lead n2, write n2, write n2`,
    { leaderChanges: 1, bareMajorities: 1, deposedLeaders: 1 },
  ],
  [`${served}, cut n1, try n2, lead n2, write n2`, { leaderChanges: 1, bareMajorities: 1 }],
  [`${served}, cut n1, write n1`, {}],
  [
    `${served}, cut n1, try n1, lead n2, cut n2, heal n1, try n2, heal n2, write n3`,
    { leaderChanges: 1, divergingLogs: 1 },
  ],
  [`${served}, cut n1, read n1, lead n2, cut n2, heal n1, try n2, heal n2, write n3`, { leaderChanges: 1 }],
  [
    `${served}, cut n3, ${'write n1, '.repeat(10)}heal n3, lead n3`,
    { leaderChanges: 1, bareMajorities: 1, laggingLeaders: 1 },
  ],
  [`${served}, snapshot n2, lead n2, lead n3, lead n2`, { leaderChanges: 3, snapshotLeaders: 1 }],
])('a cluster with a leader counts what has happened after: %s', (steps, expected) => {
  expect(occurred(situationsAfter(steps))).toEqual(expected);
});

it.each<[Family, string, object]>([
  ['leaderless', 'cut n1, write n1, try n2, write n1, cut n1, write n1, try n2, write n1', { splitWrites: 1 }],
  ['leaderless', 'cut n1, try n2, write n1, heal n1, cut n1, try n2, write n1', { splitWrites: 2 }],
  ['leaderless', 'write n1, write n2, cut n1, read n2, write n1', {}],
  ['leaderless', 'read n1, read n2, cut n1, read n2, read n3, read n1', { movedSessions: 1 }],
  ['byzantine', 'betray n1, follow n1 n1, follow n2 n3', {}],
  ['byzantine', 'betray n1, follow n2 n1, follow n3 n1', { byzantineLeaders: 1 }],
  ['byzantine', 'betray n1, follow n2 n1, kill n2, follow n3 n1', { byzantineLeaders: 2 }],
  [
    'coordinator',
    'coordinate n1, kill n2, kill n1, start n1, start n2, write n1',
    { coordinatorCrashes: 1, recoveries: 2 },
  ],
  ['chain', 'reorganise n1, lead n1', { reorganisations: 1 }],
])('a system of the family %s counts its own situations after: %s', (family, steps, expected) => {
  expect(occurred(situationsAfter(steps, family))).toEqual(expected);
});

it('a situation that the nodes could not have shown is not listed as missed', () => {
  const ofAll = ['recoveries', 'recoveryCrashes', 'fullRestarts'];
  const listed = (steps: string, family: Family) =>
    Object.keys(situationsAfter(steps, family)).filter((name) => !ofAll.includes(name));
  expect(listed('write n1', 'leader')).toEqual(['bareMajorities']);
  expect(listed('write n1', 'coordinator')).toEqual([]);
  expect(listed('read n1', 'leaderless').sort()).toEqual(['bareMajorities', 'splitWrites']);
  expect(listed(served, 'leader')).not.toContain('snapshotLeaders');
});
