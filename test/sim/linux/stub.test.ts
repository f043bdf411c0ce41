import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { attempt } from '../../../src/core/errors.ts';
import { probeStub } from '../../../src/core/linux-support.ts';
import { Stub } from '../../../src/sim/linux/stub.ts';
import { stubFile, whyNoLinux } from '../../../src/sim/linux/support.ts';
import { signatures } from '../../../src/sim/linux/syscall-names.ts';
import { implemented } from '../../../src/sim/linux/syscalls.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, canSimulate, compile } from './compile.ts';
import { simulated } from './simulated.ts';

it.each([
  ['stub-x64', 'stub.c'],
  ['addon-x64.so', 'addon.c'],
])('%s was built from the present %s; otherwise run build.sh', (binary, file) => {
  const source = readFileSync(join(dirname(stubFile()), file), 'utf8').replaceAll('\r\n', '\n');
  const built = readFileSync(join(dirname(stubFile()), binary), 'latin1');
  expect(built).toContain(`source ${createHash('sha256').update(source).digest('hex')}`);
});

it.runIf(canSimulate)('the functions that run as part of a program stay where stored runs have stopped in them', () => {
  const { vdso, unlock } = Stub.root();
  expect([...vdso, unlock.wrapper]).toEqual([0x6f0000001870, 0x6f0000001a30, 0x6f00000019c0, 0x6f0000001020]);
});

it('every handler has the name of a system call', () => {
  const names = new Set(Array.from(signatures.values(), ({ name }) => name));
  expect(Object.keys(implemented).filter((name) => !names.has(name))).toEqual([]);
});

it('another platform gets one line that says what to do instead', () => {
  expect(whyNoLinux('darwin', 'arm64')).toMatch(/^[^\n]*darwin on arm64: use such a machine$/);
});

const folder = temporaryFolder('linux-stub');

it.runIf(canCompile)('a thread that counts in a loop with `pause` lets the others run', async () => {
  const program = compile(join(import.meta.dirname, 'programs/counting-spin.c'), folder);
  expect(await simulated([program])).toMatchObject({ how: 'code 0', lines: ['done'] });
});

it.runIf(canCompile)(
  'a thread that polls under a mutex lets the others run, after the same number of rounds',
  async () => {
    const program = compile(join(import.meta.dirname, 'programs/mutex-polling.c'), folder);
    const { how, lines, hash } = await simulated([program]);
    expect({ how, lines }).toEqual({ how: 'code 0', lines: [expect.stringMatching(/^\d{6} rounds$/)] });
    expect(await simulated([program])).toMatchObject({ lines, hash });
  },
);

it.runIf(canCompile)("a JVM's compiler thread runs as soon as it is woken, unlike other threads", async () => {
  const program = compile(join(import.meta.dirname, 'programs/compiler-thread.c'), folder);
  const timesFirst = async (name: string) => Number((await simulated([program, name])).lines[0]);
  expect(await timesFirst('C1 CompilerThread0')).toBe(100);
  expect(await timesFirst('worker')).toBeLessThan(50);
});

const read = (path: string): string => attempt(() => readFileSync(path, 'latin1'), '');
const children = (pid: string): readonly string[] =>
  read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean);
const descendants = (pid: string): readonly string[] =>
  children(pid).flatMap((child) => [child, ...descendants(child)]);

it.runIf(canSimulate)('only the stub that the others are copies of outlives a run', async () => {
  // Other test files share this process, and may have left theirs.
  const before = descendants(String(process.pid));
  await simulated(['/bin/sh', '-c', 'sleep 100 & kill -9 $!']);
  const isStub = (pid: string): boolean => read(`/proc/${pid}/comm`) === 'stub-x64\n';
  const [root = ''] = children(String(process.pid)).filter(isStub);
  expect(root).not.toBe('');
  await expect.poll(() => descendants(root).filter((pid) => !before.includes(pid)), { timeout: 30_000 }).toEqual([]);
});

it.runIf(canSimulate)('no real process outlives a Clew that is killed', { tags: ['long'] }, async () => {
  const script = `const { simulated } = await import(${JSON.stringify(join(import.meta.dirname, 'simulated.ts'))});
    const block = () => {
      process.getBuiltinModule('node:fs').writeSync(1, 'running');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    };
    await simulated(['/bin/sh', '-c', 'sleep 100 & sleep 1; echo started; wait'], { onLine: block });`;
  const clew = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(clew.stdout, 'data');
  const stubs = descendants(String(clew.pid));
  clew.kill('SIGKILL');
  expect(stubs.length).toBeGreaterThanOrEqual(3);
  // A zombie has no command line.
  await expect.poll(() => stubs.filter((pid) => read(`/proc/${pid}/cmdline`).includes('stub-x64'))).toEqual([]);
});

it('the probe of the stub names a missing file, and emulation if seccomp is refused', { tags: ['posix'] }, () => {
  const file = join(folder, 'emulated');
  expect(probeStub(file)).toContain(`${file} ENOENT`);
  writeFileSync(file, '#!/bin/sh\nexit 2', { mode: 0o755 });
  expect(probeStub(file)).toMatch(/refuses seccomp filters, .* emulation/);
});
