/**
 * What simulated programs may use of Node.js. Each global and each export is listed as simulated or harmless, or else a
 * program gets a stub that refuses it by name. So what a later Node.js adds can't use the real clock or machine unnoticed.
 * `test/sim/nodejs/support.test.ts` names what the lists lack.
 */

import { attempt } from '../../../core/errors.ts';
import { memoized } from '../../../core/memoize.ts';
import { replaceValue, type Replaced } from '../../os/isolation/replace.ts';
import { real, refusal } from '../modules/refused.ts';
import { globalLists } from './globals.ts';
import { namesIn } from './lists.ts';
import { moduleLists } from './modules.ts';

/** `owner` is a key of `globalLists`, or the name of a module. */
const listsOf = memoized((owner: string) => {
  const { simulated, harmless, refused } = globalLists[owner] ?? moduleLists[owner] ?? {};
  return { listed: new Set([simulated, harmless, refused].flatMap(namesIn)), refused: namesIn(refused) };
});

const ofEveryClass = new Set(['length', 'name', 'prototype', 'constructor']);

function needsEntry(owner: string, object: object, name: string): boolean {
  if (ofEveryClass.has(name)) return false;
  const descriptor = Object.getOwnPropertyDescriptor(object, name) ?? {};
  const value = descriptor.value as unknown;
  // Constants such as `ENOENT` differ between platforms.
  if (/^[A-Z]/.test(name)) return !/^(?:number|string|symbol)$/.test(typeof value);
  if (owner !== 'globalThis' && owner !== 'process') return true;
  // Clew itself overrides `process.emit`.
  if (name in (Object.getPrototypeOf(object) as object)) return false;
  // Packages that the definition imports keep their helpers and state here, and a program's copy of such a package looks
  // for them. Node's own objects are getters, or not enumerable.
  const isState = descriptor.enumerable === true && 'value' in descriptor && typeof value !== 'function';
  return !isState && !name.startsWith('__');
}

/** The members of Node's `object` that the lists of `owner` lack. */
export function unlistedIn(owner: string, object: object): readonly string[] {
  const { listed } = listsOf(owner);
  return Object.getOwnPropertyNames(object).filter((name) => !listed.has(name) && needsEntry(owner, object, name));
}

/** Stubs for the members of Node's `object` that are refused or unlisted. */
export function stubsFor(owner: string, object: object): PropertyDescriptorMap {
  const stubs = [...listsOf(owner).refused, ...unlistedIn(owner, object)].map((name) => {
    const value = refusal(owner === 'globalThis' ? name : `${owner}.${name}`, () =>
      attempt<unknown>(() => Reflect.get(object, name), null),
    );
    return [name, { value, writable: true, enumerable: true, configurable: true }] as const;
  });
  return Object.fromEntries(stubs);
}

/** The object that a key of `globalLists` stands for. */
export const globalAt = (path: string): object =>
  path.split('.').reduce<object>((object, name) => Reflect.get(object, name) as object, globalThis);

/** Programs get these modules themselves, not copies: they are functions, or a property of one. */
export const sharedModules = ['assert', 'assert/strict', 'events', 'stream', 'stream/promises'];

/** Installs the stubs in the objects that programs share with all other code. */
export function sharedStubs(): readonly Replaced[] {
  const owners = [
    ...Object.keys(globalLists).map((path) => [path, globalAt(path)] as const),
    ...sharedModules.map((name) => [name, real(name)] as const),
  ];
  return owners.flatMap(([owner, object]) =>
    Object.entries(stubsFor(owner, object)).map(([name, { value }]) => replaceValue(name, () => value, object)),
  );
}
