/** Gives each export and each field one address. Other modules and types that have it link there. */

import { ReferenceReflection, ReflectionKind, type DeclarationReflection, type Reflection } from 'typedoc';
import { anchorOf } from '../repository.ts';

export interface Page {
  readonly file: string;
  readonly title: string;
  readonly introduction: string;
  readonly exports: readonly { readonly name: string; readonly declaration: DeclarationReflection }[];
}

export interface Address {
  readonly file: string;
  readonly heading: string;
  /** The declaration that is described there. */
  readonly owner: DeclarationReflection;
}

export interface Layout {
  readonly pages: readonly Page[];
  readonly addresses: ReadonlyMap<Reflection, Address>;
}

interface EntryPoint {
  readonly name: string;
  readonly module: DeclarationReflection;
}

/** The exports of `clew/system` that get a page of their own, in its order. */
const definitionTypes = `ServerDefinition ServerNode Program ServerClient ServerStatus Role Upgrade ComposeProject
  FaultCommands FaultRequest FaultBudget BadDisk DamagedFiles DataTypes FeedOptions Administration Operator
  ServiceDefinition ModelFreeDefinition ServiceOperation Http RequestOptions`.split(/\s+/);

/** A heading has the kind, since anchors ignore case and `Random` is not `random`. */
const keywords = new Map([
  [ReflectionKind.Function, 'function'],
  [ReflectionKind.Class, 'class'],
  [ReflectionKind.Variable, 'const'],
]);

export function keywordOf({ kind, type }: DeclarationReflection): string {
  const isCallable = type?.type === 'reflection' && type.declaration.signatures !== undefined;
  return kind === ReflectionKind.Variable && isCallable ? 'function' : (keywords.get(kind) ?? 'type');
}

export const originalOf = (reflection: Reflection): Reflection =>
  reflection instanceof ReferenceReflection ? reflection.getTargetReflectionDeep() : reflection;

export const membersOf = ({ children = [] }: DeclarationReflection): readonly DeclarationReflection[] =>
  children.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));

function pageOf({ name, module }: EntryPoint): Page {
  return {
    file: `${name.split('/').at(-1)}.md`,
    title: `Exports of ${name}`,
    introduction: `Import these from \`${name}\`. [Using the API](../reference/api.md) has examples.`,
    exports: membersOf(module).map((one) => ({
      name: one.name,
      declaration: originalOf(one) as DeclarationReflection,
    })),
  };
}

function definitionsPage(system: Page | undefined): Page {
  return {
    file: 'definitions.md',
    title: 'Fields of a definition',
    introduction:
      '`defineSystem` takes these fields, and `clew/system` exports their types. ' +
      '[Definitions](../reference/definitions.md) explains how they work together. ' +
      'A protocol is defined by [a `System`](system.md#type-system).',
    exports: definitionTypes.map((type) => {
      const found = system?.exports.find(({ name }) => name === type);
      if (found === undefined) throw new Error(`clew/system does not export ${type}`);
      return found;
    }),
  };
}

/** A field keeps its place in the source when another type inherits or picks it. */
function sourceOf({ sources, name, id }: DeclarationReflection): string {
  const [first] = sources ?? [];
  return first === undefined ? String(id) : `${first.fullFileName}:${first.line}:${name}`;
}

export function layOut(entries: readonly EntryPoint[]): Layout {
  const modules = entries.map(pageOf);
  const system = modules.find(({ file }) => file === 'system.md');
  // The first page that has an export describes it, and `clew` repeats exports of these two.
  const rank = ({ file }: Page): number => (['system.md', 'config.md'].includes(file) ? 0 : 1);
  const pages = [definitionsPage(system), ...modules.toSorted((a, b) => rank(a) - rank(b))];
  const addresses = new Map<Reflection, Address>();
  for (const { file, exports } of pages)
    for (const { name, declaration: owner } of exports)
      if (!addresses.has(owner)) addresses.set(owner, { file, heading: `${keywordOf(owner)} ${name}`, owner });

  const fields = [...addresses.values()].flatMap(({ file, owner: type }) =>
    membersOf(type).map((owner) => {
      const isMain = type.name === definitionTypes[0];
      const heading = isMain ? owner.name : `${type.name}.${owner.name}`;
      return { file, heading, owner, isPreferred: isMain || declares(type, owner) };
    }),
  );
  for (const same of Map.groupBy(fields, ({ owner }) => sourceOf(owner)).values())
    for (const field of same) addresses.set(field.owner, same.find((one) => one.isPreferred) ?? same[0] ?? field);

  const byLink = Map.groupBy(new Set(addresses.values()), ({ file, heading }) => `${file}#${anchorOf(heading)}`);
  for (const [link, same] of byLink) if (same.length > 1) throw new Error(`two declarations have the address ${link}`);
  return { pages, addresses };
}

const declares = (type: DeclarationReflection, field: DeclarationReflection): boolean =>
  definitionTypes.includes(type.name) ||
  (field.inheritedFrom === undefined && type.sources?.[0]?.fullFileName === field.sources?.[0]?.fullFileName);
