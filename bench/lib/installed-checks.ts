/** A project that has installed Clew, and the ways to check 1,000 operations there. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot, packageVersion } from '../../src/core/package.ts';
import { random } from '../../src/core/random.ts';
import { quote } from '../../src/core/shell.ts';

/** Five clients read and write ten registers. Operation `i` takes effect at millisecond `i + 3`. */
function drawOperations() {
  const draw = random(1, 'installed');
  const values = new Map<string, number>();
  return Array.from({ length: 1000 }, (_, i) => {
    const key = `key-${draw.int(10)}`;
    const f = draw.pick(['read', 'write']);
    if (f === 'write') values.set(key, i);
    const [start, end] = [(i + 3) * 1e6 - draw.int(2.5e6), (i + 3) * 1e6 + draw.int(2.5e6)];
    return { client: i % 5, f, key, input: f === 'write' ? i : null, output: values.get(key) ?? null, start, end };
  });
}

const ownModel = `{
  init: null,
  partition: byKey,
  step: (state, { f, input, output }) => (f === 'write' ? input : output === state ? state : impossible),
}`;

/** Fills `folder`, and returns shell commands to run there, by name. Without `tarball`, it packs the checkout. */
export function installedChecks(folder: string, tarball?: string): ReadonlyMap<string, string> {
  if (tarball === undefined)
    execFileSync('npm', ['pack', '--silent', '--pack-destination', folder], { cwd: packageRoot });
  // These checks load none of the package's dependencies.
  const installed = join(folder, 'node_modules/clew');
  mkdirSync(installed, { recursive: true });
  execFileSync('tar', [
    '-xzf',
    tarball ?? join(folder, `clew-${packageVersion()}.tgz`),
    '--strip-components=1',
    '-C',
    installed,
  ]);

  const operations = drawOperations();
  const lines = operations
    .flatMap(({ client: process, f, key, input, output, start, end }) => [
      { process, type: 'invoke', f, key, value: input, time: start },
      { process, type: 'ok', f, key, value: output, time: end },
    ])
    .sort((a, b) => a.time - b.time);
  writeFileSync(
    join(folder, 'history.jsonl'),
    lines.map((line, index) => `${JSON.stringify({ index, ...line })}\n`).join(''),
  );
  writeFileSync(join(folder, 'operations.json'), JSON.stringify(operations));
  for (const [name, model] of Object.entries({ bundled: 'models.register', own: ownModel })) {
    const script = `import { byKey, checkOperations, impossible, models } from 'clew/check';
import operations from './operations.json' with { type: 'json' };
process.exitCode = checkOperations(operations, ${model}).valid === true ? 0 : 1;`;
    writeFileSync(join(folder, `${name}.mjs`), script);
  }
  const node = quote(process.execPath);
  const check = `${node} node_modules/clew/src/cli/clew.mjs check history.jsonl`;
  return new Map([
    ['node -e 0', `${node} -e 0`],
    ['clew/check, with a bundled model', `${node} bundled.mjs`],
    ["clew/check, with a user's model", `${node} own.mjs`],
    ['clew check --model register', `${check} --model register`],
    ['clew check --consistency causal', `${check} --consistency causal`],
  ]);
}
