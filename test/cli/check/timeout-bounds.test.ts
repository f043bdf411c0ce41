// @module-tag long

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { checkedFiles } from './checked-files.ts';

const { folder, run, saveAs } = checkedFiles('timeout-bounds');

const model = `export default {
    reading: 'written',
    init: [],
    step(entries, { f, input, output, outcome }) {
      const next = f === 'append' ? [...entries, input] : entries;
      return outcome !== 'ok' || output === next.length ? next : Symbol.for('clew.impossible');
    },
  };`;

const call = (process: number, f: string, input: unknown, type: string, output: unknown) => [
  { process, type: 'invoke', f, value: input },
  { process, type, f, value: output },
];
/** The nemesis shifts the positions against the indices of the page. */
const events = [
  { process: 'nemesis', type: 'info', f: 'start', value: null },
  ...Array.from({ length: 12 }, (_, i) => call(i + 1, 'append', i, 'info', i)).flat(),
  ...call(0, 'append', 'last', 'ok', 1),
  ...call(0, 'length', null, 'ok', 0),
];
const file = 'history.jsonl';

beforeAll(() => {
  saveAs('log.mjs', model);
  saveAs(file, events.map((event) => JSON.stringify(event)).join('\n'));
});

test('a bounded answer is unknown, is drawn, and gives the options that make it a verdict', async () => {
  // The memory budget ends the search at the same point on any machine.
  const { code, stdout } = await run([file, '--model', './log.mjs', '--memory-budget', '20', '--report', 'r.html']);
  expect(code).toBe(2);
  expect(stdout).toContain('no place in any order within these bounds:\n  process 0 length() -> 0 (lines 28 and 29)');
  const page = readFileSync(join(folder, 'r.html'), 'utf8');
  expect(page).toContain('This is no verdict.');
  expect(page).toMatch(/<li class="stuck"><code>length\(\) -&gt; 0<\/code> \(process 0, line 28\) is impossible/);

  const [, advised = ''] = /state them: (.*)/.exec(stdout) ?? [];
  const stated = await run([file, '--model', './log.mjs', ...advised.split(' ')]);
  expect(stated.code).toBe(1);
  expect(stated.stdout).toContain('which the stated bounds rule out');
});

test.each([
  ['--model register --max-timeout-delay -1', 'expected 0 or a positive integer'],
  ['--consistency causal --max-timeout-effects 0', 'go with --model alone'],
])('%s is refused', async (options, message) => {
  const { code, stderr } = await run([file, ...options.split(' ')]);
  expect(stderr).toContain(message);
  expect(code).toBe(254);
});
