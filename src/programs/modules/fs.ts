/** `node:fs` of programs: Node's own, over the simulated kernel of `file-binding.ts`. */

import realFs from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import { adapted } from '../callable.ts';
import { caller } from '../process.ts';
import { canCopy } from './file-copies.ts';
import { opendir, opendirPromised, opendirSync } from './folders.ts';
import { refusal, type Module } from './refused.ts';
import { share, unshared } from '../shared.ts';
import { deprecate } from './util.ts';
import { unwatchFile, watch, watchFile, watchPromised } from './watchers.ts';

type Options = { readonly fd?: unknown; readonly fs?: object } | string | null | undefined;

/** Streams call the functions of the program's own `fs` module, which it may have replaced. */
function withOwnModule([path, given]: readonly unknown[]): readonly unknown[] {
  const options = given as Options;
  if (options !== undefined && options !== null && typeof options !== 'object') {
    return typeof options === 'string' ? withOwnModule([path, { encoding: options }]) : [path, options];
  }
  const isHandle = typeof options?.fd === 'object' && options.fd !== null;
  return [
    path,
    isHandle || options?.fs !== undefined ? options : { ...options, fs: caller().own('node:fs', () => realFs) },
  ];
}

type StreamClass<Stream> = new (...given: never[]) => Stream;
const ReadStream = adapted(realFs.ReadStream as unknown as StreamClass<Readable>, withOwnModule);
const WriteStream = adapted(realFs.WriteStream as unknown as StreamClass<Writable>, withOwnModule);

const openAsBlob = async (path: string, options?: { readonly type?: string }): Promise<Blob> =>
  new Blob([await realFs.promises.readFile(path)], options);

const copies = canCopy ? {} : { cp: refusal('fs.cp'), cpSync: refusal('fs.cpSync') };

// Some call these with `new`.
function createReadStream(path: unknown, options?: Options): Readable {
  return new ReadStream(path, options);
}
function createWriteStream(path: unknown, options?: Options): Writable {
  return new WriteStream(path, options);
}

/** Each process has a class of its own, which warns once. All of them have the same prototype. */
function ownStats(): object {
  share(realFs.Stats.prototype, 0);
  return unshared(
    deprecate(realFs.Stats as unknown as () => unknown, 'fs.Stats constructor is deprecated.', 'DEP0180'),
  );
}

export const fs = (): Module => ({
  ...realFs,
  ...copies,
  Stats: ownStats(),
  ...{ ReadStream, WriteStream, FileReadStream: ReadStream, FileWriteStream: WriteStream },
  ...{ createReadStream, createWriteStream, opendir, opendirSync, openAsBlob },
  ...{ watch, watchFile, unwatchFile },
});

export const promises = (): Module => ({
  ...realFs.promises,
  ...(canCopy ? {} : { cp: refusal('fs.promises.cp') }),
  ...{ opendir: opendirPromised, watch: watchPromised },
});
