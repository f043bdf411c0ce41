/**
 * Deterministic zlib. Node compresses on its thread pool; here compression runs synchronously, and the result is
 * delivered after a simulated delay.
 */

import { bindingOf } from '../../os/isolation/fence.ts';
import { caller } from '../../os/process.ts';
import { replaceFunction, type Method, type Replaced } from '../../os/isolation/replace.ts';

const takesUs = 50;

/** The native handle of a `node:zlib` stream. */
interface Compressor {
  onerror: (...error: readonly unknown[]) => void;
  /** Compresses synchronously, and calls `onerror` on failure. */
  writeSync(...given: readonly unknown[]): void;
}

/** The write callback of each compressor. */
const callbacks = new WeakMap<Compressor, () => void>();

function write(this: Compressor, ...given: readonly unknown[]): void {
  const { onerror } = this;
  let error: readonly unknown[] | null = null;
  this.onerror = (...all) => {
    error = all;
  };
  this.writeSync(...given);
  this.onerror = onerror;
  caller().awaits(takesUs, 'zlib', () => {
    if (error === null) callbacks.get(this)?.call(this);
    else onerror.apply(this, error as unknown[]);
  });
}

const classes = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

/** The binding for one process. It has a subclass, because `node:zlib` adds to the prototype. */
export const ownCompressors = (): object => ({
  ...bindingOf('zlib'),
  Zlib: class extends (bindingOf('zlib')['Zlib'] as unknown as new () => object) {},
});

export const compressors = (): readonly Replaced[] =>
  classes.flatMap((name) => {
    const { prototype } = bindingOf('zlib')[name] as { readonly prototype: Record<string, Method> };
    const begin = prototype['init'] as Method;
    function init(this: unknown, ...given: unknown[]): unknown {
      callbacks.set(this as Compressor, given.find((one) => typeof one === 'function') as () => void);
      return Reflect.apply(begin, this, given);
    }
    return [replaceFunction(prototype, 'init', init), replaceFunction(prototype, 'write', write as Method)];
  });
