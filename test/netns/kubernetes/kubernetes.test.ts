/** `--cluster kubernetes` on the stand-in of cluster.ts. test/slow/kubernetes has the tests on a real cluster. */

import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { blockScript, leaseScript, podTable } from '../../../src/cluster/kubernetes/firewall.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { main } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { addressOf, machine, otherApiServer, proxyPort, type Outcome, type Setup } from './setup.ts';

const parent = temporaryFolder('pods');
const PATH = `${process.env['PATH']}:/usr/sbin:/sbin`;
const exhaustive = { tags: ['exhaustive'] };

/** Runs one round of a script, or with no steps the faults that `more` names. */
async function test(setup: Setup, steps: readonly object[], ...more: readonly string[]) {
  const folder = mkdtempSync(join(parent, 'run-'));
  const script = join(folder, 'script.mjs');
  writeFileSync(
    script,
    `import { faultScript } from 'clew/fault';\nexport const fault = faultScript(${JSON.stringify({ name: 'steps', steps })});\n`,
  );
  const command = [
    ...[
      process.execPath,
      main,
      'test',
      join(import.meta.dirname, 'definition.ts'),
      '--cluster=kubernetes',
      '--namespace=test',
    ],
    ...['--selector=app=db', '--agent-image=agent', '--seed=1', '--rate=40', `--store=${folder}/store`],
    ...(steps.length > 0 ? [`--faults=${script}`] : []),
    ...(more.some((option) => option.startsWith('--time-limit')) ? more : ['--time-limit=5', ...more]),
  ];
  const isolated = [
    '--map-root-user',
    '--net',
    '--mount-proc',
    '--pid',
    '--fork',
    '--kill-child',
    'sh',
    '-c',
    '"$@"; exit $?',
    'sh',
  ];
  const standIn = [process.execPath, join(import.meta.dirname, 'cluster.ts'), JSON.stringify(setup)];
  const { stdout } = await execa('unshare', [...isolated, ...standIn, ...command], {
    env: { PATH, TMPDIR: folder },
    timeout: 240_000,
    killSignal: 'SIGKILL',
  });
  const history = (): readonly Operation[] =>
    readFileSync(join(folder, 'store/latest/history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Operation);
  const evidence = () =>
    history().flatMap(({ f, type, value }) =>
      f.startsWith('stop-') && type === 'info'
        ? (value as { evidence: { effect: string; detail: string } }).evidence
        : [],
    );
  const outcome = JSON.parse(stdout) as Outcome;
  expect(outcome.leftovers, outcome.output).toEqual([]);
  return { ...outcome, history, evidence, effects: () => new Set(evidence().map(({ effect }) => effect)) };
}

const cut = { start: 'partition:one', forS: 2 };
const throughService = '--set=via=db.test.svc';
const observed = new Set(['observed']);

describe.concurrent('on pods', () => {
  it('new agents heal a cut and a pause after the old ones have died with their guards', exhaustive, async () => {
    const steps = [{ start: 'partition:one' }, { start: 'pause', at: 'others' }, { waitS: 30 }];
    const { exitCode, output, events } = await test({ killsAgents: true }, steps, '--time-limit=45');
    expect(events, output).toContain('killed the agents');
    expect(exitCode, output).toBeGreaterThan(1);
    expect(output).toContain('lost the connection to the pod db-');
  });

  it('a test whose login expires has no verdict', async () => {
    const { exitCode, output } = await test({ expiresLogin: true }, [cut], throughService, '--time-limit=6');
    expect(exitCode, output).toBe(2);
    expect(output).toMatch(/login of kubectl stopped working.*Unauthorized/s);
  });

  it('a partition cuts the ports from 61000 on, at either end', async () => {
    const setup = { env: { PEER_PORT: '61616', PRIMARY: `${addressOf(0)}:61616` }, localPorts: '61000 64999' };
    const { exitCode, output, effects } = await test(setup, [cut]);
    expect(exitCode, output).toBe(1);
    expect(effects()).toEqual(observed);
  });

  it('faults of the network have no known effect on servers that talk through a proxy', async () => {
    const steps = [cut, { start: 'packet:loss-all', forS: 2 }];
    const { exitCode, output, evidence } = await test(
      { env: { PRIMARY: `${machine}:${proxyPort}` } },
      steps,
      '--time-limit=8',
    );
    expect(exitCode, output).toBe(2);
    const unknown = {
      effect: 'unknown',
      detail: expect.stringContaining(`talked to ${machine}:${proxyPort}`) as string,
    };
    expect(evidence().slice(0, 2)).toEqual([unknown, unknown]);
  });

  it("on arm64, silent servers count as cut, and api-server cuts the server's own address", async () => {
    const setup = { architecture: 'arm64', env: { KUBERNETES_SERVICE_HOST: 'api.test', LEASE: 'default' } };
    const steps = [cut, { start: 'api-server:one', forS: 1 }];
    const { exitCode, output, events, effects } = await test(setup, steps, throughService, '--time-limit=6');
    expect(exitCode, output).toBe(0);
    expect(effects()).toEqual(observed);
    expect(events).toContain('lost the lease');
  });

  it('no call through a Service waits for the end of a cut', exhaustive, async () => {
    const { exitCode, output, history } = await test({}, [{ ...cut, forS: 8 }], throughService, '--time-limit=16');
    expect(exitCode, output).toBe(0);
    const all = history();
    const [start, stop] = ['start', 'stop'].map((verb) => all.findIndex(({ f }) => f === `${verb}-${cut.start}`));
    const calls = all.slice(start, stop).filter(({ f }) => ['read', 'write'].includes(f));
    const count = (wanted: string): number => calls.filter(({ type }) => type === wanted).length;
    expect(count('ok')).toBeGreaterThan(100);
    expect(count('invoke') - count('ok')).toBeLessThan(3);
  });

  it('an agent finds the processor for a user who may not read the machines', exhaustive, async () => {
    const { output } = await test({ architecture: 'arm64' }, [], '--faults=clock');
    expect(output).toContain('x86-64 only, and the pod db-0 runs on arm64');
  });

  it('api-server has no known effect on a server that has another address for it', exhaustive, async () => {
    const { evidence } = await test({ env: { LEASE: otherApiServer } }, [{ start: 'api-server:one', forS: 2 }]);
    expect(evidence()[0]).toMatchObject({
      effect: 'unknown',
      detail: expect.stringContaining(`${otherApiServer}:443`) as string,
    });
  });

  it('a pause stops the server behind a sidecar that comes first', exhaustive, async () => {
    const { output, history } = await test({ sidecar: 'proxy' }, [{ start: 'pause:one', forS: 2 }], '--container=db');
    expect(output).toContain('n2 is db in db-1');
    const all = history();
    const [start, stop] = [
      all.findIndex(({ f, type }) => f === 'start-pause:one' && type === 'info'),
      all.findIndex(({ f }) => f === 'stop-pause:one'),
    ];
    const during = all.slice(start + 1, stop);
    const [paused] = (all[start]?.value as { done: { nodes: string[] } }).done.nodes;
    // The responses of its two clients may have been under way.
    expect(during.filter(({ type, node }) => type === 'ok' && node === paused).length).toBeLessThanOrEqual(2);
  });

  it("a Job's pod takes no server's place", exhaustive, async () => {
    const { events, evidence } = await test({ hasBackup: true }, [{ start: 'delete-pod:one', forS: 1 }]);
    expect(evidence()[0]?.detail).toMatch(/came back in the new pod db-\d$/);
    expect(events.filter((event) => event.includes('backup'))).toEqual([]);
  });

  it('kills delete no pod if the definition excludes that', exhaustive, async () => {
    const kills = [
      { start: 'kill:one', forS: 0.5 },
      ...Array.from({ length: 3 }, () => ({ start: 'kill', at: 'same', forS: 0.5 })),
    ];
    const { exitCode, output, events } = await test({ restarts: 3 }, kills, '--time-limit=30');
    expect(exitCode, output).toBe(0);
    expect(events.filter((event) => event === 'listening').length).toBeGreaterThanOrEqual(kills.length);
    expect(events.filter((event) => event.startsWith('deleted'))).toEqual([]);
  });

  it('a new pod with hostNetwork ends the test, and gets no agent', exhaustive, async () => {
    const { output, events } = await test({ laterSpec: { hostNetwork: true } }, [{ start: 'delete-pod:one', forS: 1 }]);
    expect(output).toMatch(/the pod db-\d can't be tested: it has "hostNetwork"/);
    expect(events.findLast((event) => /^(deleted|agent)/.test(event))).toMatch(/^deleted/);
  });

  it.each(['also', 'only'] as const)('kills and pauses work with IPv6 (%s)', exhaustive, async (ipv6) => {
    const steps = ['kill', 'pause'].map((start) => ({ start: `${start}:one`, forS: 1 }));
    const { exitCode, output, effects } = await test(
      { ipv6, env: { PRIMARY: '[fd88::10]:7000' } },
      steps,
      '--time-limit=12',
    );
    expect(exitCode, output).toBe(0);
    expect(effects()).toEqual(observed);
  });

  it('the rules stop dropping when nobody renews them', async () => {
    const rules = `${podTable}${blockScript({ all: 'drop', apiServer: [] })}`;
    const send = `const socket = require('dgram').createSocket('udp4');
      socket.send('', 9, '${machine}', (error) => (console.log(error?.code ?? 'sent'), socket.close()))`;
    const script = `ip link add one type veth peer name two; ip addr add ${addressOf(0)}/24 dev one; ip link set one up; ip link set two up
      echo "$1$2" | nft -f -; node -e "$4"; echo "$3" | nft -f -; sleep 0.3; node -e "$4"`;
    const words = [rules, leaseScript(), leaseScript(100), send];
    const { stdout } = await execa('unshare', ['--map-root-user', '--net', 'sh', '-ec', script, 'sh', ...words], {
      env: { PATH },
    });
    expect(stdout).toBe('EPERM\nsent');
  });
});
