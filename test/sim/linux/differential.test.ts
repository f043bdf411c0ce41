/** The same small C programs run on Linux and in the simulator, and must print the same. */

import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { implemented } from '../../../src/sim/linux/syscalls.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { compile, canCompile } from './compile.ts';
import { environment, simulated } from './simulated.ts';

const folder = temporaryFolder('linux-calls');
const sources = join(import.meta.dirname, 'programs');
const cases = readdirSync(sources).flatMap((file) =>
  Array.from(readFileSync(join(sources, file), 'utf8').matchAll(/^CASE\((\w+)\)/gm), ([, name]) => name as string),
);

/** The lines of each case. */
const byCase = (output: string): ReadonlyMap<string, readonly string[]> =>
  new Map(
    output.split(/^=== /m).map((part) => {
      const [name = '', ...lines] = part.trimEnd().split('\n');
      return [name, lines];
    }),
  );

/** The calls that a thread has made between a `MARK` and its next output. See check.h. */
function comparedCalls(strace: string): ReadonlySet<string> {
  const [marked, calls] = [new Set<string>(), new Set<string>()];
  for (const [, tid = '', name = '', first] of strace.matchAll(/^\S+ \S+ (\d+) (\w+)\((-?\d*)/gm)) {
    if (name === 'close' && first === '-77') marked.add(tid);
    else if (name === 'write' && first === '1') marked.delete(tid);
    else if (marked.has(tid)) calls.add(name);
  }
  return calls;
}

async function runEverywhere() {
  const [program, strace] = [compile(join(sources, 'all.c'), folder), join(folder, 'strace')];
  const cwd = mkdtempSync(join(folder, 'real-'));
  chmodSync(cwd, 0o755);
  const { stdout } = await promisify(execFile)(program, [], { cwd, env: environment });
  const first = await simulated([program]);
  vi.stubEnv('CLEW_STRACE', strace);
  const second = await simulated([program]).finally(() => vi.unstubAllEnvs());
  const printed = first.lines.filter((line) => !line.startsWith('the program gets an error for'));
  const calls = comparedCalls(readFileSync(strace, 'utf8'));
  return { real: byCase(stdout), simulated: byCase(printed.join('\n')), first, second, calls };
}

describe.runIf(canCompile)('system calls', () => {
  let runs: Awaited<ReturnType<typeof runEverywhere>>;
  beforeAll(async () => void (runs = await runEverywhere()));

  it.for(cases)('%s behaves as on Linux', (name, { skip }) => {
    const [expected = [], actual = []] = [runs.real.get(name), runs.simulated.get(name)];
    expect(actual.at(-1)).toBe('child: 0');
    expect(actual.length).toBeGreaterThan(1);
    expect(actual[0]).not.toMatch(/^skipped/);
    if (expected[0]?.startsWith('skipped') === true) skip(expected[0]);
    expect(actual).toEqual(expected);
  });

  it('give the same run twice', () => {
    expect(runs.second.hash).toBe(runs.first.hash);
  });

  it('each have a case that compares their result', () => {
    // `sync` has no result, and on Linux it would wait for all disks. machine.test.ts checks its effect.
    expect(Object.keys(implemented).filter((name) => !runs.calls.has(name))).toEqual(['sync']);
  });

  it('are named if they are unknown, and only then', () => {
    expect([...runs.first.usage.unsupported]).toEqual(['the system call 999 (ENOSYS)']);
  });
});
