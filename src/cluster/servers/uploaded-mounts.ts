/**
 * Copies the host paths that a compose project mounts into a volume, through the engine's API. It is for engines that
 * can't see this machine's temporary folder, and would mount empty folders in place of the copies there.
 */

import { createReadStream } from 'node:fs';
import { readdir, readlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

import { pack, type Pack } from 'tar-stream';

import { messageOf, UsageError } from '../../core/errors.ts';
import { engineDoes } from '../docker/engine.ts';
import type { Machines } from '../docker/machines.ts';
import { mountedPaths, statIfThere, withContainer, type MountCopies } from './mounts.ts';

/** The volume has the run's labels, and is removed with the run. */
export async function uploadedCopies(machines: Machines): Promise<MountCopies> {
  const { engine, labels, home, making } = machines;
  const Name = `${machines.name}-mounts`;
  const creating = engine.docker.createVolume({ Name, Labels: { ...labels } });
  const { Mountpoint } = await engineDoes(
    `creating the volume ${Name}`,
    making(creating.then(() => engine.docker.getVolume(Name).inspect())),
  );
  const paths = mountedPaths(home);
  const upload = async (): Promise<void> => {
    if (paths.all.size === 0) return;
    await withContainer(machines, [{ Type: 'volume', Source: Name, Target: '/to' }], '', async (container) => {
      const archive = pack();
      const aborter = new AbortController();
      const body = Readable.from(archive).on('error', () => undefined);
      const sending = container.putArchive(body, { path: '/to', abortSignal: aborter.signal });
      await Promise.all([fill(archive, paths), sending]).catch((thrown: unknown) => {
        aborter.abort();
        archive.destroy();
        throw thrown;
      });
    });
  };
  return {
    copyOf: (path) => posix.join(Mountpoint, entryName(paths.add(path))),
    make: () => making(upload()),
    remove: () => Promise.resolve(),
  };
}

/** A relative POSIX path, also for one of Windows. */
const entryName = (path: string): string =>
  (process.platform === 'win32' ? path.replace(':', '').replaceAll('\\', '/') : path).replace(/^\/+/, '');

async function fill(archive: Pack, { all, outermost }: ReturnType<typeof mountedPaths>): Promise<void> {
  try {
    for (const path of outermost()) await addTree(archive, path);
    // Like the engine, create a folder for a path that does not exist.
    for (const path of all)
      if ((await statIfThere(path)) === null) archive.entry({ name: entryName(path), type: 'directory' });
  } catch (thrown) {
    throw new UsageError(`can't read what the compose project mounts (${messageOf(thrown)}): make it readable`);
  }
  archive.finalize();
}

/** Symbolic links stay links, since they resolve inside the container. Sockets and devices are left out. */
async function addTree(archive: Pack, path: string): Promise<void> {
  const found = await statIfThere(path);
  if (found === null) return;
  const { mode, uid, gid, mtime, size } = found;
  const header = { name: entryName(path), mode: mode & 0o7777, uid, gid, mtime };
  if (found.isSymbolicLink()) archive.entry({ ...header, type: 'symlink', linkname: await readlink(path) });
  else if (found.isFile()) await pipeline(createReadStream(path), archive.entry({ ...header, size }));
  else if (found.isDirectory()) {
    archive.entry({ ...header, type: 'directory' });
    for (const name of await readdir(path)) await addTree(archive, join(path, name));
  }
}
