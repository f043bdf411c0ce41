/** The goroutines of stuck and crashed programs, as WebAssembly and as stripped Linux programs. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import type { Target } from '../../src/cluster/go/build.ts';
import { isOwn } from '../../src/sim/os/go/encoding.ts';
import { layoutOf } from '../../src/sim/os/go/tables.ts';
import { canSimulate } from '../sim/linux/compile.ts';
import { stuckRun } from '../sim/linux/stuck-run.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { goRun, withGo } from './go.ts';
import { buildStuck, expectPrintedGoroutines, parked } from './stuck.ts';

const folder = temporaryFolder('go-stacks');

withGo('the goroutines of a program', () => {
  const targets: readonly Target[] = canSimulate ? ['wasm', 'linux'] : ['wasm'];

  it.each(targets)('are those that Go itself prints, also if it is stripped: %s', async (target) => {
    await expectPrintedGoroutines(await buildStuck(folder, target));
  });

  it.each(targets)('are left out if Clew does not know its version of Go: %s', async (target) => {
    const built = await buildStuck(folder, target);
    const program = join(folder, basename(built));
    const later = readFileSync(built, 'latin1').replaceAll(/go1\.\d\d(?=\.\d)/g, 'go1.99');
    writeFileSync(program, later, { encoding: 'latin1', mode: 0o755 });
    const { printed, stacks } = await parked(program);
    expect(printed).toContain('main.lock()');
    expect(stacks).toMatchObject([{ threads: [], problem: expect.stringContaining('Go (go1.99.') as string }]);
  });

  it('count each package of the standard library as the runtime’s', () => {
    const packages = execFileSync('go', ['list', 'std'], { encoding: 'utf8' }).trim().split('\n');
    expect(packages.filter((path) => isOwn(`${path}.New`))).toEqual([]);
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

it('only releases of Go and their candidates have a known layout', () => {
  const known = ['go1.18', 'go1.20 X:boringcrypto', 'go1.27rc1', 'go1.27.5'];
  const unknown = ['go1.17.13', 'go1.2', 'go1.180.1', 'go1.27-devel_5f1c2a', 'devel go1.21-5f1c2a', 'unknown'];
  expect([...known, ...unknown].filter((version) => layoutOf(version) !== undefined)).toEqual(known);
});
