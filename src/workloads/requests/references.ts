/** Finds the values of a recorded request that come from an earlier response: ids, tokens, cookies and CSRF tokens. */

import { cookiePair, decoded, hiddenFields, type Exchange } from './har.ts';
import { fieldName, isIdName, leavesOf, stemOf, type FullResponse, type Leaf } from './request.ts';

/** A value of a response. */
export interface Source extends Leaf {
  /** The position of the request in the recording. */
  readonly request: number;
  /** The stem of the name that says what it belongs to. */
  readonly owner: string;
  readonly isCreated: boolean;
}

/** Where a request has a value. */
export interface Use {
  readonly place: 'path' | 'field' | 'header' | 'cookie';
  /** For a segment of a path, the segment before it. */
  readonly name: string;
  readonly value: string | number;
}

const generatedId = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{24}`;
/** A generated id after any word, or a number in a path. */
const idInPage = new RegExp(String.raw`([a-z]+)(?:\W{1,4}(${generatedId})\b|/(\d{1,12})(?=["'/?#]))`, 'gi');

/** The ids in the links and forms of a page. Each is known by the word before it, and its place among such ids. */
function idsIn(page: string): readonly Leaf[] {
  const byWord = Map.groupBy(page.matchAll(idInPage), ([, word = '']) => word);
  return [...byWord].flatMap(([word, matches]) =>
    [...new Set(matches.map(([, , id, number = '']) => id ?? number))].map((value, i) => ({
      path: ['page', word, String(i), 'id'],
      value,
    })),
  );
}

/** Everything in a response that a later request may use. The first name of each path says where it is. */
export function valuesOf({ headers, body }: FullResponse): readonly Leaf[] {
  const cookies = headers.getSetCookie().map(cookiePair);
  const location = URL.parse(headers.get('location') ?? '', 'http://service');
  const segments = location?.pathname.split('/') ?? [];
  const at = (path: readonly string[], value: string): Leaf => ({ path, value });
  return [
    ...leavesOf({ body }),
    ...(typeof body === 'string' ? hiddenFields(body).map(([name, value]) => at(['page', name], value)) : []),
    ...(typeof body === 'string' ? idsIn(body) : []),
    ...cookies.flatMap(([name, value]) => [at(['cookie', name], value), at(['decoded', name], decoded(value))]),
    ...segments.flatMap((segment, i) =>
      /\d/.test(segment) ? [at(['location', segments[i - 1] ?? '', 'id'], decoded(segment))] : [],
    ),
    ...[...(location?.searchParams ?? [])].map(([name, value]) => at(['location', name], value)),
    ...[...headers]
      .filter(([name]) => /token|csrf|xsrf|auth|etag|session|-id$/.test(name))
      .map(([name, value]) => at(['header', name], value.replace(/^bearer /i, ''))),
  ].filter(({ value }) => value !== '');
}

function sourcesOf({ method, url, response, graphql }: Exchange, request: number): readonly Source[] {
  const resource = url.pathname.split('/').findLast((segment) => /^[a-z_-]+$/i.test(segment)) ?? '';
  return valuesOf(response).map((leaf) => {
    const [name = '', parent = ''] = leaf.path
      .slice(1)
      .filter((part) => !/^\d+$/.test(part))
      .toReversed();
    const isWrapper = ['', 'data', 'result', 'item', 'row'].includes(stemOf(parent));
    const owner = stemOf(name) !== '' && isIdName(name) ? name : isWrapper ? resource : parent;
    return { ...leaf, request, owner: stemOf(owner), isCreated: method !== 'GET' && graphql?.isQuery !== true };
  });
}

const looksGenerated = (text: string): boolean =>
  /^(?=.*\d)(?=.*[a-z])\S{6,}$|^[^\s/]{16,}$/i.test(text) && !/^\d{4}-\d\d-\d\d/.test(text);
const isKeyName = (name: string): boolean =>
  isIdName(name) || /slug|token|key$|code$|ref|number$|username|email|handle|hash|address|version/i.test(name);

/** How well a source explains a use of the same value. 0: it is probably a coincidence. */
function scoreOf({ place, name, value }: Use, { path, owner, isCreated }: Source): number {
  const where = path[0];
  const field = fieldName(path);
  const text = String(value);
  if (place === 'cookie') return where === 'cookie' && field === name ? 3 : Number(looksGenerated(text));
  if (place === 'header' && /^if-(?:none-)?match$/.test(name) && /etag|version|rev|modified/i.test(field)) return 1;
  if (!/^\d{1,8}$/.test(text)) {
    const isKey = isKeyName(field) && (place === 'path' || (place === 'field' && isKeyName(name)));
    return Number(
      looksGenerated(text) || isKey || (where === 'page' && field === name && /csrf|xsrf|token/i.test(name)),
    );
  }
  if (place === 'header') return 0;
  const isOwn = owner !== '' && stemOf(name).endsWith(owner);
  const isId = isKeyName(field) || path.length === 1;
  const mayBeId =
    place === 'path' || isIdName(name) || isOwn || /^(?:from|to|source|target|sender|receiver|recipient)$/i.test(name);
  if (/version|number$/i.test(name) && field === name) return 1;
  return isId && mayBeId ? 1 + 4 * Number(isOwn) + 2 * Number(isCreated) + Number(stemOf(field) === '') : 0;
}

/** The values of all responses so far. */
export class Sources {
  /** By value and kind. Sources of one kind have the same score, so only the first and the latest can be chosen. */
  readonly #byValue = new Map<string, Map<string, { readonly first: Source; latest: Source }>>();

  add(exchange: Exchange, request: number): void {
    for (const source of sourcesOf(exchange, request)) {
      const { path, value, owner, isCreated } = source;
      const kinds = this.#byValue.getOrInsertComputed(
        String(value),
        () => new Map<string, { first: Source; latest: Source }>(),
      );
      const kind = [path[0], path.length === 1, fieldName(path), owner, isCreated].join();
      const known = kinds.getOrInsertComputed(kind, () => ({ first: source, latest: source }));
      if (request > known.latest.request) known.latest = source;
    }
  }

  /** The source that a value most likely came from. */
  find(use: Use): Source | undefined {
    // A version is that of the latest response. Any other value is taken from where it first appeared.
    const isVersion = /version|if-match/i.test(use.name);
    const scored = Array.from(this.#byValue.get(String(use.value))?.values() ?? [], ({ first, latest }) => ({
      source: isVersion ? latest : first,
      score: scoreOf(use, first),
    })).filter(({ score }) => score > 0);
    return scored.toSorted((a, b) => b.score - a.score || (isVersion ? b.source.request - a.source.request : 0))[0]
      ?.source;
  }
}
