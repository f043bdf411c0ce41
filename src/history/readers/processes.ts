/**
 * Assigns operations to processes. Named clients get numbers. If operations have no process, each gets its own, and a
 * completion belongs to the only open operation.
 */

import type { SequenceProblem } from './problem.ts';

/** The process of an operation of the nemesis, and of a client's operation that names none. */
export const NEMESIS = -1;
export const NO_PROCESS = -2;

/** Named clients get numbers below `NO_PROCESS`, in order of first appearance. */
const firstNamed = -3;

/** A note lists at most this many clients. */
const namesMax = 4;

export class Processes {
  /** How clients' operations name their processes; null before the first. */
  #naming: 'number' | 'name' | 'nothing' | null = null;
  readonly #clients = new Map<string, number>();
  #names: string[] = [];
  /** For operations without a process: how many were invoked, and the processes assigned to the open ones. */
  #nameless = 0;
  readonly #open: number[] = [];

  /** The process of the client called `name`. */
  named(name: string): number {
    const known = this.#clients.get(name);
    if (known !== undefined) return known;
    const process = this.added(name);
    this.#clients.set(name, process);
    return process;
  }

  /** The process of a new client, even if another has that name. */
  added(name: string): number {
    return firstNamed - (this.#names.push(name) - 1);
  }

  /** The number or name that the history has for a process; undefined if it has none. */
  asWritten(process: number): number | string | undefined {
    return process >= 0 ? process : this.#names[firstNamed - process];
  }

  /** Changes the names by number, after the last operation. */
  replaceNames(names: readonly string[]): void {
    this.#names = [...names];
  }

  /** The problem if the operation's process is ambiguous, or null. */
  unclear(process: number, isInvocation: boolean): SequenceProblem | null {
    const isHere = process >= 0 ? 'number' : process === NO_PROCESS ? 'nothing' : 'name';
    const naming = (this.#naming ??= isHere);
    const open = this.#open.length;
    if (isHere !== naming) {
      const expected = naming === 'nothing' ? 'no process' : isHere === 'nothing' ? 'a process' : `a ${naming}`;
      const name = this.asWritten(process);
      const found = isHere === 'nothing' ? 'none' : isHere === 'name' ? JSON.stringify(name) : String(process);
      return { field: 'process', expected: `${expected}, as in the operations before`, found };
    }
    if (isHere !== 'nothing' || isInvocation || open < 2) return null;
    return { field: 'process', expected: `a process, as ${open} operations are open`, found: 'none' };
  }

  /**
   * The process number in the columns. An operation without a process gets a new number, or that of the invocation that
   * it completes.
   */
  numberOf(process: number, isInvocation: boolean): number {
    if (process !== NO_PROCESS) return process >= 0 ? process : firstNamed - process;
    if (!isInvocation) return this.#open.pop() ?? this.#nameless;
    this.#open.push(this.#nameless);
    return this.#nameless++;
  }

  /** The number that a completion would get; -1 if it names no process and none is open. */
  peek(process: number): number {
    if (process === NO_PROCESS) return this.#open.at(-1) ?? -1;
    return process >= 0 ? process : firstNamed - process;
  }

  /** Whether the operations name no process. */
  get areMadeUp(): boolean {
    return this.#naming === 'nothing';
  }

  /** The names of named clients, by number. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** A sentence about clients that have names, and one about operations without processes. */
  notes(): { readonly named: readonly string[]; readonly nameless: readonly string[] } {
    const names = this.#names.slice(0, namesMax).map((name, number) => `${name} is ${number}`);
    const more = this.#names.length > namesMax ? ' and so on' : '';
    return {
      named: names.length === 0 ? [] : [`in output files and JSON, clients are numbered: ${names.join(', ')}${more}.`],
      nameless: this.#nameless === 0 ? [] : ['operations have no process; each was assigned to a separate client.'],
    };
  }
}
