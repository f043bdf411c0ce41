/** Writes the non-streamed files of a run atomically. */

import { open, rename, rm } from 'node:fs/promises';
import { storeError, runFile } from './layout.ts';
import { planPieces, type RunPlan } from './plan.ts';

/**
 * Replaces the file at `path` with `text` by writing a temporary file, syncing and renaming it, so that a crash leaves
 * either the old or the new file. Throws a RunError that names the file.
 */
export async function writeAtomically(path: string, text: string | Iterable<Uint8Array>): Promise<void> {
  const temporary = `${path}.${String(process.pid)}.tmp`;
  try {
    // Never write through an existing file of that name, which may be a link.
    await rm(temporary, { force: true });
    const file = await open(temporary, 'wx');
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (thrown) {
    await rm(temporary, { force: true });
    throw storeError('write', path, thrown);
  }
}

const chunkCharacters = 2 ** 20;

function* inChunks(pieces: Iterable<string>): Generator<Uint8Array> {
  let chunk = '';
  for (const piece of pieces) {
    chunk += piece;
    if (chunk.length < chunkCharacters) continue;
    yield Buffer.from(chunk);
    chunk = '';
  }
  yield Buffer.from(chunk);
}

/** Like `writeAtomically`, for a text that may be too long for one string. */
export const writePieces = (path: string, pieces: Iterable<string>): Promise<void> =>
  writeAtomically(path, inChunks(pieces));

export const writeJson = (path: string, value: object): Promise<void> =>
  writeAtomically(path, `${JSON.stringify(value, null, 2)}\n`);

export const writePlan = (directory: string, plan: RunPlan): Promise<void> =>
  writePieces(runFile(directory, 'schedule'), planPieces(plan));
