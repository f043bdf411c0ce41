/** The fault `connection`: what a client sees of each trouble, and how campaigns on services use it. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { ConnectionFault } from '../../../src/cluster/faults.ts';
import type { ServerMachine } from '../../../src/cluster/machines/platform.ts';
import { chooseFaults, loadSimulated, systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { planOfSeed } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { servicePlatform } from '../../../src/sim/programs/platform.ts';
import type { DrawnSchedule, ListedSchedule } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { defineSystem } from '../../../src/definitions/define.ts';

const pathOf = (name: string): string => resolve(import.meta.dirname, name);
const whole = '0123456789';
const once = { share: 1, times: 1 } as const;

/** What the client prints while the troubles last, and after their end. Its connection is past the handshake. */
async function seenWith(env: Readonly<Record<string, string>>, faults: readonly ConnectionFault[]) {
  const system = defineSystem({ name: 'pair', workloads: [], client: () => ({}) });
  const deployment = { system, module: pathOf('../nodejs/nothing.clew.ts'), mutant: null, settings: {} };
  const platform = servicePlatform({ deployment, runId: 'test', nodes: ['n1', 'n2'], seed: 1, directory: null });
  const lines: string[] = [];
  const under = async (all: readonly ConnectionFault[], ms: number): Promise<readonly string[]> => {
    lines.length = 0;
    await platform.faults?.breakConnections?.('n1', all);
    await platform.clock.sleep(ms);
    return [...lines];
  };
  return platform.drive(async () => {
    const machines = await platform.open({ line: (_machine, text) => void lines.push(text), exit: () => undefined });
    try {
      const [server, client] = machines.all as [ServerMachine, ServerMachine];
      const command = ['node', pathOf('tcp/redial.mjs')];
      for (const machine of machines.all) await machine.write({});
      await server.run([{ command, env }]);
      await client.run([{ command, env: { ...env, HOST: server.host } }]);
      await under([], 1000);
      return { during: await under(faults, 500), after: await under([], 300) };
    } finally {
      await machines.stop();
    }
  });
}

const seen = (...faults: readonly ConnectionFault[]) => seenWith({}, faults);

it('a fault in the handshake spares an old connection, and hits the one that replaces it', async () => {
  const handshake = { hits: 'handshake', how: 'reset', share: 1, times: 2 } as const;
  expect(new Set((await seen(handshake)).during)).toEqual(new Set([whole]));
  const { during } = await seen(handshake, { hits: 'open', how: 'close', ...once });
  expect(during.slice(0, 4)).toEqual(['end', 'ECONNRESET', 'ECONNRESET', whole]);
});

it('a connection ends after the first bytes of a response', async () => {
  const open = { hits: 'open', how: 'reset', ...once } as const;
  const { during } = await seen({ hits: 'handshake', how: 'close', at: 'inside', ...once }, open);
  expect(during.slice(0, 4)).toEqual(['ECONNRESET', expect.stringMatching(/^0\d{0,8}$/), 'end', whole]);
});

it('the rest of a late response arrives when the fault ends', async () => {
  const open = { hits: 'open', how: 'close', ...once } as const;
  const { during, after } = await seen({ hits: 'handshake', how: 'late', at: 'inside', ...once }, open);
  expect(during).toEqual(['end', expect.stringMatching(/^0\d{0,8}$/)]);
  expect([`${during[1] ?? ''}${after[0] ?? ''}`, after[1]]).toEqual([whole, whole]);
});

it('a fault in a message also hits an old connection, and its requests', async () => {
  const { during } = await seen({ hits: 'message', how: 'reset', ...once });
  expect(during.slice(0, 2)).toEqual(['ECONNRESET', whole]);
});

it('a client learns of a dropped connection only if it sends something', async () => {
  const open = { hits: 'open', how: 'reset', isSilent: true, ...once } as const;
  expect((await seen(open)).during.slice(0, 2)).toEqual(['ECONNRESET', whole]);
  expect(await seen({ hits: 'handshake', how: 'reset', isSilent: true, ...once }, open)).toEqual({
    during: ['ECONNRESET'],
    after: [],
  });
});

it.each(['open', 'message'] as const)(
  'a blackhole that hits %s is silent, and TCP retransmits after it',
  async (hits) => {
    const { during, after } = await seen({ hits, how: 'late', losesPackets: true, ...once });
    expect([during, new Set(after)]).toEqual([[], new Set([whole])]);
  },
);

it('a blackhole also drops a reset', async () => {
  const open = { hits: 'open', ...once } as const;
  const { during, after } = await seen({ ...open, how: 'late', losesPackets: true }, { ...open, how: 'reset' });
  expect([during, after[0]]).toEqual([[], 'ECONNRESET']);
});

it('a new connection works during a blackhole, and the old one delivers its request afterwards', async () => {
  const { during, after } = await seenWith({ TIMEOUT_MS: '200' }, [
    { hits: 'open', how: 'late', losesPackets: true, ...once },
  ]);
  expect(during.slice(0, 2)).toEqual(['timeout', whole]);
  expect([during, after].map((lines) => lines.includes('request on an old connection'))).toEqual([false, true]);
});

it('a fault on the connections from one machine spares the others', async () => {
  const open = { hits: 'open', how: 'reset', ...once } as const;
  expect((await seen({ ...open, from: 'n2' })).during).toContain('ECONNRESET');
  expect((await seen({ ...open, from: 'n3' })).during).not.toContain('ECONNRESET');
});

const careless = pathOf('../servers/careless.clew.ts');

it('broken connections are recorded, and replay with the same history', async () => {
  const { system } = await loadSimulated(careless);
  const faults = await chooseFaults(['connection'], system);
  const drawn = planOfSeed(
    { systemArgument: careless, system, mutant: null, faults, nodes: 1, concurrency: 2, trials: 'none' },
    1,
  );
  const fault = { id: 0, kind: 'connection', plan: { shape: 'handshake', nodes: ['redis'], seed: 1 } };
  const course = { ...(drawn.course as DrawnSchedule), rate: 20, schedule: [{ ...fault, atMs: 0, forMs: 6000 }] };
  // After each round the nemesis counts its hits, which the replay does not.
  const plan = { ...drawn, progress: null, course };
  const underTest = await systemUnderTestOf(plan);
  const first = await simulate(plan, underTest);
  const listed = planFrom(JSON.parse(JSON.stringify(first.listed())), 'the plan');
  expect((listed.course as ListedSchedule).faults).toContainEqual(expect.objectContaining({ hits: 'handshake' }));
  const responses = ({ history }: typeof first) =>
    history.filter(({ process }) => process !== 'nemesis').map(({ type, value, time }) => [type, value, time]);
  expect(responses(await simulate(listed, underTest))).toEqual(responses(first));
});

it('a short campaign on a service has many clients, broken connections, a downtime and a full store', async () => {
  const loaded = await loadSimulated(careless);
  const system = { ...loaded.system, workloads: ['counter'], sizes: [3, 1] };
  const options = { systemArgument: careless, system, mutant: null, trials: 'none' } as const;
  const plans = Array.from({ length: 24 }, (_, i) => planOfSeed(options, i + 1));
  const courses = plans.map(({ course, nodes }) => ({ ...(course as DrawnSchedule), nodes }));
  const having = (name: string) => courses.filter(({ schedule }) => schedule.some(({ kind }) => kind === name));
  expect(Math.max(...plans.map(({ concurrency }) => concurrency))).toBe(16);
  expect(having('connection').length).toBeGreaterThan(2);
  expect(having('downtime')[0]?.nodes).toHaveLength(1);
  for (const { schedule } of having('downtime')) {
    expect(schedule).toHaveLength(1);
    expect(schedule[0]?.plan['downMs']).toSatisfy((ms: number) => ms >= 5000 && ms <= 20_000);
  }
  const full = courses.filter(({ mix }) => (mix.activeKeys ?? 0) >= 20);
  expect(new Set(full.map(({ schedule }) => schedule[0]?.plan.shape))).toEqual(new Set(['bounce']));
  expect(planOfSeed({ ...options, nodes: 3, concurrency: '2n' }, 1).concurrency).toBe(6);
});
