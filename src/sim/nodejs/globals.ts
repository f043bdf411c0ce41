/**
 * Replaces the globals of this thread while simulated programs run in it. Programs see the clock, PRNG and network of
 * their simulated host, also in code that they generate at run time. All other code sees the original globals.
 */

import { format } from 'node:util';
import { withoutStack } from '../../core/errors.ts';
import { loaderOf } from './loader/load.ts';
import { functionKinds, madeFunction } from './loader/made.ts';
import { framesWriter, programStack, stackTraceLimit } from '../os/stacks.ts';
import { SimulatedDate, localMethods } from './date.ts';
import { definitions } from '../os/isolation/definitions.ts';
import { caller, Exited, owning, running, type Process } from '../os/process.ts';
import { fence } from '../os/isolation/fence.ts';
import { locales } from './locale.ts';
import { blobMethods, lastModified } from './modules/blob.ts';
import { ownBuffer } from './modules/buffer.ts';
import { clusters } from './modules/children/index.ts';
import { datagrams } from './modules/datagrams.ts';
import { names } from './modules/dns.ts';
import { dispatching } from './modules/dispatcher.ts';
import { kernel } from './modules/file-binding.ts';
import { requests } from './modules/http.ts';
import { sockets } from './modules/net.ts';
import { hrtime } from './modules/process.ts';
import { atomics } from './modules/threads/atomics.ts';
import { timers } from './modules/timers.ts';
import { secure } from './modules/tls/index.ts';
import { compressors } from './modules/zlib.ts';
import {
  replace,
  replaceFunction,
  replaceGetter,
  replaceMethod,
  replaceValue,
  type Method,
  type Replaced,
} from '../os/isolation/replace.ts';
import { onceEach } from '../../core/memoize.ts';
import { forgetChanges, forgetLeftovers, shareLanguage } from '../os/isolation/shared.ts';
import { sharedStubs } from './support/index.ts';
import { temporal } from './temporal.ts';
import { thread } from '../thread.ts';

/** An event's `timeStamp`: the time at which a program first read it. */
const timeStamp = onceEach(() => performance.now());

const RealWeakRef = WeakRef;
/** A `WeakRef` that keeps its target until the process ends, because garbage collection is not deterministic. */
class LastingRef {
  readonly #target: WeakRef<object>;
  constructor(target: object) {
    this.#target = new RealWeakRef(target);
    caller()
      .own('referenced', () => new Set<object>())
      .add(target);
  }
  deref(): object | undefined {
    return this.#target.deref();
  }
}
/** `Error.prepareStackTrace`, which each program may set for itself. */
function stackWriter(): PropertyDescriptor {
  const real = (Error as unknown as Readonly<Record<string, unknown>>)['prepareStackTrace'];
  const writerOf = (process: Process) =>
    process.own<{ write: unknown }>('Error.prepareStackTrace', () => ({ write: programStack }));
  return {
    get() {
      const frames = framesWriter();
      if (frames !== null) return frames;
      const process = running();
      return process === null ? real : writerOf(process).write;
    },
    set(write: unknown) {
      const process = running();
      if (process !== null) writerOf(process).write = write;
    },
  };
}

/** Globals that have one value per process. The code that starts processes supplies them. */
export type OwnGlobals = Readonly<Record<string, (process: Process) => unknown>>;

/** Node's internal modules look these up on the real `process` at call time. */
const ofNodesProcess = (): readonly Replaced[] => [
  // For `console.time`.
  replaceFunction(
    process,
    'hrtime',
    Object.assign((since: unknown) => hrtime(caller(), since), { bigint: process.hrtime.bigint }),
  ),
  replaceFunction(process, 'nextTick', (action, ...given) => running()?.tick(action as () => unknown, given)),
  replaceFunction(process, 'exit', (code) => {
    caller().exit(code);
    throw new Exited('the process has ended');
  }),
  replaceFunction(process, 'cwd', () => running()?.directory),
  replaceFunction(process, '_rawDebug', (...given) => caller().say(format(...given))),
  replaceFunction(process, 'emit', (event, ...given) => owning()?.handleEvent(event as string, given), owning),
];

function replaceAll(own: OwnGlobals): readonly Replaced[] {
  const clocks: readonly Replaced[] = [
    replace(globalThis, 'Date', { value: SimulatedDate, writable: true }),
    replace(Date.prototype, 'constructor', { value: SimulatedDate, writable: true }),
    ...Object.entries(localMethods()).map(([name, method]) => replaceFunction(Date.prototype, name, method)),
    ...temporal(),
    ...['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate'].map((name) =>
      replaceFunction(globalThis, name, (timers as unknown as Readonly<Record<string, Method>>)[name] as Method),
    ),
    replaceFunction(AbortSignal, 'timeout', (ms) => {
      const controller = new AbortController();
      const late = (): void =>
        controller.abort(
          withoutStack(() => new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
        );
      timers.setTimeout(late, ms).unref();
      return controller.signal;
    }),
  ];
  const functions = Object.entries(functionKinds).flatMap(([kind, Real]) => {
    const make = (given: readonly unknown[], as: unknown): object => {
      const process = running();
      if (process === null) return Reflect.construct<readonly unknown[], object>(Real, given, as as typeof Real);
      return madeFunction(kind, given, as, loaderOf(process).maker());
    };
    const Made: object = new Proxy(Real, {
      construct: (_target, given, as) => make(given, as === Made ? Real : as),
      apply: (_target, _self, given) => make(given, Real),
    });
    const { prototype } = Real as unknown as { readonly prototype: object };
    const value = { value: Made, writable: true };
    return [
      replace(prototype, 'constructor', value),
      ...(kind === 'function' ? [replace(globalThis, 'Function', value)] : []),
    ];
  });
  const rng = [
    replaceFunction(Math, 'random', () => running()?.random.next()),
    replaceValue('WeakRef', () => LastingRef),
    // Finalization callbacks never run.
    replaceMethod(FinalizationRegistry.prototype, 'register', () => undefined),
  ];
  const stacks = [
    replace(Error, 'prepareStackTrace', stackWriter()),
    replace(Error, 'stackTraceLimit', { value: stackTraceLimit, writable: true, enumerable: true }),
  ];
  const files = [
    // Uninitialized memory is not deterministic.
    ...['allocUnsafe', 'allocUnsafeSlow'].map((name) =>
      replaceFunction(Buffer, name, (size) => Buffer.alloc(size as number)),
    ),
    ...Object.entries(blobMethods).map(([name, method]) => replaceFunction(Blob.prototype, name, method as Method)),
    ...ownBuffer(),
    replaceGetter(File.prototype, 'lastModified', lastModified),
    replaceGetter(Event.prototype, 'timeStamp', timeStamp),
  ];
  const guard = fence({
    isProgram: () => running() !== null,
    files: kernel,
    datagrams,
    refuse: (what) => caller().refuse(what),
  });
  const values = Object.entries(own).map(([name, valueOf]) => replaceValue(name, valueOf));
  return [
    { restore: guard },
    ...sharedStubs(),
    ...clocks,
    ...functions,
    ...rng,
    ...atomics(),
    ...ofNodesProcess(),
    ...definitions(),
    ...compressors(),
    ...files,
    ...locales(),
    ...stacks,
    ...[...sockets(), ...names(), ...secure(), ...requests(), ...clusters(), dispatching()],
    ...values,
  ];
}

let users = 0;
let replaced: readonly Replaced[] | null = null;

/** Replaces the globals until the returned function is called. Several worlds may do so at the same time. */
export function replaceGlobals(own: OwnGlobals): () => void {
  users++;
  replaced ??= replaceAll(own);
  shareLanguage();
  let isOver = false;
  return () => {
    if (isOver) return;
    isOver = true;
    if (--users > 0 || replaced === null) return;
    forgetLeftovers();
    if (thread.isForRuns) {
      forgetChanges();
      return;
    }
    for (const one of replaced.toReversed()) one.restore();
    replaced = null;
  };
}
