/**
 * Notices files that are checked separately although they look like the logs of one run's clients. Each of those lacks
 * the others' writes, so a stale read can pass, and a correct one can fail. So a file keeps its verdict only if the merged
 * files get the same one.
 */

import { UsageError } from '../../core/errors.ts';
import { isList } from '../../core/json.ts';
import { clientAt, type HistoryColumns } from '../../history/columns.ts';
import type { ColumnsRead } from '../../history/read-columns.ts';
import { keyText } from '../../history/statements.ts';
import type { Objection } from '../../history/ambiguity.ts';
import type { HistorySource } from './histories.ts';
import { outcomeOf, type Answered } from './question.ts';
import { OverBudget } from './read-within.ts';

// An import would also load `fs.promises`.
const { statSync } = process.getBuiltinModule('node:fs');

interface Outline {
  readonly span: readonly [from: number, to: number];
  readonly clients: ReadonlySet<number | string>;
  /** Undefined stands for the one object of operations without a key. */
  readonly keys: ReadonlySet<string | undefined>;
}

/** There may be thousands of files, and each is compared with only this many before it. */
const outlinesMax = 32;
/** The keys of a long file are sampled from its first operations. */
const rowsMax = 10_000;

/** Unlike standard input or a pipe. */
export const canBeReadAgain = (path: string): boolean =>
  path !== '-' && statSync(path, { throwIfNoEntry: false })?.isFile() === true;

export class RelatedFiles {
  readonly #outlines: (Outline & { readonly path: string })[] = [];
  /** `whyUnknown` is set for a file that has no verdict by itself. */
  readonly #answers = new Map<string, { readonly outcome: string; readonly whyUnknown: string | undefined }>();
  /** Related files share one list. */
  readonly #groups = new Map<string, string[]>();

  /** Returns whether the answer may depend on other files, also on later ones. */
  add(path: string, { read, answer }: Answered): boolean {
    const outline = outlineOf(read);
    if (outline === null) return false;
    const { valid, reason } = answer.verdict;
    this.#answers.set(path, { outcome: outcomeOf(answer), whyUnknown: valid === 'unknown' ? reason : undefined });
    for (const earlier of this.#outlines) if (areRelated(earlier, outline)) this.#join(earlier.path, path);
    if (this.#outlines.push({ ...outline, path }) > outlinesMax) this.#outlines.shift();
    return true;
  }

  #join(a: string, b: string): void {
    const [group = [a], other = [b]] = [this.#groups.get(a), this.#groups.get(b)];
    if (a === b || group === other) return;
    this.#groups.set(a, group);
    for (const path of other) {
      group.push(path);
      this.#groups.set(path, group);
    }
  }

  /** Checks each group of related files as one history. Returns, by path, why a file's own verdict does not stand. */
  async objections(ask: (merged: HistorySource) => Promise<Answered>): Promise<ReadonlyMap<string, Objection>> {
    const objections = new Map<string, Objection>();
    for (const paths of new Set(this.#groups.values())) {
      const name = `${paths[0]} and ${paths.length === 2 ? paths[1] : `${paths.length - 1} more`}`;
      const merged = paths.every(canBeReadAgain) ? await ask({ name, paths }).catch(withoutAnswer) : null;
      const outcome = merged && outcomeOf(merged.answer);
      const cause = `${name} look like the logs of one run, since different clients use the same data at about the same time; ${asOne(merged)}`;
      const advice = 'If the files are of one run, pass --merge. Otherwise check each with a command of its own.';
      for (const path of paths) {
        const own = this.#answers.get(path);
        if (own?.outcome === outcome) continue;
        objections.set(path, { reason: own?.whyUnknown === undefined ? cause : `${own.whyUnknown}; ${cause}`, advice });
      }
    }
    return objections;
  }
}

function withoutAnswer(thrown: unknown): null {
  if (thrown instanceof UsageError || thrown instanceof OverBudget) return null;
  throw thrown;
}

function asOne(merged: Answered | null): string {
  if (merged === null || merged.answer.verdict.valid === 'unknown') return 'as one history they have no verdict';
  const { isPromise, verdict } = merged.answer;
  return `as one history they ${isPromise ? `are ${verdict.valid ? 'valid' : 'invalid'}` : 'satisfy other models'}`;
}

/** Null for a history that could not be merged. */
function outlineOf({ span, columns, clients: names, namesClients, files }: ColumnsRead): Outline | null {
  if (span === undefined || files !== undefined) return null;
  const clients = new Set<number | string>();
  for (let row = 0; namesClients !== false && row < columns.count; row++) {
    const client = clientAt(columns, row);
    clients.add(names?.[client] ?? client);
  }
  return { span, clients, keys: keysOf(columns) };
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
