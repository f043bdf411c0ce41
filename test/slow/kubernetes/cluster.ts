/**
 * The cluster of these tests. With CLEW_TEST_KUBECONFIG it is that one, where the tests need the rights of an administrator
 * and the image CLEW_TEST_AGENT_IMAGE. Otherwise they start one in isolation, and use it from a network without a route to pods.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, vi } from 'vitest';
import { roleFor } from '../../../src/cluster/kubernetes/rights.ts';
import { attempt } from '../../../src/core/errors.ts';
import { packageRoot } from '../../../src/core/package.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { main } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

export const agentImage = process.env['CLEW_TEST_AGENT_IMAGE'] ?? 'localhost/clew-agent:test';
export const example = (name: string): string => join(packageRoot, 'examples/kubernetes', name);

export function testCluster() {
  const folder = temporaryFolder('kubernetes');
  const given = process.env['CLEW_TEST_KUBECONFIG'];
  const admin = given ?? join(folder, 'admin.kubeconfig');
  let enter: readonly string[] = [];
  let own: (Promise<unknown> & { kill(): unknown }) | undefined;

  function run(kubeconfig: string, command: readonly string[], input = '') {
    const [program = '', ...args] = [...enter, ...command];
    const env = { PATH: process.env['PATH'] ?? '', HOME: folder, NO_COLOR: '1', KUBECONFIG: kubeconfig };
    return execa(program, args, { env, extendEnv: false, input, all: true, reject: false });
  }

  beforeAll(async () => {
    if (given !== undefined) return;
    const scripts = join(import.meta.dirname, 'cluster');
    await execa(join(scripts, 'images.sh'), [join(folder, 'images')]);
    own = execa(join(scripts, 'run.sh'), [folder], { reject: false, stderr: 'inherit' });
    let hasEnded = false;
    void own.then(() => (hasEnded = true));
    await vi.waitUntil(() => hasEnded || existsSync(join(folder, 'ready')), { timeout: 300_000, interval: 500 });
    expect(hasEnded, 'the cluster did not start').toBe(false);
    const { stdout: first } = await execa('pgrep', ['-P', readFileSync(join(folder, 'pid'), 'utf8').trim()]);
    enter = ['nsenter', `--net=/proc/${first}/root/run/netns/outside`];
  }, 600_000);

  afterAll(async () => {
    own?.kill();
    await own;
  }, 120_000);

  /** A namespace for the tests of a `describe`, with a user who has only Clew's Role in it. */
  function namespace(name: string, manifest: () => string, level = 'privileged') {
    const user = join(folder, `${name}.kubeconfig`);
    async function kubectl(args: readonly string[], input?: string): Promise<string> {
      const { stdout, all, exitCode } = await run(admin, ['kubectl', `--namespace=${name}`, ...args], input);
      expect(exitCode, all).toBe(0);
      return stdout;
    }
    async function untilReady(): Promise<void> {
      const workloads = (await kubectl(['get', 'statefulsets,deployments', '-o', 'name'])).match(/.+/g);
      if (workloads === null) await kubectl(['wait', 'pods', '--all', '--for=condition=Ready', '--timeout=5m']);
      for (const workload of workloads ?? []) await kubectl(['rollout', 'status', workload, '--timeout=5m']);
    }
    beforeAll(async () => {
      await kubectl(['create', 'namespace', name]);
      await kubectl(['label', 'namespace', name, `pod-security.kubernetes.io/enforce=${level}`]);
      // A pod without a controller is refused until its namespace has this account.
      await kubectl(['wait', 'serviceaccount/default', '--for=create']);
      await kubectl(['apply', '-f', '-'], `${roleFor(name)}\n---\n${manifest()}`);
      await kubectl(['create', 'serviceaccount', 'clew']);
      await kubectl(['create', 'rolebinding', 'clew', '--role=clew', `--serviceaccount=${name}:clew`]);
      const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '-o', 'json'])) as {
        users: [{ user: object }];
      };
      config.users[0].user = { token: await kubectl(['create', 'token', 'clew', '--duration=2h']) };
      writeFileSync(user, JSON.stringify(config));
      await untilReady();
    }, 600_000);
    afterAll(() => kubectl(['delete', 'namespace', name, '--timeout=3m']), 240_000);

    const store = join(folder, name);
    const read = (file: string): string => readFileSync(join(store, 'latest', file), 'utf8');
    const clew = (command: string, system: string, selector: string, ...more: readonly string[]) =>
      run(user, [
        ...[process.execPath, main, command, system, '--cluster=kubernetes', `--namespace=${name}`],
        ...[`--selector=${selector}`, ...more],
        ...(more.some((option) => option.startsWith('--agent-image')) ? [] : [`--agent-image=${agentImage}`]),
        ...(command === 'test' ? [`--store=${store}`, '--rate=30'] : []),
      ]);
    const history = (): readonly Operation[] =>
      read('history.jsonl')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Operation);
    return {
      kubectl,
      untilReady,
      clew,
      read,
      history,
      /** The evidence of each fault of the latest run. */
      faults: () =>
        history().flatMap(({ f, type, value }) =>
          f.startsWith('stop-') && type === 'info'
            ? { kind: f.slice('stop-'.length), ...(value as { evidence: { effect: string; detail: string } }).evidence }
            : [],
        ),
    };
  }

  /** Writes a module that exports a script with these steps as its fault, and returns its path. */
  function script(name: string, steps: readonly object[]): string {
    const path = join(folder, `${name}.mjs`);
    const call = `faultScript(${JSON.stringify({ name, steps })})`;
    writeFileSync(path, `import { faultScript } from 'clew/fault';\nexport const fault = ${call};\n`);
    return path;
  }

  return { namespace, script };
}

/** Resolves when a command has printed this. */
export function untilPrinted(command: Promise<unknown> & { readonly all: Readable }, pattern: RegExp): Promise<void> {
  return new Promise((resolve, reject) => {
    let printed = '';
    command.all.on('data', (chunk: Buffer) => pattern.test((printed += String(chunk))) && resolve());
    void command.then(() => reject(new Error(`it did not print ${pattern}: ${printed}`)));
  });
}

/** The processes that a command has started, directly or not, and whose command lines have this text. */
export async function descendants(pid: number | undefined, text: string): Promise<readonly number[]> {
  const { stdout } = await execa('ps', ['-e', '-o', 'pid=,ppid=,args=']);
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/));
  const below = (parent: string): string[][] =>
    rows.filter(([, own]) => own === parent).flatMap((row) => [row, ...below(row[0] ?? '')]);
  return below(String(pid))
    .filter(([, , program, ...args]) => program === 'kubectl' && args.join(' ').includes(text))
    .map(([own]) => Number(own));
}

/** A zombie has ended, though the first process of a container may never collect it. */
export const isRunning = (pid: number): boolean =>
  /^State:\s+[^Z\s]/m.test(attempt(() => readFileSync(`/proc/${pid}/status`, 'utf8'), ''));
