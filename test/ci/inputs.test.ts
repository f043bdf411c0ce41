/** @module-tag long */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';

/** The test files, and the modules of tests and benchmarks that they name, each with its code. */
function reachedFrom(tests: readonly string[]): ReadonlyMap<string, string> {
  const files = new Set(tests);
  const reached = new Map<string, string>();
  for (const file of files) {
    const code = readFileSync(join(packageRoot, file), 'utf8').replaceAll(/^\s*(\/\/|\/?\*).*/gm, '');
    reached.set(file, code);
    for (const [path] of code.matchAll(/[\w./-]+\.(ts|mjs)\b/g))
      for (const other of [join(dirname(file), path), join(path)])
        if (/^(test|bench)\//.test(other) && existsSync(join(packageRoot, other))) files.add(other);
  }
  return reached;
}

/** What shows that code reads an input which not all jobs share, and a path of that input. */
const signs = [
  [/['"`/]docs['/]/, 'docs/'],
  [/['"`/]bench['/]/, 'bench/'],
  [/ls-files|commitCheckout|npm', \['pack|packageRoot, '\w+\.md'/, 'README.md'],
] as const;

it.runIf(process.platform === 'linux')('the inputs of a release job include what its tests refer to', async () => {
  const script = 'source .ci/jobs.sh; for job in "${!release_jobs[@]}"; do echo "$job $(own_inputs "$job")"; done';
  const { stdout } = await execa('bash', ['-c', script], { cwd: packageRoot, lines: true });
  const tests = globSync('test/**/*.test.ts', { cwd: packageRoot });
  const missing = stdout.flatMap((line) => {
    const [job, pattern] = line.split(' ');
    if (pattern === '.') return [];
    const own = new RegExp(`^(?:${pattern})`);
    const reached = reachedFrom(tests.filter((file) => own.test(file)));
    expect(reached.size, job).toBeGreaterThan(0);
    return [...reached].flatMap(([file, code]) =>
      signs
        .filter(([sign, path]) => sign.test(code) && !own.test(path))
        .map(([, path]) => `${job}: ${file} reads ${path}`),
    );
  });
  expect(missing).toEqual([]);
});
