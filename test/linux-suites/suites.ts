/** The test suites of CPython and Go, as commands that report in the format of `go test -v`. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { environment } from '../sim/linux/simulated.ts';

export const suiteNames = [
  ...['socket', 'selectors', 'threading', 'signal', 'subprocess', 'os'].map((name) => `python:test_${name}`),
  ...['net', 'os', 'sync', 'time'].map((name) => `go:${name}`),
];

export interface Suite {
  /** The release that the tests are from. */
  readonly version: string;
  /** The command that runs these tests. Without names it runs all. */
  command(names: readonly string[]): readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** A real folder with the data of the tests. */
  readonly directory?: string;
}

const output = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' }).trim();

function pythonSuite(module: string): Suite {
  const python = output(process.env['PYTHON'] ?? 'python3', '-c', 'import sys; print(sys.executable)');
  return {
    version: output(python, '--version'),
    command: (names) => [python, join(import.meta.dirname, 'run_unittest.py'), module, ...names],
    env: environment,
  };
}

function goSuite(name: string, folder: string): Suite {
  // The tests get a GOROOT with their data and without the compiler, so those that build programs are skipped.
  const [root, program] = [join(folder, 'go'), join(folder, 'go', `${name}.test`)];
  if (!existsSync(program)) {
    for (const part of [`src/${name}`, 'src/testdata', 'src/go.mod', 'lib/time'])
      cpSync(join(output('go', 'env', 'GOROOT'), part), join(root, part), { recursive: true, dereference: true });
    const env = { ...process.env, CGO_ENABLED: '0' };
    execFileSync('go', ['test', '-c', '-vet=off', '-o', program, name], { env });
  }
  // These subtests move 1 GiB each, which takes the simulator minutes.
  const skip = '-test.skip=^TestSplice$/./^big$';
  const only = (names: readonly string[]): string => `-test.run=${names.length === 0 ? '' : `^(${names.join('|')})$`}`;
  return {
    version: `Go ${output('go', 'env', 'GOVERSION').replace(/^go/, '')}`,
    // With one test at a time, a refusal or a crash belongs to the test that has begun last.
    command: (names) => [program, '-test.v', '-test.short', '-test.parallel=1', skip, only(names)],
    env: { ...environment, GOROOT: root },
    directory: join(root, 'src', name),
  };
}

/** `folder` gets what has to be built. */
export function prepareSuite(name: string, folder: string): Suite {
  const [language, part = ''] = name.split(':');
  return language === 'go' ? goSuite(part, folder) : pythonSuite(part);
}
