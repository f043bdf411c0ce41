/** Replaces a file in one step, so that no reader sees a part of it. */

import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';

/** Writes a temporary file, syncs it and renames it, so that a crash leaves either the old or the new file. */
export async function replaceFile(path: string, content: string | Iterable<Uint8Array>, mode?: number): Promise<void> {
  const temporary = `${path}.${String(process.pid)}.tmp`;
  try {
    // Never write through an existing file of that name, which may be a link.
    await rm(temporary, { force: true });
    // Node.js 20 has to parse the bundle of `clew/check` before it can say that it is too old, and it lacks `await using`.
    const file = await open(temporary, 'wx', mode);
    try {
      await file.writeFile(content);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (thrown) {
    await rm(temporary, { force: true });
    throw thrown;
  }
}

/** For caches and other files that need not survive a power cut. Other threads and processes may write it meanwhile. */
export function replaceFileSync(path: string, content: string | Uint8Array, mode?: number): void {
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    writeFileSync(temporary, content, { mode });
    renameSync(temporary, path);
  } catch (thrown) {
    rmSync(temporary, { force: true });
    throw thrown;
  }
}
