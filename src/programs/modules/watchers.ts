/** `fs.watch` and `fs.watchFile`: Node's own watchers, evaluated for each process, over what the simulated disk tells. */

import realFs, { type BigIntStats, type Stats } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { Change } from '../disk.ts';
import type { Entry } from '../entries.ts';
import { caller, contextNow, type Process } from '../process.ts';
import { errnoOf, type SystemError } from '../system-error.ts';
import { nativesOf, type Exports } from './natives/index.ts';
import { Timeout } from './timers.ts';

type Call = (...given: readonly unknown[]) => unknown;

/** As inotify: it watches an entry and not its name, and tells of the same thing once while nobody has heard it. */
class FSEvent {
  readonly #process = caller();
  readonly #context = contextNow('FSEVENTWRAP');
  #stop: (() => void) | null = null;
  #isRef = false;
  #last: string | null = null;
  onchange: (status: number, type: string, name: string | Buffer) => void = () => undefined;
  readonly close = (): void => {
    this.unref();
    this.#stop?.();
    this.#stop = null;
    this.#process.open.delete(this.close);
  };

  get initialized(): boolean {
    return this.#stop !== null;
  }
  start(
    asked: string | Buffer,
    isPersistent: boolean,
    _isRecursive: boolean,
    encoding?: BufferEncoding | 'buffer',
  ): number {
    const { host, directory, open } = this.#process;
    const path = resolve(directory, String(asked));
    let entry: Entry;
    try {
      entry = host.disk.find(path, 'watch');
    } catch (thrown) {
      return errnoOf((thrown as SystemError).code);
    }
    const tell = (type: string, name: string): void => {
      const bytes = Buffer.from(name);
      const hear = (): void => {
        this.#last = null;
        if (this.initialized)
          this.onchange(0, type, encoding === 'buffer' ? bytes : bytes.toString(encoding ?? 'utf8'));
      };
      if (this.#last !== `${type} ${name}`) this.#process.after(100, 'watched', hear, 0, this.#context);
      this.#last = `${type} ${name}`;
    };
    this.#stop = host.disk.watch((change: Change) => {
      if (change.kind === 'name' && change.directory === entry) tell('rename', change.name);
      else if (change.entry === entry) {
        // A file loses a link first, and then it is gone.
        if (change.kind === 'content' || entry.kind === 'file') tell('change', basename(path));
        if (change.kind === 'name') tell('rename', basename(path));
      } else if (change.kind === 'content' && entry.kind === 'directory') {
        for (const [name, one] of entry.entries) if (one === change.entry) tell('change', name);
      }
    });
    open.add(this.close);
    if (isPersistent) this.ref();
    return 0;
  }
  ref(): void {
    if (this.#isRef || !this.initialized) return;
    this.#process.ref('FSEventWrap');
    this.#isRef = true;
  }
  unref(): void {
    if (this.#isRef) this.#process.unref('FSEventWrap');
    this.#isRef = false;
  }
}

type Seen = Stats | BigIntStats;

/** What Node shows for a file that is not there. */
function noStats(isBig: boolean): Seen {
  const stats = realFs.statSync('/', { bigint: isBig });
  for (const key of Object.keys(stats)) Reflect.set(stats, key, isBig ? 0n : 0);
  return stats;
}
const traitsOf = (stats?: Seen): string =>
  [stats?.ctimeMs, stats?.mtimeMs, stats?.size, stats?.mode, stats?.ino].join();

/** As libuv: it looks again and again. */
class StatWatcher {
  readonly #isBig: boolean;
  #timer: Timeout | null = null;
  #isRef = true;
  onchange: (status: number, stats: readonly Seen[]) => void = () => undefined;

  constructor(isBig?: boolean) {
    this.#isBig = isBig === true;
  }
  start(path: string, ms: number): number {
    const look = (): Seen | undefined => realFs.statSync(path, { bigint: this.#isBig, throwIfNoEntry: false });
    let now = look();
    let before = now ?? noStats(this.#isBig);
    const tell = (): void => {
      const stats = [now ?? noStats(this.#isBig), before];
      before = now ?? before;
      if (this.#timer !== null) this.onchange(now === undefined ? errnoOf('ENOENT') : 0, stats);
    };
    const poll = (): void => {
      const last = traitsOf(now);
      now = look();
      if (traitsOf(now) !== last) tell();
    };
    if (now === undefined) setImmediate(tell);
    this.#timer = new Timeout(poll, Math.max(1, ms), true, []);
    if (!this.#isRef) this.#timer.unref();
    return 0;
  }
  ref(): void {
    this.#timer?.ref();
  }
  unref(): void {
    this.#isRef = false;
    this.#timer?.unref();
  }
  close(): void {
    this.#timer?.close();
    this.#timer = null;
  }
  getAsyncId(): number {
    return 0;
  }
}

type Watcher = NodeJS.EventEmitter & AsyncIterable<unknown> & { close(): void; stop(): void } & Record<symbol, Call>;
type Class = new (given?: unknown) => Watcher;

interface Options {
  readonly persistent?: boolean;
  readonly recursive?: boolean;
  readonly encoding?: string;
  readonly ignore?: unknown;
  readonly throwIfNoEntry?: boolean;
  readonly signal?: AbortSignal;
  readonly interval?: number;
  readonly bigint?: boolean;
}

const insidesOf = (process: Process): ((id: string) => Exports) =>
  process.own('watchers', () =>
    nativesOf(process, {
      own: [],
      bindings: {
        fs: () => ({ StatWatcher, kFsStatsFieldsNumber: 1 }), // Node adds to the class.
        fs_event_wrap: () => ({ FSEvent: class extends FSEvent {} }),
      },
    }),
  );
const inside = (module: string, name: string): unknown => insidesOf(caller())(`internal/${module}`)[name];
const call = (module: string, name: string, ...given: readonly unknown[]): unknown =>
  (inside(module, name) as Call)(...given);
const make = (module: string, name: string, given?: unknown): Watcher => new (inside(module, name) as Class)(given);
/** Calls a method that Node hides behind a symbol. */
const ask = (watcher: Watcher, name: string, ...given: readonly unknown[]): unknown =>
  watcher[inside('fs/watchers', name) as symbol]?.(...given);
const checkedPath = (path: unknown): string => String(call('fs/utils', 'getValidatedPath', path, 'filename'));

function recursively(path: unknown, options: Options): Watcher {
  const watcher = make('fs/recursive_watch', 'FSWatcher', options);
  ask(watcher, 'kFSWatchStart', checkedPath(path));
  return watcher;
}

export function watch(path: unknown, given?: Options | string | Call | null, listener = given): Watcher {
  // Node checks the encoding and the signal in the same way.
  realFs.readdirSync('/proc', given as never);
  const asked = typeof given === 'string' ? { encoding: given } : typeof given === 'function' ? {} : given;
  const options: Options = { persistent: true, recursive: false, throwIfNoEntry: true, ...asked };
  const { persistent, recursive, encoding, ignore, throwIfNoEntry, signal } = options;
  const watcher = recursive ? recursively(path, options) : make('fs/watchers', 'FSWatcher');
  if (!recursive) ask(watcher, 'kFSWatchStart', path, persistent, recursive, encoding, ignore, throwIfNoEntry);
  if (typeof listener === 'function') watcher.on('change', listener);
  const close = (): void => watcher.close();
  if (signal?.aborted === true) process.nextTick(close);
  else signal?.addEventListener('abort', close);
  return watcher.once('close', () => signal?.removeEventListener('abort', close));
}

export async function* watchPromised(path: unknown, options: Options = {}): AsyncGenerator {
  call('validators', 'validateObject', options, 'options');
  yield* options.recursive === true
    ? recursively(path, options)
    : (call('fs/watchers', 'watch', path, options) as AsyncIterable<unknown>);
}

const polled = (): Map<string, Watcher> => caller().own('polled files', () => new Map<string, Watcher>());
const count = (watcher: Watcher, how: string): unknown => ask(watcher, 'kFSStatWatcherAddOrCleanRef', how);

export function watchFile(asked: unknown, given?: Options | Call | null, heard?: Call): Watcher {
  const path = resolve(checkedPath(asked));
  const [options, listener] = typeof given === 'object' && given !== null ? [given, heard] : [{}, given];
  call('validators', 'validateFunction', listener, 'listener');
  const { bigint, persistent = true, interval = 5007 } = options;
  const known = polled().get(path);
  const watcher = known ?? make('fs/watchers', 'StatWatcher', bigint);
  if (known === undefined) ask(watcher, 'kFSStatWatcherStart', path, persistent, interval);
  else count(watcher, 'add');
  polled().set(path, watcher);
  return watcher.on('change', listener as Call);
}

export function unwatchFile(asked: unknown, listener?: Call): void {
  const path = resolve(checkedPath(asked));
  const watcher = polled().get(path);
  if (watcher === undefined) return;
  if (typeof listener !== 'function') count(watcher.removeAllListeners('change'), 'cleanAll');
  else if (watcher.listeners('change').includes(listener)) count(watcher.off('change', listener), 'clean');
  if (watcher.listenerCount('change') > 0) return;
  watcher.stop();
  polled().delete(path);
}
