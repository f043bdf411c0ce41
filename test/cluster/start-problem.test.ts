import { expect, it } from 'vitest';
import { endedAtStart } from '../../src/cluster/servers/start-problem.ts';

const after = (line: string): string =>
  endedAtStart('n1', { error: null, before: null, isPlaced: false, last: [line] });

it.each([
  ['dist/server.mjs', "Error: Cannot find module '/tmp/clew-nodes-d6415916-13HXNE/n1/dist/server.mjs'"],
  ['.venv/bin/flask', ".venv/bin/flask can't be started: no such file or directory"],
  ['app.py', "python3: can't open file '/nodes/n1/app.py': [Errno 2] No such file or directory"],
])('a program that misses %s in its node\'s directory is told about "cwd"', (file, line) => {
  expect(after(line)).toContain(`n1 did not find ${file}. Without "cwd"`);
});

it('a script that is missing in the project has to be built', () => {
  expect(after("Error: Cannot find module '/shop/dist/server.mjs'")).toContain('build it first');
});

it('a missing absolute path is only quoted', () => {
  expect(after("/opt/server can't be started: no such file or directory")).not.toContain('cwd');
});
