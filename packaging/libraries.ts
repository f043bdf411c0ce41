/**
 * The libraries of `libraries.json` come within the package, each as one file. Installed by npm they are some 150 packages, most of whose
 * bytes are source maps, other builds, and parts that Clew never calls.
 */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';
import { packageRoot } from '../src/core/package.ts';
import libraries from './libraries.json' with { type: 'json' };

const folder = 'libraries';
const nameOf = (specifier: string): string => specifier.replace('@', '').replaceAll('/', '-');

/** Where the bundle of a library lies within `dist`; null for what npm installs. */
export const bundleOf = (specifier: string): string | null =>
  libraries.includes(specifier) ? `${folder}/${nameOf(specifier)}.js` : null;

/** Clew builds no image by BuildKit, and refuses an engine on another machine: gRPC and SSH, with its native code, stay out. */
const withoutUnused: Plugin = {
  name: 'without-unused',
  setup({ onLoad }) {
    onLoad({ filter: /(dockerode[\\/]lib[\\/](session|buildkit)|docker-modem[\\/]lib[\\/]ssh)\.js$/ }, () => ({
      contents: 'module.exports = () => { throw new Error("Clew comes without BuildKit and SSH"); };',
    }));
  },
};

/** The package split-ca has no licence text to pass on. It splits a file of certificates, which Node takes whole. */
const withoutSplitCa: Plugin = {
  name: 'without-split-ca',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^split-ca$/ }, ({ path }) => ({ path, namespace: 'certificates' }));
    onLoad({ filter: /./, namespace: 'certificates' }, () => ({
      contents: "module.exports = (path) => [process.getBuiltinModule('fs').readFileSync(path, 'utf8')];",
    }));
  },
};

/** An entry for each library, which names what it exports: esbuild does not look into CommonJS for that. */
const entries: Plugin = {
  name: 'entries',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /./ }, ({ kind, path }) => (kind === 'entry-point' ? { path, namespace: 'entry' } : null));
    onLoad({ filter: /./, namespace: 'entry' }, async ({ path }) => {
      const names = Object.keys((await import(path)) as object).filter((name) => /^[\w$]+$/.test(name));
      return { contents: `export { ${names.join(', ')} } from '${path}';`, resolveDir: packageRoot };
    });
  },
};

export async function bundleLibraries(dist: string): Promise<void> {
  // esbuild asks for the entries at once. Vega has a top-level await, so its import could then end before its exports exist.
  for (const specifier of libraries) await import(specifier);
  const { metafile } = await build({
    absWorkingDir: packageRoot,
    entryPoints: libraries.map((specifier) => ({ in: specifier, out: nameOf(specifier) })),
    outdir: join(dist, folder),
    bundle: true,
    // Libraries share packages, such as asn1js.
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    // Optional: Vega would measure text with the first, and debug would colour its output with the second.
    external: ['canvas', 'supports-color'],
    banner: {
      js: "const require = (id) => process.getBuiltinModule(id) ?? process.getBuiltinModule('module').createRequire(import.meta.url)(id);",
    },
    plugins: [entries, withoutUnused, withoutSplitCa],
    metafile: true,
    logLevel: 'error',
  });
  await writeFile(join(dist, folder, 'LICENSES.md'), await licences(metafile));
}

/** The licence files of a package, or else that section of its README. Throws if it has neither: it may not be bundled then. */
export async function licenceText(directory: string): Promise<string> {
  const read = async (pattern: RegExp): Promise<string> => {
    const files = (await readdir(directory)).filter((file) => pattern.test(file));
    return (await Promise.all(files.map((file) => readFile(join(directory, file), 'utf8')))).join('\n\n');
  };
  const files = await read(/^(licen[cs]e|notice|copying)/i);
  if (files !== '') return files;
  const section = /^#+ licen[cs]e\s+([^]*copyright[^]*)/im.exec(await read(/^readme/i))?.[1];
  if (section === undefined) throw new Error(`${directory} has no licence text, so it can't be bundled`);
  return section;
}

/** A package may itself bundle others, whose copyright is then only in comments that esbuild drops. */
async function noticesIn(paths: readonly string[]): Promise<readonly string[]> {
  const sources = await Promise.all(paths.map((path) => readFile(join(packageRoot, path), 'utf8')));
  const comments = sources.flatMap((source) => source.match(/^\/\*[^]*?\*\//gm) ?? []);
  return [...new Set(comments.filter((comment) => comment.includes('Copyright')))].map((text) => `~~~\n${text}\n~~~`);
}

/** Name, version and licence of each package that has code in a bundle. */
async function licences({ inputs }: Metafile): Promise<string> {
  const roots = Object.keys(inputs).flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const sections = [...new Set(roots)].sort().map(async (root) => {
    const directory = join(packageRoot, root);
    const { name, version, license } = JSON.parse(await readFile(join(directory, 'package.json'), 'utf8')) as Readonly<
      Record<string, string>
    >;
    const notices = await noticesIn(Object.keys(inputs).filter((path) => path.startsWith(`${root}/`)));
    return [`## ${name} ${version} (${license})`, await licenceText(directory), ...notices].join('\n\n').trim();
  });
  return `${['# Packages that are bundled in this folder', ...(await Promise.all(sections))].join('\n\n')}\n`;
}
