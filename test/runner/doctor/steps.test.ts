/** The steps of `clew doctor`, each on a scripted cluster with one mistake. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { NoAnswer, type Cluster } from '../../../src/cluster/cluster.ts';
import type { Json } from '../../../src/core/json.ts';
import { checkErrors, checkMethods } from '../../../src/runner/doctor/clients.ts';
import { doctorCommandFor } from '../../../src/runner/doctor/command.ts';
import { watchFunctions } from '../../../src/runner/doctor/dead-node.ts';
import { checkDurability } from '../../../src/runner/doctor/durability.ts';
import { checkGroup } from '../../../src/runner/doctor/failovers.ts';
import { checkFullOutage } from '../../../src/runner/doctor/full-outage.ts';
import { locateField } from '../../../src/runner/doctor/locate.ts';
import { runProgram } from '../../../src/runner/doctor/machine.ts';
import { checkAgreement, checkFunctions, checkStatus, watchDigests } from '../../../src/runner/doctor/observers.ts';
import { Session, type MachineGroup } from '../../../src/runner/doctor/session.ts';
import { orderedSteps, selectionOf, type Step } from '../../../src/runner/doctor/steps.ts';
import { checkUpgrade } from '../../../src/runner/doctor/upgrade.ts';
import type { ServerSystem } from '../../../src/definitions/server.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { scriptedSystemUnderTest, type Script } from '../scripted-cluster.ts';
import { inRun, newRun, withFaultControl, withVersions } from '../scripts.ts';

const folder = temporaryFolder('doctor-steps');
type Check = (session: Session, group: MachineGroup) => Promise<Step | readonly Step[] | null>;

/** Such as `passed: n1 leads`, for each step. */
async function stepsOf(check: Check, script: Script = {}): Promise<readonly string[]> {
  const steps = await inRun({ ...script, fields: { recoversWithinS: 1, ...script.fields } }, (run) => {
    const session = new Session(run, run.underTest.system as ServerSystem);
    return check(session, session.groups()[0] as MachineGroup);
  });
  return [steps ?? []].flat().map(({ status, detail }) => `${status}: ${detail}`);
}

/** The definition has this function, which gets the node and whether that runs. */
const withFunction = (field: string, result: (node: string, isUp: boolean) => Json): Script => ({
  fields: { [field]: result },
  cluster: ({ faults }) => {
    const call = async (node: string) => result(node, faults.isUp?.(node) === true);
    return { callDefinition: (_name: string, node: string) => call(node), replicaDigest: call };
  },
});
const throwing = (): never => {
  throw new Error('no route');
};

it.each<[(node: string) => Json, string]>([
  [(node) => ({ role: node === 'n2' ? 'leader' : 'follower' }), 'passed: n2 leads'],
  [() => ({ term: 1 }), 'passed: n1, n2, n3 responded, without a "role"'],
  [(node) => ({ leads: node === 'n3' ? ['a'] : [] }), 'passed: shards are led by n3'],
  [() => ({ leads: [] }), 'failed: no node leads a shard'],
  [() => ({ role: 'leader' }), 'warning: n1, n2, n3 all say that they lead'],
  [() => ({ role: 'peer' }), 'warning: no node reports the role "leader" or "primary", only "peer"'],
  [() => ({ term: '1' }), 'failed: "term" is a string at n1'],
  [throwing, 'failed: "status" throws at n1: no route'],
])('the statuses have to show who leads (%#)', async (status, expected) => {
  expect(await stepsOf(checkStatus, withFunction('status', status))).toEqual([expected]);
});

it.each<[string, Json, string]>([
  ['time', 500, 'passed: "time" works at each node'],
  ['time', -3_600_000, 'failed: at n1, "time" is off by -3600 s'],
  ['time', 'noon', 'failed: at n1, "time" returned no number'],
  ['invariant', null, 'passed: "invariant" works at each node'],
  ['invariant', 'broken', 'failed: at n1, "invariant" returned "broken" without any fault'],
])('"%s" has to work without faults: %j', async (field, value, expected) => {
  expect(
    await stepsOf(
      checkFunctions,
      withFunction(field, () => value),
    ),
  ).toEqual([expected]);
});

describe('the replicas', () => {
  const afterCall =
    (f: string): Check =>
    async (session) => {
      const check = await watchDigests(session);
      await session.call(0, { f, key: 'k', value: f === 'read' ? null : 1 });
      return check();
    };

  it('need a digest that changes with their data', async () => {
    expect(await stepsOf(afterCall('write'), { digest: () => 1 })).toEqual([
      'failed: "replicaDigest" returns the same after updates as before',
    ]);
    expect(await stepsOf(afterCall('write'), { digest: ({ s }) => s > 0.5 })).toEqual([]);
    expect(await stepsOf(afterCall('read'), { digest: () => 1 })).toEqual([]);
    expect(await stepsOf(afterCall('write'), { digest: () => null })).toEqual([]);
  });

  it.each<[Script, string]>([
    [{ digest: () => 1, fields: { claims: ['replicas-agree'] } }, 'passed'],
    [{ digest: ({ node }) => node, fields: { claims: ['replicas-agree'], settlesWithinS: 1 } }, 'failed'],
    [{ digest: ({ node }) => node, fields: { claims: undefined, settlesWithinS: 1 } }, 'failed'],
    [{ digest: () => null, fields: { claims: undefined } }, 'failed'],
    [
      { status: ({ node }) => ({ applied: 1, digest: node }), fields: { claims: undefined, settlesWithinS: 1 } },
      'warning',
    ],
    [{ digest: () => 1 }, 'not-checked'],
  ])('have to agree if that is claimed (%#)', async (script, status) => {
    expect(await stepsOf(checkAgreement, script)).toEqual([expect.stringMatching(`^${status}: `)]);
  });
});

describe('at a killed node', () => {
  const afterKill: Check = async (session, group) => {
    const check = await watchFunctions(session, group, 'n2');
    await session.cluster.faults.kill('n2');
    return check();
  };

  it.each<[string, (node: string, isUp: boolean) => Json, boolean]>([
    ['status', () => ({ role: 'leader' }), true],
    ['status', (_, isUp) => ({ role: isUp ? 'leader' : 'down' }), false],
    ['time', () => 0, true],
    ['time', (_, isUp) => (isUp ? 0 : throwing()), false],
    ['invariant', () => null, true],
    ['replicaDigest', (_, isUp) => (isUp ? 1 : null), false],
  ])('"%s" must not respond as before (%#)', async (field, result, warns) => {
    expect(await stepsOf(afterKill, withFunction(field, result))).toEqual(
      warns ? [`warning: "${field}" still responds for the killed n2`] : [],
    );
  });

  it('the client must not be served by another', async () => {
    const cluster = ({ connect }: Cluster) => ({ connect: () => connect('n1') });
    expect(await stepsOf(afterKill, { cluster })).toEqual([
      expect.stringMatching(/^warning: "\w+" still succeeds for the client of the killed n2$/),
    ]);
  });
});

describe('the methods of the clients', () => {
  /** Calls at these nodes reject, as if the client had thrown. */
  const failingAt = (nodes: string[], method: string | null, isSent: boolean, afterMs = 0): Script => ({
    cluster: ({ connect, clock }) => ({
      connect(node: string) {
        const connection = connect(node);
        const request: typeof connection.request = async (call, ms) => {
          if (!nodes.includes(node) || (method ?? call.f) !== call.f) return connection.request(call, ms);
          await clock.sleep(afterMs);
          throw new NoAnswer('broken', isSent);
        };
        return { ...connection, request };
      },
    }),
  });
  const all = ['n1', 'n2', 'n3'];

  it.each<[Script, string[]]>([
    [{}, ['passed: n1, n2, n3 served read, write']],
    [
      { serve: ({ f, node }) => (f === 'write' && node !== 'n1' ? 'refuse' : undefined) },
      ['passed: n1 served read, write; n2, n3 served read, and refused write'],
    ],
    [failingAt(['n3'], 'write', true), ['failed: "write" always throws at n3: broken']],
    [
      failingAt(['n3'], 'read', true),
      [
        'passed: n1, n2 served read, write; n3 served write, and threw at read',
        'warning: "read" always throws at n3: broken',
      ],
    ],
    [
      failingAt(['n3'], null, false),
      [
        'passed: n1, n2 served read, write; n3 had no client for read, write',
        'warning: no client connects to n3: broken',
      ],
    ],
    [failingAt(all, 'write', true), ['failed: "write" succeeded at no node: broken']],
  ])('are tried at each node (%#)', async (script, expected) => {
    expect(await stepsOf(checkMethods, script)).toEqual(expected);
  });

  it('get advice on their time limit only if each call has reached it', async () => {
    const adviceAfter = (ms: number) =>
      inRun(
        failingAt(all, 'write', true, ms),
        async (run) => (await checkMethods(new Session(run, run.underTest.system as ServerSystem)))[0]?.fix?.advice,
      );
    expect(await adviceAfter(1000)).toContain('answersWithinS');
    expect(await adviceAfter(10)).toContain('write(key, value) resolves');
  });

  it('have to leave the outcome of an update open if its server dies', async () => {
    expect(await stepsOf(checkErrors)).toEqual([
      'passed: "write" has an unknown outcome when its server dies during the call',
    ]);
    expect(await stepsOf(checkErrors, failingAt(all, null, false))).toEqual([
      'not-checked: the client had no connection to break: broken',
    ]);
  });
});

describe('an upgrade', () => {
  const upgradeSteps: Check = async (session) => {
    const steps: Step[] = [];
    for await (const step of checkUpgrade(session)) steps.push(step);
    return steps;
  };
  const upgrading = (upgrade: object, script: Script = {}): Script => ({
    cluster: withVersions,
    fields: { upgrade },
    ...script,
  });

  it('restarts each node with the new version, and rolls back if the definition allows that', async () => {
    const checked = (version: string) =>
      `restarted with the ${version} version (${version}), and the checkers found no violation`;
    expect(await stepsOf(upgradeSteps, upgrading({ canRollBack: true }))).toEqual([
      `passed: n1, n2, n3 ${checked('new')}`,
      `passed: n3, n2, n1 ${checked('old')}`,
    ]);
    expect((await stepsOf(upgradeSteps, upgrading({}))).at(-1)).toBe('not-checked: "upgrade" has no "canRollBack"');
  });

  it('fails if the new version has lost the data', async () => {
    const serve: Script['serve'] = ({ f, restarts }) => (f === 'read' && restarts > 0 ? { value: null } : undefined);
    expect(await stepsOf(upgradeSteps, upgrading({ canRollBack: true }, { serve }))).toEqual([
      expect.stringMatching(/^failed: the history is invalid after the upgrade/),
    ]);
  });
});

it.each<[Script, RegExp | null]>([
  [
    {},
    /^passed: clients were served again within 0(\.\d)? s after n1, n2, n3 were killed at once, and after they were shut down/,
  ],
  [
    { serve: ({ restarts, upS }) => (restarts === 1 && upS < 1.5 ? 'refuse' : undefined) },
    /^warning: clients were served again within 1\.\d s/,
  ],
  [
    { serve: ({ restarts }) => (restarts === 2 ? 'refuse' : undefined) },
    /^failed: no update succeeded .* were shut down one after the other/,
  ],
  [{ fields: { crashesAtOnce: 1 } }, /^not-checked: "crashesAtOnce" lets only one/],
  [{ fields: { survives: ['pause'] } }, /^not-checked: the definition does not claim to survive a crash of all nodes/],
  [{ nodes: ['n1'] }, null],
])('a cluster has to serve again after all its nodes were down (%#)', async (script, expected) => {
  expect(await stepsOf(checkFullOutage, script)).toEqual(expected === null ? [] : [expect.stringMatching(expected)]);
});

describe('the data is read back', () => {
  const cluster = withFaultControl({ losePower: async () => true }, { power: true });
  const forgets: Script['serve'] = ({ f, restarts }) => (f === 'read' && restarts > 0 ? { value: null } : undefined);
  const staysDown: Script['serve'] = ({ restarts }) => (restarts > 0 ? 'refuse' : undefined);

  it.each<['kill' | 'power', Script, RegExp]>([
    ['kill', {}, /^passed: .* after a kill of n1, n2, n3$/],
    ['power', { fields: { crashesAtOnce: 1 } }, /^passed: .* after a power cut of n1$/],
    ['kill', { serve: forgets }, /^warning: a test is invalid after a kill .*\['kill', 'power'\].*crashesAtOnce.*bug/],
    ['power', { serve: forgets }, /^warning: a test is invalid after a power cut .*\['power'\].*bug/],
    ['kill', { serve: staysDown }, /^not-checked: the cluster did not come back/],
    ['power', { serve: staysDown }, /^warning: the cluster did not come back after a power cut/],
  ])('after the fault %s (%#)', async (kind, script, expected) => {
    const check: Check = async (session) => {
      const step = await checkDurability(session, kind);
      return { ...step, detail: `${step.detail}${step.fix?.advice ?? ''}` };
    };
    expect(await stepsOf(check, { cluster, ...script })).toEqual([expect.stringMatching(expected)]);
  });
});

describe('a group whose node is killed', () => {
  const outcomeOf = (script: Script) =>
    inRun(script, async (run) => {
      const session = new Session(run, run.underTest.system as ServerSystem);
      const steps = await Array.fromAsync(checkGroup(session, session.groups()[0] as MachineGroup, selectionOf()));
      return { failover: steps.find(({ name }) => name === 'failover')?.status, tookMs: run.time.nowMs() };
    });
  const serve: Script['serve'] = ({ node }) => (node === 'n1' ? undefined : 'refuse');

  it('is waited for only if the definition claims a failover', async () => {
    const unclaimed = await outcomeOf({ serve });
    expect(unclaimed.failover).toBe('not-checked');
    expect(unclaimed.tookMs).toBeLessThan(10_000);
    expect((await outcomeOf({ serve, fields: { claims: ['majority-progress'] } })).failover).toBe('failed');
  });

  it('shows the last log line of a node that is not ready', async () => {
    const said: string[] = [];
    await outcomeOf({
      isReady: ({ restarts, upS }) => restarts === 0 || upS > 11,
      events: [{ s: 5, node: 'n1', kind: 'log', name: 'replaying the log' }],
      serve,
      hooks: { observer: { onEvent: (event) => void said.push(event.kind === 'message' ? event.text : '') } },
    });
    expect(said).toContainEqual(expect.stringMatching(/^n1 is not ready yet.*its last log line: replaying the log$/));
  });
});

it('a selection has one step, or all from one on', () => {
  const selected = (...range: Parameters<typeof selectionOf>) =>
    orderedSteps.filter((one) => selectionOf(...range)(one));
  expect(selected()).toEqual(orderedSteps);
  expect(selected('kill', 'kill')).toEqual(['kill']);
  expect(selected('start-order')).toEqual(['start-order', 'upgrade', 'rollback']);
  expect(selectionOf('failover', 'failover')('kill', 'restart')).toBe(true);
});

it("a run points to doctor only for a user's own servers on this machine, with its options", () => {
  const { system } = scriptedSystemUnderTest();
  const commandFor = (target: object, fields = {}) =>
    doctorCommandFor({ system: './a.ts', settings: {}, workload: null, ...target }, { ...system, ...fields })?.replace(
      /.* doctor /,
      '',
    );
  expect(commandFor({})).toBe('./a.ts --cluster sim');
  expect(commandFor({ workload: 'set', settings: { a: 1 } })).toBe('./a.ts --cluster sim --workload set --set a=1');
  const others = [
    commandFor({ system: 'etcd' }),
    commandFor({ cluster: 'ssh' }),
    commandFor({ workload: 'test-commands' }),
    commandFor({}, { promises: {} }),
  ];
  expect(others).toEqual([undefined, undefined, undefined, undefined]);
});

it('a fix names the line of its field in the definition, or of the object that lacks it', () => {
  const file = join(folder, 'definition.mjs');
  const lines = [
    'const other = make({ ready: 1 });',
    'class Client { read() {} }',
    'export const a = defineSystem({',
    "  'name': 'a',",
    '  compose: {},',
    '  roles: { store: { port: 1 } },',
    '});',
  ];
  writeFileSync(file, lines.join('\n'));
  const locate = (field: string, group?: string) =>
    Object.values(locateField(file, { field, group, advice: '' }) ?? {}).join(' ');
  expect([
    locate('client.read'),
    locate('run'),
    locate('port', 'store'),
    locate('ready', 'store'),
    locate('ready'),
  ]).toEqual(['2 change', '5 change', '6 change', '6 add', '4 add']);
});

it('a field that a spread may bring is not called missing', () => {
  const file = join(folder, 'spread.ts');
  const actionWith = (fields: string, group?: string) => {
    writeFileSync(file, `export const system = { name: 'a', ${fields} };`);
    return locateField(file, { field: 'ready', group, advice: '' })?.action;
  };
  expect([
    actionWith('...base'),
    actionWith('roles: { store: { ...base } }', 'store'),
    actionWith('...base, ready() {}'),
    actionWith('sizes: [...sizes], settings: { ...settings }'),
  ]).toEqual(['set', 'set', 'change', 'add']);
});

it(
  'a probe of the machine reports the output of a program, its errors, or that it is missing',
  { tags: ['posix'] },
  async () => {
    expect(await runProgram('sh', '-c', 'echo one; echo two; echo warning >&2')).toEqual({
      ok: true,
      text: 'one; two',
    });
    expect(await runProgram('sh', '-c', 'echo usage; exit 1')).toEqual({ ok: false, text: 'usage' });
    expect(await runProgram('sh', '-c', 'exit 0')).toEqual({ ok: true, text: '' });
    expect(await runProgram(join(folder, 'missing'))).toEqual({ ok: false, text: 'not installed, or not in PATH' });
  },
);

it('doctor knows which calls are updates, also of a workload that does not list them', () => {
  const kindsOf = (workload: object) => {
    const run = newRun({ workload });
    const session = new Session(run, run.underTest.system as ServerSystem);
    const calls = ['read', 'write', 'ping'].map((f) => ({ f, key: 'k', value: 1 }));
    return [calls.filter((call) => session.isUpdate(call)), calls.filter((call) => session.changesData(call))].map(
      (some) => some.map(({ f }) => f).join(),
    );
  };
  expect([kindsOf({}), kindsOf({ contention: undefined })]).toEqual([
    ['write', 'write'],
    ['write', 'write'],
  ]);
  expect(kindsOf({ updates: undefined, background: ['ping'] })).toEqual(['write', 'write']);
  expect(kindsOf({ updates: undefined, contention: undefined })).toEqual(['write,ping', '']);
});

it('doctor stops calling as soon as it knows what each node serves', () =>
  inRun({}, async (run) => {
    await checkMethods(new Session(run, run.underTest.system as ServerSystem));
    expect(run.time.nowMs()).toBeLessThan(5000);
  }));
