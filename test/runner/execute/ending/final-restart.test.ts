/** The last updates, the final restart and the wait for restarted nodes, on a scripted cluster. */

import { expect, it } from 'vitest';
import { runScript, type Moment, type Script } from '../../scripted-cluster.ts';

const faults = [{ kind: 'kill', nodes: ['n2'], s: 2, forS: 1 }];
/** Only the final restart hits n1. */
const isAfterRestart = ({ node, restarts }: Moment) => node === 'n1' && restarts > 0;

it('the final restart shows data that was only in memory', async () => {
  const serve: Script['serve'] = ({ f, s, upS }) => (f === 'read' && s > 8 && upS < 1 ? { value: null } : undefined);
  const withRestart = await runScript({ faults, serve });
  expect(withRestart.failures.map(({ check }) => check)).toEqual(['linearizable']);
  expect(withRestart.checkNamed('final-restart')?.status).toBe('passed');
  const withPause = await runScript({ faults: [{ kind: 'pause', nodes: ['n2'], s: 2, forS: 1 }], serve });
  expect([withPause.failures, withPause.checkNamed('final-restart')]).toEqual([[], undefined]);
});

it('each key is read again after the final restart', async () => {
  const { history, calls } = await runScript({ faults });
  const restart = history.findLast(({ f }) => f === 'stop-kill');
  expect(restart?.value).toMatchObject({ evidence: { effect: 'observed', detail: 'n1, n2, n3 exited' } });
  const reads = calls.filter(({ index, f }) => index > (restart?.index ?? Infinity) && f === 'read');
  expect(new Set(reads.map(({ key }) => key))).toEqual(new Set(calls.map(({ key }) => key)));
});

it('a single node that reopens read-only is invalid', async () => {
  const { reasons } = await runScript({
    nodes: ['n1'],
    faults: [{ kind: 'kill', nodes: ['n1'], s: 2, forS: 0.5 }],
    fields: { recoversWithinS: 2 },
    serve: ({ f, restarts }) => (f === 'write' && restarts === 2 ? 'refuse' : undefined),
  });
  expect(reasons).toEqual([expect.stringMatching(/^"write" is not served/)]);
});

it.each<[string, Script]>([
  ['the system does not claim to survive a crash', { fields: { survives: ['pause'] } }],
  ['the nodes keep no files', { fields: { budget: { amnesia: () => 1, progress: () => 1 } } }],
  ['an earlier check did not pass', { events: [{ s: 5, node: 'n3', kind: 'crash', name: 'boom' }] }],
  [
    'an earlier check did not pass',
    { digest: ({ node }) => node, fields: { claims: ['replicas-agree'], settlesWithinS: 1 } },
  ],
  [
    'a node is not known to be a member',
    { cluster: (cluster) => ({ faults: { ...cluster.faults, areAllMembers: () => false } }) },
  ],
])('there is no final restart if %s', async (reason, script) => {
  const { checkNamed, journal } = await runScript({ faults, ...script });
  expect(checkNamed('final-restart')).toMatchObject({ status: 'not-checked', reason });
  expect(journal).not.toContain('kill n1');
});

it('a node that is not ready after the final restart counts as crashed, when its time to start is over', async () => {
  const script = (readyS: number): Script => ({
    faults,
    fields: { startsWithinS: 20 },
    isReady: (moment) => !isAfterRestart(moment) || moment.upS > readyS,
    serve: (call) => (isAfterRestart(call) && call.upS <= readyS ? 'refuse' : undefined),
  });
  expect((await runScript(script(19))).reasons).toEqual([]);
  expect((await runScript(script(Infinity))).reasons).toEqual([
    'n1 crashed: it never became ready after a restart: it has printed nothing',
  ]);
});

it('a node need not become ready if the definition allows standbys', async () => {
  const { reasons } = await runScript({
    faults,
    fields: { startsWithinS: 2, everyNodeRecovers: false },
    isReady: (moment) => !isAfterRestart(moment),
    serve: (call) => (isAfterRestart(call) ? 'refuse' : undefined),
  });
  expect(reasons).toEqual([]);
});

it('a key that stays locked at one node is retried there, and is an outage', async () => {
  const { reasons } = await runScript({
    fields: { recoversWithinS: 2 },
    serve: ({ f, key, node, s }) => (f === 'write' && key === 'k1' && node === 'n3' && s > 1 ? 'refuse' : undefined),
    course: { rate: 200, timeLimitS: 3 },
  });
  expect(reasons).toEqual([expect.stringMatching(/^"write" is not served at n3 for the key k1:/)]);
});
