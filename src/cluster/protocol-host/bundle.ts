/** Bundles the code of a node's process into one file that needs only Node.js. */

import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { build, type BuildFailure, type BuildOptions, type Plugin } from 'esbuild';

import { userCache } from '../../core/cache-folders.ts';
import { UsageError } from '../../core/errors.ts';
import { replaceFileSync } from '../../core/replace-file.ts';

/** A file ready to be run by Node.js; `hash` names its content. */
export interface Bundle {
  readonly path: string;
  readonly hash: string;
}

const here = fileURLToPath(import.meta.url);

const nodesGet = 'nodes can import only clew/system, so import the rest in another module';

/**
 * Resolves a system's imports of `clew` and `clew/system` to the protocol API alone. Otherwise each node would bundle
 * the entire test harness.
 */
const boundaryOnly: Plugin = {
  name: 'clew-system',
  setup({ onResolve }) {
    onResolve({ filter: /^clew(\/system)?$/ }, () => ({
      path: join(dirname(here), '..', '..', 'definitions', `protocol${extname(here)}`),
    }));
    onResolve({ filter: /^clew\// }, ({ path }) => ({ errors: [{ text: `${path} is for tests: ${nodesGet}` }] }));
  },
};

/**
 * Bundles the host (`main.ts`) with the `system` that `module`, an absolute path, exports. The file is kept in the
 * user's cache, named by a hash of its content. Throws a UsageError if the module can't be bundled.
 */
export async function bundleHost(module: string): Promise<Bundle> {
  const main = join(dirname(here), `main${extname(here)}`);
  return bundleScript(
    'host',
    `import { system } from ${JSON.stringify(module)};\nimport { runHost } from ${JSON.stringify(main)};\nrunHost(system);\n`,
  );
}

/** Bundles any entry source. `name` is the prefix of the file's name. */
export async function bundleScript(name: string, entry: string, options: BuildOptions = {}): Promise<Bundle> {
  return keepScript(name, 'cjs', await compile(name, entry, options));
}

/** A program that makes one call of a function that `module` exports, such as `runAgent(process.argv[2])`. */
export const bundleCall = (name: string, module: string, call: string): Promise<Bundle> =>
  bundleScript(name, `import { ${call.split('(')[0]} } from ${JSON.stringify(module)};\n${call};\n`);

/** Keeps a program in the user's cache; the name of its file has the hash. */
export async function keepScript(name: string, extension: 'cjs' | 'mjs' | 'project', text: string): Promise<Bundle> {
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 16);
  const path = join(userCache(), `${name}-${hash}.${extension}`);
  if (!(await hasSize(path, Buffer.byteLength(text)))) replaceFileSync(path, text);
  return { path, hash };
}

async function compile(name: string, entry: string, options: BuildOptions): Promise<string> {
  try {
    const result = await build({
      // The default is the working directory at the time esbuild was loaded, which may have been removed since.
      absWorkingDir: process.cwd(),
      stdin: { contents: entry, resolveDir: dirname(here), sourcefile: `${name}-entry.js`, loader: 'js' },
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'cjs',
      logLevel: 'silent',
      plugins: [boundaryOnly],
      ...options,
      write: false,
    });
    return result.outputFiles[0]?.text ?? '';
  } catch (error) {
    const first = (error as Partial<BuildFailure>).errors?.[0];
    if (first === undefined) throw error;
    const location = first.location === null ? '' : `${first.location.file}:${first.location.line}: `;
    const missing = /^No matching export in ".*protocol\.[jt]s" for import "(.*)"$/.exec(first.text)?.[1];
    const why = missing === undefined ? first.text : `"${missing}" is not in clew/system: ${nodesGet}`;
    throw new UsageError(`can't bundle the system for its nodes: ${location}${why}`);
  }
}

async function hasSize(path: string, size: number): Promise<boolean> {
  try {
    return (await stat(path)).size === size;
  } catch {
    return false;
  }
}
