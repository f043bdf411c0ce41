/**
 * The breakpoints in the code of one address space. Sites and a debugger may want one at the same address, and each
 * removes only its own. So a debugger's lie on top: the table has the byte under each, which may be a site's breakpoint.
 * Sites have thousands, which need no entries, since the executable has the bytes that they replace.
 */

export const INT3 = 0xcc;

/** The part of `AddressSpace` that ignores the protection of pages. */
interface CodeMemory {
  forceTransfer(direction: 'read', address: number, bytes: Uint8Array): boolean;
  patch(address: number, bytes: Uint8Array): void;
}

export class BreakpointTable {
  readonly #memory: CodeMemory;
  /** By address, the byte under each of the debugger's breakpoints. */
  readonly #covered: Map<number, number>;

  /** A fork inherits the breakpoints of the `original`. */
  constructor(memory: CodeMemory, original?: BreakpointTable) {
    this.#memory = memory;
    this.#covered = new Map(original === undefined ? [] : original.#covered);
  }

  /** Memory as it is without the debugger's breakpoints; null if a page is not there. */
  read(address: number, length: number): Buffer | null {
    const bytes = Buffer.allocUnsafe(length);
    if (!this.#memory.forceTransfer('read', address, bytes)) return null;
    for (const [at, byte] of this.#covered) if (at >= address && at < address + length) bytes[at - address] = byte;
    return bytes;
  }
  /** Plants or removes the breakpoints of sites. */
  write(address: number, code: Buffer): void {
    this.removeDebuggersWithin(address, address + code.length);
    this.#memory.patch(address, code);
  }

  /** Whether a trap at this address is only the debugger's business. Sites come first, since they may hold the thread. */
  isDebuggers(address: number): boolean {
    return (this.#covered.get(address) ?? INT3) !== INT3;
  }
  /** Makes these the debugger's breakpoints. Call it before each run of a thread: other changes of the code remove them. */
  setDebuggers(addresses: readonly number[]): void {
    for (const address of this.#covered.keys()) if (!addresses.includes(address)) this.#removeDebuggers(address);
    for (const address of addresses) {
      const byte = this.#covered.has(address) ? undefined : this.read(address, 1)?.[0];
      if (byte === undefined) continue;
      this.#memory.patch(address, Buffer.of(INT3));
      this.#covered.set(address, byte);
    }
  }
  removeDebuggersWithin(start: number, end: number): void {
    for (const address of this.#covered.keys()) if (address >= start && address < end) this.#removeDebuggers(address);
  }
  #removeDebuggers(address: number): void {
    this.#memory.patch(address, Buffer.of(this.#covered.get(address) as number));
    this.#covered.delete(address);
  }
}
