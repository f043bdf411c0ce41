/** What needs no SSH server. test/slow/ssh has whole runs. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { faultKinds } from '../../nemesis/index.ts';
import { whyImpossible } from '../../nemesis/schedule.ts';
import type { ServerOptions } from '../../src/cluster/cluster.ts';
import { statOf } from '../../src/cluster/process-tree.ts';
import { executeOn, spawnOn } from '../../src/cluster/ssh/commands.ts';
import { existingPlatform } from '../../src/cluster/ssh/existing.ts';
import { sshHosts } from '../../src/cluster/ssh/hosts.ts';
import { onOwnClock } from '../../src/cluster/ssh/machine.ts';
import { startSession } from '../../src/cluster/ssh/session.ts';
import { checkDefinition } from '../../src/runner/resolve/definition.ts';
import { replayPlan } from '../../src/runner/replay/replay.ts';
import { resolveOptions } from '../../src/runner/resolve/resolve-test.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { formatPlan } from '../../src/store/plan.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { testRules } from '../../src/runner/plan/rules.ts';

const folder = temporaryFolder('other-machines');
const overSsh = { system: 'raft', cluster: 'ssh', hosts: ['a.invalid', 'b.invalid', 'c.invalid'] } as const;

describe('hosts', () => {
  it.each(['-oProxyCommand=x', 'a;b', '$(x)', 'a b', ''])('can not be named %j', (host) => {
    expect(() => sshHosts({ hosts: [host] }, ['n1'])).toThrow('is not the name or address of a host');
  });

  it('are one for each node, and no others', () => {
    const hosts = sshHosts({ hosts: ['me@a=10.0.0.1', 'b', 'c'] }, ['n1', 'n2']);
    expect(hosts.map(({ ssh, address }) => [...ssh.slice(-2), address])).toEqual([
      ['--', 'me@a', '10.0.0.1'],
      ['--', 'b', null],
    ]);
    expect(() => sshHosts({ hosts: ['a'] }, ['n1', 'n2'])).toThrow('needs one for each of n1, n2');
    expect(() => sshHosts({ hosts: ['a', 'a'] }, ['n1', 'n2'])).toThrow('names a twice');
  });

  it.each<readonly [object, string]>([
    [{ hosts: [] }, 'the cluster ssh needs --hosts'],
    [{ cluster: 'auto' }, '--hosts goes with --cluster ssh'],
    [{ cluster: 'existing' }, 'it is a protocol'],
    [{ cluster: 'existing', system: 'etcd' }, 'it needs "reset"'],
  ] as const)('are refused with %j', async (options, message) => {
    await expect(resolveOptions({ ...overSsh, ...options })).rejects.toThrow(message);
  });

  it('are not in a plan, and a stored run does not connect to any', async () => {
    const plan = { ...(await resolveOptions(overSsh)).plan, rules: testRules({}) };
    expect(plan.nodes).toEqual(['n1', 'n2', 'n3']);
    expect(formatPlan(plan)).not.toContain('invalid');
    const run = join(folder, 'sent.json');
    writeFileSync(run, formatPlan({ ...plan, cluster: 'ssh' }));
    await expect(replayPlan({ run }, silentObserver, new AbortController().signal)).rejects.toThrow('needs --hosts');
  });

  it('report the times of their events on the clock of the control node', () => {
    expect(onOwnClock('{"at":5000.5,"kind":"log","name":"x"}', 2000)).toBe('{"at":3000.5,"kind":"log","name":"x"}');
  });
});

it.each<readonly [object, string]>([
  [{ kill: { start: () => ['true'] } }, 'has the name of a bundled fault'],
  [{ drain: { start: ['true'] } }, '"faultCommands.drain.start" is ["true"], and has to be a function'],
  [{ drain: { start: () => ['true'], shapes: ['some'] } }, 'shapes[0]" is "some", and has to be one of'],
])('a mistake in "faultCommands" is named: %j', (faultCommands, message) => {
  const definition = { name: 'db', workloads: ['register'], client: () => ({}), faultCommands };
  expect(() => checkDefinition('db.ts', { description: 'a store', survives: [], ...definition })).toThrow(message);
});

it('an existing cluster gives one reason for all the faults that it lacks', () => {
  const options = { nodes: ['n1'], deployment: { module: 'db.ts' } } as unknown as ServerOptions;
  const { capabilities } = existingPlatform(options, { hosts: ['a.invalid'] });
  const faults = faultKinds.filter(({ name }) => ['kill', 'packet', 'pause', 'clock'].includes(name));
  expect([...new Set(faults.map((fault) => whyImpossible(fault, options.nodes, capabilities)))]).toEqual([
    'Clew does not control servers that it has not started, except by the "faultCommands" of the definition',
  ]);
});

it(
  'a host whose agent is killed ends its programs, undoes its faults and removes its directory',
  { tags: ['posix'] },
  async () => {
    const lost = Promise.withResolvers<Error>();
    const session = await startSession({ name: 'here', shell: ['sh'], node: process.execPath, onLost: lost.resolve });
    const shell = (script: string) => ({ command: ['sh', '-c', script], cwd: folder, env: {} });
    try {
      const started = Promise.withResolvers<string>();
      await spawnOn(session, 'node', shell('sleep 600 & echo $!; wait'), {
        line: started.resolve,
        exit: started.reject,
      });
      const pid = Number(await started.promise);
      const note = (text: string) => session.atEnd(['sh', '-c', 'echo "$0" >> undone', text], folder);
      await note("it's first");
      await (
        await note('withdrawn')
      )();
      await note('last');
      await executeOn(session, shell('kill -9 $PPID'), () => undefined).catch(() => undefined);
      expect((await lost.promise).message).toMatch(/^lost the connection to here/);
      expect(readFileSync(join(folder, 'undone'), 'utf8')).toBe("last\nit's first\n");
      expect(existsSync(session.directory)).toBe(false);
      await expect.poll(() => statOf(pid)).toBeNull();
    } finally {
      await session.end();
    }
  },
);
