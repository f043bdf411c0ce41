import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { formatOwner, thisMachine } from '../../src/cluster/owner.ts';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { describeFindings } from '../../src/cli/doctor.ts';
import { printError } from '../../src/cli/error-line.ts';
import { interruptible } from '../../src/cli/interrupt.ts';
import { inspect, runProgram, type RunProgram } from '../../src/runner/doctor/machine.ts';
import { describeSeries } from '../../src/cli/run-output.ts';
import { coloursOf } from '../../src/cli/colours.ts';
import { RunError, UsageError } from '../../src/core/errors.ts';
import type { RunSummary } from '../../src/runner/store/execute-and-store.ts';
import { clew } from './clew.ts';

function told(thrown: unknown): { readonly code: number; readonly lines: readonly string[] } {
  const lines: string[] = [];
  const code = printError(thrown, (line) => lines.push(line));
  return { code, lines };
}

describe('a failure', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('of the arguments exits with 254, and of the run with 255, each with one line', () => {
    expect(told(new UsageError('no such thing'))).toEqual({ code: 254, lines: ['clew: no such thing'] });
    expect(told(new RunError('n1 said:\n  what?'))).toEqual({ code: 255, lines: ['clew: n1 said: | what?'] });
  });

  it('of the operating system is described with its path or port', () => {
    const full = Object.assign(new Error('ENOSPC: …'), { code: 'ENOSPC', syscall: 'write', path: '/a/b' });
    expect(told(full)).toEqual({ code: 255, lines: ['clew: the disk is full: /a/b (ENOSPC on write)'] });
    const taken = Object.assign(new Error('…'), { code: 'EADDRINUSE', syscall: 'listen', address: '::', port: 80 });
    expect(told(taken).lines).toEqual(['clew: the port is taken: :::80 (EADDRINUSE on listen)']);
  });

  it('shows its location outside Clew, and the stack only on request', () => {
    const ours = Object.assign(new Error('oops'), { stack: 'Error: oops' });
    expect(told(ours).lines).toEqual(['clew: unexpected error: oops (CLEW_DEBUG=1 shows where)']);
    expect(told(new Error('oops')).lines).toEqual([
      expect.stringMatching(/^clew: unexpected error: oops \(.*run-output\.test\.ts:\d+:\d+\)$/),
    ]);
    vi.stubEnv('CLEW_DEBUG', '1');
    expect(told(new Error('oops')).lines[1]).toContain('run-output.test.ts');
  });
});

describe('many runs', () => {
  const run = (seed: number, valid: RunSummary['valid'], broke: unknown = null): RunSummary => {
    return { seed, valid, broke, directory: '', reason: null, hash: null };
  };

  it('are counted, with the seeds of those that were not valid', () => {
    const runs = [run(1, true), run(2, false), run(3, 'unknown'), run(4, false), run(5, 'unknown', new Error('gone'))];
    expect(describeSeries(runs)).toBe('5 runs: 1 valid, 2 invalid (seeds 2, 4), 1 unknown (seed 3), 1 broke (seed 5)');
    expect(describeSeries(runs.slice(0, 1))).toBe('1 run: 1 valid');
  });
});

describe('interruptible', () => {
  const aborted = (signal: AbortSignal): Promise<unknown> =>
    new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason)));

  it('aborts at the first signal, and treats an immediate second one as the same', async () => {
    const said: string[] = [];
    const exit = vi.spyOn(process, 'exit').mockImplementation((() => undefined) as never);
    const running = interruptible(aborted, (line) => said.push(line));
    process.emit('SIGINT', 'SIGINT');
    process.emit('SIGINT', 'SIGINT');
    expect(exit).not.toHaveBeenCalled();
    await expect(running).resolves.toMatchObject({ message: 'interrupted by SIGINT' });
    expect(said).toHaveLength(1);
    exit.mockRestore();
  });

  it('ends the process at once at a later second signal', async () => {
    const exit = vi.spyOn(process, 'exit').mockImplementation((() => undefined) as never);
    const now = vi.spyOn(performance, 'now').mockReturnValue(1000);
    const running = interruptible(aborted, () => undefined);
    process.emit('SIGINT', 'SIGINT');
    now.mockReturnValue(2000);
    process.emit('SIGTERM', 'SIGTERM');
    expect(exit).toHaveBeenCalledWith(255);
    await running;
    now.mockRestore();
    exit.mockRestore();
  });

  it('leaves no listener behind', async () => {
    const before = process.listenerCount('SIGINT');
    await interruptible(
      () => Promise.resolve(1),
      () => undefined,
    );
    expect(process.listenerCount('SIGINT')).toBe(before);
  });
});

describe('the doctor', () => {
  const nothing: RunProgram = () => Promise.resolve({ ok: false, text: 'not installed, or not in PATH' });
  const everything: RunProgram = (command) => Promise.resolve({ ok: true, text: `${command} 1.0` });
  const tools = ['ip', 'unshare', 'nft', 'netem', 'NFQUEUE', 'go', 'chromium'];

  it('gives the purpose of each tool, and how to get a missing one', async () => {
    const findings = await inspect(nothing, false, 'linux');
    for (const name of tools) {
      const finding = findings.find((one) => one.name === name);
      expect(finding).toMatchObject({ there: false });
      expect(finding?.neededFor).not.toBe('');
      expect(finding?.get).not.toBe('');
    }
    const text = describeFindings(findings, coloursOf({ isTTY: false }));
    expect(text).toContain('get it: Debian, Ubuntu: apt install nftables');
  });

  it('does not report a tool that timed out as missing', async () => {
    const silent: RunProgram = () => Promise.resolve({ ok: null, text: 'did not answer within 5 s' });
    const text = describeFindings(await inspect(silent, false, 'linux'), coloursOf({ isTTY: false }));
    expect(text).toMatch(/^ip +\? +did not answer within 5 s$/m);
    expect(text).not.toContain('apt install iproute2');
  });

  it('reads the version even if the program also prints errors', { tags: ['posix'] }, async () => {
    expect(await runProgram('sh', '-c', 'echo 1.0; echo "no such disk" >&2')).toEqual({ ok: true, text: '1.0' });
    expect(await runProgram('sh', '-c', 'echo "no such disk" >&2; exit 1')).toEqual({
      ok: false,
      text: 'no such disk',
    });
  });

  it('looks in the folders of system tools, and in a locale that exists', { tags: ['posix'] }, async () => {
    expect((await runProgram('sh', '-c', 'echo $LC_ALL $PATH')).text).toMatch(/^C .*:\/usr\/sbin:\/sbin:/);
  });

  it.each(['win32', 'darwin'])('neither starts nor recommends tools of Linux on %s', async (platform) => {
    const started: string[] = [];
    const run: RunProgram = (command) => {
      started.push(command);
      return nothing(command);
    };
    expect(describeFindings(await inspect(run, false, platform), coloursOf({ isTTY: false }))).not.toContain('apt ');
    expect(started.filter((command) => !command.includes('chrom'))).toEqual(['go']);
  });

  it('waits five seconds for a program', { tags: ['posix', 'long'] }, async () => {
    expect(await runProgram('sleep', '20')).toEqual({ ok: null, text: 'did not answer within 5 s' });
  });

  it('waits as long for a Docker engine, and names what a killed run left', { tags: ['long'] }, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'clew-doctor-'));
    const socket = join(folder, 'docker.sock');
    const silent = createServer().listen(socket);
    const left = join(folder, 'clew-nodes-killed');
    mkdirSync(left);
    writeFileSync(join(left, 'owner'), formatOwner({ ...thisMachine().self, boot: 'another' }));
    const { stdout, code } = await clew(['doctor'], { DOCKER_HOST: `unix://${socket}`, TMPDIR: folder });
    expect(code).toBe(0);
    expect(stdout).toMatch(/^docker +\? .*did not answer within 5 s/m);
    expect(stdout).toContain(`left behind by earlier runs ("npx clew doctor --clean" removes it):\n  ${left}\n`);
    expect(stdout).toMatch(/perhaps containers and networks: .*did not answer/);
    expect(existsSync(left)).toBe(true);
    silent.close();
    rmSync(folder, { recursive: true });
  });

  it('finds the installed tools', async () => {
    const findings = await inspect(everything, true, 'linux');
    for (const name of tools) expect(findings.find((one) => one.name === name)).toMatchObject({ there: true });
  });
});
