/** Finds the line of a field in the source of a definition. It is only for display: no result depends on it. */

import { readFileSync } from 'node:fs';
import { parse, type AnyNode } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import { attempt } from '../../core/errors.ts';
import { withoutTypes } from '../../core/typescript/strip.ts';
import type { Fix } from './steps.ts';

export interface FieldLocation {
  /** From 1. For a missing field, a line of the object that it belongs in. */
  readonly line: number;
  /** `set`: the source does not show the field, but a spread may bring it. */
  readonly action: 'change' | 'add' | 'set';
}

interface Property {
  /** The names of the enclosing properties, and its own, with dots between them. */
  readonly path: string;
  readonly line: number;
  readonly isInDefinition: boolean;
}

/** Stands for the name of a spread among the properties of an object. */
const spreadName = '...';

/** Null if the file can't be parsed, or does not show the definition. */
export function locateField(file: string, { field, group }: Fix): FieldLocation | null {
  const all = attempt(() => propertiesIn(file), []);
  const own = all.filter(({ isInDefinition }) => isInDefinition);
  const find = (among: readonly Property[], paths: readonly string[]) =>
    paths.flatMap((path) => among.filter((property) => property.path === path))[0];
  const [parent = '', method] = field.split('.');
  const ofGroup = group === undefined ? [] : [`roles.${group}.${field}`, `needs.${group}.${field}`, `needs.${group}`];
  // A client is often a class or a function beside the definition, and the commands of containers are in their compose file.
  const found =
    find(own, [...ofGroup, field, ...(field === 'run' ? ['compose'] : [])]) ??
    (method === undefined ? undefined : find(all, [method]));
  if (found !== undefined) return { line: found.line, action: 'change' };
  const spread = find(own, [
    ...(method === undefined ? [] : [`${parent}.${spreadName}`]),
    ...(group === undefined ? [] : [`roles.${group}.${spreadName}`]),
    spreadName,
  ]);
  if (spread !== undefined) return { line: spread.line, action: 'set' };
  const place = find(own, [parent, `roles.${group ?? ''}`]) ?? own.toSorted((a, b) => a.line - b.line)[0];
  return place === undefined ? null : { line: place.line, action: 'add' };
}

function nameOf(node: AnyNode): string | undefined {
  if (node.type !== 'Property' && node.type !== 'MethodDefinition') return undefined;
  if (node.key.type === 'Literal') return String(node.key.value);
  return node.key.type === 'Identifier' ? node.key.name : undefined;
}

const isDefinition = (node: AnyNode): boolean =>
  (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'defineSystem') ||
  (node.type === 'VariableDeclarator' && node.id.type === 'Identifier' && node.id.name === 'system');

function propertiesIn(file: string): readonly Property[] {
  const script = withoutTypes(file, readFileSync(file, 'utf8'), true);
  const program = parse(script.text, { ecmaVersion: 'latest', sourceType: 'module', locations: true });
  const properties: Property[] = [];
  fullAncestor(program, (node, _state, ancestors) => {
    const isSpread = node.type === 'SpreadElement' && ancestors.at(-2)?.type === 'ObjectExpression';
    if ((nameOf(node) === undefined && !isSpread) || !node.loc) return;
    const [line] = script.before(node.loc.start.line, node.loc.start.column + 1);
    const path = [...ancestors.flatMap((one) => nameOf(one) ?? []), ...(isSpread ? [spreadName] : [])].join('.');
    properties.push({ path, line, isInDefinition: ancestors.some(isDefinition) });
  });
  return properties;
}
