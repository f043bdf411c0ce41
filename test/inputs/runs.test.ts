// @module-tag long
/** Mistakes that only a run shows. Most are made in the client process, and have to reach the terminal. */

import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { clew, clewAlone } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('inputs');
const fixtures = `${import.meta.dirname}/fixtures`;

async function test(...words: string[]) {
  const short = '--cluster sim --seed 1 --time-limit 2 --rate 10 --faults none'.split(' ');
  const { code, stdout, stderr } = await clew(['test', ...words, ...short, '--store', store]);
  return { code, output: `${stdout}\n${stderr}` };
}

it.each([
  ['slip=none', 0, /^(?![^]*(warning|has not read|never read))/],
  ['slip=asserts', 1, 'an assertion failed: too few slots'],
  ['slip=throws', 2, '"invariant" threw "too few slots" at n1, which may be a violation'],
  ['slip=refused', 0, /^(?![^]*invariant-errors)/],
  ['slip=timer', 0, /^(?![^]*invariant-errors)/],
  ['slip=socket', 0, /^(?![^]*invariant-errors)/],
  ['slip=false', 255, '"invariant" returned false'],
  ['slip=map', 255, '"status().digest" is a Map'],
  ['silp=asserts', 2, 'has not read the setting "silp"; did you mean "slip"?'],
  ['colour=red', 0, 'not checked: setting colour: never read by the definition'],
])('a server with %s exits with %i', async (setting, expected, text) => {
  const { code, output } = await test(`${fixtures}/server.clew.mjs`, '--set', setting);
  expect(output).toMatch(text);
  expect(code).toBe(expected);
});

it("a wrong completion of a workload's client ends the run", async () => {
  const { code, output } = await test('./examples/tickets.ts', '--workload', `${fixtures}/workload.mjs`);
  expect(output).toContain('"open().invoke().type" is "okay"');
  expect(code).toBe(255);
});

it('clew check checks the callbacks of a model file', async () => {
  writeFileSync(`${store}/model.mjs`, 'export default { init: 0, step: () => 0, matters: async () => true };');
  const { code, stdout, stderr } = await clewAlone([
    'check',
    'examples/histories/register.jsonl',
    '--model',
    `${store}/model.mjs`,
  ]);
  expect(stdout + stderr).toContain('"matters" is async');
  expect(code).not.toBe(0);
});
