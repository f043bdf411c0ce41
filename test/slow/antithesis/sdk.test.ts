/** Programs with Antithesis's real SDK for Go, which this test downloads, and with `clew/assert` in real processes. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runTest } from '../../../src/runner/run-test.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { inRepository, withGo } from '../../go/go.ts';

const system = inRepository('test/cluster/asserting/asserting.clew.ts');

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'clew-sdk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function failuresOn(cluster: string, settings = {}): Promise<readonly string[]> {
  const options = { system, cluster, settings, faults: ['none'], timeLimitS: 3, rate: 10, seed: 1 } as TestOptions;
  const { runs } = await runTest({ ...options, storeDirectory: newFolder() });
  expect(runs[0]?.broke).toBeNull();
  return runs[0]?.failures?.map(({ reason }) => reason) ?? [];
}

it('a real Node.js process reports its assertions', async () => {
  expect((await failuresOn('netns'))[0]).toContain('the assertion at asserting/server.mjs:13 is false on n1');
});

withGo('a Go program reports its assertions', () => {
  // v0.5.0 truncates its file. v0.9.0 reports a failed assertion of its own in a build without cgo.
  it.each([
    ['v0.5.0-default-no-op', 'sim'],
    ['v0.9.0', 'sim'],
    ['v0.9.0-default-no-op', 'netns'],
  ])('with the SDK %s on the cluster %s', async (version, cluster) => {
    const folder = newFolder();
    cpSync(join(import.meta.dirname, 'program'), folder, { recursive: true });
    writeFileSync(
      join(folder, 'go.mod'),
      `module stock\ngo 1.27\nrequire github.com/antithesishq/antithesis-sdk-go ${version}\n`,
    );
    execFileSync('go', ['mod', 'tidy'], { cwd: folder, stdio: 'pipe' });
    expect(await failuresOn(cluster, { go: folder })).toEqual([
      expect.stringMatching(
        /^the stock is not negative: the assertion at \S*main.go:18 is false on n1, with \{"stock":-1\}/,
      ),
    ]);
  });
});
