/** `process` as a simulated program has it. */

import { EventEmitter } from 'node:events';
import { readFileSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { Server } from 'node:net';
import { constants } from 'node:os';
import realProcess from 'node:process';
import { Readable, Writable } from 'node:stream';
import { resolve } from 'node:path';
import { inspect, parseEnv } from 'node:util';
import { Exited, type Process } from '../process.ts';
import { fileError, invalidType, nodeError } from '../system-error.ts';
import { credentials } from './credentials.ts';
import { maskOf } from './files.ts';
import { builtinOf } from './index.ts';
import { reportOf } from './report.ts';
import { activeSockets } from './tcp-handle.ts';
import { printWarning, warn, warningOf } from './warnings.ts';

type Finish = (of: object, event: string) => void;
interface Refable {
  ref(): void;
  unref(): void;
}

const signals: Readonly<Record<string, number>> = constants.signals;

/** The name of a signal; null for 0, which only asks whether the process is there. */
function signalOf(asked: string | number): string | null {
  if (asked === 0) return null;
  const name = typeof asked === 'number' ? Object.keys(signals).find((one) => signals[one] === asked) : asked;
  if (name !== undefined && name in signals) return name;
  if (typeof asked === 'number')
    throw Object.assign(new Error('kill EINVAL'), { errno: -22, code: 'EINVAL', syscall: 'kill' });
  throw nodeError('ERR_UNKNOWN_SIGNAL', `Unknown signal: ${asked}`, TypeError);
}

/** A mode as a number, or as octal digits. Throws what Node throws for others. */
function modeOf(asked: number | string, name: string): number {
  const isMode = typeof asked === 'string' ? /^[0-7]+$/.test(asked) : Number.isInteger(asked) && asked >= 0;
  if (typeof asked !== 'string' && typeof asked !== 'number') throw invalidType(name, 'of type number', asked);
  if (isMode) return typeof asked === 'string' ? parseInt(asked, 8) : asked;
  const message = `The argument '${name}' must be a 32-bit unsigned integer or an octal string. Received ${inspect(asked)}`;
  throw nodeError('ERR_INVALID_ARG_VALUE', message, TypeError);
}

/** All that is put there becomes text. */
const environment = (given: Readonly<Record<string, string>>): object =>
  new Proxy(
    { ...given },
    {
      set: (target, name: string, value) => Reflect.set(target, name, String(value)),
      defineProperty(target, name: string, { value, get, set, configurable, writable, enumerable }) {
        const rule = "'process.env' only accepts a configurable, writable, and enumerable data descriptor";
        if (get !== undefined || set !== undefined)
          complain(`'process.env' does not accept an accessor(getter/setter) descriptor`);
        if (configurable !== true || writable !== true || enumerable !== true) complain(rule);
        return Reflect.set(target, name, String(value));
      },
    },
  );
const complain = (message: string): never => {
  throw nodeError('ERR_INVALID_OBJECT_DEFINE_PROPERTY', message, TypeError);
};

/** Lines as the program completes them. */
function output(process: Process, fd: number): Writable {
  let text = '';
  const stream = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, encoding, done) {
      const outlet = process.outlets[fd];
      if (outlet !== undefined) {
        outlet(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : Buffer.from(chunk));
        done();
        return;
      }
      const lines = (text + String(chunk)).split('\n');
      text = lines.pop() ?? '';
      for (const line of lines) process.say(line, fd);
      done();
    },
  });
  process.self.once('exit', () => {
    if (text !== '') process.say(text, fd);
  });
  return Object.assign(stream, { fd, _isStdio: true });
}

function clocks(process: Process) {
  const nowUs = (): number => process.clocks().monotonicUs();
  const hrtime = (since?: readonly [number, number]): readonly [number, number] => {
    // Node complains of what is no time.
    if (since !== undefined) realProcess.hrtime(since as [number, number]);
    const us = nowUs() - (since === undefined ? 0 : since[0] * 1e6 + since[1] / 1000);
    return [Math.floor(us / 1e6), Math.round((us % 1e6) * 1000)];
  };
  return {
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(Math.round(nowUs())) * 1000n }),
    uptime: () => (nowUs() - process.startedUs) / 1e6,
  };
}

/** The same for each program, and of the Node that runs. */
const same = [
  'version',
  'versions',
  'arch',
  'platform',
  'release',
  'features',
  'config',
  'allowedNodeEnvironmentFlags',
];
/** Node checks the arguments, and the program gets `answer`. */
const checkedBy =
  <Answer>(real: unknown, answer: Answer) =>
  (...given: readonly unknown[]): Answer => {
    (real as (...given: readonly unknown[]) => unknown)(...given);
    return answer;
  };

const memory = { rss: 1e8, heapTotal: 5e7, heapUsed: 3e7, external: 1e6, arrayBuffers: 1e5 };

/** Stacks have the name of the class. */
const named = { process: class extends EventEmitter {} };

export function makeSelf(process: Process): Process['self'] {
  const { command, pid } = process;
  const real = globalThis.process as unknown as Readonly<Record<string, unknown>>;
  const self: Process['self'] = new named.process();
  const refusal = (name: string) => () => process.refuse(`process.${name}`);
  const exit = (code: unknown): never => {
    if (!Number.isInteger(Number(code ?? 0)) || code === '') throw invalidType('code', 'of type number', code);
    process.exit(code ?? self.exitCode);
    throw new Exited('the process has ended');
  };
  const kill = (to: number, asked: string | number = 'SIGTERM'): true => {
    if (typeof (to as unknown) !== 'number') throw invalidType('pid', 'of type number', to);
    const signal = signalOf(asked);
    const target = [...process.host.processes].find((one) => one.pid === to) as Process | undefined;
    if (target === undefined)
      throw Object.assign(new Error('kill ESRCH'), { errno: -3, code: 'ESRCH', syscall: 'kill' });
    if (signal !== null) target.sendSignal(signal);
    return true;
  };
  const make = (name: string, value: () => unknown): PropertyDescriptor => {
    return { configurable: true, enumerable: true, get: () => process.own(`process.${name}`, value) };
  };
  Object.assign(self, Object.fromEntries(same.map((name) => [name, real[name]])), clocks(process), {
    ...{ pid, ppid: 1, title: 'node', execPath: command.argv[0], execArgv: [], argv: [...command.argv], argv0: 'node' },
    ...{
      env: environment(command.env),
      exitCode: undefined,
      exit,
      kill,
      report: reportOf(process),
      debugPort: 9229,
      _exiting: false,
    },
    openStdin: () => (self as unknown as NodeJS.Process).stdin.resume(),
    cwd: () => process.directory,
    chdir(path: string) {
      if (typeof (path as unknown) !== 'string') throw invalidType('directory', 'of type string', path);
      const target = resolve(process.directory, path);
      const found = statSync(target, { throwIfNoEntry: false });
      if (found === undefined) throw fileError('ENOENT', 'chdir', process.directory, path);
      if (!found.isDirectory()) throw fileError('ENOTDIR', 'chdir', process.directory, path);
      process.directory = target;
    },
    umask(asked?: number | string) {
      const mask = maskOf(process);
      const { bits } = mask;
      if (asked !== undefined) mask.bits = modeOf(asked, 'mask') & 0o777;
      return bits;
    },
    ...credentials(),
    nextTick(action: (...given: readonly unknown[]) => unknown, ...given: readonly unknown[]) {
      if (typeof (action as unknown) !== 'function') throw invalidType('callback', 'of type function', action);
      process.tick(action, given);
    },
    memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
    cpuUsage: checkedBy(real['cpuUsage'], { user: 0, system: 0 }),
    threadCpuUsage: checkedBy(real['threadCpuUsage'], { user: 0, system: 0 }),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: 1e5 }),
    constrainedMemory: () => 0,
    availableMemory: () => 2 ** 33,
    emitWarning: (...given: Parameters<typeof warningOf>) => warn(process, warningOf(...given)),
    binding: refusal('binding'),
    dlopen: refusal('dlopen'),
    abort: () => kill(pid, 'SIGABRT'),
    getBuiltinModule(name: string) {
      if (typeof (name as unknown) !== 'string') throw invalidType('id', 'of type string', name);
      return isBuiltin(name) ? builtinOf(process, name) : undefined;
    },
    setUncaughtExceptionCaptureCallback: (capture: Process['capture']) => void (process.capture = capture),
    hasUncaughtExceptionCaptureCallback: () => process.capture !== null,
    setSourceMapsEnabled: () => undefined,
    loadEnvFile(path = '.env') {
      const { env } = self as unknown as { readonly env: Record<string, string> };
      const found = parseEnv(String(readFileSync(path))) as Readonly<Record<string, string>>;
      for (const [name, value] of Object.entries(found)) env[name] ??= value;
    },
    execve: refusal('execve'),
    finalization: {
      register: (of: object, action: Finish) => void self.on('exit', () => action(of, 'exit')),
      registerBeforeExit: (of: object, action: Finish) => void self.on('beforeExit', () => action(of, 'beforeExit')),
      unregister: () => undefined,
    },
    ref: (one: Partial<Refable> | null) => one?.ref?.(),
    unref: (one: Partial<Refable> | null) => one?.unref?.(),
    _getActiveHandles: () => activeSockets(process),
    _getActiveRequests: () => Array.from({ length: process.active['FSReqCallback'] ?? 0 }, () => ({})),
    getActiveResourcesInfo: () => [
      ...activeSockets(process).map((one) => (one instanceof Server ? 'TCPServerWrap' : 'TCPSocketWrap')),
      ...Object.entries(process.active).flatMap(([type, count]) => Array.from({ length: count }, () => type)),
    ],
  });
  self.on('warning', printWarning(process));
  Object.defineProperties(self, {
    stdout: make('stdout', () => output(process, 1)),
    stderr: make('stderr', () => output(process, 2)),
    stdin: make('stdin', () => Object.assign(process.input?.() ?? Readable.from([]), { fd: 0 })),
    [Symbol.toStringTag]: { value: 'process' },
  });
  return self;
}
