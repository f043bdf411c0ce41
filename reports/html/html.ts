/**
 * Builds HTML and SVG from template literals. Interpolated values are escaped; only the result of another template is
 * inserted as markup. So the contents of a history or a log can never become an element, an attribute or a script.
 */

import { visible } from '../format/values.ts';

/** Private to this file, so that an object parsed from a file can't pose as markup. */
const made = Symbol('made here');

/** Markup that is safe to put into a page. Made by `html` and `trusted` only. */
export interface Html {
  readonly markup: string;
  readonly [made]: true;
}

export type HtmlContent = Html | string | number | null | undefined | false | readonly HtmlContent[];

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Text for an element or a quoted attribute, in HTML, SVG or XML. Invisible characters come out as `\u202e`. */
export function escape(text: string): string {
  return visible(text).replace(/[&<>"']/g, (character) => entities[character] ?? character);
}

/** Marks `markup` as safe without escaping it. Use it for markup from this project, never for a run's data. */
export function trusted(markup: string): Html {
  return { markup, [made]: true };
}

const isList = (part: Html | readonly HtmlContent[]): part is readonly HtmlContent[] => Array.isArray(part);

function render(part: HtmlContent): string {
  if (part === null || part === undefined || part === false) return '';
  if (typeof part === 'string') return escape(part);
  if (typeof part === 'number') return String(part);
  if (isList(part)) return part.map(render).join('');
  // Data read from a file may be anything, regardless of its declared type.
  return made in part ? part.markup : escape(JSON.stringify(part));
}

/** Builds markup from a template. Arrays are concatenated; `null`, `undefined` and `false` render as nothing. */
export function html(strings: TemplateStringsArray, ...parts: readonly HtmlContent[]): Html {
  return trusted(strings.reduce((whole, text, i) => whole + render(parts[i - 1]) + text));
}

/** Returns `text`, which comes from a run's data, if it is a plain CSS colour, and the fallback otherwise. */
export function colour(text: string | undefined, otherwise: string): string {
  const plain = /^(#[0-9a-f]{3,8}|[a-z]{3,30}|(rgb|hsl|oklch|lab)a?\([\d\s.,%/a-z]{1,60}\))$/i;
  return text !== undefined && plain.test(text) ? text : otherwise;
}

/** For a kind of fault that has no colour of its own. */
export const quietGrey = '#8a8f98';
