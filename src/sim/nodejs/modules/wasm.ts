/**
 * The global `WebAssembly` for simulated programs. Node.js compiles on other threads, whose timing is not
 * deterministic. Here a module is compiled synchronously, and cached for all processes and runs of this thread.
 */

import { crc32 } from 'node:zlib';
import { bytesIn } from '../../os/bytes.ts';
import { errorOf } from './natives/index.ts';

type Bytes = ArrayBuffer | ArrayBufferView;
type Compiled = object;
type Started = object;

interface Wasm {
  readonly Module: new (bytes: Bytes) => Compiled;
  readonly Instance: new (module: Compiled, imports?: object) => Started;
}

const real = (globalThis as unknown as { readonly WebAssembly: Wasm }).WebAssembly;
const compiled = new Map<string, Compiled>();

function moduleOf(source: Bytes): Compiled {
  const bytes = bytesIn(source);
  return compiled.getOrInsertComputed(`${bytes.length} ${crc32(bytes)}`, () => new real.Module(bytes));
}

async function bodyOf(source: Response | Promise<Response>): Promise<ArrayBuffer> {
  const response = await source;
  const type = response.headers.get('content-type');
  if (type !== 'application/wasm') throw errorOf('ERR_WEBASSEMBLY_RESPONSE', `has unsupported MIME type '${type}'`);
  if (!response.ok) throw errorOf('ERR_WEBASSEMBLY_RESPONSE', `has status code ${response.status}`);
  return response.arrayBuffer();
}

const simulated = {
  compile: async (source: Bytes) => moduleOf(source),
  async instantiate(source: Bytes | Compiled, imports?: object) {
    if (source instanceof real.Module) return new real.Instance(source, imports);
    const module = moduleOf(source as Bytes);
    return { module, instance: new real.Instance(module, imports) };
  },
  compileStreaming: async (source: Response | Promise<Response>) => moduleOf(await bodyOf(source)),
  instantiateStreaming: async (source: Response | Promise<Response>, imports?: object): Promise<unknown> =>
    simulated.instantiate(await bodyOf(source), imports),
};

export const wasm = Object.create(real, Object.getOwnPropertyDescriptors(simulated)) as Wasm;
