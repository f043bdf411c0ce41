/** The goroutines of stuck and crashed programs, as WebAssembly and as stripped Linux programs. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ProcessStacks } from '../../src/core/stacks.ts';
import type { Process } from '../../src/sim/os/process.ts';
import { canSimulate } from '../sim/linux/compile.ts';
import { simulated } from '../sim/linux/simulated.ts';
import { stuckRun } from '../sim/linux/stuck-run.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { goRun, inRepository, withGo } from './go.ts';

const folder = temporaryFolder('go-stacks');

withGo('the goroutines of a program', () => {
  it.runIf(canSimulate)('are those that Go itself prints, also if it is stripped', async () => {
    const program = join(folder, 'stuck');
    const env = { ...process.env, CGO_ENABLED: '0' };
    execFileSync('go', ['build', '-trimpath', '-ldflags=-s -w', '-o', program, './stuck'], {
      cwd: inRepository('test/go/programs'),
      env,
    });
    let dump: Promise<readonly ProcessStacks[]> | undefined;
    const { lines } = await simulated([program, 'parked'], {
      limitS: 2,
      onStart: ({ world, machines }) =>
        void world.time.control(2e6, () => {
          const [kernel] = (machines[0]?.processes ?? []) as Iterable<Process>;
          dump = kernel?.stacks?.(false);
        }),
    });
    const printed = [...lines.join('\n').matchAll(/^(goroutine \d+) \[(chan send|sync.*Lock)\]:\n([^]*?)^created/gm)];
    expect(printed).toHaveLength(2);
    const threads = (await dump)?.[0]?.threads ?? [];
    expect(
      threads
        .filter(({ isBlocked }) => isBlocked)
        .map(({ name, state, frames }) => [
          name,
          state,
          frames.filter((frame) => frame.function.startsWith('main.')).map((frame) => `${frame.function} ${frame.at}`),
        ]),
    ).toEqual(
      printed.map(([, name, state, stack = '']) => [
        name,
        state,
        [...stack.matchAll(/^(main\.\w+)\(.*\n.*\/(stuck\/main\.go:\d+)/gm)].map(([, called, at]) => `${called} ${at}`),
      ]),
    );
  });

  it('on a node that lags are shown without those of its healthy peer, with the same hash', async () => {
    const { stdout, run, file, unobserved } = await stuckRun(folder, [...goRun('stuck'), 'lagging']);
    expect(stdout).toMatch(
      /stacks at .*:\n +n2: goroutine \d+, chan send\n +main\.notify \(stuck\/main\.go:22\) < main\.apply \(stuck\/main\.go:27\)\n\n/,
    );
    expect(stdout).toContain('--node n2 --at ');
    expect(file('report.html')).toContain('where n2 differed from n1');
    const { hash, verdicts } = await unobserved();
    expect(run.results).toMatchObject({ hash, checkers: verdicts });
  });

  it('that panics are in the report as it has printed them', async () => {
    const { file } = await stuckRun(folder, [...goRun('stuck'), 'panicking']);
    expect(file('report.html')).toMatch(
      /Where n\d crashed[^]*?<pre[^>]*>panic: close of nil channel[^<]*main\.main\(\)/,
    );
  });
});
