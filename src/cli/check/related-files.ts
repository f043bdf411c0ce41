/**
 * Notices files that are checked separately although they look like the logs of one run's clients. Each of those lacks
 * the others' writes, so a stale read can pass, and a correct one can fail.
 */

import { isList } from '../../core/json.ts';
import { clientAt, type HistoryColumns } from '../../history/columns.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { keyText } from '../../history/statements.ts';

interface Outline {
  readonly source: string;
  readonly span: readonly [from: number, to: number];
  readonly clients: ReadonlySet<number | string>;
  /** Undefined stands for the one object of operations without a key. */
  readonly keys: ReadonlySet<string | undefined>;
}

/** There may be thousands of files, and each is compared with only this many before it. */
const outlinesMax = 32;
/** The keys of a long file are sampled from its first operations. */
const rowsMax = 10_000;

export class RelatedFiles {
  /** About the first two such files. */
  warning: string | undefined;

  readonly #outlines: Outline[] = [];

  /** Returns the warning if this file is the reason for it. */
  add(read: ColumnsRead): string | undefined {
    const outline = this.warning === undefined ? outlineOf(read) : null;
    if (outline === null) return undefined;
    const other = this.#outlines.find((earlier) => areRelated(earlier, outline));
    if (this.#outlines.push(outline) > outlinesMax) this.#outlines.shift();
    if (other === undefined) return undefined;
    this.warning =
      `The verdicts may be wrong: ${other.source} and ${outline.source} were checked separately, although they have ` +
      'different clients that use the same data at about the same time. If the files are of one run, pass --merge.';
    return this.warning;
  }
}

/** Null for a history that could not be merged. */
function outlineOf({ source, span, columns, clients: names, namesClients, files }: ColumnsRead): Outline | null {
  if (span === undefined || files !== undefined) return null;
  const clients = new Set<number | string>();
  for (let row = 0; namesClients !== false && row < columns.count; row++) {
    const client = clientAt(columns, row);
    clients.add(names?.[client] ?? client);
  }
  return { source, span, clients, keys: keysOf(columns) };
}

function keysOf({ count, names, f, key, keys, input, values, lists, packed }: HistoryColumns): Outline['keys'] {
  const found = new Set<string | undefined>((lists ?? packed)?.keys.slice(0, rowsMax).map(keyText));
  for (let row = 0; row < Math.min(count, rowsMax); row++) {
    const value = values[input[row] as number] ?? null;
    if (names[f[row] as number] !== 'txn') found.add(keys[key[row] as number]);
    else if (isList(value)) for (const micro of value) if (isList(micro)) found.add(keyText(micro[1] ?? null));
  }
  return found;
}

function areRelated(a: Outline, b: Outline): boolean {
  // A reader may begin just after the writer has ended, so a short gap counts like an overlap.
  const gap = Math.max(a.span[0], b.span[0]) - Math.min(a.span[1], b.span[1]);
  const length = Math.max(a.span[1] - a.span[0], b.span[1] - b.span[0]);
  // A client that writes its own log may not know its number.
  const areOfOneClientEach = a.clients.size === 1 && b.clients.size === 1;
  return gap <= length && (areOfOneClientEach || !shareAny(a.clients, b.clients)) && shareAny(a.keys, b.keys);
}

const shareAny = <Item>(a: ReadonlySet<Item>, b: ReadonlySet<Item>): boolean => [...a].some((item) => b.has(item));
