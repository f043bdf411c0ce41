/** A compact hash set for millions of integer tuples, numbered in insertion order. */

import { doubled } from './arrays.ts';
export class Tuples {
  readonly width: number;
  size = 0;
  #data: Int32Array;
  /** Open addressing: each slot holds the number of a tuple, or -1. */
  #slots: Int32Array;

  constructor(width: number, capacity = 1 << 12) {
    this.width = width;
    this.#data = new Int32Array(capacity * width);
    this.#slots = new Int32Array(capacity * 2).fill(-1);
  }

  read(index: number, into: Int32Array): void {
    const from = index * this.width;
    for (let i = 0; i < this.width; i++) into[i] = this.#data[from + i] ?? 0;
  }

  /** Returns whether the tuple is new. If so, its number is the previous size. */
  add(tuple: Int32Array): boolean {
    const slot = this.#find(tuple);
    if (slot < 0) return false;
    const index = this.size++;
    if (this.size * this.width > this.#data.length) this.#data = doubled(this.#data);
    this.#data.set(tuple, index * this.width);
    this.#slots[slot] = index;
    if (this.size * 2 > this.#slots.length) this.#grow();
    return true;
  }

  /** The free slot for the tuple, or -1 where it is there already. */
  #find(tuple: Int32Array): number {
    const { width } = this;
    const data = this.#data;
    const slots = this.#slots;
    const mask = slots.length - 1;
    for (let slot = hash(tuple, 0, width) & mask; ; slot = (slot + 1) & mask) {
      const index = slots[slot] ?? -1;
      if (index < 0) return slot;
      let i = 0;
      const from = index * width;
      while (i < width && data[from + i] === tuple[i]) i++;
      if (i === width) return -1;
    }
  }

  #grow(): void {
    const slots = new Int32Array(this.#slots.length * 2).fill(-1);
    const mask = slots.length - 1;
    for (let index = 0; index < this.size; index++) {
      let slot = hash(this.#data, index * this.width, this.width) & mask;
      while ((slots[slot] ?? -1) >= 0) slot = (slot + 1) & mask;
      slots[slot] = index;
    }
    this.#slots = slots;
  }
}

/** 32 bits, after MurmurHash3. */
function hash(data: Int32Array, from: number, width: number): number {
  let mixed = 0x9e3779b9 | 0;
  for (let i = 0; i < width; i++) {
    mixed = Math.imul(mixed ^ (data[from + i] ?? 0), 0x85ebca6b);
    mixed ^= mixed >>> 13;
  }
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
