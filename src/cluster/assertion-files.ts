/** The files to which real programs write their assertions. They lie outside the node's disk, so no fault touches them. */

import {
  chmodSync,
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import type { AssertionLoss } from '../core/assertion-results.ts';
import { attempt, messageOf } from '../core/errors.ts';
import type { AssertionSource } from './machines/platform.ts';

/** At most this much of a file is read at a time, and compared with what was read before. A longer line is cut. */
const chunkBytes = 1 << 22;
/** Two writes within this time may leave a file with the same timestamp. */
const timestampMs = 2000;

const overwritten =
  'a process has overwritten the assertions of another: use an SDK that appends (Go 0.8.0, Python or Rust 0.4.0, or later)';

/** Whether a line lacks only its line break. Some programs write that separately, or not at all. */
export const isCompleteRecord = (text: string): boolean =>
  text.endsWith('}') && attempt(() => JSON.parse(text) !== null, false);

/** Creates `folder`. `inside` is its path for the programs, if a container mounts it elsewhere. */
export function assertionFiles(folder: string, inside: string = folder): AssertionSource {
  mkdirSync(folder, { recursive: true });
  // Programs may run as any user. The folder above keeps the other users of this machine out.
  chmodSync(folder, 0o777);
  const readers = new Map<string, FileReader>();
  const listener: Listener = { line: () => undefined, loss: () => undefined };
  const files = (): readonly string[] => attempt(() => readdirSync(folder), []).map((name) => join(folder, name));
  const poll = (): void => {
    for (const path of files()) {
      const reader = readers.get(path) ?? new FileReader(path, listener);
      readers.set(path, reader);
      // Programs may keep logs and other output in the same folder.
      if (path.endsWith('.jsonl')) reader.poll();
    }
  };
  return {
    // One file for each program, because older SDKs truncate theirs, and do not append.
    pathOf: (program) => `${inside}/${program}.jsonl`,
    onLine: (line) => void (listener.line = line),
    onLoss: (loss) => void (listener.loss = loss),
    poll,
    clear() {
      poll();
      for (const path of files()) attempt(() => rmSync(path), undefined);
      for (const { rest } of readers.values()) if (rest !== '') listener.line(rest);
      readers.clear();
    },
  };
}

interface Listener {
  line: (line: string) => void;
  loss: (loss: AssertionLoss, reason: string) => void;
}

function readAt(fd: number, offset: number, length: number): Buffer {
  const buffer = Buffer.alloc(Math.min(chunkBytes, length));
  return buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, offset));
}

/** Follows a file, and begins again if bytes that it has read have changed. */
class FileReader {
  /** The incomplete line at the end. */
  rest = '';
  readonly #path: string;
  readonly #listener: Listener;
  #offset = 0;
  #head: Buffer = Buffer.alloc(0);
  /** The file's timestamp at the last read, if any later write must change it. */
  #settledAtMs: number | null = null;

  constructor(path: string, listener: Listener) {
    this.#path = path;
    this.#listener = listener;
  }

  poll(): void {
    let fd: number | null = null;
    try {
      // The program controls the folder: follow no link out of it, and do not wait for a pipe.
      fd = openSync(this.#path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      const stats = fstatSync(fd);
      if (!stats.isFile() || stats.ctimeMs === this.#settledAtMs) return;
      this.#settledAtMs = Date.now() - stats.ctimeMs > timestampMs ? stats.ctimeMs : null;
      this.#read(fd, stats.size);
    } catch (thrown) {
      this.#listener.loss('unreadable', messageOf(thrown));
    } finally {
      if (fd !== null) closeSync(fd);
    }
  }

  #read(fd: number, size: number): void {
    if (size < this.#offset || !readAt(fd, 0, this.#head.length).equals(this.#head)) {
      this.#listener.loss('overwritten', overwritten);
      this.#offset = 0;
      this.#head = Buffer.alloc(0);
    }
    while (this.#offset < size) {
      const bytes = readAt(fd, this.#offset, size - this.#offset);
      let end = bytes.lastIndexOf('\n') + 1;
      if (bytes.length - end === chunkBytes || isCompleteRecord(bytes.toString('utf8', end))) end = bytes.length;
      this.rest = bytes.toString('utf8', end);
      if (end === 0) return;
      this.#offset += end;
      if (this.#head.length < chunkBytes)
        this.#head = Buffer.concat([this.#head, bytes], Math.min(chunkBytes, this.#offset));
      for (const line of bytes.toString('utf8', 0, end).split('\n')) if (line !== '') this.#listener.line(line);
    }
  }
}
