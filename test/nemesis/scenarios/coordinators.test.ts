/** The crashes of coordinators, on a scripted context. */

import { expect, it } from 'vitest';
import { coordinatorCrash } from '../../../nemesis/scenarios/coordinators.ts';
import type { ScenarioContext } from '../../../nemesis/scenarios/context.ts';
import { ClusterView } from '../../../nemesis/scenarios/view.ts';
import { Waits } from '../../../nemesis/scenarios/waits.ts';
import type { NodeId } from '../../../src/definitions/protocol.ts';

/** After each update, the node has a transaction in the phase for 100 ms. */
interface PhaseEntry {
  readonly node: NodeId;
  readonly phase: string;
  readonly afterMs: number;
}

/** Plays the scenario on three nodes of which n1 leads, and returns what it did. `phases` were reported earlier. */
async function play(phases: readonly string[], entries: readonly PhaseEntry[]): Promise<readonly string[]> {
  const nodes = ['n1', 'n2', 'n3'];
  const target = { isCut: () => false, state: () => ({ status: 'running' }) };
  const view = new ClusterView(nodes, target as never, () => true);
  const report = (node: NodeId, name: string, detail: unknown): void =>
    view.onNodeEvent({ node, kind: 'probe', name, detail });
  report('n1', 'role', 'leader');
  report('n1', 'phases', phases);

  const steps: string[] = [];
  let sinceUpdateMs = 0;
  let nowMs = 0;
  const reportPhases = (): void => {
    const current = entries.filter(({ afterMs }) => afterMs <= sinceUpdateMs && sinceUpdateMs < afterMs + 100);
    for (const node of nodes) {
      const own = current.filter((entry) => entry.node === node).map(({ phase }) => phase);
      report(node, 'phases', own);
    }
  };
  const pause = (ms: number): Promise<boolean> => {
    nowMs += ms;
    sinceUpdateMs += ms;
    reportPhases();
    return Promise.resolve(true);
  };
  const note = (step: string): Promise<boolean> => {
    steps.push(step);
    return Promise.resolve(true);
  };
  const load = {
    kind: 'steady',
    untilServed: () => Promise.resolve(true),
    untilReplaced: ([node]: readonly NodeId[]) => note(`wait for the successor of ${node}`),
    start(): void {
      sinceUpdateMs = 0;
      reportPhases();
    },
  };
  const faults = {
    allows: (kind: string) => kind === 'kill',
    async takeOut(kind: string, [node = '']: readonly NodeId[]) {
      await note(`${kind} ${node} after ${sinceUpdateMs} ms, in ${view.phasesOf(node).join() || 'no phase'}`);
      return () => note(`restart ${node}`);
    },
  };
  const wait = new Waits({
    view,
    pause,
    nowMs: () => nowMs,
    mayHideLeader: false,
    recoveryMs: 5000,
    backoffMs: () => 0,
  });
  const random = { shuffle: (items: readonly string[]) => items, pick: ([first]: readonly string[]) => first };
  const context = { view, wait, load, faults, random, affected: new Set(), sites: null, isHardest: true };
  await coordinatorCrash(context as unknown as ScenarioContext);
  return steps;
}

const killsOf = (steps: readonly string[]): readonly string[] => steps.filter((step) => step.startsWith('kill'));

const executing = { node: 'n2', phase: 'executing', afterMs: 20 };
const compensating = { node: 'n3', phase: 'compensating', afterMs: 2000 };

it('the coordinator crashes in each of its phases, and stays down until it is replaced', async () => {
  expect(await play(['executing', 'compensating'], [executing, compensating])).toEqual([
    'kill n2 after 20 ms, in executing',
    'wait for the successor of n2',
    'restart n2',
    'kill n3 after 2000 ms, in compensating',
    'wait for the successor of n3',
    'restart n3',
  ]);
});

it('the leader crashes anyway if no transaction enters a phase in the time of an election', async () => {
  expect(killsOf(await play(['executing', 'compensating'], [executing]))).toEqual([
    'kill n2 after 20 ms, in executing',
    'kill n1 after 3000 ms, in no phase',
  ]);
});

it('the leader crashes right after an update if no node reports phases', async () => {
  expect(killsOf(await play([], []))).toEqual(['kill n1 after 0 ms, in no phase']);
});

it('only three of four phases get a crash', async () => {
  const phases = ['a', 'b', 'c', 'd'];
  const entries = phases.map((phase, i) => ({ node: 'n2', phase, afterMs: 100 * i }));
  expect(killsOf(await play(phases, entries))).toEqual([
    'kill n2 after 0 ms, in a',
    'kill n2 after 100 ms, in b',
    'kill n2 after 200 ms, in c',
  ]);
});
