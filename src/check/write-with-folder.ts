/** A module of its own, so that `clew/check` loads the file system only when it writes a page. */

import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

export async function writeWithFolder(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
}
