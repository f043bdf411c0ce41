/** The single calls that Clew makes before the faults and after them, each list in full. */

import { describe, expect, it } from 'vitest';
import { callAt, type ClientLoad } from '../../../../src/runner/execute/clients/requests.ts';
import { learnWhoServes } from '../../../../src/runner/execute/ending/first-calls.ts';
import { isRecoveryOver, untilDecided } from '../../../../src/runner/execute/ending/recovery.ts';
import { failedKeys, retryKeys, retryUnserved } from '../../../../src/runner/execute/ending/retries.ts';
import { SteadyLoad } from '../../../../src/runner/execute/clients/steady-load.ts';
import type { Run } from '../../../../src/runner/execute/run.ts';
import { loadInRounds } from '../../../../src/runner/execute/trials/load.ts';
import { optionsOf } from '../../../../src/runner/execute/workload-options.ts';
import { lift } from '../../../../src/workloads/generator/index.ts';
import { runScript, type Script } from '../../scripted-cluster.ts';
import { inRun, recordCall, recordFaults } from '../../scripts.ts';
import { callsIn, inTrial } from '../scripted-trial.ts';

/** Writes and reads in turn. */
const generator = () =>
  lift((_, i) => (i % 2 === 0 ? { f: 'write', key: `k${i}`, value: i } : { f: 'read', key: 'k0', value: null }));

/**
 * The calls that `work` asks for: `w1` is a write at n1, and `r2!` a read that has failed at n2. The load makes no calls, and
 * shows as its length in ms.
 */
const requestsOf = (script: Script, work: (run: Run, load: ClientLoad) => Promise<unknown>) =>
  inTrial({ workload: { generator }, ...script }, 0, async (parts) => {
    const { run, clients } = parts;
    const journal: string[] = [];
    const load: ClientLoad = {
      ...loadInRounds(parts),
      update(_, { type, f, node = '' }) {
        if (type !== 'invoke') journal.push(`${f[0]}${node[1]}${type === 'ok' ? '' : '!'}`);
      },
      async until(isOver) {
        const fromMs = run.time.nowMs();
        while (!isOver()) await clients.sleep(50);
        if (run.time.nowMs() - fromMs > 50) journal.push(`${run.time.nowMs() - fromMs}`);
      },
    };
    await work(run, load);
    return journal.join(' ');
  });

describe('before the first fault', () => {
  async function learning(serve: Script['serve'], untilMs = Infinity) {
    let roles: readonly string[] | undefined;
    const requests = await requestsOf({ ...(serve && { serve }) }, async (run, load) => {
      await learnWhoServes(run, load, untilMs);
      roles = run.watchers.service.standbys.rolesWithoutStandbys;
    });
    return [requests, roles];
  }

  it('each node gets three updates, and then each other operation', async () => {
    expect(await learning(undefined)).toEqual(['w1 w2 w3 w1 w2 w3 w1 w2 w3 r1 r2 r3', ['']]);
  });

  it('a node that refuses updates is asked three more times, and is then a standby', async () => {
    const round = 'w1 w2! w3!';
    expect(await learning(({ f, node }) => (f === 'write' && node !== 'n1' ? 'refuse' : undefined))).toEqual([
      `${`${round} 300 `.repeat(4)}${round} r1 r2 r3`,
      [],
    ]);
  });

  it('a node that lets an update time out gets no further one, once another has served', async () => {
    expect(await learning(({ node }) => (node === 'n3' ? 'hang' : undefined))).toEqual([
      'w1 w2 w3! 300 w1 w2 w3! 300 w1 w2 300 w1 w2 300 w1 w2 r1 r2 r3!',
      [''],
    ]);
  });

  it('nothing is concluded if the time is too short', async () => {
    expect(await learning(undefined, 30)).toEqual(['w1 w2', undefined]);
  });
});

/** Each node has served, then a fault has come and gone, and each has served again. */
async function afterFault(run: Run): Promise<void> {
  const serveAll = (): void => {
    for (const node of run.plan.nodes) for (const f of ['write', 'read']) recordCall(run, { f, node, process: 9 });
  };
  run.watchers.service.standbys.learn(run.plan.nodes);
  serveAll();
  await run.cluster.clock.sleep(10);
  recordFaults(run, 'start-pause', 'stop-pause', 'heal');
  await run.cluster.clock.sleep(10);
  serveAll();
}

describe('after the faults', () => {
  const refusingUntil = (untilS: number): Script => ({
    fields: { recoversWithinS: 2 },
    serve: ({ f, node, s }) => (f === 'write' && node === 'n2' && s < untilS ? 'refuse' : undefined),
  });
  const failWrite = (run: Run, key = 'k') => recordCall(run, { type: 'fail', node: 'n2', key, process: 9 });

  it('nothing is retried if everything was served', async () => {
    expect(await requestsOf({}, (run, load) => afterFault(run).then(() => retryUnserved(run, load)))).toBe('');
  });

  it('an operation that has last failed is retried at its node, with pauses that double up to a second', async () => {
    const requests = await requestsOf(refusingUntil(3), async (run, load) => {
      await afterFault(run);
      failWrite(run);
      recordCall(run, { process: 9 });
      await retryUnserved(run, load);
    });
    expect(requests).toBe('w2! 100 w2! 200 w2! 400 w2! 800 w2! 1000 w2! 1000 w2');
  });

  it('the retries of a scenario end at its deadline', async () => {
    const requests = await requestsOf(refusingUntil(3), async (run, load) => {
      await afterFault(run);
      failWrite(run);
      recordCall(run, { process: 9 });
      await retryUnserved(run, load, { isOver: () => run.time.nowMs() > 300 });
    });
    expect(requests).toMatch(/^w2! 100 w2! \d+$/);
  });

  it('a key whose last update has failed is updated again, and between scenarios read first', async () => {
    const retrying = (script: Script, isReadFirst: boolean) =>
      requestsOf(script, async (run, load) => {
        await afterFault(run);
        for (const key of ['a', 'b']) failWrite(run, key);
        expect(failedKeys(run)).toEqual([
          { node: 'n2', key: 'a' },
          { node: 'n2', key: 'b' },
        ]);
        await retryKeys(run, load, failedKeys(run), isReadFirst);
      });
    expect([await retrying({}, false), await retrying({}, true)]).toEqual(['w2 w2', 'r2 w2 r2 w2']);
    expect(await retrying({ serve: ({ f }) => (f === 'read' ? 'refuse' : undefined) }, true)).toBe('r2! r2!');
    // A node that needed more than a second for one key is busy.
    expect(await retrying(refusingUntil(1.2), false)).toEqual('w2! w1 w2! w3 100 w2! 200 w2! 400 w2! 800 w2');
  });

  it('failed final reads are retried until their outage can be judged', () =>
    inRun({ fields: { recoversWithinS: 2 } }, async (run) => {
      await afterFault(run);
      expect(untilDecided(run, optionsOf(run, {})).recoversWithinS).toBe(14);
    }));

  it('the time to recover begins when the last restarted node has started', () =>
    inRun({ fields: { recoversWithinS: 2, startsWithinS: 10 } }, async (run) => {
      await run.cluster.clock.sleep(10);
      await run.cluster.faults.kill('n2');
      await run.cluster.faults.start('n2');
      recordFaults(run, 'start-kill', 'stop-kill', 'heal');
      const seen: boolean[] = [];
      for (const ms of [11_000, 2000]) {
        await run.cluster.clock.sleep(ms);
        failWrite(run);
        seen.push(isRecoveryOver(run));
      }
      expect(seen).toEqual([false, true]);
    }));
});

it('a requested call resolves to nothing once the run is aborted', () =>
  inRun({}, async (run) => {
    const load = new SteadyLoad(run, generator(), 0);
    run.clients.hush();
    const waiting = callAt(run, load, { node: 'n1', call: () => true });
    expect(load.hasEnded()).toBe(false);
    run.abort.request();
    expect([await waiting, load.hasEnded(), callsIn(run)]).toEqual([null, true, []]);
  }));

describe('the end of a test', () => {
  const faults = [{ kind: 'kill', nodes: ['n2'], s: 1, forS: 0.5 }];

  it('keeps its whole time without faults if the healing comes late', async () => {
    const { load, history } = await runScript({
      faults: [{ kind: 'pause', nodes: ['n2'], s: 1, forS: 4 }],
      course: { timeLimitS: 4 },
    });
    const healedMs = (history.findLast(({ f }) => f === 'heal')?.time ?? 0) / 1e6;
    expect(Math.floor((load.endMs - healedMs) / 500)).toBe(2);
  });

  it('restarts nothing if it is interrupted during its final reads', async () => {
    const interrupt = new AbortController();
    const onOperation = ({ time }: { time: number }): void => {
      if (time > 3e9) interrupt.abort();
    };
    const { checkNamed, journal } = await runScript({
      faults,
      course: { timeLimitS: 3 },
      hooks: { signal: interrupt.signal, onOperation },
    });
    expect([checkNamed('final-restart'), journal.includes('kill n1')]).toMatchObject([
      { reason: 'the run ended before it' },
      false,
    ]);
  });

  it('asks a standby for only one final read', async () => {
    const { calls, load } = await runScript({
      faults: [{ kind: 'pause', nodes: ['n2'], s: 1, forS: 0.5 }],
      course: { timeLimitS: 4 },
      serve: ({ node }) => (node === 'n1' ? undefined : 'refuse'),
    });
    const final = calls.filter(({ s }) => 1000 * s >= load.endMs);
    expect([final.length >= 5, final.filter(({ node }) => node !== 'n1').length <= 2]).toEqual([true, true]);
  });
});
