import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { clew, clewAlone, main } from './clew.ts';

const folder = temporaryFolder('model-file');
const check = (line: string) => clew(['check', ...line.split(' ')], {}, undefined, folder);

const tickets = (...numbers: readonly number[]): string =>
  numbers
    .flatMap((value, process) => [
      { process, type: 'invoke', f: 'take', value: null },
      { process, type: 'ok', f: 'take', value },
    ])
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');

const step = "step: (next, { output }) => (output === next ? next + 1 : Symbol.for('clew.impossible'))";
const files = {
  'good.jsonl': tickets(1, 2, 3),
  'bad.jsonl': tickets(1, 2, 2),
  'later.jsonl': tickets(7, 8),
  'tickets.ts': `enum Ticket { First = 1 }
    export default { init: Ticket.First, ${step}, from(init: number) { return { ...this, init }; } };`,
  'one.mjs': `export const limit = 3; export const dispenser = { init: 1, ${step} };`,
  'script.cjs': `module.exports = { name: 'old', init: 1, ${step} };`,
  'two.mjs': `export const early = { init: 1, ${step} }; export const late = { ...early, init: 7 };`,
  'empty.mjs': 'export {};',
  'no-step.mjs': 'export default { init: 1 };',
  'go.mjs': 'export default { init: 1, step: (next, input, output) => [output === next, next + 1] };',
  'broken.ts': 'export default { init: ;',
  'throws.mjs': 'export default { init: 1, step: (_, { input }) => input.amount };',
  'partition.mjs': `export default { init: 1, ${step}, partition: ({ input }) => input.key };`,
  'slow.mjs': `import { isMainThread } from 'node:worker_threads';
    import { writeSync } from 'node:fs';
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    export const throws = { init: 1, step() { if (isMainThread) block(); throw new Error('in a worker'); } };
    export const hangs = { init: 1, step() { writeSync(1, 'in step'); block(); } };
    export const silent = { init: 1, reading: 'written', step: block };
    export const hangsInEvidence = { init: 1, reading: 'written', ${step}, describe: block };`,
  'hangs.mjs': `import { writeSync } from 'node:fs';
    export const checker = { name: 'hangs', check() { writeSync(1, 'in check'); for (;;); } };`,
};

beforeAll(() => {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
});

it.each([
  ['good.jsonl --model ./tickets.ts', 'tickets', true],
  ['bad.jsonl --model tickets.ts', 'tickets', false],
  ['later.jsonl --model ./tickets.ts --init 7', 'tickets', true],
  ['good.jsonl --model ./one.mjs', 'dispenser', true],
  ['good.jsonl --model ./script.cjs', 'old', true],
  ['later.jsonl --model ./two.mjs#late', 'late', true],
  ['later.jsonl --model ./two.mjs#early', 'early', false],
])('check %s uses the model %s', async (line, model, valid) => {
  const { code, stdout, stderr } = await check(`${line} --json`);
  expect(stderr).toBe('');
  expect(JSON.parse(stdout)).toMatchObject({ model, valid });
  expect(code).toBe(valid ? 0 : 1);
});

it("the report shows a violation of the user's model", async () => {
  expect((await check('bad.jsonl --model ./tickets.ts --report page.html')).code).toBe(1);
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).toContain('take() -&gt; 2');
});

it.each([
  ['./missing.ts', /no such model file: \.\/missing\.ts/],
  ['./empty.mjs', /does not export "default" \(it exports nothing\)/],
  ['./two.mjs', /choose one, as in --model \.\/two\.mjs#early/],
  ['./two.mjs#last', /does not export "last" \(it exports early, late\)/],
  ['./no-step.mjs', /is not an object with "init" and "step"/],
  ['./go.mjs', /step takes 3 arguments/],
  ['./broken.ts', /cannot load broken\.ts: broken\.ts:1:24/],
  ['./one.mjs --init 7', /takes no initial value: .*from\(init\)/],
  ['./throws.mjs', /threw for take\(\) -> 1: .*'amount'.* \(throws\.mjs:1:\d+\)/],
  ['./partition.mjs', /threw: .*'key'.* \(partition\.mjs:1:\d+\)/],
  ['./slow.mjs#throws', /^clew: the step of .* threw for take\(\) -> 1: in a worker \(slow\.mjs:4:\d+\)$/],
])('--model %s is refused with the reason', async (model, reason) => {
  const { code, stderr } = await check(`good.jsonl --model ${model}`);
  expect(stderr).toMatch(reason);
  expect(code).toBe(254);
});

it('Ctrl-C ends a step that never returns', { tags: ['posix'] }, async () => {
  const args = [main, 'check', 'good.jsonl', '--model', './slow.mjs#hangs'];
  const child = execa(process.execPath, args, { cwd: folder, reject: false, timeout: 60_000, killSignal: 'SIGKILL' });
  child.stdout.once('data', () => child.kill('SIGINT'));
  expect(await child).toMatchObject({ exitCode: 255, stderr: '' });
});

it.each([
  ['SIGINT', { exitCode: 255 }],
  ['SIGTERM', { signal: 'SIGTERM' }],
] as const)('%s ends a checker that keeps the main thread', { tags: ['posix', 'long'] }, async (signal, ending) => {
  const args = [main, 'check', 'good.jsonl', '--checker', './hangs.mjs'];
  const child = execa(process.execPath, args, { cwd: folder, reject: false, timeout: 60_000, killSignal: 'SIGKILL' });
  child.stdout.once('data', () => process.kill(child.pid ?? NaN, signal));
  expect(await child).toMatchObject({ ...ending, stderr: '' });
});

it.each([
  ['good.jsonl --checker ./hangs.mjs --time-budget 0.5', 2],
  ['good.jsonl --model ./slow.mjs#silent --time-budget 0.5', 2],
  ['good.jsonl --model ./slow.mjs#silent --time-budget 2', 2],
])('%s ends although the code never returns', { tags: ['long'] }, async (line, code) => {
  const said = await clewAlone(['check', ...line.split(' ')], {}, undefined, folder);
  expect(said.stdout).toContain('the time budget');
  expect(said.code).toBe(code);
});

it('a violation stands although its explanation never returns', { tags: ['long'] }, async () => {
  const { code, stdout } = await check('bad.jsonl --model ./slow.mjs#hangsInEvidence --time-budget 4');
  expect(stdout).toContain('not linearizable: process 2 take() -> 2');
  expect(code).toBe(1);
});
