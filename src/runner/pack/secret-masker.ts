/**
 * Masks secrets in what a CI job publishes. It first collects their values, and then masks each value wherever it occurs.
 * A pattern alone would miss a token that a report has shortened or escaped, or that a server has logged without its label.
 */

import { escape } from '../../../reports/html/html.ts';
import { plainMarkdown } from '../../../reports/text/github.ts';
import type { Chunks } from '../../cluster/images/store.ts';
import { RunError } from '../../core/errors.ts';
import { vendorTokensIn, windowsOf } from './secrets.ts';

/** Values are found by their substrings of this length, so no shorter one is masked. */
const gramLength = 8;
/** A shorter part of a secret could be any other text. */
const fragmentMin = 12;
const gramsMax = 5_000_000;
const filterSize = 2 ** 24;
/** Each character shifts the hash by three bits, so only the last eight count. */
const nextHash = (hash: number, code: number): number => ((hash << 3) ^ code) & (filterSize - 1);

/** `token = …`, `"apiKey": "…"`, `--password …`, `Bearer …`. A path or a variable is no value. */
const labelled =
  /(?:(?:passw(?:or)?d|secret|token|(?:api|secret|access)[_-]?key)["']?(?: {0,40}[:=] {0,9}| )|\b(?:bearer|basic) )["']?([\w+!@][\w+/=.~!@#$%^-]{7,2000})/gi;
const certain = [
  // With the text around it, since the password alone may be short, or a word such as "postgres".
  /:\/(\/[\w.%-]{0,64}:[^\s@/\\'"`${}<>]{4,128}@)(?!localhost|127\.0\.0\.1)/g,
  /\b((?:requirepass|masterauth) {1,40}[^\s\\"'$<{=]+)/g,
  /\b(?:client-key-data|tls\.key)"?: {0,9}["']?([\w+/]{9,})/g,
];
/** In a log, each line of a key has a prefix of its own. */
const privateKey = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY[^]{0,16000}?(?:-----END|$)/g;
const keyLine = /[A-Za-z\d+/]{20,}/g;

/** False for words, numbers and times. Masking those would damage the results of runs. */
const looksRandom = (text: string): boolean =>
  (/\d/.test(text) && /[a-z].*[a-z]/i.test(text) && !/^\d{4}-\d\d-\d\dT/.test(text)) ||
  /(?:[a-z][A-Z][A-Za-z]{0,3}){3}/.test(text);

/** Removes the escapes of JSON, HTML and terminals, which would hide where a token begins. */
const unescaped = (text: string): string =>
  text
    .replaceAll(/(?:\u001b|\\{1,4}u001b)\[[\d;]{0,20}m/g, ' ')
    .replaceAll(/\\{1,4}(?:[nrt]|u[\da-f]{4})/g, '\n')
    .replaceAll(/\\{1,4}"|&quot;/g, '"');

export class SecretMasker {
  readonly #values = new Set<string>();
  /** The values that are masked only as a whole. */
  readonly #plainValues: string[] = [];
  readonly #grams = new Set<string>();
  /** By hash, whether `#grams` may have a substring. */
  readonly #filter = new Uint8Array(filterSize);

  /** Throws a RunError if there are too many secrets to remember. */
  async collect(source: string): Promise<void> {
    const text = unescaped(source);
    for (const { values } of await vendorTokensIn(text)) for (const value of values) this.#add(value);
    for (const [, value = ''] of text.matchAll(labelled)) if (looksRandom(value)) this.#add(value);
    for (const pattern of certain) for (const [, value = ''] of text.matchAll(pattern)) this.#add(value);
    for (const [key] of text.matchAll(privateKey)) for (const [line] of key.matchAll(keyLine)) this.#add(line);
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
      if (form.length >= gramLength && !isFragment(form)) this.#plainValues.push(form);
      this.#addGrams(form);
    }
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
    if (this.#grams.size === 0) return text;
    const spans: { readonly start: number; end: number }[] = [];
    for (let end = 1, hash = 0; end <= text.length; end++) {
      hash = nextHash(hash, text.charCodeAt(end - 1));
      const start = end - gramLength;
      if (start < 0 || this.#filter[hash] === 0 || !this.#grams.has(text.slice(start, end))) continue;
      const last = spans.at(-1);
      if (last !== undefined && start < last.end) last.end = end;
      else spans.push({ start, end });
    }
    let masked = '';
    for (const { start, end } of spans) {
      const span = text.slice(start, end);
      if (isFragment(span) || this.#plainValues.some((value) => span.includes(value)))
        masked += text.slice(masked.length, start) + '*'.repeat(span.length);
    }
    return masked + text.slice(masked.length);
  }

  /** Masks a stream, also where a secret spans two chunks. */
  async *maskStream(content: Chunks): Chunks {
    const contextLength = 256;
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

const isFragment = (text: string): boolean => text.length >= fragmentMin && looksRandom(text);
