/** Files that other machines need although no code imports them: those that programs read, and links to packages. */

import { existsSync } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { followLatest } from '../../store/latest.ts';

/** The limit in bytes, since the files pass through the queue and every machine stores them. */
const sizeMax = 100e6;

/** All files below a folder, except `node_modules`, `.git` and runs of Clew. */
async function filesBelow(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const latest = join(folder, 'latest');
  const isStore = entries.some(
    (entry) => entry.name === 'latest' && (entry.isSymbolicLink() || followLatest(latest) !== latest),
  );
  if (isStore) return [];
  const found = entries.map(async (entry) => {
    const path = join(folder, entry.name);
    if (entry.name === 'node_modules' || entry.name === '.git') return [];
    if (entry.isDirectory()) return filesBelow(path);
    return entry.isFile() ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}

/** The files that programs started in these folders may read. */
export async function readableIn(folders: readonly string[]): Promise<readonly string[]> {
  const paths = [...new Set((await Promise.all(folders.map(filesBelow))).flat())];
  const sized = await Promise.all(paths.map(async (path) => ({ path, size: (await stat(path)).size })));
  const total = sized.reduce((sum, { size }) => sum + size, 0);
  const [largest] = sized.toSorted((a, b) => b.size - a.size);
  if (total <= sizeMax || largest === undefined) return paths;
  const inMB = (bytes: number): string => `${Math.ceil(bytes / 1e6)} MB`;
  const least = `${largest.path} alone has ${inMB(largest.size)}`;
  throw new UsageError(
    `the files of the service have ${inMB(total)}, and at most ${inMB(sizeMax)} can be sent to other machines: ${least}`,
  );
}

/** The links in `node_modules` folders that lead to these files, as pnpm and workspaces make them. Each has its path and its real path. */
export async function linksTo(paths: readonly string[]): Promise<readonly (readonly [link: string, to: string])[]> {
  const folders = new Set<string>();
  for (const path of paths) for (let at = dirname(path); !folders.has(at); at = dirname(at)) folders.add(at);
  const all = await Promise.all(
    [...folders].map(async (folder) => {
      const installed = join(folder, 'node_modules');
      if (!existsSync(installed)) return [];
      const names = await readdir(installed, { withFileTypes: true });
      const scoped = names.filter((entry) => entry.name.startsWith('@') && entry.isDirectory());
      const inScopes = scoped.map(({ name }) => readdir(join(installed, name), { withFileTypes: true }));
      const links = [...names, ...(await Promise.all(inScopes)).flat()].filter((entry) => entry.isSymbolicLink());
      return Promise.all(
        links.map(async ({ parentPath, name }) => {
          const link = join(parentPath, name);
          return [link, await realpath(link).catch(() => '')] as const;
        }),
      );
    }),
  );
  return all.flat().filter(([, to]) => folders.has(to));
}
