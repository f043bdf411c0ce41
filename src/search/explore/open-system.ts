/**
 * Loads a system with readable private fields, so that the whole state of a node can be compared. esbuild lowers
 * private fields to WeakMaps, and a replacement for WeakMap stores each value on the object itself, under a symbol.
 */

import { createRequire } from 'node:module';
import type { System } from '../../definitions/protocol.ts';
import { bundleScript } from '../../cluster/protocol-host/bundle.ts';

/** Takes the place of `WeakMap`: that of esbuild's private fields, and of the system's own. */
const openMap = `const WeakMap = class {
  constructor(entries = []) {
    this.name = Symbol('private');
    for (const [object, value] of entries) this.set(object, value);
  }
  has(object) { return this.name in object; }
  get(object) { return object[this.name]; }
  set(object, value) { object[this.name] = value; return this; }
  delete(object) { return this.has(object) && delete object[this.name]; }
};`;

const lowered = [
  ...['class-private-accessor', 'class-private-brand-check', 'class-private-field', 'class-private-method'],
  ...['class-private-static-accessor', 'class-private-static-field', 'class-private-static-method'],
];

/** What `module` exports as `system`. A UsageError where it imports what protocols can't have. */
export async function openSystem(module: string): Promise<System> {
  const { path } = await bundleScript('open', `export { system } from ${JSON.stringify(module)};\n`, {
    banner: { js: openMap },
    supported: Object.fromEntries(lowered.map((feature) => [feature, false])),
  });
  const { system } = createRequire(import.meta.url)(path) as { readonly system: System };
  return system;
}
