/** `clew/check` in the package, where it is a bundle with its own copy of the checker. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { installedChecks } from '../../bench/lib/installed-checks.ts';
import { packageRoot } from '../../src/core/package.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { tarball } from './packed.ts';

const folder = temporaryFolder('check-entry');
const bare = temporaryFolder('check-entry-bare');
let commands: ReadonlyMap<string, string>;

beforeAll(() => {
  commands = installedChecks(folder, tarball());
  for (const name of ['esbuild', 'undici'])
    cpSync(join(packageRoot, 'node_modules', name), join(folder, 'node_modules', name), { recursive: true });
});

async function run(script: string): Promise<string> {
  writeFileSync(join(folder, 'script.mjs'), script);
  return (await execa(process.execPath, ['script.mjs'], { cwd: folder })).stdout;
}

it('a check of 1,000 operations loads one bundle, and starts no worker', async () => {
  const isModule = (path: string): boolean => /dist.*\.[jt]s$/.test(path) && !/(-bundle|public.check)\.js$/.test(path);
  cpSync(folder, bare, { recursive: true, filter: (path) => !isModule(path) });
  // A busy machine would otherwise use up the head start of the main thread.
  const env = { NODE_OPTIONS: '--import=data:text/javascript,performance.now=()=>0' };
  for (const command of commands.values())
    expect(await execa(command, { cwd: bare, env, shell: true, reject: false })).toMatchObject({
      stderr: '',
      exitCode: 0,
    });
});

it('the page is loaded on demand', async () => {
  const page = await run(`import { checkOperations } from 'clew/check';
    const model = { init: 0, step: (count) => count + 1, describe: (count) => count + ' calls so far' };
    console.log(await checkOperations([{ start: 0, end: 1 }], model).page());`);
  expect(page).toContain('1 calls so far');
});

it('the check and its page work in CommonJS, where import() is refused as in Jest', async () => {
  const page = await run(`import { createRequire } from 'node:module';
    import { readFileSync } from 'node:fs';
    import { compileFunction } from 'node:vm';
    const require = createRequire(import.meta.url);
    const [file, module] = [require.resolve('clew/check'), {}];
    compileFunction(readFileSync(file, 'utf8'), ['module', 'require', '__filename'])(module, require, file);
    const { checkOperations, impossible } = module.exports;
    const model = { init: 0, step: () => impossible, describe: (count) => count + ' calls so far' };
    console.log(await checkOperations([{ start: 0, end: 1 }], model).page());`);
  expect(page).toContain('0 calls so far');
});

it('models and checkers of clew and clew/check mix', async () => {
  const output = await run(`import * as whole from 'clew';
    import * as light from 'clew/check';
    const history = (calls) =>
      calls
        .flatMap(([f, input, output = input, key = 'a']) => [
          { process: 0, type: 'invoke', f, key, value: input },
          { process: 0, type: 'ok', f, key, value: output },
        ])
        .map((line, index) => ({ ...line, index, time: index }));
    const cases = ({ models, byKey, impossible, nondeterministic }, { withInit }, seen) => [
      [withInit(models.register, 1), ['read', null, seen]],
      [{ ...models.register, step: (state, { output }) => (output === 1 ? state : impossible) }, ['read', null, seen]],
      [models.kv, ['put', 1], ['get-and-put', 3, seen]],
      [models.counter, ['add', 1], ['read', null, seen]],
      [models.set, ['add', 1], ['size', null, seen]],
      [models['append-list'], ['append', 1], ['read', null, [seen]]],
      ...['fifo-queue', 'stack', 'priority-queue', 'unordered-queue'].map((name) =>
        [withInit(models[name], [1]), ['size', null, 1], ['peek', null, seen]]),
      [{ init: 1, partition: byKey, step: (next, { output }) => (output === next ? next + 1 : impossible) },
        ['next', null, 1], ['next', null, seen, 'b']],
      [nondeterministic({ init: 0, step: (_, { output }) => (output === 1 ? [1, 2] : []) }), ['next', null, seen]],
      [nondeterministic({ init: 0, step: () => 'no list' }), ['next', null, seen]],
    ];
    const verdicts = (maker, checker) =>
      [1, 2].map((seen) => cases(maker, checker, seen).map(([model, ...calls]) => checker.checkLinearizable(history(calls), model)));
    console.log(JSON.stringify([verdicts(whole, whole), verdicts(whole, light), verdicts(light, whole)]));`);
  const [expected = [], ...mixed] = JSON.parse(output) as { readonly valid: unknown }[][][];
  expect(expected.map((verdicts) => verdicts.map(({ valid }) => valid))).toEqual(
    [true, false].map((valid) => [...Array.from({ length: 12 }, () => valid), 'unknown']),
  );
  expect(mixed).toEqual([expected, expected]);
});
