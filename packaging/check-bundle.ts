/**
 * Bundles `clew check` and `clew/check`. A small history takes less time to check than its 150 modules take to load.
 *
 * A bundle is a second copy of those modules. The command line recognises errors by their class, so the launcher
 * (src/cli/clew.mjs) takes a bundle only for command lines that need no other module in this thread. Worker threads have their own
 * modules, and exchange only plain data with it. Models do pass between `clew/check` and the modules: whatever
 * identifies a model, a state or a model's error has to be a registered symbol or plain data.
 */

import { readFile } from 'node:fs/promises';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { build, type Plugin } from 'esbuild';

/** Modules that are loaded on demand, and only for command lines that the launcher keeps from the bundles. */
const unbundled = [
  // --read, --transform, --config and the file of a model or a checker load the user's code, which may import Clew.
  'src/cli/check/model-file.js',
  'src/cli/check/of-module.js',
  'src/runner/resolve/load-module.js',
  'src/runner/resolve/exports.js',
  // So may a stored run.
  'src/cli/check/of-runs.js',
  // --checker and --report need so much code that a bundle would load more slowly.
  'src/workloads/index.js',
  'src/cli/check/of-data.js',
  'reports/run/page.js',
];

/** All paths are within `dist`. */
interface Bundle {
  readonly entry: string;
  readonly file: string;
  readonly leftOut: readonly string[];
}

const bundles: readonly Bundle[] = [
  {
    entry: 'src/cli/main.js',
    file: 'src/cli/check-bundle.js',
    leftOut: [...unbundled, 'src/cli/check/of-consistency.js', 'checkers/spectrum/lattice.js'],
  },
  { entry: 'src/cli/main.js', file: 'src/cli/consistency-bundle.js', leftOut: unbundled },
  { entry: 'src/public/check.js', file: 'src/public/check.js', leftOut: ['src/check/page.js'] },
];

/** Jest loads only CommonJS. */
const commonJs: Bundle = { entry: 'src/public/check.js', file: 'src/public/check.cjs', leftOut: ['src/check/page.js'] };

/** What the dispatcher loads for `check`. The rest is for other commands. */
const dispatched = /\/(?:check|help|ineffective-options|repeated-options|config-defaults|commander)\.js$/;

/** Whether a module that `importer` loads on demand stays outside the bundle. */
function isLeftOut(target: string, importer: string, { leftOut }: Bundle): boolean {
  if (importer === 'src/cli/commands.js') return !dispatched.test(target);
  return importer === 'src/cli/catalogue.js' || leftOut.includes(target);
}

function ownModules(dist: string, bundle: Bundle): Plugin {
  const fromBundle = (path: string): string => `./${posix.relative(posix.dirname(bundle.file), path)}`;
  const within = (path: string): string => relative(dist, path).replaceAll(sep, '/');
  return {
    name: 'own-modules',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^\./ }, ({ kind, path, importer }) => {
        const target = within(resolve(dirname(importer), path));
        const isOutside = kind === 'dynamic-import' && isLeftOut(target, within(importer), bundle);
        return isOutside ? { path: fromBundle(target), external: true } : null;
      });
      // A module finds workers, libraries and the package's root from its own place.
      onLoad({ filter: /\.js$/, namespace: 'file' }, async ({ path }) => {
        const url = `new URL(${JSON.stringify(fromBundle(within(path)))}, import.meta.url).href`;
        const text = await readFile(path, 'utf8');
        // Libraries mention others in comments.
        if (!within(path).startsWith('libraries/') && /import\.meta\.(?!url)/.test(text))
          throw new Error(`${path} can be bundled only if it uses nothing of import.meta but its url`);
        return { contents: text.replaceAll('import.meta.url', url) };
      });
    },
  };
}

/**
 * An import of a built-in module would move to the top of the bundle, and would also load whatever that module's getters
 * load. Commander imports node:child_process for a feature that Clew does not use.
 */
const lazyBuiltIns: Plugin = {
  name: 'lazy-built-ins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace: 'built-in' }));
    onLoad({ filter: /./, namespace: 'built-in' }, ({ path }) => {
      const module = `process.getBuiltinModule(${JSON.stringify(path)})`;
      if (path === 'node:child_process')
        return { contents: `export default new Proxy({}, { get: (_, name) => ${module}[name] });` };
      // Unused exports are dropped, because they are marked as pure.
      const names = Object.keys(process.getBuiltinModule(path) ?? {}).filter((name) => /^[a-z]\w*$/i.test(name));
      const exports = names.map(
        (name) => `const $${name} = /* @__PURE__ */ get('${name}'); export { $${name} as ${name} };`,
      );
      return { contents: `const get = (name) => ${module}[name]; export default ${module}; ${exports.join('\n')}` };
    });
  },
};

/** Call it when `dist` has the modules and the libraries. */
export async function bundleCheck(dist: string): Promise<void> {
  // It comes first, because another bundle replaces its entry.
  await writeBundle(dist, commonJs);
  await Promise.all(bundles.map((bundle) => writeBundle(dist, bundle)));
}

async function writeBundle(dist: string, bundle: Bundle): Promise<void> {
  await build({
    absWorkingDir: dist,
    entryPoints: [join(dist, bundle.entry)],
    outfile: join(dist, bundle.file),
    allowOverwrite: true,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    ...(bundle === commonJs && {
      format: 'cjs',
      define: { 'import.meta.url': 'bundleUrl' },
      banner: { js: `'use strict'; const bundleUrl = require('node:url').pathToFileURL(__filename).href;` },
    }),
    packages: 'external',
    // Identifiers stay, because Commander names its errors after their class.
    minifyWhitespace: true,
    minifySyntax: true,
    // Node prints the line at which an uncaught error was thrown.
    lineLimit: 200,
    plugins: [ownModules(dist, bundle), lazyBuiltIns],
    logLevel: 'error',
  });
}
