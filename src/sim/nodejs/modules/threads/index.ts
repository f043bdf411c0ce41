/** `node:worker_threads`. A thread is simulated as a process of the same machine, which shares files and memory with its parent and ends with it. */

import type Diagnostics from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import { isAbsolute, join, resolve } from 'node:path';
import { PassThrough, Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { optionsIn } from '../../../../cluster/nodejs/options.ts';
import { Hold } from '../../handle-ref.ts';
import { unsimulatedOption } from '../../node-options.ts';
import { caller, contextNow, type Process } from '../../../os/process.ts';
import { runText, starterOf, type Offspring } from '../children/family.ts';
import { errorOf, validate } from '../natives/index.ts';
import { descriptorsOf } from '../file-descriptors.ts';
import { refusing, type Module } from '../refused.ts';
import * as channels from './channels.ts';
import { End, pack, portAt, unpack, type MessagePort, type Transferred } from './channels.ts';

const SHARE_ENV = Symbol.for('nodejs.worker_threads.SHARE_ENV');
const startsUs = 15_000;

interface Options {
  readonly eval?: boolean;
  readonly workerData?: unknown;
  readonly transferList?: Transferred;
  readonly env?: object | typeof SHARE_ENV | null;
  readonly argv?: readonly unknown[];
  readonly execArgv?: readonly string[];
  readonly stdin?: boolean;
  readonly stdout?: boolean;
  readonly stderr?: boolean;
  readonly name?: string;
  readonly resourceLimits?: object;
}

/** The thread-specific exports of `node:worker_threads`. */
const factsOf = (process: Process): Record<string, unknown> =>
  process.own('thread', () => ({
    isMainThread: true,
    parentPort: null,
    workerData: null,
    threadId: 0,
    threadName: '',
    resourceLimits: {},
  }));
const environmentOf = (process: Process): Map<unknown, unknown> => process.own('environment data', () => new Map());
const counterOf = (process: Process): { last: number } => process.own('last thread', () => ({ last: 0 }));

/** The thread's `argv[1]`, and its main function. */
function scriptOf(script: unknown, isText: boolean): readonly [string, Offspring['main']] {
  const { directory } = caller();
  if (isText && typeof script === 'string') return ['[worker eval]', (loader) => runText(loader, directory, script)];
  if (isText)
    throw errorOf('ERR_INVALID_ARG_VALUE', 'options.eval', true, "must be false when 'filename' is not a string");
  if (script instanceof URL && script.protocol === 'data:') {
    return [script.href, (loader) => loader.importFrom(join(directory, 'worker.mjs'))(script.href)];
  }
  const name = script instanceof URL ? fileURLToPath(script) : script;
  if (typeof name !== 'string') throw errorOf('ERR_INVALID_ARG_TYPE', 'filename', ['string', 'URL'], script);
  if (!isAbsolute(name) && !/^\.\.?\//.test(name)) throw errorOf('ERR_WORKER_PATH', name);
  const path = resolve(directory, name);
  return [path, (loader) => loader.runFile(path)];
}

function check({ env, argv, execArgv, name }: Options): void {
  if (env !== undefined && env !== SHARE_ENV && typeof env !== 'object')
    throw errorOf(
      'ERR_INVALID_ARG_TYPE',
      'options.env',
      ['object', 'undefined', 'null', 'worker_threads.SHARE_ENV'],
      env,
    );
  if (argv !== undefined) validate('Array', argv, 'options.argv');
  if (execArgv !== undefined) validate('Array', execArgv, 'options.execArgv');
  if (name !== undefined) validate('String', name, 'options.name');
}

/** Disables the methods of `process` that only the main thread may call. */
function restrict(self: Record<string, unknown>): void {
  const disabled = (what: string) => (): never => {
    throw errorOf('ERR_WORKER_UNSUPPORTED_OPERATION', what);
  };
  const ids = ['setuid', 'seteuid', 'setgid', 'setegid', 'setgroups', 'initgroups'];
  const hasChannel = 'NODE_CHANNEL_FD' in (self['env'] as object);
  for (const name of ['abort', 'chdir', ...ids, ...(hasChannel ? ['send', 'disconnect'] : [])]) {
    self[name] = Object.assign(disabled(`process.${name}()`), { disabled: true });
  }
  for (const name of hasChannel ? ['channel', 'connected'] : []) {
    Object.defineProperty(self, name, { get: disabled(`process.${name}`) });
  }
  const exit = self['exit'] as (code?: unknown) => never;
  self['exit'] = (code?: unknown): never => {
    const how = 'a catch or finally around it still runs, and can change shared memory';
    if (channels.sharedMemory.has(caller())) caller().announce('process.exit() in a thread', how);
    return exit(code);
  };
  const umask = self['umask'] as () => number;
  self['umask'] = (mask?: unknown): number => (mask === undefined ? umask() : disabled('Setting process.umask()')());
}

class Worker extends EventEmitter {
  readonly #parent = caller();
  readonly #context = contextNow('WORKER');
  readonly #thread: Process;
  readonly #port: MessagePort;
  readonly #ended = Promise.withResolvers<number>();
  readonly #hold = new Hold();
  #isOver = false;
  readonly #endWithParent = (): void => this.#thread.end('code 1');
  threadId: number;
  threadName: string | null;
  readonly resourceLimits: object;
  readonly stdin: Writable | null = null;
  readonly stdout = new Readable({ read: () => undefined });
  readonly stderr = new Readable({ read: () => undefined });
  readonly performance = {
    eventLoopUtilization: () => {
      this.#parent.announce('eventLoopUtilization of a thread', 'it is always 0');
      return { idle: 0, active: 0, utilization: 0 };
    },
  };

  constructor(script: unknown, options: Options = {}) {
    super();
    check(options);
    const parent = this.#parent;
    const self = parent.self as unknown as NodeJS.Process;
    const [path, main] = scriptOf(script, options.eval === true);
    const words = options.execArgv ?? self.execArgv;
    const node = { words, options: optionsIn(words, 0).options, folder: parent.directory };
    const lacking = options.execArgv === undefined ? null : unsimulatedOption(node);
    if (lacking !== null) parent.refuse(`a thread with ${lacking}`);
    const data = pack(options.workerData, options.transferList);
    const [near, far] = End.pair();
    this.threadId = ++counterOf(parent).last;
    this.threadName = options.name ?? 'WorkerThread';
    if (options.resourceLimits !== undefined) parent.announce('the option "resourceLimits"', 'it limits nothing');
    this.resourceLimits = options.resourceLimits ?? {};
    const { threadId, threadName, resourceLimits } = this;
    const prepare = (): void => {
      const own = { parentPort: portAt(far), workerData: unpack(data).message };
      Object.assign(factsOf(caller()), { isMainThread: false, threadId, threadName, resourceLimits }, own);
      this.#notifyParent('online', () => this.emit('online'));
    };
    const given = Object.entries(typeof options.env === 'object' ? (options.env ?? self.env) : self.env);
    // Otherwise piscina's threads block until they get work, and no other simulated thread could run to give them any.
    const env = {
      PISCINA_DISABLE_ATOMICS: '1',
      ...Object.fromEntries(given.map(([name, value]) => [name, String(value)])),
    };
    const argv = [self.execPath, path, ...(options.argv ?? []).map(String)];
    const thread = starterOf(parent)(
      { command: { argv, env, directory: parent.directory }, node, delayUs: startsUs, prepare, main },
      {
        line: parent.parent.line,
        fails: (thrown) => this.#notifyParent('thread fails', () => this.emit('error', thrown)),
        exit: (how) => this.#notifyParent('thread ends', () => this.#end(Number(how.slice('code '.length)) || 0)),
      },
    );
    this.#thread = thread;
    this.#share(options);
    this.stdin = this.#connect(options);
    this.#port = portAt(near).on('message', (message) => void this.emit('message', message));
    this.#port.unref();
    this.#hold.setActive(true);
    parent.open.add(this.#endWithParent);
    parent.tick(() => self.emit('worker', this as never), []);
    (parent.builtin('diagnostics_channel') as typeof Diagnostics).channel('worker_threads').publish({ worker: this });
  }
  #share({ env }: Options): void {
    const [parent, thread] = [this.#parent, this.#thread];
    thread.own('descriptors', () => descriptorsOf(parent));
    thread.own('broadcast channels', () => channels.broadcastsOf(parent));
    thread.own('last thread', () => counterOf(parent));
    thread.own('environment data', () => structuredClone(environmentOf(parent)));
    const { pid, ppid, env: shared } = parent.self as unknown as NodeJS.Process;
    restrict(Object.assign(thread.self as object, { pid, ppid }, env === SHARE_ENV ? { env: shared } : {}));
  }
  /** Connects the thread's standard streams, and returns its `stdin`. */
  #connect(options: Options): Writable | null {
    const thread = this.#thread;
    for (const [fd, name] of [
      [1, 'stdout'],
      [2, 'stderr'],
    ] as const) {
      thread.outlets[fd] = (chunk) => this.#notifyParent('output', () => this[name].push(chunk));
      const own = (this.#parent.self as unknown as NodeJS.Process)[name];
      if (options[name] !== true) this[name].on('data', (chunk: Buffer) => own.write(chunk));
    }
    if (options.stdin !== true) return null;
    const [near, far] = End.pair();
    thread.input = () => {
      const [input, port] = [new PassThrough(), portAt(far)];
      port.on('message', (chunk) => void input.write(chunk)).on('close', () => void input.end());
      return input;
    };
    return new Writable({
      write(chunk, _encoding, done) {
        near.peer?.put(pack(chunk));
        done();
      },
      final(done) {
        near.close();
        done();
      },
    });
  }
  #notifyParent(what: string, action: () => unknown): void {
    if (this.#parent.isAlive) this.#parent.after(0, what, () => void action(), 0, this.#context);
  }
  #end(code: number): void {
    for (let next; (next = channels.receiveMessageOnPort(this.#port));) this.emit('message', next.message);
    this.#port.close();
    this.#hold.setActive(false);
    this.#isOver = true;
    this.#parent.open.delete(this.#endWithParent);
    [this.threadId, this.threadName] = [-1, null];
    for (const stream of [this.stdout, this.stderr]) stream.push(null);
    this.#ended.resolve(code);
    this.emit('exit', code);
  }

  postMessage(message: unknown, transferred?: Transferred): void {
    this.#port.postMessage(message, transferred);
  }
  terminate(): Promise<number | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    this.ref();
    this.#thread.after(0, 'terminate', this.#endWithParent);
    return this.#ended.promise;
  }
  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }
  ref(): void {
    this.#hold.ref();
  }
  unref(): void {
    this.#hold.unref();
  }
}
const measures = ['getHeapSnapshot', 'getHeapStatistics', 'cpuUsage', 'startCpuProfile', 'startHeapProfile'];
Object.assign(Worker.prototype, refusing('worker', {}, measures));

const { MessageChannel, MessagePort: Port, BroadcastChannel, receiveMessageOnPort } = channels;
const markAsUntransferable = (): void => caller().announce('markAsUntransferable', 'it marks nothing');
/** No notice is logged: undici calls this for every object that it creates. */
const markAsUncloneable = (): undefined => undefined;

export const workerThreads = (process: Process): Module => ({
  Worker,
  MessageChannel,
  MessagePort: Port,
  BroadcastChannel,
  receiveMessageOnPort,
  SHARE_ENV,
  ...factsOf(process),
  isInternalThread: false,
  markAsUncloneable,
  markAsUntransferable,
  isMarkedAsUntransferable: () => false,
  setEnvironmentData: (key: unknown, value: unknown) => void environmentOf(process).set(key, value),
  getEnvironmentData: (key: unknown) => environmentOf(process).get(key),
});
