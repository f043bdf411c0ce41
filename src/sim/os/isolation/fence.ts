/**
 * The sandbox: during a program's turn, it blocks access to the real machine's sockets, DNS, processes and files. It
 * patches Node's internal bindings, just above the kernel, so it does not matter how the program obtained a function.
 */

import realProcess from 'node:process';
import type { Call } from './callable.ts';
import { thread } from '../../thread.ts';

type Binding = Record<string, Call | { readonly prototype: Record<string, Call> }>;

/** Deprecated, but the only way to reach the bindings. */
export const bindingOf = (realProcess as unknown as { readonly binding: (name: string) => Binding }).binding;

/**
 * For each binding: its classes, and their methods that reach the real machine. The empty name stands for plain
 * functions.
 */
const guarded: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  tcp_wrap: { TCP: /^(open|bind|listen|connect)/ },
  pipe_wrap: { Pipe: /^(open|bind|listen|connect)/ },
  // Programs hold real UDP handles, so a method that is not simulated would act on a real socket.
  udp_wrap: { UDP: /^(?!constructor$|fd$)/ },
  process_wrap: { Process: /^spawn/ },
  spawn_sync: { '': /^spawn/ },
  fs_event_wrap: { FSEvent: /^start/ },
  cares_wrap: { '': /^get(addr|name)info/, ChannelWrap: /^(query|getHost)/ },
};

let isOpen = 0;

/** Lets the simulator itself access the real machine during a program's turn, as when it loads the program's files. */
export function unguarded<Value>(action: () => Value): Value {
  isOpen++;
  try {
    return action();
  } finally {
    isOpen--;
  }
}

export interface FenceOptions {
  /** Whether a program is running. */
  readonly isProgram: () => boolean;
  /** The simulated implementations of the `fs` binding. */
  readonly files: Readonly<Record<string, (...given: readonly unknown[]) => unknown>>;
  /** The simulated implementations of the UDP binding. */
  readonly datagrams: Readonly<Record<string, (...given: never[]) => unknown>>;
  /** Never returns. */
  readonly refuse: (what: string) => void;
}

/**
 * A last guard, in case a program gets past the others: threads that only execute runs may use files, but nothing else.
 */
const others = (what: string): void => {
  if (thread.isForRuns) throw new Error(`a simulated run must not use ${what}`);
};

/** Installs the guards. Returns a function that removes them. */
export function fence({ isProgram, files, datagrams, refuse }: FenceOptions): () => void {
  const undo: (() => void)[] = [];
  const guard = (
    target: Record<string, Call>,
    method: string,
    simulated: Call | null,
    binding: string,
    name = method,
  ): void => {
    const what = `the real machine (${binding}.${name})`;
    const real = target[method];
    // Only some classes have `run`.
    if (real === undefined) return;
    const spawns = method.startsWith('spawn');
    target[method] = function (...given) {
      if (spawns) thread.clearTraps();
      if (isOpen > 0) return Reflect.apply(real, this, given);
      if (isProgram()) {
        if (simulated !== null) return Reflect.apply(simulated, this, given);
        refuse(what);
      }
      if (binding !== 'fs') others(what);
      return Reflect.apply(real, this, given);
    };
    undo.push(() => void (target[method] = real));
  };
  for (const [name, owners] of Object.entries(guarded)) {
    const module = bindingOf(name);
    for (const [owner, reachesOut] of Object.entries(owners)) {
      const target = (
        owner === '' ? module : (module[owner] as { readonly prototype: Record<string, Call> }).prototype
      ) as Record<string, Call>;
      const simulated = (owner === 'UDP' ? datagrams : {}) as Readonly<Record<string, Call>>;
      const methods = Object.getOwnPropertyNames(target).filter((method) => reachesOut.test(method));
      for (const method of new Set([...methods, ...Object.keys(simulated)]))
        guard(target, method, simulated[method] ?? null, name.replace('_wrap', ''));
    }
  }
  const kernel = bindingOf('fs') as Record<string, Call>;
  for (const [name, value] of Object.entries(kernel)) {
    if (typeof value !== 'function') continue;
    // Job classes access the disk in `run`.
    if (/^[A-Z]/.test(name)) guard(value.prototype as Record<string, Call>, 'run', null, 'fs', name);
    else guard(kernel, name, files[name] ?? null, 'fs');
  }
  return () => {
    for (const one of undo) one();
  };
}
