/** The stack of an explorer: one frame for each configuration that can still be extended, stored in parallel arrays. */

import { doubled } from '../../../src/core/arrays.ts';
import { heap } from './heap.ts';

const column = (): Int32Array => new Int32Array(64);
const configuration = ['positions', 'states', 'dones', 'seens', 'useds'] as const;
const columns = [...configuration, 'spents', 'vias', 'froms', 'befores', 'trieds', 'stack'] as const;

export class Frames {
  count = 0;
  positions = column();
  states = column();
  dones = column();
  seens = column();
  useds = column();
  /** How many operations of unknown outcome have taken effect on the way. */
  spents = column();
  /** The index of the operation that led here, and the frame in which it was tried; -1 for the first configuration. */
  vias = column();
  froms = column();
  /** After a pending operation that changed the state and nothing else: the state before. Otherwise -1. */
  befores = column();
  /** How many candidates have been tried. */
  trieds = column();

  /** The frames that are being explored, the newest on top. Postponed frames are in `waiting`. */
  stack = column();
  depth = 0;
  private readonly waiting = heap((a, b) => {
    const byPosition = (this.positions[b] as number) - (this.positions[a] as number);
    return byPosition !== 0 ? byPosition : (this.spents[a] as number) - (this.spents[b] as number) || b - a;
  });

  top(): number {
    return this.stack[this.depth - 1] as number;
  }
  /** Puts a new frame on the stack, whose values are left to the caller. */
  push(): number {
    if (this.count === this.stack.length) for (const name of columns) this[name] = doubled(this[name]);
    this.stack[this.depth++] = this.count;
    return this.count++;
  }
  /** Takes the top frame off the stack for good. */
  pop(): void {
    if (this.stack[--this.depth] === this.count - 1) this.count--;
  }
  /** Leaves the top frame for later. */
  postpone(): void {
    this.waiting.add(this.stack[--this.depth] as number);
  }
  /** Resumes the best postponed frame, if there is one. */
  resume(): boolean {
    if (this.waiting.size() === 0) return false;
    this.stack[this.depth++] = this.waiting.take();
    return true;
  }
  bytes(): number {
    return columns.length * this.stack.byteLength + this.waiting.bytes();
  }
}
