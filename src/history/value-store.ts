/**
 * Stores values as bytes, outside the heap. A transaction takes about a tenth of the memory of its objects, and costs the
 * garbage collector nothing. Unlike an interned value, a stored one keeps the order of its fields.
 *
 * A value is a sequence of variable-length integers, each with a tag in its low three bits.
 */

import { isList, type Json } from '../core/json.ts';

const [CONSTANT, NATURAL, WORD, TEXT, LIST, FIELDS, FLOAT, OTHER] = [0, 1, 2, 3, 4, 5, 6, 7];
const tagCount = 8;
const constants = [null, false, true] as const;
const naturalMax = 2 ** 49;

/** The first short strings get numbers. Those that recur, such as the names of fields, are among them. */
const wordsMax = 4096;
const wordLengthMax = 32;

/** Values begin at multiples of this, so that 31 bits address 16 GiB. */
const alignment = 8;
const chunkBytes = 1 << 20;
const slotsPerChunk = chunkBytes / alignment;
const handleMax = 2 ** 31 - 1;

export class ValueStore {
  /** Each value begins within the first `chunkBytes` of a chunk, and ends in the same chunk. */
  readonly #chunks: Buffer[] = [];
  #end = chunkBytes;
  readonly #words: string[] = [];
  readonly #wordNumbers = new Map<string, number>();
  /** What has no encoding, such as a bigint. */
  readonly #others: Json[] = [];
  /** Where the current value is being read or written. */
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Returns a 32-bit handle. Null and small natural numbers fit into the handle itself. */
  add(value: Json): number {
    if (value === null) return 0;
    if (isNatural(value) && value < handleMax) return value + 1;
    if (this.#end >= chunkBytes) {
      if ((this.#chunks.length + 1) * slotsPerChunk > handleMax)
        throw new RangeError('the values of the history take more than 16 GiB');
      this.#chunks.push(Buffer.allocUnsafeSlow(chunkBytes + 4096));
      this.#end = 0;
    }
    const chunk = this.#chunks.length - 1;
    const slot = chunk * slotsPerChunk + this.#end / alignment;
    this.#bytes = this.#chunks[chunk] as Buffer;
    this.#at = this.#end;
    this.#write(value);
    this.#chunks[chunk] = this.#bytes;
    this.#end = Math.ceil(this.#at / alignment) * alignment;
    return ~slot;
  }

  /** A copy of the value. */
  get(handle: number): Json {
    if (handle >= 0) return handle === 0 ? null : handle - 1;
    this.#bytes = this.#chunks[Math.floor(~handle / slotsPerChunk)] as Buffer;
    this.#at = (~handle % slotsPerChunk) * alignment;
    return this.#read();
  }

  #write(value: Json): void {
    if (value === null || typeof value === 'boolean') this.#writeHead(CONSTANT, constants.indexOf(value));
    else if (typeof value === 'number') this.#writeNumber(value);
    else if (typeof value === 'string' && value.isWellFormed()) this.#writeString(value);
    else if (isList(value)) {
      this.#writeHead(LIST, value.length);
      for (const item of value) this.#write(item);
    } else if (typeof value === 'object' && isPlain(value)) {
      const names = Object.keys(value);
      this.#writeHead(FIELDS, names.length);
      for (const name of names) {
        this.#write(name);
        this.#write(value[name] as Json);
      }
    } else this.#writeHead(OTHER, this.#others.push(value) - 1);
  }

  #writeNumber(value: number): void {
    if (isNatural(value)) {
      this.#writeHead(NATURAL, value);
      return;
    }
    this.#writeHead(FLOAT, 0);
    this.#reserve(8);
    this.#at = this.#bytes.writeDoubleLE(value, this.#at);
  }

  #writeString(text: string): void {
    if (text.length <= wordLengthMax) {
      let word = this.#wordNumbers.get(text);
      if (word === undefined && this.#words.length < wordsMax)
        this.#wordNumbers.set(text, (word = this.#words.push(text) - 1));
      if (word !== undefined) {
        this.#writeHead(WORD, word);
        return;
      }
    }
    const length = Buffer.byteLength(text);
    this.#writeHead(TEXT, length);
    this.#reserve(length);
    this.#at += this.#bytes.write(text, this.#at);
  }

  #writeHead(tag: number, number: number): void {
    this.#reserve(8);
    let rest = number * tagCount + tag;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.#bytes[this.#at++] = 128 | (rest & 127);
    this.#bytes[this.#at++] = rest;
  }

  #reserve(length: number): void {
    if (this.#at + length <= this.#bytes.length) return;
    const wider = Buffer.allocUnsafeSlow(Math.ceil(1.25 * (this.#at + length)));
    wider.set(this.#bytes);
    this.#bytes = wider;
  }

  #read(): Json {
    let byte = this.#bytes[this.#at++] as number;
    const tag = byte & 7;
    let number = (byte & 127) >> 3;
    for (let weight = 16; byte >= 128; weight *= 128) {
      byte = this.#bytes[this.#at++] as number;
      number += (byte & 127) * weight;
    }
    switch (tag) {
      case NATURAL:
        return number;
      case WORD:
        return this.#words[number] as string;
      case CONSTANT:
        return constants[number] as Json;
      case TEXT:
        return this.#bytes.toString('utf8', this.#at, (this.#at += number));
      case FLOAT:
        return this.#bytes.readDoubleLE((this.#at += 8) - 8);
      case LIST: {
        // A list that grows by `push` has room for 17 items.
        const list = new Array<Json>(number);
        for (let i = 0; i < number; i++) list[i] = this.#read();
        return list;
      }
      case FIELDS: {
        const fields: Record<string, Json> = {};
        for (let i = 0; i < number; i++) fields[this.#read() as string] = this.#read();
        return fields;
      }
      default:
        return this.#others[number] as Json;
    }
  }
}

const isNatural = (value: Json): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < naturalMax && !Object.is(value, -0);

/** Whether assigning its fields to `{}` makes a copy. */
const isPlain = (value: object): boolean =>
  Object.getPrototypeOf(value) === Object.prototype && !Object.hasOwn(value, '__proto__');
