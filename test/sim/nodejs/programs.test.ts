/** Programs print the same on a simulated machine as in real Node.js. */

// @module-tag long

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { real, simulated } from './programs.ts';

const folder = fileURLToPath(new URL('./programs/', import.meta.url));
const programs = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());

/** Without frames of Node's own, which are others where its modules are others, and without what can't be the same. */
const plain = (lines: readonly string[]) =>
  lines
    .filter((line) => !/^ +at .*node:|^Node\.js v|^$|^\(Use `node|^fs\.openAsBlob differs/.test(line))
    .map((line) => line.replace(/^\(node:\d+\)/, '(node)').replace(/^( +at .*) \{$/, '$1'));

test.each(programs.map(({ name }) => name))(
  'the program %s prints and exits the same in the simulator as in Node.js',
  async (name) => {
    const there = await real(folder + name);
    const here = await simulated(folder + name);
    expect({ lines: plain(here.lines), how: here.how }).toEqual({ lines: plain(there.lines), how: there.how });
  },
);

test('an ES module without a "type" in package.json runs as in Node.js', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'clew-untyped-'));
  try {
    const path = join(folder, 'program.js');
    writeFileSync(
      path,
      "import { sep } from 'node:path';\nimport('node:os').then(({ EOL }) => console.log([sep, EOL]));\n",
    );
    expect((await simulated(path)).lines).toEqual((await real(path)).lines);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
