/** The stacks of stuck and crashed programs in C and Python. */

// @module-tag long

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { likeliestStack } from '../../../reports/stacks/text.ts';
import type { ProcessStacks } from '../../../src/core/stacks.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { executeAndStore } from '../../../src/runner/store/execute-and-store.ts';
import { silentObserver } from '../../../src/runner/execute/run-events.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { readRun } from '../../../src/store/read.ts';
import { longs } from '../../../src/sim/linux/abi.ts';
import { readSections } from '../../../src/sim/linux/sites/sections.ts';
import type { Process } from '../../../src/sim/os/process.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { canCompile, compile } from './compile.ts';
import { simulated } from './simulated.ts';
import { stuckDefinition, stuckRun } from './stuck-run.ts';

const folder = temporaryFolder('stacks');
const built = (name: string, ...flags: readonly string[]): string =>
  compile(join(import.meta.dirname, `programs/${name}.c`), folder, ...flags);

/** Runs the command for three seconds, and reads its stacks after each of the first two. */
async function looked(command: readonly string[], looks = [1e6, 2e6]) {
  const dumps: Promise<readonly ProcessStacks[]>[] = [];
  const { hash } = await simulated(command, {
    limitS: 3,
    onStart({ world, machines }) {
      for (const us of [1e6, 2e6])
        world.time.control(us, () => {
          const [kernel] = (machines[0]?.processes ?? []) as Iterable<Process>;
          if (looks.includes(us) && kernel?.stacks) dumps.push(kernel.stacks(false));
        });
    },
  });
  return { hash, stacks: (await dumps.at(-1)) ?? [] };
}

/** The interpreter has specialized the call of the constructor by the time it blocks. */
const deadlockInPython = `import _thread, time
class Log:
    def __init__(self, lock, is_last):
        with lock:
            if is_last: lock.acquire()
def append(lock):
    for i in range(100): Log(lock, i == 99)
_thread.start_new_thread(append, (_thread.allocate_lock(),))
while True: time.sleep(0.3)`;
const systemPython = '/usr/bin/python3';
/** The executables of the supported versions on the PATH, and not the scripts of a version manager. */
const installedPythons = [11, 12, 13, 14, 15].flatMap((minor) => {
  const { status, stdout } = spawnSync(`python3.${minor}`, ['-c', 'import sys; print(sys.executable)']);
  return status === 0 ? [String(stdout).trim()] : [];
});
const pythons = [...new Set([systemPython, ...installedPythons].filter(existsSync).map((path) => realpathSync(path)))];

describe.runIf(canCompile)('a simulated Linux program', () => {
  it('in Rust shows the method of a generic type', async () => {
    const source = join(folder, 'generic.c');
    const symbol = '_RNvMNtCsVq7X8N0gnP_1m3walINtB2_3LoghE6appendB4_';
    writeFileSync(source, `#include <unistd.h>\nvoid ${symbol}() { pause(); }\nint main() { ${symbol}(); }`);
    const { stacks } = await looked([compile(source, folder)]);
    expect(JSON.stringify(stacks)).toContain('"function":"m::wal::Log::append"');
  });

  it('that deadlocks on every node shows the blocked threads, and keeps its hash and verdict', async () => {
    const { stdout, run, file, unobserved } = await stuckRun(folder, [built('deadlock')]);
    expect(stdout).toMatch(/n1, n2: 2 threads, waits for a lock\n +append \(deadlock\+0x\w+\) < main /);
    expect(stdout).toMatch(/n1, n2: 2 threads, waits for a lock\n +compact /);
    // Both are stuck, so either will do.
    expect(stdout).toMatch(/debug +.* debug \S+ --node n[12] --at [\d.]+s/);
    expect(file('report.html')).toMatch(/pthread_mutex_lock .*\n.*append \(deadlock/);
    expect(stdout + file('report.html')).not.toContain('idle (');
    expect(file('stacks.txt')).toContain('idle (');
    const { hash, verdicts } = await unobserved();
    expect(run.results).toMatchObject({ hash, checkers: verdicts });
  });

  it('has its stacks from before the fault that ends its stall, and goes on unchanged', async () => {
    const nodes = ['n1', 'n2'];
    const operations = Array.from({ length: 40 }, (_, i) => ({
      atMs: 100 * i,
      thread: i % 8,
      f: 'generate',
      value: null,
    }));
    const faults = nodes.map((node) => ({ kind: 'kill', node, atMs: 3500, untilMs: 3600 }));
    const plan = planFrom(
      {
        format: 'clew-schedule',
        version: 4,
        clew: '0.5.0',
        system: stuckDefinition(folder, [built('deadlock')]),
        mutant: null,
        workload: 'unique-ids',
        nodes,
        concurrency: 8,
        seed: 1,
        settings: {},
        simulator: {},
        progress: { fromMs: 1000, settleMs: 1000, quorum: nodes },
        course: { kind: 'listed', operations, faults, healMs: [] },
      },
      'the plan',
    );
    const underTest = await systemUnderTestOf(plan);
    const { directory, hash, failures } = await executeAndStore(
      plan,
      underTest,
      { directory: join(folder, 'run') },
      silentObserver,
    );
    const { stacks } = await readRun(directory);
    expect(failures?.map(({ failure }) => failure)).toContain('progress: no-progress');
    expect(stacks?.atMs).toBe(3500);
    expect(stacks && likeliestStack(stacks)).toMatch(/^n1, n2: 2 threads, waits for a lock, at append /);
    expect((await simulate(plan, underTest)).hash).toBe(hash);
  });

  it('that crashes has its whole stack in the report', async () => {
    const { run, file } = await stuckRun(folder, [built('crashing'), 'library']);
    expect(run.stacks).toBeUndefined();
    expect(file('report.html')).toMatch(/Where n\d crashed[^]*log_length \(crashing\+0x.*\n.*handle .*\n.*main /);
  });

  it('says so if it is stripped, or an interpreter that Clew can’t read', async () => {
    const [stripped] = (await looked([built('deadlock', '-s'), '1'])).stacks;
    expect(stripped).toMatchObject({ problem: expect.stringContaining('stripped') as string, threads: { length: 2 } });
    const { stacks } = await looked(['/bin/sh', '-c', 'bash -c "while :; do read -t 9 <> <(:); done"; exit']);
    expect(stacks).toMatchObject([
      { program: 'bash', threads: [], problem: expect.stringContaining('interpreter') as string },
    ]);
  });

  it('is no start script just because a child of it has exited', async () => {
    const { stacks } = await looked(['/usr/bin/perl', '-e', 'fork or exit; sleep 9']);
    expect(stacks).toMatchObject([{ program: 'perl', problem: expect.stringContaining('interpreter') as string }]);
  });

  it.each(pythons)('in Python shows the line that waits for a lock, and runs on unchanged: %s', async (python) => {
    const command = [python, '-S', '-c', deadlockInPython];
    const { hash, stacks } = await looked(command);
    expect(stacks[0]?.threads).toEqual([
      { state: expect.stringMatching(/^in /) as string, frames: [{ function: '<module>', at: '<string>:9' }] },
      {
        state: 'waits for a lock',
        isBlocked: true,
        frames: [
          { function: 'Log.__init__', at: '<string>:5' },
          { function: 'append', at: '<string>:7' },
        ],
      },
    ]);
    expect(hash).toBe((await looked(command, [])).hash);
  });

  it('in an unknown version of Python has no stacks', async () => {
    const hexversion = execFileSync(systemPython, ['-c', 'import sys; print(sys.hexversion)'], { encoding: 'utf8' });
    const bytes = readFileSync(systemPython);
    // `Py_Version`, whose third byte is the minor version.
    const at = bytes.indexOf(longs(Number(hexversion)), readSections(systemPython).get('.rodata')?.offset);
    bytes.writeUInt8(99, at + 2);
    const later = join(folder, 'python3');
    writeFileSync(later, bytes, { mode: 0o755 });
    const { stacks } = await looked([later, '-S', '-c', deadlockInPython]);
    expect(stacks).toMatchObject([{ threads: [], problem: expect.stringContaining('interpreter') as string }]);
  });
});
