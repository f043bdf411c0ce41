/** The phases of a run, on a scripted cluster. */

import { expect, it } from 'vitest';
import type { Operation } from '../../../src/history/operation.ts';
import { executePlan } from '../../../src/runner/execute/execute-plan.ts';
import { pendingWork } from '../../../src/runner/execute/ticks.ts';
import { runScript, scriptedCluster, scriptedPlan, scriptedSystemUnderTest, type Script } from '../scripted-cluster.ts';
import { inRun } from '../scripts.ts';

const faults = [{ kind: 'kill', nodes: ['n2'], s: 2, forS: 1 }];
const agreeing = { faults, digest: () => 1, fields: { claims: ['replicas-agree'] } };
const all = (verb: string) => ['n1', 'n2', 'n3'].map((node) => `${verb} ${node}`);

it('a run starts, injects its faults, compares, restarts, compares again, and removes its cluster', async () => {
  const { journal, events, failures, unknown } = await runScript(agreeing);
  expect(journal).toEqual([
    'start',
    'kill n2',
    'start n2',
    ...all('digest'),
    ...all('kill'),
    ...all('start'),
    ...all('ready'),
    ...all('digest'),
    'check restarts',
    'settle',
    'stop',
  ]);
  expect(events.flatMap((event) => (event.kind === 'phase' ? event.phase : []))).toEqual([
    'start',
    'run',
    'heal',
    'check',
  ]);
  expect([failures, unknown]).toEqual([[], null]);
});

it('a test heals before its time limit, and its final reads follow that limit', async () => {
  const { history, calls, load, end } = await runScript();
  expect(history.find(({ f }) => f === 'heal')?.time).toBe(6e9);
  expect(load.endMs).toBeGreaterThanOrEqual(8000);
  const final = calls.filter(({ s }) => 1000 * s >= load.endMs);
  expect(new Set(final.map(({ f, key }) => `${f} ${key}`))).toEqual(new Set(calls.map(({ key }) => `read ${key}`)));
  expect(end).toEqual({ historyLength: history.length, isComplete: true, stoppedNodes: [] });
});

it('a caller can leave out the last comparison', async () => {
  const { journal } = await runScript({ ...agreeing, faults: [], hooks: { replicas: 'skip' } });
  expect(journal).toEqual(['start', 'check restarts', 'settle', 'stop']);
});

it('a warning of the comparison before the final restart outlasts a clean comparison after it', async () => {
  const { verdicts } = await runScript({
    ...agreeing,
    digest: ({ node, restarts }) => (node === 'n3' && restarts === 0 ? null : 1),
  });
  expect(verdicts['replicas-agree']?.warning).toMatch(/^"replicaDigest" returned nothing for n3\./);
});

it('an interrupted run has no final reads and no verdict, and its restarts are not checked under a fault', async () => {
  const interrupt = new AbortController();
  const onOperation = ({ time }: Operation) => time > 2.5e9 && interrupt.abort();
  const { journal, end, unknown, verdicts, lastedMs } = await runScript({
    faults,
    hooks: { signal: interrupt.signal, onOperation },
  });
  expect(journal).toEqual(['start', 'kill n2', 'settle', 'stop']);
  expect(lastedMs).toBeLessThan(3000);
  expect(end.isComplete).toBe(false);
  expect(verdicts['interrupted']?.reason).toBe('the run was interrupted before its end');
  expect(unknown).not.toBeNull();
});

async function brokenRun(script: Script) {
  const { cluster, journal } = scriptedCluster(script);
  const running = executePlan(scriptedPlan(script), scriptedSystemUnderTest(script), cluster, script.hooks);
  return { error: await running.catch((thrown: unknown) => (thrown as Error).message), journal };
}

it('a cluster that cannot start is removed, and what it has printed reaches the caller without a violation', async () => {
  const seen: string[] = [];
  const { error, journal } = await brokenRun({
    events: [
      { s: -0.5, node: 'n1', kind: 'log', name: 'no such flag' },
      { s: -0.25, node: 'n1', kind: 'crash', name: 'exit 2' },
    ],
    cluster: ({ start }) => ({ start: () => start().then(() => Promise.reject(new Error('n1 has exited'))) }),
    hooks: {
      observer: { onEvent: () => undefined },
      onEvent: ({ kind, name }, atMs) => kind !== 'start' && seen.push(`${atMs} ${name}`),
      onViolation: (check) => seen.push(check),
    },
  });
  expect([error, journal]).toEqual(['n1 has exited', ['start', 'stop']]);
  expect(seen).toEqual(['-500 no such flag', '-250 exit 2']);
});

it('a run that breaks after a crash has reported that crash', async () => {
  const violations: string[] = [];
  const { error, journal } = await brokenRun({
    events: [{ s: 8.2, node: 'n1', kind: 'crash', name: 'boom' }],
    cluster: ({ clock }) => ({ settle: () => clock.sleep(1000).then(() => Promise.reject(new Error('no logs'))) }),
    hooks: { observer: { onEvent: () => undefined }, onViolation: (check) => violations.push(check) },
  });
  expect([error, journal.at(-1), violations]).toEqual(['no logs', 'stop', ['crashes']]);
});

it('the progress line names what the run waits for, once its faults should be over', async () => {
  const { ticks } = await runScript({
    ...agreeing,
    serve: ({ s }) => (s > 5 && s < 10 ? 'refuse' : undefined),
    digest: ({ node, upS }) => (node === 'n1' && upS < 1 ? 2 : 1),
    isReady: ({ node, restarts, upS }) => node !== 'n1' || restarts === 0 || upS > 0.5,
  });
  expect(ticks.filter(({ timeS, waitingFor }) => timeS <= 8 && waitingFor !== undefined)).toEqual([]);
  expect([...new Set(ticks.flatMap(({ waitingFor = [] }) => waitingFor))]).toEqual([
    'the system to recover',
    'the final reads',
    'n1 to become ready, until 3 min 10 s',
    'the replicas to agree',
  ]);
});

it('the listed plan of a run gives the same operations, and the same failure', async () => {
  // With one client, no two operations come at the same moment.
  const script: Script = {
    faults,
    plan: { concurrency: 1 },
    serve: ({ f, s }) => (f === 'write' && s > 4 ? 'lose' : undefined),
  };
  const run = await runScript(script);
  const replay = await runScript(script, run.listed());
  const clientOperations = ({ history }: typeof run) =>
    history
      .filter(({ process }) => process !== 'nemesis')
      .map(({ f, key, value, type, node }) => [f, key, value, type, node]);
  expect(clientOperations(replay)).toEqual(clientOperations(run));
  expect(run.failures.map(({ check }) => check)).toEqual(['linearizable']);
  expect(replay.reasons).toEqual(run.reasons);
});

it.each([
  [true, { status: 'passed' }],
  [false, { status: 'not-checked', reason: 'its node had not started yet' }],
])('lists a fault during the start by whether it was injected: %s', async (isInjected, result) => {
  const { checkNamed } = await runScript({
    cluster: ({ start }) => ({
      start: (...[traitors, waiting]: Parameters<typeof start>) => {
        waiting?.onFault?.(isInjected);
        return start(traitors, waiting);
      },
    }),
  });
  expect(checkNamed('while the cluster forms')).toMatchObject({ kind: 'fault', isRequired: false, ...result });
});

it('says that it waits for the last faults only while one is in force', async () => {
  const { ticks } = await runScript({ faults: [{ kind: 'pause', nodes: ['n1'], s: 5, forS: 0.9 }] });
  const lastFaults = ticks.filter(({ waitingFor }) => waitingFor === 'the last faults');
  expect(lastFaults.filter(({ faults }) => faults.length === 0)).toEqual([]);
  const isIdle = await inRun({}, async (run) => {
    await run.cluster.clock.sleep(7000);
    return pendingWork(run);
  });
  expect(isIdle).toBe('the system to be ready for the next fault');
});
