/** Copies the host paths that a compose project mounts, so that containers never change the user's files. */

import { randomUUID } from 'node:crypto';
import { constants, lstatSync, realpathSync, statSync, type Stats } from 'node:fs';
import { chmod, copyFile, lchown, lstat, lutimes, mkdir, readdir, readlink, symlink } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';

import type Docker from 'dockerode';

import { UsageError } from '../../core/errors.ts';
import { engineDoes } from '../docker/engine.ts';
import { nodeImage } from '../docker/image.ts';
import type { Machines } from '../docker/machines.ts';
import { nameOfRun, runLabel, type EngineRun } from '../docker/owner.ts';

type MakingRun = Pick<EngineRun, 'engine' | 'labels'>;

export interface MountCopies {
  /** The path that the copy of a folder or file will have for the engine. Throws a UsageError if it can't be copied. */
  readonly copyOf: (path: string) => string;
  readonly make: () => Promise<void>;
  /** The containers must be gone. */
  readonly remove: () => Promise<void>;
}

/** Collects the paths to copy. None may contain `ownFolder`. */
export function mountedPaths(ownFolder: string) {
  const all = new Set<string>();
  return {
    all,
    /** Returns the real path, since the engine follows a link that it mounts. */
    add(path: string): string {
      const source = realPathOf(path);
      checkCopied(path, source, ownFolder);
      all.add(source);
      return source;
    },
    outermost: () => [...all].filter((path) => !parentsOf(path).some((parent) => all.has(parent))),
  };
}

/** Copies keep their absolute paths below `folder`, so that nested mounts share files as the originals do. */
export function copies(folder: string, run: MakingRun): MountCopies {
  const paths = mountedPaths(folder);
  return {
    copyOf: (path) => join(folder, paths.add(path)),
    /** The engine copies folders that this user can't read. */
    async make(): Promise<void> {
      await mkdir(folder);
      for (const source of paths.outermost()) {
        await mkdir(dirname(join(folder, source)), { recursive: true });
        await copyTree(source, join(folder, source)).catch(async (thrown: unknown) => {
          if ((thrown as NodeJS.ErrnoException).code !== 'EACCES' || !statSync(source).isDirectory()) throw thrown;
          await copyByEngine(run, source, join(folder, source));
        });
      }
      // Like the engine, create a folder for a path that does not exist.
      for (const source of paths.all)
        if (!isThere(join(folder, source))) await mkdir(join(folder, source), { recursive: true });
    },
    /** Removes files that containers created as root, too. */
    async remove(): Promise<void> {
      if (process.getuid?.() === 0 || !isThere(folder)) return;
      const program = `for (const name of fs.readdirSync('/to')) fs.rmSync('/to/' + name, { recursive: true })`;
      await withContainer(run, [{ Type: 'bind', Source: folder, Target: '/to' }], program, async (container) => {
        await container.start();
        await container.wait();
      });
    },
  };
}

const isThere = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** Rejects if this user may not inspect the path: the copy would silently lack it. */
export const statIfThere = (path: string): Promise<Stats | null> =>
  lstat(path).catch((thrown: unknown) => {
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown;
    return null;
  });

function parentsOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...parentsOf(parent)];
}

/** Resolves symbolic links in the part of the path that exists. */
export function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
}

/** Kernel file systems, whose files are mostly endless. */
const ofTheKernel = /^\/(proc|sys|dev)(\/|$)/;

/** Throws a UsageError unless `source`, the real path of `path`, can be copied into `folder`. */
export function checkCopied(path: string, source: string, folder: string): void {
  const found = statSync(source, { throwIfNoEntry: false });
  const refuse = (what: string): never => {
    throw new UsageError(
      `the compose project mounts ${what}, which can't be copied: leave it out in a compose file for tests`,
    );
  };
  const name = path === source ? path : `${path} (${source})`;
  if (found?.isSocket() === true) refuse(`the socket ${name}`);
  if (ofTheKernel.test(source)) refuse(`the kernel path ${name}`);
  if (found !== undefined && !found.isFile() && !found.isDirectory()) refuse(`the special file ${name}`);
  if (!relative(source, realPathOf(folder)).startsWith('..')) refuse(`${name} with Clew's own files`);
}

/** Runs `work` with a root container that has these mounts. */
export async function withContainer(
  { engine, labels }: MakingRun,
  Mounts: Docker.MountConfig,
  program: string,
  work: (container: Docker.Container) => Promise<unknown>,
): Promise<void> {
  const { image, node } = await nodeImage(engine);
  // The user's folders must keep their SELinux labels.
  const HostConfig = { Mounts, NetworkMode: 'none', SecurityOpt: ['label=disable'] };
  const name = `${nameOfRun(labels[runLabel] ?? '')}-files-${randomUUID()}`;
  const options = { name, Image: image, Entrypoint: [node, '-e', program], Labels: { ...labels }, HostConfig };
  const doing = engine.docker.createContainer(options).then(async (container) => {
    await work(container).finally(() => container.remove({ force: true }));
  });
  await engineDoes('accessing the files of mounts', doing);
}

/** The container need not run: the engine reads and writes its files. */
async function copyByEngine(run: MakingRun, from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  const mounts: Docker.MountConfig = [
    { Type: 'bind', Source: from, Target: '/from', ReadOnly: true },
    { Type: 'bind', Source: to, Target: '/to' },
  ];
  await withContainer(run, mounts, '', async (container) =>
    container.putArchive(await container.getArchive({ path: '/from/.' }), { path: '/to' }),
  );
}

/** Symbolic links are copied as links, since they resolve inside the container. Sockets and devices are left out. */
async function copyTree(from: string, to: string): Promise<void> {
  const found = await statIfThere(from);
  if (found === null) return;
  if (found.isSymbolicLink()) await symlink(await readlink(from), to);
  else if (found.isFile()) await copyFile(from, to, constants.COPYFILE_FICLONE);
  else if (found.isDirectory()) {
    await mkdir(to);
    for (const name of await readdir(from)) await copyTree(join(from, name), join(to, name));
  } else return;
  // Servers check who owns their data. Only root can change the owner.
  if (process.getuid?.() === 0) await lchown(to, found.uid, found.gid);
  if (!found.isSymbolicLink()) await chmod(to, found.mode);
  await lutimes(to, found.atime, found.mtime);
}

/** The folder for a node's assertions, here and in its containers. Null if the engine does not see this machine's files. */
export const assertionsMount = ({ home, engine }: Machines, node: string) =>
  engine.features.files === true ? { source: join(home, 'assertions', node), target: '/clew-assertions' } : null;
