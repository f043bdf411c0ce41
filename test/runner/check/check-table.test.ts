/** The table of checks, and what `checkRun` derives from it, on a scripted cluster. */

import { expect, it } from 'vitest';
import { notNeeded, passOn } from '../../../checkers/verdict.ts';
import { runScript, type Script } from '../scripted-cluster.ts';

const faults = [{ kind: 'pause', nodes: ['n2'], s: 2, forS: 1 }];
const losesAndDiverges: Script = {
  serve: ({ f, s }) => (f === 'write' && s > 3 ? 'lose' : undefined),
  events: [{ s: 5, node: 'n1', kind: 'violation', name: 'balance' }],
  digest: ({ node }) => node,
  fields: { claims: ['replicas-agree'], settlesWithinS: 1 },
};

it('failures come in the order of the table, unless the plan replays one of them', async () => {
  const checksOf = async (script: Script) => (await runScript(script)).failures.map(({ check }) => check);
  expect(await checksOf(losesAndDiverges)).toEqual(['invariants', 'linearizable', 'replicas-agree']);
  const plan = { found: { failure: 'replicas-agree', reason: '' } };
  expect(await checksOf({ ...losesAndDiverges, plan })).toEqual(['replicas-agree', 'invariants', 'linearizable']);
});

it('a quiet check that passes is only listed, and a warning about the set-up is not listed', async () => {
  const { verdicts, checkNamed } = await runScript({
    events: [{ s: 3, node: 'n1', kind: 'probe', name: 'restarted its group', detail: 'no quorum\n' }],
  });
  expect([verdicts['final-reads'], checkNamed('final-reads')?.status]).toEqual([undefined, 'passed']);
  expect(verdicts['command-errors']?.warning).toBe(
    '"restartGroup" failed in 1 of 1 call, 1 time without any other fault. At 3 s on n1: no quorum.',
  );
  expect(checkNamed('command-errors')).toBeUndefined();
});

it('a pass is listed with its warning, and a check that nobody needs is not listed', async () => {
  const checkers = () => [
    { name: 'wary', check: () => ({ ...passOn(3, 'read'), warning: 'One read was slow.' }) },
    { name: 'idle', check: () => notNeeded('there is one primary') },
  ];
  const { checkNamed } = await runScript({ workload: { checkers } });
  expect(checkNamed('wary')).toMatchObject({ status: 'passed', warning: 'One read was slow.' });
  expect(checkNamed('idle')).toBeUndefined();
});

it('a checker that throws leaves the others their verdicts, if the caller takes its error', async () => {
  const broken = { name: 'broken', check: () => JSON.parse('{') as never };
  const script = { workload: { checkers: () => [broken, { name: 'sound', check: () => ({ valid: true }) }] } };
  await expect(runScript(script)).rejects.toThrow(SyntaxError);
  const errors: unknown[] = [];
  const { unknown, verdicts, tookMs } = await runScript({
    ...script,
    hooks: { onCheckerError: (error) => errors.push(error) },
  });
  expect([errors.length, verdicts['sound']?.valid]).toEqual([1, true]);
  expect(unknown).toMatch(/^the checker threw an error: /);
  expect(Object.keys(tookMs)).toEqual(expect.arrayContaining(['run', 'broken', 'sound']));
});

it('a run with a failure says why it would be unknown without that failure', async () => {
  const { unknown, unknownIfAccepted } = await runScript({
    events: [{ s: 3, node: 'n1', kind: 'crash', name: 'boom' }],
    workload: { checkers: () => [{ name: 'slow', check: () => ({ valid: 'unknown', reason: 'out of time' }) }] },
  });
  expect([unknown, unknownIfAccepted]).toEqual([null, 'out of time']);
});

it('a bug in the client explains an outage, and no wrong data', async () => {
  const cluster: Script['cluster'] = ({ clients }) => ({
    clients: { ...clients, mistakes: { early: () => null, stalling: () => new Error('a bug') } },
  });
  const stalls: Script = { cluster, fields: { recoversWithinS: 1 }, serve: ({ s }) => (s > 3 ? 'refuse' : undefined) };
  await expect(runScript(stalls)).rejects.toThrow('a bug');
  expect((await runScript({ ...losesAndDiverges, cluster })).failures).toHaveLength(3);
});

it('a system call that was not simulated is named in the reason of a crash, and of no other failure', async () => {
  const cluster = () => ({ native: () => ({ unsupported: new Set(['io_uring_setup']) }) });
  const { reasons, verdicts } = await runScript({ ...losesAndDiverges, cluster });
  expect(reasons.map((reason) => reason.includes('io_uring_setup'))).toEqual([false, false, false]);
  expect(verdicts['system-calls']?.valid).toBe(true);
  const crashed = await runScript({ events: [{ s: 2, node: 'n1', kind: 'crash', name: 'boom' }], cluster });
  expect(crashed.reasons).toEqual([expect.stringMatching(/boom.*io_uring_setup/)]);
});

it('a fault is checked only if it took effect', async () => {
  expect((await runScript({ faults })).checkNamed('pause')?.status).toBe('passed');
  const cluster: Script['cluster'] = (real) => ({ faults: { ...real.faults, pause: async () => undefined } });
  const ignored = await runScript({ faults, cluster });
  expect(ignored.checkNamed('pause')).toMatchObject({
    status: 'not-checked',
    reason: 'it had no known effect: n2 still answered while paused',
  });
  expect(ignored.verdicts['faults']?.valid).not.toBe(true);
  const late = await runScript({ course: { asked: ['pause'] } });
  expect(late.checkNamed('pause')).toMatchObject({ status: 'not-checked', reason: 'it never began' });
});

it('a crash explains the outage that follows it', async () => {
  const { failures, checkNamed } = await runScript({
    fields: { recoversWithinS: 1 },
    events: [{ s: 2, node: 'n1', kind: 'crash', name: 'boom' }],
    serve: ({ s }) => (s > 2 ? 'refuse' : undefined),
  });
  expect(failures.map(({ check }) => check)).toEqual(['crashes']);
  expect(checkNamed('operations-served')?.status).not.toBe('passed');
});
