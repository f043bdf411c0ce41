/** Finds a module's exports without running it. */

import { pathToFileURL } from 'node:url';
import type { BuildFailure } from 'esbuild';
import { messageOf } from '../../core/errors.ts';
import { provideEntries } from '../../core/user-modules.ts';

const textModule = (text: string): string => `data:text/javascript,${encodeURIComponent(text)}`;

/** No module exports this name. */
const missing = 'clewWouldRun';
let probes = 0;

/**
 * Whether the module at `path` exports or re-exports `name`; null if it can't be loaded. Node.js links all modules
 * before it runs any. So the probe imports `name` and then a name that does not exist, and the link error shows which
 * one is missing. For CommonJS modules, Node.js detects exports from the source text.
 */
export async function isExported(path: string, name: string): Promise<boolean | null> {
  provideEntries();
  const address = JSON.stringify(pathToFileURL(path).href);
  // Node caches a failed import, so each probe needs a distinct text.
  const importing = textModule(`import { ${name} as wanted } from ${address}; // ${probes++}`);
  const probe = textModule(
    `import ${JSON.stringify(importing)}; import { ${missing} } from ${JSON.stringify(textModule(''))};`,
  );
  try {
    await import(probe);
  } catch (thrown) {
    const message = messageOf(thrown);
    if (message.includes(`'${missing}'`)) return true;
    if (message.includes(pathToFileURL(path).href) && message.includes(`does not provide an export named '${name}'`))
      return false;
  }
  return null;
}

/** The export names of an ES module, found by parsing, or the parse error. It does not follow `export *`. */
export async function exportsOf(text: string): Promise<readonly string[] | string> {
  const { build } = await import('esbuild');
  try {
    const { metafile } = await build({
      // The text and not the path, so that esbuild parses exactly the text whose hash was checked.
      stdin: { contents: text, loader: 'ts' },
      absWorkingDir: process.cwd(),
      bundle: false,
      format: 'esm',
      write: false,
      metafile: true,
      logLevel: 'silent',
      // A tsconfig.json near the module must not affect the result.
      tsconfigRaw: {},
    });
    return Object.values(metafile.outputs).flatMap((output) => output.exports);
  } catch (error) {
    const [first] = (error as Partial<BuildFailure>).errors ?? [];
    return first?.text ?? messageOf(error);
  }
}
