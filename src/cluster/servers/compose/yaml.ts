/** Parses compose files within limits. Compose has none, and a few nested aliases make it take gigabytes. */

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  Composer,
  isAlias,
  isCollection,
  isNode,
  isPair,
  isScalar,
  Lexer,
  Parser,
  type CST,
  type Document,
} from 'yaml';
import { attempt } from '../../../core/errors.ts';
import { fieldsOf, listOf, type Json } from '../../../core/json.ts';
import { checkLimit } from '../../images/limits.ts';

/** Of a node, with its aliases expanded. */
interface Size {
  nodes: number;
  bytes: number;
  depth: number;
}

/** Stops before the syntax tree gets too large, or too deep for recursion. */
function* syntaxOf(subject: string, text: string): Generator<CST.Token> {
  const parser = new Parser();
  let tokens = 0;
  for (const token of new Lexer().lex(text)) {
    yield* parser.next(token);
    checkLimit(subject, ++tokens, 'YAML tokens');
    // The stack also holds the document and a scalar.
    checkLimit(subject, parser.stack.length - 2, 'levels of nested YAML');
  }
  yield* parser.end();
}

function checkExpansion(subject: string, documents: readonly Document[]): void {
  const anchors = new Map<string, Size>();
  const sumOf = (nodes: readonly unknown[]): Size => {
    const sum = { nodes: 0, bytes: 0, depth: 0 };
    for (const size of nodes.map(sizeOf)) {
      sum.nodes += size.nodes;
      sum.bytes += size.bytes;
      sum.depth = Math.max(sum.depth, size.depth);
    }
    checkLimit(subject, sum.nodes, 'YAML keys and values');
    checkLimit(subject, sum.bytes, 'bytes of YAML');
    checkLimit(subject, sum.depth, 'levels of nested YAML');
    return sum;
  };
  const sizeOf = (node: unknown): Size => {
    if (isPair(node)) return sumOf([node.key, node.value]);
    if (isAlias(node)) return anchors.get(node.source) ?? sumOf([]);
    // An alias within its own anchor is endlessly deep.
    const size = { nodes: 1, bytes: isScalar(node) ? (node.source?.length ?? 0) : 0, depth: Infinity };
    if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, size);
    const inner = sumOf(isCollection(node) ? node.items : []);
    size.nodes += inner.nodes;
    size.bytes += inner.bytes;
    size.depth = isCollection(node) ? inner.depth + 1 : 0;
    return size;
  };
  sumOf(documents.map(({ contents }) => contents));
}

function documentsOf(subject: string, text: string): readonly Document[] {
  checkLimit(subject, Buffer.byteLength(text), 'bytes of YAML');
  // The search for duplicate keys takes quadratic time.
  const composer = new Composer({ uniqueKeys: false, merge: true, logLevel: 'error' });
  const documents = [...composer.compose(syntaxOf(subject, text))];
  checkExpansion(`${subject}, with its aliases expanded,`, documents);
  return documents;
}

function valueOf(document: Document): Json {
  const [error] = document.errors;
  if (error !== undefined) throw error;
  return document.toJS({ maxAliasCount: -1 }) as Json;
}

/** Throws a UsageError about `subject` for a text past a limit. */
export const parseYaml = (subject: string, text: string): unknown => documentsOf(subject, text).map(valueOf)[0];

/** The files of `include` and `extends`. */
function referencesOf(project: Json): readonly string[] {
  const { include, services } = fieldsOf(project);
  const included = listOf(include).flatMap((entry) => fieldsOf(entry)['path'] ?? entry);
  const extended = Object.values(fieldsOf(services)).map((service) => fieldsOf(fieldsOf(service)['extends'])['file']);
  return [...included, ...extended].filter((path) => typeof path === 'string');
}

/** Checks the limits of these files, and of those that they refer to. Compose reports missing files and wrong syntax. */
export function checkFiles(paths: readonly string[]): void {
  const queue = [...paths];
  const seen = new Set<string>();
  for (const path of queue) {
    const stats = attempt(() => statSync(path, { throwIfNoEntry: false }), undefined);
    if (stats?.isFile() !== true || seen.has(realpathSync(path))) continue;
    seen.add(realpathSync(path));
    checkLimit(path, stats.size, 'bytes of YAML');
    for (const document of documentsOf(path, readFileSync(path, 'utf8')))
      for (const other of referencesOf(attempt(() => valueOf(document), null)))
        queue.push(resolve(dirname(path), other));
  }
}
