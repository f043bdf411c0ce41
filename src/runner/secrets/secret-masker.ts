/**
 * Masks secrets in all that is made for publishing. It first collects their values, and then masks each value wherever it occurs.
 * A pattern alone would miss a token that a report has shortened or escaped, or that a server has logged without its label.
 */

import { escape } from '../../../reports/html/html.ts';
import { plainMarkdown } from '../../../reports/text/github.ts';
import type { Chunks } from '../../cluster/images/store.ts';
import { RunError } from '../../core/errors.ts';
import { encodingsOf } from './secret-encodings.ts';
import { guessSecrets, isPath, looksRandom, unescaped } from './secret-patterns.ts';
import { vendorTokensIn, windowsOf } from './secrets.ts';

/** Guessed values are found by their substrings of this length, so no shorter one is masked. */
const gramLength = 8;
/** A shorter part of a secret could be any other text. */
const fragmentMin = 12;
const gramsMax = 5_000_000;
const filterSize = 2 ** 24;
/** Each character shifts the hash by three bits, so only the last eight count. */
const nextHash = (hash: number, code: number): number => ((hash << 3) ^ code) & (filterSize - 1);

/** Runs have such words and numbers of their own, as in `"system": "postgres"`. */
const ordinaryValue = /^(?:.{0,5}|[A-Za-z][a-z]{0,11}|[\d.,-]+)$/;
/** A known value is matched in parts of this length, which fit into the context of a stream also when they are escaped. */
const partLength = 128;
const contextLength = 2048;

interface Span {
  readonly start: number;
  end: number;
}

export class SecretMasker {
  /** The names of the known secrets that can't be masked. */
  readonly unmasked = new Set<string>();
  readonly #known = new Map<string, RegExp>();
  readonly #values = new Set<string>();
  /** The values that are masked only as a whole. */
  readonly #plainValues: string[] = [];
  readonly #grams = new Set<string>();
  /** By hash, whether `#grams` may have a substring. */
  readonly #filter = new Uint8Array(filterSize);
  readonly #publicTexts: readonly string[];

  /** No part of `publicTexts` is masked. They are names and paths by which links, merges and replays find their files. */
  constructor(publicTexts: readonly string[] = []) {
    this.#publicTexts = publicTexts;
  }

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  #isPublic(value: string): boolean {
    return this.#publicTexts.some((text) => text.includes(value));
  }

  /** Adds a value that is known to be a secret, so it need not look like one. */
  addKnown(name: string | null, value: string): void {
    const lines = value
      .split(/[\r\n]+/)
      .filter((line) => !ordinaryValue.test(line) && !isPath(line) && !this.#isPublic(line));
    if (lines.length === 0 && name !== null) this.unmasked.add(name);
    for (const line of lines) {
      this.#add(Buffer.from(line).toString('latin1'));
      for (let at = 0; at < line.length; at += partLength) {
        const part = line.slice(0, at + partLength).slice(-partLength);
        if (!this.#known.has(part)) this.#known.set(part, encodingsOf(part));
      }
    }
  }

  /** Guesses the secrets in a text. Throws a RunError if there are too many secrets to remember. */
  async collect(source: string): Promise<void> {
    const text = unescaped(source);
    for (const { values } of await vendorTokensIn(text)) for (const value of values) this.#add(value);
    for (const value of guessSecrets(text)) this.#add(value);
  }

  async collectFrom(content: Chunks): Promise<void> {
    for await (const bytes of windowsOf(content)) await this.collect(bytes.toString('latin1'));
  }

  #add(value: string): void {
    if (this.#values.has(value)) return;
    if (this.#grams.size > gramsMax) throw new RunError(`can't mask more than ${this.#values.size} different secrets`);
    this.#values.add(value);
    const bytes = Buffer.from(value, 'latin1');
    const encoded = [escape(value), plainMarkdown(value), encodeURIComponent(value.toWellFormed())];
    // Within a longer text in Base64, the value may begin at any of three offsets.
    const binary = [bytes.toString('hex'), ...[0, 1, 2].map((skipped) => bytes.toString('base64', skipped))];
    // Masking a quote or a backslash would break a file in JSON.
    for (const form of new Set([value, ...encoded].flatMap((one) => one.split(/["\\]/)))) {
      if (form.length >= gramLength && !isFragment(form) && !ordinaryValue.test(form)) this.#plainValues.push(form);
      this.#addGrams(form);
    }
    // As Go writes JSON.
    if (/^[^"\\]*&[^"\\]*$/.test(value)) this.#addGrams(value.replaceAll('&', '\\u0026'));
    for (const form of binary) this.#addGrams(form);
  }

  #addGrams(text: string): void {
    for (let end = 1, hash = 0; end <= text.length; end++) {
      hash = nextHash(hash, text.charCodeAt(end - 1));
      if (end < gramLength) continue;
      this.#filter[hash] = 1;
      this.#grams.add(text.slice(end - gramLength, end));
    }
  }

  /** Replaces each character of a collected secret with `*`, so the length stays the same. */
  mask(text: string): string {
    let masked = '';
    for (const { start, end } of this.spansIn(text)) {
      masked += text.slice(masked.length, start);
      masked += '*'.repeat(Math.max(0, end - masked.length));
    }
    return masked + text.slice(masked.length);
  }

  /** Where the text has collected secrets, sorted. Spans may overlap. */
  spansIn(text: string): readonly Span[] {
    if (this.isEmpty) return [];
    const spans = this.#fragmentsIn(text);
    for (const pattern of this.#known.values())
      for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
        spans.push({ start: match.index, end: pattern.lastIndex });
        // Matches may overlap.
        pattern.lastIndex = match.index + 1;
      }
    // Half of an escape would break a file in JSON.
    const beforeEscape = (at: number): number => at - openEscapeAt(text, at);
    return spans
      .filter(({ start, end }) => !this.#isPublic(text.slice(start, end)))
      .sort((a, b) => a.start - b.start)
      .map(({ start, end }) => ({ start: beforeEscape(start), end: beforeEscape(end) }));
  }

  #fragmentsIn(text: string): Span[] {
    const spans: Span[] = [];
    for (let end = 1, hash = 0; end <= text.length; end++) {
      hash = nextHash(hash, text.charCodeAt(end - 1));
      const start = end - gramLength;
      if (start < 0 || this.#filter[hash] === 0 || !this.#grams.has(text.slice(start, end))) continue;
      const last = spans.at(-1);
      if (last !== undefined && start < last.end) last.end = end;
      else spans.push({ start, end });
    }
    return spans.filter(({ start, end }) => {
      const span = text.slice(start, end);
      return (
        isFragment(span) || isShortened(text, start, end) || this.#plainValues.some((value) => span.includes(value))
      );
    });
  }

  /** Masks a stream, also where a secret spans two chunks. */
  async *maskStream(content: Chunks): Chunks {
    let text = '';
    /** The beginning of `text` that was yielded already. */
    let done = 0;
    for await (const chunk of content) {
      text += chunk.toString('latin1');
      if (text.length <= 2 * contextLength) continue;
      yield Buffer.from(this.mask(text).slice(done, -contextLength), 'latin1');
      text = text.slice(-2 * contextLength);
      done = contextLength;
    }
    yield Buffer.from(this.mask(text).slice(done), 'latin1');
  }

  occursIn(text: string): boolean {
    return this.mask(text) !== text;
  }

  async occursInStream(content: Chunks): Promise<boolean> {
    let occurs = false;
    for await (const bytes of windowsOf(content)) occurs ||= this.occursIn(bytes.toString('latin1'));
    return occurs;
  }
}

/** How many characters before `at` belong to an escape of JSON that has not ended there. */
const openEscapeAt = (text: string, at: number): number =>
  /(?<!\\)(?:\\\\)*(\\(?:u[\da-f]{0,3})?)$/i.exec(text.slice(Math.max(0, at - 64), at))?.[1]?.length ?? 0;

/** Files are read as Latin-1. */
const ellipses = ['…', Buffer.from('…').toString('latin1'), '...'];

/** A label may have only one end of a secret, which need not look random. */
const isShortened = (text: string, start: number, end: number): boolean =>
  ellipses.some((mark) => text.endsWith(mark, start) || text.startsWith(mark, end));

const isFragment = (text: string): boolean => text.length >= fragmentMin && looksRandom(text);
