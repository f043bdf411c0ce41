/** Node's web globals (`fetch`, `WebSocket`, `navigator` and others) for simulated programs. */

import { versions } from 'node:process';
import { fileURLToPath } from 'node:url';
import { loaderOf } from '../loader/load.ts';
import type { OwnGlobals } from '../globals.ts';
import type { Process } from '../../os/process.ts';
import { SimulatedFile } from './blob.ts';
import { BroadcastChannel, MessageChannel, MessagePort } from './threads/channels.ts';
import { fetch, fetchClasses } from './fetch.ts';
import { performanceGlobals } from './performance.ts';
import { storageGlobals } from './storage.ts';
import { globalAt, stubsFor } from '../support/index.ts';
import { wasm } from './wasm.ts';

/**
 * Node takes these clients from undici. Here each process loads them as modules, so that their sockets and timers are simulated. It loads
 * single files, because the whole package takes long.
 */
const fromUndici = (name: string) => (process: Process) =>
  process.own(`global ${name}`, () => {
    const file = `undici/lib/web/${name.toLowerCase()}/${name.toLowerCase()}.js`;
    const module = loaderOf(process).requireFrom(fileURLToPath(import.meta.url))(file);
    return (module as Readonly<Record<string, unknown>>)[name];
  });

const constants = {
  fetch,
  BroadcastChannel,
  MessageChannel,
  MessagePort,
  ...fetchClasses,
  File: SimulatedFile,
  WebAssembly: wasm,
};

export const web: OwnGlobals = {
  ...Object.fromEntries(Object.entries(constants).map(([name, value]) => [name, () => value])),
  ...performanceGlobals,
  ...storageGlobals,
  navigator: () =>
    Object.defineProperties(
      {
        hardwareConcurrency: 1,
        language: 'en-US',
        languages: ['en-US'],
        platform: 'linux',
        userAgent: `Node.js/${parseInt(versions.node)}`,
      },
      stubsFor('Navigator.prototype', globalAt('Navigator.prototype')),
    ),
  WebSocket: fromUndici('WebSocket'),
  // Node has `EventSource` only behind a flag.
  ...('EventSource' in globalThis ? { EventSource: fromUndici('EventSource') } : {}),
};
