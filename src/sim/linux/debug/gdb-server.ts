/**
 * Serves one process to gdb or Delve, by GDB's remote protocol in all-stop mode. It refuses all writes to memory and
 * registers, which would change the run.
 */

import { signalNamed } from '../../os/system-error.ts';
import type { Thread } from '../kernel.ts';
import type { Connection } from './connection.ts';
import { Debuggee, type Debugger, type Resumption, type Stop } from './debuggee.ts';
import { executablePathOf, librariesOf, readWithoutBreakpoints } from './programs.ts';
import { readRegisters, targetDescription } from './registers.ts';

export interface ServerOptions {
  /** The present moment on the report's clock, such as `12.4s`. */
  readonly now: () => string;
  /** Called once, when the debugger has left or the run has ended. */
  readonly onDetach: () => void;
}

const packetBytes = 0x8000;
const objects = ['features', 'auxv', 'exec-file', 'libraries-svr4', 'threads'];
const features = [
  `PacketSize=${packetBytes.toString(16)}`,
  ...['QStartNoAckMode', 'swbreak', 'vContSupported', ...objects.map((name) => `qXfer:${name}:read`)].map(
    (name) => `${name}+`,
  ),
].join(';');
const [ok, error, unsupported, interrupt] = ['OK', 'E01', '', '\u0003'];
const SIGNAL = { none: 0, interrupt: 2, trap: 5 } as const;
/** The protocol's numbers, where they are not those of Linux. */
const signalNumbers: Readonly<Record<string, number>> = {
  SIGBUS: 10,
  SIGSYS: 12,
  SIGUSR1: 30,
  SIGUSR2: 31,
};

const hex = (value: number, digits = 1): string => value.toString(16).padStart(digits, '0');
const hexText = (text: string): string => Buffer.from(text).toString('hex');
const numbersIn = (text: string): readonly number[] => text.split(',').map((part) => Number.parseInt(part, 16));
const xmlText = (text: string): string =>
  text.replaceAll(/[^\w ./-]/gu, (one) => `&#${Math.max(32, one.codePointAt(0) ?? 0)};`);

function stopReply(stop: Stop): string {
  const thread = `thread:${hex(stop.reason === 'ended' ? stop.tid : stop.thread.tid)};`;
  const stopped = (signal: number): string => `T${hex(signal, 2)}${thread}`;
  switch (stop.reason) {
    case 'attach':
      return stopped(SIGNAL.none);
    case 'interrupt':
    // gdb accepts a stop only from a thread that it has resumed. It would ignore the reply `N` after a restart.
    case 'ended':
      return stopped(SIGNAL.interrupt);
    case 'breakpoint':
      return `${stopped(SIGNAL.trap)}swbreak:;`;
    case 'step':
      return stopped(SIGNAL.trap);
    case 'signal':
      return stopped(signalNumbers[signalNamed(stop.signal) ?? ''] ?? stop.signal);
  }
}

export class GdbServer implements Debugger {
  readonly #connection: Connection;
  readonly #options: ServerOptions;
  readonly #debuggee: Debuggee;
  #stop: Stop;
  /** The thread whose registers `g` reads. */
  #selected: Thread;
  #isAttached = true;
  /** An interrupt has crossed a stop, as at a breakpoint whose condition is false. */
  #hasInterrupt = false;

  constructor(connection: Connection, thread: Thread, options: ServerOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#debuggee = new Debuggee(thread, this);
    this.#stop = { thread, reason: 'attach' };
    this.#selected = thread;
  }

  /** Call it between two events. It returns when the debugger resumes the process. */
  attach(): void {
    this.#debuggee.attach();
  }
  /** Tells the debugger that its process is gone. */
  endRun(): void {
    if (!this.#isAttached) return;
    this.#print('the run has ended');
    this.#connection.send('W00');
    this.#debuggee.detach();
    this.#close();
  }
  wantsStop(): boolean {
    return this.#hasInterrupt || this.#connection.hasPacket;
  }
  onRestart(): void {
    this.#print(
      `${this.#selected.kernel.host.name} has restarted at ${this.#options.now()}, with the same breakpoints`,
    );
  }
  onStop(stop: Stop): Resumption {
    this.#stop = stop;
    this.#selected = stop.thread;
    if (stop.reason === 'interrupt') this.#hasInterrupt = false;
    if (stop.reason === 'ended') this.#print(`thread ${stop.tid} has ended during its step: select another one`);
    if (stop.reason !== 'attach') this.#connection.send(stopReply(stop));
    for (let packet; (packet = this.#connection.receive()) !== null;) {
      if (packet === interrupt) {
        this.#hasInterrupt = stop.reason !== 'interrupt';
        continue;
      }
      // Killing the process would change the run, so that too only detaches.
      if (/^(?:D|k$|vKill)/.test(packet)) {
        this.#connection.send(packet === 'k' ? 'X09' : ok);
        break;
      }
      const reply = packet.startsWith('vCont;') ? this.#resumptionOf(packet) : this.#replyTo(packet);
      if (typeof reply !== 'string') return reply;
      this.#connection.send(reply);
    }
    this.#close();
    return { kind: 'detach' };
  }

  #close(): void {
    this.#isAttached = false;
    this.#connection.close();
    this.#options.onDetach();
  }
  /** Only while the process runs. */
  #print(line: string): void {
    this.#connection.send(`O${hexText(`clew: ${line}\n`)}`);
  }
  #threadNamed(id: string): Thread | undefined {
    return this.#stop.thread.process.threads.find(({ tid }) => tid === Number.parseInt(id, 16));
  }
  /** The signals that a debugger passes are ignored: the process gets those of the run. */
  #resumptionOf(packet: string): Resumption | typeof error {
    const actions = packet.split(';').slice(1);
    const step = actions.find((action) => /^s/i.test(action));
    if (step === undefined) return { kind: 'continue' };
    const [, id] = step.split(':');
    const thread = id === undefined ? this.#stop.thread : this.#threadNamed(id);
    return thread === undefined ? error : { kind: 'step', thread, isAlone: actions.length === 1 && id !== undefined };
  }
  #replyTo(packet: string): string {
    const rest = packet.slice(1);
    switch (packet[0]) {
      case '?':
        return stopReply(this.#stop);
      case 'g':
        return readRegisters(this.#selected, this.#debuggee.pendingResultOf(this.#selected)).toString('hex');
      case 'm':
        return this.#readMemory(rest);
      case 'H':
        if (rest.startsWith('g')) this.#selected = this.#threadNamed(rest.slice(1)) ?? this.#stop.thread;
        return ok;
      case 'T':
        return this.#threadNamed(rest) === undefined ? error : ok;
      case 'Z':
      case 'z':
        return this.#changeBreakpoint(packet);
      case 'G':
      case 'M':
      case 'P':
      case 'X':
        return error;
      default:
        return this.#replyToQuery(packet);
    }
  }
  #readMemory(range: string): string {
    const [address = NaN, length = NaN] = numbersIn(range);
    if (!Number.isSafeInteger(address + length) || address < 0 || length < 0) return error;
    const { memory } = this.#stop.thread;
    return readWithoutBreakpoints(memory, address, Math.min(length, packetBytes))?.toString('hex') ?? error;
  }
  #changeBreakpoint(packet: string): string {
    const [type, address = NaN] = numbersIn(packet.slice(1));
    // The others are hardware breakpoints and watchpoints.
    if (type !== 0) return unsupported;
    if (packet.startsWith('Z')) return this.#debuggee.addBreakpoint(address) ? ok : error;
    this.#debuggee.removeBreakpoint(address);
    return ok;
  }
  #replyToQuery(packet: string): string {
    const [, name, argument = ''] = /^(qThreadStopInfo|[\w?]+)[:,]?(.*)$/s.exec(packet) ?? [];
    switch (name) {
      case 'qSupported':
        return features;
      case 'QStartNoAckMode':
        return ok;
      case 'vCont?':
        return 'vCont;c;C;s;S';
      case 'qAttached':
        return '1';
      case 'qC':
        return `QC${hex(this.#stop.thread.tid)}`;
      case 'qfThreadInfo':
        return `m${this.#stop.thread.process.threads.map(({ tid }) => hex(tid)).join()}`;
      case 'qsThreadInfo':
        return 'l';
      // Without it, Delve counts a thread that is preempted at the address of a breakpoint as a hit.
      case 'qThreadStopInfo':
        return this.#threadNamed(argument) === this.#stop.thread ? stopReply(this.#stop) : `T00thread:${argument};`;
      case 'qXfer':
        return this.#transfer(argument);
      case 'qRcmd':
        return hexText(argument === hexText('time') ? `${this.#options.now()}\n` : 'the only command is "time"\n');
      default:
        return unsupported;
    }
  }
  #transfer(request: string): string {
    const [object = '', verb, annex = '', range = ''] = request.split(':');
    if (verb !== 'read' || !objects.includes(object)) return unsupported;
    const contents = this.#contentsOf(object, annex);
    if (contents === undefined) return error;
    const [offset = 0, length = 0] = numbersIn(range);
    const bytes = Buffer.from(contents);
    const part = bytes.toString('latin1', offset, offset + length);
    const escaped = part.replaceAll(/[#$}*]/g, (one) => `}${String.fromCodePoint((one.codePointAt(0) ?? 0) ^ 0x20)}`);
    return `${offset + length < bytes.length ? 'm' : 'l'}${escaped}`;
  }
  #contentsOf(object: string, annex: string): Buffer | string | undefined {
    const { thread } = this.#stop;
    switch (object) {
      case 'features':
        return targetDescription(annex);
      case 'auxv':
        return thread.memory.auxiliaryVector;
      case 'exec-file':
        return executablePathOf(thread);
      case 'threads': {
        const rows = thread.process.threads.map(
          ({ tid, name }) => `<thread id="${hex(tid)}" name="${xmlText(name)}"/>`,
        );
        return `<threads>${rows.join('')}</threads>`;
      }
      default: {
        // gdb uses `lm` only to tell libraries apart.
        const rows = librariesOf(thread).map(({ path, bias, dynamicAddress: at }) => {
          return `<library name="${xmlText(path)}" lm="0x${hex(at)}" l_addr="0x${hex(bias)}" l_ld="0x${hex(at)}" lmid="0x0"/>`;
        });
        return `<library-list-svr4 version="1.0">${rows.join('')}</library-list-svr4>`;
      }
    }
  }
}
