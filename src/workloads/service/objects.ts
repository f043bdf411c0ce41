/**
 * Snapshots of the model's object graph. A method runs on the object in place, and its changes are then rolled back.
 * The resulting state is a new graph that shares all unchanged objects with the old one, so little is copied or
 * compared.
 */

import { mixHash } from '../../core/random.ts';
import { textHash } from '../../../checkers/models/text-hash.ts';
import { hasMark, marksIn, textWithIds, type Ids } from './ids.ts';
import { isCircular } from './usable.ts';
import { another, contentsOf, fill, formOf, holds, isPart, isSameLeaf, type Form } from './values.ts';

/** A snapshot of one object. The object matches it whenever no call is running. */
export interface Part {
  readonly object: object;
  readonly form: Form;
  readonly contents: readonly unknown[];
  /** Those of `contents` that are objects, in their order. */
  readonly inner: readonly Part[];
  /** Equal contents have equal hashes. */
  readonly hash: number;
  /** Whether it contains an id placeholder at any depth. */
  readonly hasMarks: boolean;
  /** The last traversal that visited it, and the last that found it or a descendant changed. */
  walk: number;
  changed: number;
}

export interface Objects {
  /** Snapshots a new root object. */
  adopted(object: object): Part;
  /** Rolls back a call's changes to `root`. With `keep`, returns a snapshot of the changed state; otherwise `root`. */
  settled(root: Part, keep: boolean): Part;
  withIds(root: Part, ids: Ids): Part;
  /** Whether no object is reachable by two paths. */
  isTree(root: Part): boolean;
}

/** `isRelaxed`: hashes ignore the insertion order of fields, maps and sets. */
export function objectsOf(isRelaxed: boolean): Objects {
  const parts = new Map<object, Part>();
  let walks = 0;

  /** Creates and registers the snapshot of `object`. `inner` has the snapshots of the objects in `contents`. */
  const partOf = (object: object, form: Form, inner: readonly Part[], contents: readonly unknown[]): Part => {
    const hasMarks =
      inner.some((part) => part.hasMarks) || contents.some((value) => typeof value === 'string' && hasMark(value));
    const part = { object, form, contents, inner, hash: hashOf(form, contents, inner, isRelaxed), hasMarks };
    const made = { ...part, walk: 0, changed: 0 };
    parts.set(object, made);
    return made;
  };

  /** Marks every part that changed or has a changed descendant, and returns those that changed directly. */
  const changedIn = (root: Part): readonly Part[] => {
    const changed: Part[] = [];
    const walk = ++walks;
    const look = (part: Part): boolean => {
      if (part.walk === walk) return part.changed === walk;
      part.walk = walk;
      let isChanged = !holds(part.object, part.form, part.contents);
      if (isChanged) changed.push(part);
      for (const one of part.inner) if (look(one)) isChanged = true;
      if (isChanged) part.changed = walk;
      return isChanged;
    };
    look(root);
    return changed;
  };

  /** Snapshots the graph after a call, reusing unchanged parts. */
  const rebuilt = (root: object): Part => {
    const walk = walks;
    const built = new Map<object, Part | null>();
    const build = (object: object): Part => {
      const before = parts.get(object);
      if (before !== undefined && before.changed !== walk) return before;
      const known = built.get(object);
      if (known === null) throw isCircular();
      if (known !== undefined) return known;
      built.set(object, null);
      const form = formOf(object);
      const inner: Part[] = [];
      const contents = contentsOf(object, form);
      for (let i = 0; i < contents.length; i++) {
        const value = contents[i];
        if (!isPart(value)) continue;
        const part = build(value);
        inner.push(part);
        contents[i] = part.object;
      }
      const part = partOf(another(object, form, contents), form, inner, contents);
      built.set(object, part);
      return part;
    };
    return build(root);
  };

  return {
    adopted(object) {
      walks++;
      return rebuilt(object);
    },
    settled(root, keep) {
      const changed = changedIn(root);
      if (changed.length === 0) return root;
      const after = keep ? rebuilt(root.object) : root;
      for (const { object, form, contents } of changed) fill(object, form, contents);
      return after;
    },
    withIds(root, ids) {
      const made = new Map<Part, Part>();
      const named = (part: Part): Part => {
        if (!part.hasMarks) return part;
        let other = made.get(part);
        if (other === undefined) {
          const inner = part.inner.map(named);
          let at = 0;
          const contents = part.contents.map((value) =>
            isPart(value) ? inner[at++]?.object : typeof value === 'string' ? textWithIds(value, ids) : value,
          );
          other = partOf(another(part.object, part.form, contents), part.form, inner, contents);
          made.set(part, other);
        }
        return other;
      };
      return named(root);
    },
    isTree(root) {
      const walk = ++walks;
      const look = (part: Part): boolean => {
        if (part.walk === walk) return false;
        part.walk = walk;
        return part.inner.every(look);
      };
      return look(root);
    },
  };
}

/** All id placeholders in the graph. */
export function marksOf(root: Part): readonly string[] {
  const marks = new Set<string>();
  const look = (part: Part): void => {
    if (!part.hasMarks) return;
    for (const value of part.contents)
      if (typeof value === 'string') for (const mark of marksIn(value)) marks.add(mark);
    for (const one of part.inner) look(one);
  };
  look(root);
  return [...marks];
}

const isKeyed = (form: Form): boolean => form === 'fields' || form === 'map';

function hashOf(form: Form, contents: readonly unknown[], inner: readonly Part[], isRelaxed: boolean): number {
  let hash = form.length;
  let at = 0;
  const next = (value: unknown): number => (isPart(value) ? (inner[at++] as Part).hash : leafHash(value));
  const isOrdered = !isRelaxed || form === 'list';
  for (let i = 0; i < contents.length; i++) {
    let one = next(contents[i]);
    if (isKeyed(form)) one = mixHash(one, next(contents[++i]));
    hash = isOrdered ? mixHash(hash, one) : (hash + mixHash(one, 7)) >>> 0;
  }
  return hash;
}

/** A cache, since the same strings recur. */
const leafHashes = new Map<unknown, number>();
const leafHashesMax = 100_000;

function leafHash(value: unknown): number {
  if (typeof value === 'number' && (value | 0) === value) return mixHash(value, 11);
  let hash = leafHashes.get(value);
  if (hash === undefined) {
    if (leafHashes.size >= leafHashesMax) leafHashes.clear();
    hash = textHash(`${typeof value} ${String(value)}`);
    leafHashes.set(value, hash);
  }
  return hash;
}

/**
 * Whether two states are indistinguishable to any call. `isRelaxed` ignores the insertion order of fields, maps and
 * sets. `areTrees`: neither has an object that is reachable by two paths.
 */
export function isSame(a: Part, b: Part, isRelaxed: boolean, areTrees: boolean): boolean {
  /** The correspondence between objects of `a` and `b`, in both directions. */
  const pairs = areTrees ? null : new Map<Part, Part>();
  const places = areTrees ? null : new Map<Part, Part>();
  const same = (one: Part, other: Part): boolean => {
    if (pairs === null || places === null) {
      if (one === other) return true;
    } else {
      if (pairs.has(one) || places.has(other)) return pairs.get(one) === other && places.get(other) === one;
      pairs.set(one, other);
      places.set(other, one);
    }
    if (one.hash !== other.hash || one.contents.length !== other.contents.length) return false;
    if (Object.getPrototypeOf(one.object) !== Object.getPrototypeOf(other.object)) return false;
    const [left, right] = isRelaxed && !isFilledAlike(one, other) ? [sorted(one), sorted(other)] : [one, other];
    let at = 0;
    return left.contents.every((value, i) => {
      if (!isPart(value)) return isSameLeaf(value, right.contents[i]);
      const first = left.inner[at];
      const second = right.inner[at++];
      return isPart(right.contents[i]) && first !== undefined && second !== undefined && same(first, second);
    });
  };
  return same(a, b);
}

/** Whether field names, keys or members have the same insertion order. */
function isFilledAlike({ form, contents }: Part, other: Part): boolean {
  if (form === 'list') return true;
  const size = isKeyed(form) ? 2 : 1;
  for (let i = 0; i < contents.length; i += size)
    if (contents[i] !== other.contents[i] && !isPart(contents[i])) return false;
  return true;
}

/** The contents in an order that is independent of insertion order. */
function sorted({ form, contents, inner }: Part): Pick<Part, 'contents' | 'inner'> {
  let at = 0;
  const items: { readonly hash: number; readonly values: readonly unknown[]; readonly parts: readonly Part[] }[] = [];
  const size = isKeyed(form) ? 2 : 1;
  for (let i = 0; i < contents.length; i += size) {
    const values = contents.slice(i, i + size);
    const parts = values.flatMap((value) => (isPart(value) ? [inner[at++] as Part] : []));
    items.push({ hash: isPart(values[0]) ? (parts[0] as Part).hash : leafHash(values[0]), values, parts });
  }
  items.sort((a, b) => a.hash - b.hash);
  return { contents: items.flatMap(({ values }) => values), inner: items.flatMap(({ parts }) => parts) };
}
