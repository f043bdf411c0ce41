/**
 * `Blob` and `File` for simulated programs. Real threads read the data, and the result is delivered as a simulated
 * event.
 */

import { caller } from '../../os/process.ts';

type Method = (this: never, ...given: unknown[]) => unknown;

// The original method, saved before it is replaced.
const { arrayBuffer: arrayBufferOf } = Blob.prototype;
const bytesOf = async (blob: Blob): Promise<ArrayBuffer> =>
  caller().fromMachine('blob', () => arrayBufferOf.call(blob));

/** The chunk size of a blob's stream, as in Node. */
const chunkBytes = 65_536;

/** Replacements for the methods of `Blob`. */
export const blobMethods: Readonly<Record<string, Method>> = {
  arrayBuffer(this: Blob) {
    return bytesOf(this);
  },
  async bytes(this: Blob) {
    return new Uint8Array(await bytesOf(this));
  },
  async text(this: Blob) {
    return new TextDecoder().decode(await bytesOf(this));
  },
  textStream(this: Blob) {
    return this.stream().pipeThrough(new TextDecoderStream());
  },
  stream(this: Blob) {
    let left: Uint8Array | null = null;
    return new ReadableStream({
      type: 'bytes',
      pull: async (controller) => {
        left ??= new Uint8Array(await bytesOf(this));
        if (left.length > 0) controller.enqueue(left.slice(0, chunkBytes));
        left = left.subarray(chunkBytes);
        if (left.length > 0) return;
        controller.close();
        controller.byobRequest?.respond(0);
      },
    });
  },
};

const RealFile = File;
const changedMs = new WeakMap<File, number>();

/** A `File` whose `lastModified` defaults to the simulated time. */
export const SimulatedFile = new Proxy(RealFile, {
  construct(target, [bits, name, options]: [BlobPart[], string, FilePropertyBag | undefined], newTarget) {
    const now = Date.now();
    const made = Reflect.construct(target, [bits, name, { lastModified: now, ...options }], newTarget) as File;
    changedMs.set(made, options?.lastModified ?? now);
    return made;
  },
});
type BlobPart = ConstructorParameters<typeof RealFile>[0][number];
type FilePropertyBag = ConstructorParameters<typeof RealFile>[2];

/** Also covers files that Node's internals have created. */
export const lastModified = (file: File): number => changedMs.getOrInsertComputed(file, () => Date.now());
