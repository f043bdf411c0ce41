/** `node:fs`: Node's own code, evaluated for each process, over the simulated binding of `file-binding.ts`. */

import { readFileSync, statSync } from 'node:fs';
import { Interface } from 'node:readline';
import { bindingOf } from '../../os/isolation/fence.ts';
import { caller, type Process } from '../../os/process.ts';
import { Request } from '../../os/fs/disk-time.ts';
import { kernel, kernelClasses } from './file-binding.ts';
import { folders } from './folders.ts';
import { basicsOf, natives, type Exports, type Require } from './natives/index.ts';
import { FSEvent, StatWatcher } from './watchers.ts';

function createBlobFromFilePath(path: string, options: { readonly type: string }): Blob {
  // Node reports a missing file as an error of `stat`.
  statSync(path);
  const bytes = readFileSync(path);
  caller().announce('fs.openAsBlob', 'it reads the file at once, so the blob stays readable when the file changes');
  return new Blob([bytes], options);
}

/** Closing a file ends its stream, even while a reader has locked it. */
class FileStream extends (ReadableStream as new (source: object) => object) {
  readonly end: () => void;
  constructor(source: object) {
    let controller: ReadableByteStreamController;
    super({ ...source, start: (given: typeof controller) => void (controller = given) });
    this.end = () => {
      try {
        controller.close();
        controller.byobRequest?.respond(0);
      } catch {
        // It has ended already.
      }
    };
  }
}

const lazily = (load: Require) => (target: object, id: string, names: readonly string[]) => {
  for (const name of names) {
    const set = (value: unknown): void => void Object.defineProperty(target, name, { value, writable: true });
    Object.defineProperty(target, name, { enumerable: true, configurable: true, get: () => load(id)[name], set });
  }
};

const filesOf = natives('fs', (process) => ({
  own: ['fs', 'fs/promises'],
  modules: {
    'internal/blob': () => ({ createBlobFromFilePath }),
    'internal/readline/interface': () => ({ Interface }),
    'internal/util': (load) => ({ ...basicsOf(process)('internal/util'), defineLazyProperties: lazily(load) }),
    'internal/webstreams/readablestream': () => ({
      ReadableStream: FileStream,
      readableStreamCancel: (stream: FileStream) => stream.end(),
    }),
  },
  bindings: {
    fs: () => ({ ...bindingOf('fs'), ...kernel, ...kernelClasses, StatWatcher, FSReqCallback: Request }),
    fs_dir: () => folders,
    // A subclass for each process, because Node adds to the prototype.
    fs_event_wrap: () => ({ FSEvent: class extends FSEvent {} }),
  },
}));

export const fs = (process: Process): Exports => filesOf(process)('fs');
export const promises = (process: Process): Exports => filesOf(process)('fs/promises');
