/**
 * Packs the files of a service: its definition, its scripts, all their imports including packages, and the contents of
 * their working directories. Workers restore the same layout, so that programs resolve files as they do here.
 */

import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { build, type Plugin } from 'esbuild';
import { RunError } from '../../core/errors.ts';
import { isInFolder } from '../../core/paths.ts';
import { packageOf } from '../../cluster/nodejs/packages.ts';
import { linksTo, readableIn } from './files.ts';

interface Project {
  /** The definition, as a path in `files`. */
  readonly module: string;
  /** By path, in Base64. */
  readonly files: Readonly<Record<string, string>>;
  /** Symbolic links: the target of each path. */
  readonly links: Readonly<Record<string, string>>;
}

/** Treats unresolvable imports (optional packages) and binary modules as external. */
const asFound: Plugin = {
  name: 'as-found',
  setup({ onResolve, resolve: find }) {
    const marker = Symbol('asked');
    onResolve({ filter: /./ }, async ({ path, pluginData, ...from }) => {
      if (pluginData === marker || from.kind === 'entry-point') return null;
      const { errors, path: found } = await find(path, { ...from, pluginData: marker });
      return errors.length > 0 || /\.(?:node|wasm)$/.test(found) ? { path, external: true } : null;
    });
  },
};

/** The files that these modules import, with whole packages, and those in the working directories `folders`. */
export async function projectFiles(
  entryPoints: readonly string[],
  folders: readonly string[] = [],
): Promise<readonly string[]> {
  const { metafile } = await build({
    // Two entry points may share a base name, from which their output would be named.
    entryPoints: entryPoints.map((path, index) => ({ in: path, out: String(index) })),
    absWorkingDir: sep,
    bundle: true,
    external: ['clew', 'clew/*'],
    platform: 'node',
    format: 'esm',
    // Resolve as Node does, without the conditions of bundlers.
    conditions: [],
    mainFields: ['main'],
    plugins: [asFound],
    outdir: sep,
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  const code = Object.keys(metafile.inputs).flatMap((path) => (path.includes(':') ? [] : [resolve(sep, path)]));
  // Send whole packages: they may load other files under Node than in a bundler, and read data files.
  const packages = new Set(code.flatMap((path) => installed.exec(path)?.[0] ?? []));
  const own = code.filter((path) => !installed.test(path));
  // A library of the same repository reads files beside its code, too.
  const read = folders.length === 0 ? [] : await readableIn([...folders, ...own.map(packageOf)]);
  return [
    ...read,
    ...own,
    ...new Set(own.flatMap(describingPackage)),
    ...(await Promise.all([...packages].map(filesIn))).flat(),
  ];
}

/**
 * Returns the packed project as text. `scripts` are paths, `folders` the working directories, and `named` other files
 * that programs read.
 */
export async function packProject(
  module: string,
  scripts: readonly string[],
  folders: readonly string[] = [],
  named: readonly string[] = [],
): Promise<string> {
  const paths = [...(await projectFiles([resolve(module), ...scripts], folders)), ...named];
  const common = foldersOf(resolve(module)).find((folder) => paths.every((path) => isInFolder(path, folder))) ?? sep;
  const files = [...new Set(paths)].sort().map(async (path) => {
    return [relative(common, path).replaceAll(sep, '/'), (await readFile(path)).toString('base64')] as const;
  });
  const links = (await linksTo(paths)).filter(([link]) => isInFolder(link, common));
  const project: Project = {
    module: relative(common, resolve(module)).replaceAll(sep, '/'),
    files: Object.fromEntries(await Promise.all(files)),
    links: Object.fromEntries(
      links.map(([link, to]) => [relative(common, link).replaceAll(sep, '/'), relative(dirname(link), to)]),
    ),
  };
  return (await promisify(gzip)(JSON.stringify(project))).toString('base64');
}

/** The files of a packed project. */
export async function filesOfProject(text: string): Promise<ReadonlyMap<string, Buffer>> {
  const { files } = await parseProject(text);
  return new Map(Object.entries(files).map(([name, content]) => [name, Buffer.from(content, 'base64')]));
}

const parseProject = async (text: string): Promise<Project> =>
  JSON.parse((await promisify(gunzip)(Buffer.from(text, 'base64'))).toString()) as Project;

/** The suffix that turns the path of an archive into that of its unpacked folder. */
const mark = '-files';

/** Where an unpacked service lies, by the path of its definition; null for any other module. */
export function projectAt(path: string): { readonly root: string; readonly module: string } | null {
  const root = foldersOf(path).find((folder) => folder.endsWith(`.project${mark}`));
  return root === undefined ? null : { root, module: relative(root, path) };
}

/** Unpacks the files next to `path`, unless that was done before, and returns the path of the definition. */
export async function unpackProject(text: string, path: string): Promise<string> {
  const directory = `${path}${mark}`;
  const { module, files, links } = await parseProject(text);
  const place = join(directory, module);
  if (existsSync(directory)) return place;
  const draft = `${directory}.${process.pid}.tmp`;
  const placeOf = async (name: string): Promise<string> => {
    const file = join(draft, name);
    if (!isInFolder(file, draft)) throw new RunError(`${name} is outside its project directory`);
    await mkdir(dirname(file), { recursive: true });
    return file;
  };
  for (const [name, content] of Object.entries(files))
    await writeFile(await placeOf(name), Buffer.from(content, 'base64'));
  for (const [name, to] of Object.entries(links)) {
    const link = await placeOf(name);
    if (!isInFolder(resolve(dirname(link), to), draft)) throw new RunError(`${name} leads out of its project`);
    await symlink(to, link, 'junction');
  }
  await rename(draft, directory).catch(async (thrown: unknown) => {
    // Another worker was faster.
    if (!existsSync(directory)) throw thrown;
    await rm(draft, { recursive: true });
  });
  return place;
}

/** The ancestor folders of a path, nearest first. */
function foldersOf(path: string): readonly string[] {
  const folder = dirname(path);
  return folder === path ? [] : [folder, ...foldersOf(folder)];
}

/** The nearest package.json, which says what kind of module a file is. */
function describingPackage(path: string): readonly string[] {
  const found = foldersOf(path).map((folder) => join(folder, 'package.json'));
  return found.filter(existsSync).slice(0, 1);
}

/** The folder of an installed package, at the beginning of the path of one of its files. */
const installed = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/;
const unneeded = /(?:\.md|\.map|\.d\.[mc]?ts)$/i;

async function filesIn(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const found = entries.map(async (entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesIn(path);
    return entry.isFile() && !unneeded.test(path) ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}
