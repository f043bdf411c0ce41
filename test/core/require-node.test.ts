/** test/package/older-node.test.ts tries real older Nodes on the package. */

import { execa } from 'execa';
import { expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { packageRoot } from '../../src/core/package.ts';
import { olderNode, olderNodeSentence } from '../older-node.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const cache = temporaryFolder('npx');

const onOlderNode = (program: string, ...words: readonly string[]) =>
  execa(program, words, { cwd: packageRoot, env: olderNode, reject: false });

const importing = (entry: string) =>
  onOlderNode(process.execPath, '--conditions=clew-source', '--input-type=module', '-e', `import '${entry}';`);

/** `clew/assert` runs in the programs under test, on their Node. `clew/config` has no code. */
const forAnyNode = ['clew/assert', 'clew/config'];
const entries = Object.entries(manifest.exports)
  .filter(([, target]) => typeof target === 'object')
  .map(([name]) => `clew${name.slice(1)}`);

it('package.json requires the Node that the sentence names', () => {
  expect(olderNodeSentence).toContain(`Node.js ${manifest.engines.node.replace('>=', '')} or newer`);
});

it('a command prints one sentence on an older Node, with the exit code of no verdict', async () => {
  const result = await onOlderNode(process.execPath, 'src/cli/clew.mjs', 'test', 'raft');
  expect(result).toMatchObject({ stdout: '', stderr: olderNodeSentence, exitCode: 255 });
});

it('npx in a checkout prints it too, though it runs the script prepare first', async () => {
  const result = await onOlderNode('npx', '--offline', '--cache', cache, 'clew', 'test', 'raft');
  expect(result).toMatchObject({ stdout: '', stderr: olderNodeSentence, exitCode: 255 });
});

it.each(['prepare', 'pretest'])("npm's script %s stops with that sentence", async (script) => {
  const result = await onOlderNode('npm', 'run', '--silent', script);
  expect(result).toMatchObject({ stdout: '', stderr: olderNodeSentence, exitCode: 1 });
});

it.each(entries.filter((entry) => !forAnyNode.includes(entry)))('importing %s throws that sentence', async (entry) => {
  expect((await importing(entry)).stderr).toContain(`Error: ${olderNodeSentence}`);
});

it.each(forAnyNode)('%s loads on an older Node', async (entry) => {
  expect(await importing(entry)).toMatchObject({ stderr: '', exitCode: 0 });
});
