/**
 * Stops a process for a debugger, without changing the run. The scheduler never learns of such a stop: it takes no virtual
 * time, draws no random number, and the thread goes on with the rest of its turn. The whole simulation waits meanwhile.
 */

import type { Host } from '../../os/world.ts';
import { has, PROT, SIG } from '../abi.ts';
import type { AddressSpace } from '../address-space.ts';
import type { Kernel, LinuxProcess, Thread } from '../kernel.ts';
import { lastStop, REG, stopReasons, type RunOptions } from '../stub.ts';

export type Stop = { readonly thread: Thread } & (
  | { readonly reason: 'attach' | 'interrupt' | 'breakpoint' | 'step' }
  /** The only thread that the debugger has resumed has ended. */
  | { readonly reason: 'ended'; readonly tid: number }
  /** The process is about to die of it. */
  | { readonly reason: 'signal'; readonly signal: number }
);

export type Resumption =
  | { readonly kind: 'continue' | 'detach' }
  /** `isAlone`: the debugger expects no stop of other threads. They still run when the scheduler says so. */
  | { readonly kind: 'step'; readonly thread: Thread; readonly isAlone: boolean };

export interface Debugger {
  /** Returns when the user resumes the process. */
  onStop(stop: Stop): Resumption;
  wantsStop(): boolean;
  onRestart(): void;
}

const debuggees = new WeakMap<Host, Debuggee>();

/** The file and offset of the code at this address. Null for other memory, which the program may rewrite or share. */
function codeAt(memory: AddressSpace, address: number): string | null {
  const mapping = memory.mappingAt(address);
  if (mapping?.isShared !== false || mapping.file === null) return null;
  return has(mapping.protection, PROT.EXEC) ? `${mapping.name} ${mapping.offset + address - mapping.start}` : null;
}

const commandOf = ({ program }: LinuxProcess): string => [program.path, ...program.argv].join('\0');

export class Debuggee {
  readonly #debugger: Debugger;
  readonly #command: string;
  /** The thread that has run last. */
  #thread: Thread;
  #memory: AddressSpace;
  /** That thread is in the middle of its turn, so its registers have the result of its last call. */
  #isInTurn = false;
  /** The code that each address had. Addresses are not randomized, so a restarted program has the same code there. */
  readonly #breakpoints = new Map<number, string>();
  #resumption: Resumption = { kind: 'continue' };
  /** The single step has ended in a system call or fault. It is over when the kernel lets the thread go on. */
  #isStepInKernel = false;

  constructor(thread: Thread, attached: Debugger) {
    this.#thread = thread;
    this.#memory = thread.memory;
    this.#debugger = attached;
    this.#command = commandOf(thread.process);
  }

  /** Call it between two events. It returns when the debugger resumes the process. */
  attach(): void {
    const thread = this.#thread;
    debuggees.set(thread.kernel.host, this);
    thread.memory.stub.finishStart();
    this.#stop({ thread, reason: 'attach' });
  }
  /** The breakpoints are removed from each address space before it runs again. */
  detach(): void {
    this.#resumption = { kind: 'detach' };
  }
  /** Returns false unless the address is in the code of a file. */
  addBreakpoint(address: number): boolean {
    const code = codeAt(this.#memory, address);
    if (code !== null) this.#breakpoints.set(address, code);
    return code !== null;
  }
  removeBreakpoint(address: number): void {
    this.#breakpoints.delete(address);
  }
  /** The result of the thread's system call, if `rax` is still to get it. */
  pendingResultOf(thread: Thread): number | null {
    return thread === this.#thread && this.#isInTurn ? null : thread.result;
  }

  run(thread: Thread, options: RunOptions): void {
    if (!this.#follows(thread)) {
      // A child process has inherited them, or shares the memory until its `execve`.
      thread.memory.breakpoints.setDebuggers([]);
      thread.memory.stub.run(options);
      return;
    }
    this.#thread = thread;
    this.#isInTurn = options.result === null;
    const stop = this.#stopBeforeRun(thread);
    if (stop !== null) this.#stop(stop);
    this.#runTurn(thread, options);
    this.#isInTurn = false;
  }
  /** Whether the thread is the debugger's. When the process has ended, the next one with its command line takes its place. */
  #follows(thread: Thread): boolean {
    const { process } = this.#thread;
    if (this.#resumption.kind === 'detach') return false;
    // After an `execve`, the thread has other memory.
    if (thread.process === process) return thread.memory === this.#memory;
    if (process.threads.length > 0 || commandOf(thread.process) !== this.#command) return false;
    this.#memory = thread.memory;
    thread.memory.stub.finishStart();
    this.#debugger.onRestart();
    return true;
  }
  #stopBeforeRun(thread: Thread): Stop | null {
    const resumption = this.#resumption;
    if (resumption.kind === 'step') {
      if (resumption.thread === thread && this.#isStepInKernel) return { thread, reason: 'step' };
      if (resumption.isAlone && !resumption.thread.isAlive)
        return { thread, reason: 'ended', tid: resumption.thread.tid };
    }
    return this.#debugger.wantsStop() ? { thread, reason: 'interrupt' } : null;
  }
  /** Runs the thread until a stop that is not the debugger's. */
  #runTurn(thread: Thread, options: RunOptions): void {
    const { memory, slot } = thread;
    for (let next = options; ;) {
      const isStep = this.#resumption.kind === 'step' && this.#resumption.thread === thread;
      memory.breakpoints.setDebuggers(this.#breakpointsFor(thread));
      memory.stub.run(next, isStep);
      this.#isInTurn = true;
      const reason = lastStop.reason();
      const trapAddress = lastStop.long(REG.rip) - 1;
      next = { ...options, result: null, nowNs: lastStop.nowNs(), steps: -1 };
      if (reason === stopReasons.trap && memory.breakpoints.isDebuggers(trapAddress)) {
        memory.setRegister(slot, REG.rip, trapAddress);
        this.#stop({ thread, reason: 'breakpoint' });
      } else if (reason === stopReasons.singleStep) this.#stop({ thread, reason: 'step' });
      else {
        // The step is over although the thread is preempted. Reading sends the stub no command, so `lastStop` stays valid.
        if (isStep && reason === stopReasons.stepped) this.#stop({ thread, reason: 'step' });
        // At the breakpoint of a site, the instruction is still to be executed.
        else if (isStep && reason !== stopReasons.trap) this.#isStepInKernel = true;
        return;
      }
    }
  }
  #breakpointsFor(thread: Thread): readonly number[] {
    const resumption = this.#resumption;
    if (resumption.kind === 'detach') return [];
    if (resumption.kind === 'step' && resumption.isAlone && resumption.thread !== thread) return [];
    return [...this.#breakpoints].flatMap(([address, code]) =>
      codeAt(thread.memory, address) === code ? address : [],
    );
  }

  beforeExit(process: LinuxProcess, signal: number): void {
    const thread = this.#thread.isAlive ? this.#thread : process.threads[0];
    if (process === this.#thread.process && thread !== undefined && this.#follows(thread))
      this.#stop({ thread, reason: 'signal', signal });
  }
  #stop(stop: Stop): void {
    this.#isStepInKernel = false;
    this.#resumption = this.#debugger.onStop(stop);
  }
}

/** Runs the thread as `Stub.run` does. A debugger may stop it on the way. */
export function resume(thread: Thread, options: RunOptions): void {
  const debuggee = debuggees.get(thread.kernel.host);
  if (debuggee === undefined) thread.memory.stub.run(options);
  else debuggee.run(thread, options);
}

/** Lets a debugger look at a process that dies of a signal, while it still has its memory. `status` is as for `wait4`. */
export function stopBeforeExit({ host }: Kernel, process: LinuxProcess, status: number): void {
  const signal = status & 0x7f;
  if (signal !== 0 && signal !== SIG.KILL) debuggees.get(host)?.beforeExit(process, signal);
}
