/** The server's write-ahead log of requests. The server exits if it can't trust its disk. */

import { existsSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { has } from './bugs.ts';
import type { Request } from './wire.ts';

export const isRestart = existsSync('log');
const file = openSync('log', 'a');

function exit(reason: string): never {
  process.stderr.write(`${reason}\n`);
  process.exit(1);
}

/** Returns the logged requests, and removes a torn last record. */
export function recover(): readonly Request[] {
  const lines = readFileSync('log', 'latin1').split('\n').slice(0, -1);
  const records = lines.map((line) => line.split('\t'));
  const broken = records.findIndex(([sum, text = '']) => sum !== String(crc32(text)));
  const count = broken < 0 ? lines.length : broken;
  if (count < lines.length - 1 && !has('ignores-corruption') && !has('late-sync')) exit('the log is corrupt');
  ftruncateSync(
    file,
    lines.slice(0, count).reduce((bytes, line) => bytes + line.length + 1, 0),
  );
  fsyncSync(file);
  fsyncSync(openSync('.', 'r'));
  return records.slice(0, count).map(([, text = '']) => JSON.parse(text) as Request);
}

/** Returns whether the request is in the log. */
export function append(request: Request): boolean {
  const text = JSON.stringify(request);
  const line = `${crc32(text)}\t${text}\n`;
  try {
    if (writeSync(file, line) < line.length) throw new Error('short write');
    if (!has('late-sync')) fsyncSync(file);
    return true;
  } catch (thrown) {
    return has('ignores-write-error') ? false : exit(String(thrown));
  }
}

if (has('late-sync')) setInterval(() => fsyncSync(file), 1000);
