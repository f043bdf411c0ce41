/** The `process` object of a simulated program. */

import realConsole, { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { Server } from 'node:net';
import { Readable, Writable } from 'node:stream';
import { format, parseEnv } from 'node:util';
import { asDirectory, pathOfDirectory } from '../../os/fs/lookup.ts';
import type { Call } from '../../os/isolation/callable.ts';
import { Exited, type Process } from '../../os/process.ts';
import { errnoOf, fileError, nodeError, signalNamed, type SystemError } from '../../os/system-error.ts';
import { stubsFor } from '../support/index.ts';
import { namesIn } from '../support/lists.ts';
import { moduleLists } from '../support/modules.ts';
import { credentials } from './credentials.ts';
import { entryAt } from './file-paths.ts';
import { errorOf, natives, validate } from './natives/index.ts';
import { reportOf } from './report.ts';
import { activeSockets } from './tcp-handle.ts';
import { warningCall } from './warnings.ts';
import realProcess from 'node:process';

type Finish = (of: object, event: string) => void;

/** Unlike `String`, it throws for a symbol. */
const asText = (value: unknown): string => ''.concat(value as string);

/** `process.env`, which converts every assigned value to a string. */
const environment = (given: Readonly<Record<string, string>>): object =>
  new Proxy(
    { ...given },
    {
      set: (target, name, value) => Reflect.set(target, asText(name), asText(value)),
      defineProperty(target, name: string, { value, get, set, configurable, writable, enumerable }) {
        const rule = "'process.env' only accepts a configurable, writable, and enumerable data descriptor";
        if (get !== undefined || set !== undefined)
          fail(`'process.env' does not accept an accessor(getter/setter) descriptor`);
        if (configurable !== true || writable !== true || enumerable !== true) fail(rule);
        return Reflect.set(target, name, String(value));
      },
    },
  );
const fail = (message: string): never => {
  throw nodeError('ERR_INVALID_OBJECT_DEFINE_PROPERTY', message, TypeError);
};

/** `process.stdout` or `process.stderr`. Output is logged one complete line at a time. */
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

/** Only the global console has these, and they do nothing without an inspector. */
const forInspector = Object.fromEntries(
  namesIn(moduleLists['console']?.harmless).map((name) => [name, Reflect.get(realConsole, name) as unknown]),
);

export const consoleOf = (process: Process): Console =>
  process.own('console', () => {
    const { stdout, stderr } = process.self as unknown as NodeJS.Process;
    const own = Object.assign(new Console({ stdout, stderr, colorMode: false }), forInspector, { Console });
    return Object.defineProperties(own, stubsFor('console', realConsole));
  });

const { hrtime: realHrtime } = realProcess;

export function hrtime(process: Process, given: unknown): readonly [number, number] {
  const since = given as [number, number] | undefined;
  // Let Node throw its own error for an invalid argument.
  if (since !== undefined) realHrtime(since);
  const us = process.clocks().monotonicUs() - (since === undefined ? 0 : since[0] * 1e6 + since[1] / 1000);
  return [Math.floor(us / 1e6), Math.round((us % 1e6) * 1000)];
}

function clocks(process: Process) {
  const nowUs = (): number => process.clocks().monotonicUs();
  /** Strictly increasing: no simulated time passes between two statements, but programs order events by this clock. */
  let lastNs = -1;
  const bigint = (): bigint => BigInt((lastNs = Math.max(Math.round(nowUs()) * 1000, lastNs + 1)));
  return {
    hrtime: Object.assign((since?: unknown) => hrtime(process, since), { bigint }),
    uptime: () => (nowUs() - process.startedUs) / 1e6,
  };
}

/** Properties that are copied from the real `process`. */
const same = namesIn(moduleLists['process']?.harmless);

/** Fixed values for `rss`, `heapTotal`, `heapUsed`, `external` and `arrayBuffers`. */
const memory = [1e8, 5e7, 3e7, 1e6, 1e5];

/** The one binding that is plain data. Widely used packages, such as `tmp` 0.0.33, read it when they are loaded. */
const constantsOf = (process: Process): object =>
  Object.fromEntries(
    ['os', 'fs', 'crypto', 'zlib'].map((name) => [name, (process.builtin(name) as { constants: object }).constants]),
  );

/** The `process_methods` binding, below the methods of `process` that are Node's own code. */
function methodsOf(process: Process): object {
  const usesNoTime = (): void => process.announce('process.cpuUsage', 'it is always 0');
  return {
    hrtimeBuffer: new Uint32Array(4),
    cpuUsage: usesNoTime,
    threadCpuUsage: usesNoTime,
    rss: () => memory[0],
    memoryUsage: (values: Float64Array) => values.set(memory),
    resourceUsage: (values: Float64Array) => values.set([0, 0, 1e5]),
    chdir(path: string) {
      try {
        process.directory = pathOfDirectory(asDirectory(entryAt(path)));
      } catch (thrown) {
        throw fileError((thrown as SystemError).code, 'chdir', process.directory, path);
      }
    },
    umask(mask?: number) {
      const old = process.umask;
      if (mask !== undefined) process.umask = mask & 0o777;
      return old;
    },
    loadEnvFile(path = '.env') {
      const { env } = process.self as unknown as NodeJS.Process;
      for (const [name, value] of Object.entries(parseEnv(String(readFileSync(path))))) env[name] ??= value;
    },
  };
}

function kill(process: Process, pid: number, number: number): number {
  const signal = signalNamed(number);
  const target = [...process.host.processes].find((one) => one.pid === Number(pid as unknown)) as Process | undefined;
  if (signal === undefined && number !== 0) return errnoOf('EINVAL');
  if (signal !== undefined) target?.sendSignal(signal);
  return target === undefined ? errnoOf('ESRCH') : 0;
}

const userOf = (process: Process) => process.own('credentials', credentials);

/**
 * Node's bootstrap code assigns some methods directly to `process`. It gets this object instead, since the program may
 * have patched its own `process` by then.
 */
const landingOf = (process: Process) =>
  process.own('methods of process', () => Object.create(process.self) as Record<string, Call>);

const insidesOf = natives('process', (process) => ({
  self: landingOf(process),
  modules: { 'internal/worker': () => process.builtin('worker_threads') },
  bindings: {
    process_methods: () => methodsOf(process),
    credentials: () => ({ ...userOf(process).setters, implementsPosixCredentials: true }),
  },
}));

const nodesOwn = [
  ...[
    'chdir',
    'cpuUsage',
    'kill',
    'loadEnvFile',
    'memoryUsage',
    'ref',
    'unref',
    'resourceUsage',
    'threadCpuUsage',
    'umask',
  ],
  ...Object.keys(credentials().setters),
];

/** Few programs call these, so they are evaluated at the first call. */
function methodOf(process: Process, name: string): Call {
  const evaluate = (): Readonly<Record<string, Call>> => {
    const load = insidesOf(process);
    load('internal/bootstrap/switches/does_own_process_state');
    const { wrapProcessMethods: wrap, ref, unref } = load('internal/process/per_thread');
    return Object.assign(landingOf(process), (wrap as Call)(methodsOf(process)), { ref, unref });
  };
  return { [name]: (...given: readonly unknown[]) => process.own('evaluated methods', evaluate)[name]?.(...given) }[
    name
  ] as Call;
}

/** Throws for an invalid exit code, such as the `code` of an error. */
function exitCodeOf(given: unknown): number | undefined {
  if (given === undefined || given === null) return undefined;
  const code = typeof given === 'string' && given !== '' && !Number.isNaN(Number(given)) ? Number(given) : given;
  if (!Number.isInteger(code)) validate('Integer', code, 'code');
  return code as number;
}

function exitCodeProperty(): PropertyDescriptor {
  let code: number | undefined;
  return { enumerable: true, get: () => code, set: (given: unknown) => void (code = exitCodeOf(given)) };
}

function setCapture(process: Process, capture: Process['capture']): void {
  if (capture !== null && typeof (capture as unknown) !== 'function')
    throw errorOf('ERR_INVALID_ARG_TYPE', 'fn', ['Function', 'null'], capture);
  if (capture !== null && process.capture !== null) throw errorOf('ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET');
  process.capture = capture;
}

/** Stack traces show the name of the class. */
const named = { process: class extends EventEmitter {} };

export function makeSelf(process: Process): Process['self'] {
  const { command, pid } = process;
  const real = globalThis.process as unknown as Readonly<Record<string, unknown>>;
  const self: Process['self'] = new named.process();
  const exit = (code: unknown): never => {
    process.exit(exitCodeOf(code) ?? self.exitCode);
    throw new Exited('the process has ended');
  };
  const make = (name: string, value: () => unknown): PropertyDescriptor => {
    return { configurable: true, enumerable: true, get: () => process.own(`process.${name}`, value) };
  };
  const methods = Object.fromEntries(nodesOwn.map((name) => [name, methodOf(process, name)]));
  Object.assign(methods['memoryUsage'] as Call, { rss: () => memory[0] });
  Object.assign(self, Object.fromEntries(same.map((name) => [name, real[name]])), clocks(process), methods, {
    pid,
    ppid: 1,
    title: 'node',
    execPath: command.argv[0],
    execArgv: [],
    argv: [...command.argv],
    argv0: 'node',
    env: environment(command.env),
    exit,
    reallyExit(code: unknown): never {
      process.end(`code ${exitCodeOf(code) ?? 0}`);
      throw new Exited('the process has ended');
    },
    domain: null,
    moduleLoadList: [],
    _preload_modules: [],
    sourceMapsEnabled: false,
    report: reportOf(process),
    debugPort: 9229,
    _exiting: false,
    _kill: (to: number, signal: number) => kill(process, to, signal),
    _fatalException: (thrown: unknown, isRejection: boolean) => process.offer(thrown, isRejection),
    openStdin: () => (self as unknown as NodeJS.Process).stdin.resume(),
    cwd: () => process.directory,
    ...userOf(process).getters,
    nextTick(action: (...given: readonly unknown[]) => unknown, ...given: readonly unknown[]) {
      if (typeof (action as unknown) !== 'function') validate('Function', action, 'callback');
      process.tick(action, given);
    },
    constrainedMemory: () => 0,
    availableMemory: () => 2 ** 33,
    emitWarning: warningCall(process, 'emitWarning'),
    binding: (name: string) => (name === 'constants' ? constantsOf(process) : process.refuse('process.binding')),
    abort: () => process.sendSignal('SIGABRT'),
    getBuiltinModule(name: string) {
      validate('String', name, 'id');
      return isBuiltin(name) ? process.builtin(name) : undefined;
    },
    setUncaughtExceptionCaptureCallback: (capture: Process['capture']) => setCapture(process, capture),
    addUncaughtExceptionCaptureCallback(capture: (thrown: unknown) => unknown) {
      validate('Function', capture, 'fn');
      process.captures.unshift(capture);
    },
    hasUncaughtExceptionCaptureCallback: () => process.capture !== null,
    setSourceMapsEnabled: (isEnabled: unknown) => validate('Boolean', isEnabled, 'val'),
    _rawDebug: (...given: readonly unknown[]) => process.say(format(...given)),
    finalization: {
      register: (of: object, action: Finish) => void self.on('exit', () => action(of, 'exit')),
      registerBeforeExit: (of: object, action: Finish) => void self.on('beforeExit', () => action(of, 'beforeExit')),
      unregister: () => undefined,
    },
    _getActiveHandles: () => activeSockets(process),
    _getActiveRequests: () => Array.from({ length: process.active['FSReqCallback'] ?? 0 }, () => ({})),
    getActiveResourcesInfo: () => [
      ...activeSockets(process).map((one) => (one instanceof Server ? 'TCPServerWrap' : 'TCPSocketWrap')),
      ...Object.entries(process.active).flatMap(([type, count]) => Array.from({ length: count }, () => type)),
    ],
  });
  self.on('warning', warningCall(process, 'onWarning'));
  Object.defineProperties(self, {
    ...stubsFor('process', realProcess),
    exitCode: exitCodeProperty(),
    stdout: make('stdout', () => output(process, 1)),
    stderr: make('stderr', () => output(process, 2)),
    stdin: make('stdin', () => Object.assign(process.input?.() ?? Readable.from([]), { fd: 0 })),
    [Symbol.toStringTag]: { value: 'process' },
  });
  return self;
}
