/** Reads the symbols that Rust writes today, in its mangling scheme "v0" (RFC 2603). */

import { attempt } from '../../../core/errors.ts';

/** Paths are read without their generic arguments, and of types only those that are paths have a name. */
class SymbolReader {
  readonly #text: string;
  #at: number;
  /** Following the references in text that is only skipped could take exponential time. */
  #isSkipping = false;

  constructor(text: string, at = 0) {
    this.#text = text;
    this.#at = at;
  }

  /** Consumes what the pattern matches here; null if it does not match. */
  #take(pattern: RegExp): string | null {
    const [found = null] = pattern.exec(this.#text.slice(this.#at)) ?? [];
    this.#at += found?.length ?? 0;
    return found;
  }

  #need(pattern: RegExp): string {
    const found = this.#take(pattern);
    if (found === null) throw new Error(`unknown form at ${this.#at}`);
    return found;
  }

  /** Empty for a closure. */
  #identifier(): string {
    this.#take(/^s[\dA-Za-z]*_/);
    const length = Number.parseInt(this.#need(/^(?:0|[1-9]\d*_?)/));
    return this.#text.slice(this.#at, (this.#at += length));
  }

  /** Null while skipping. */
  #reference(): SymbolReader | null {
    const start = this.#at;
    const digits = this.#need(/^[\dA-Za-z]*_/).slice(0, -1);
    const value = Array.from(digits).reduce((sum, digit) => sum * 62 + base62.indexOf(digit), 0);
    const target = digits === '' ? 0 : value + 1;
    if (target >= start - 1) throw new Error('a reference has to lead back');
    return this.#isSkipping ? null : new SymbolReader(this.#text, target);
  }

  #skipList(skipItem: () => unknown): void {
    const was = this.#isSkipping;
    this.#isSkipping = true;
    while (this.#take(/^E/) === null) skipItem();
    this.#isSkipping = was;
  }

  #skipConstant(): void {
    this.#need(/^(?:p|B[\dA-Za-z]*_|[a-z]n?[\da-f]*_)/);
  }

  #skipArgument(): void {
    if (this.#take(/^K/) !== null) this.#skipConstant();
    else if (this.#take(lifetime) === null) this.#type();
  }

  /** Null unless the type is a path, or refers to one. */
  #type(): string | null {
    const tag = this.#take(/^(?:[a-zBASTPO]|[RQ](?:L[\dA-Za-z]*_)?|[FD](?:G[\dA-Za-z]*_)?)/)?.[0];
    if (tag === undefined) return this.path();
    if (tag === 'B') {
      const earlier = this.#reference();
      return earlier && earlier.#type();
    }
    if ('ASPORQ'.includes(tag)) this.#type();
    if (tag === 'A') this.#skipConstant();
    if (tag === 'F' && this.#take(/^U?(?:KC|K)?/)?.endsWith('K') === true) this.#identifier();
    if (tag === 'T' || tag === 'F') this.#skipList(() => this.#type());
    if (tag === 'F') this.#type();
    if (tag === 'D') {
      this.#skipList(() => {
        this.path();
        while (this.#take(/^p/) !== null) {
          this.#identifier();
          this.#skipArgument();
        }
      });
      this.#need(lifetime);
    }
    return null;
  }

  path(): string {
    const tag = this.#need(/^(?:[CYIB]|N[A-Za-z]|[MX](?:s[\dA-Za-z]*_)?)/);
    if (tag === 'C') return this.#identifier();
    if (tag === 'B') return this.#reference()?.path() ?? '';
    if (tag === 'Y') return methodsOf(this.#type(), this.path());
    const parent = this.path();
    if (tag.startsWith('M')) return this.#type() ?? parent;
    if (tag.startsWith('X')) return methodsOf(this.#type(), this.path());
    if (tag !== 'I') return `${parent}::${this.#identifier() || '{closure}'}`;
    this.#skipList(() => this.#skipArgument());
    return parent;
  }
}

const base62 = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const lifetime = /^L[\dA-Za-z]*_/;

const methodsOf = (type: string | null, trait: string): string => `<${type ?? '_'} as ${trait}>`;

/** The function's name without generic arguments. Null for another kind of symbol, or a form that is not known here. */
export const rustName = (symbol: string): string | null =>
  symbol.startsWith('_R') ? attempt<string | null>(() => new SymbolReader(symbol.slice(2)).path(), null) : null;
