/** Starts a Node.js program in a new simulated process. */

import type { NodeOptions } from '../../cluster/nodejs/options.ts';
import { constantsNow } from './loader/files.ts';
import { Loader } from './loader/load.ts';
import type { Program } from './compile.ts';
import type { Offspring } from './modules/children/family.ts';
import { webcryptoOf } from './modules/crypto.ts';
import { fetchClasses } from './modules/fetch.ts';
import { builtinOf } from './modules/index.ts';
import { consoleOf, makeSelf } from './modules/process.ts';
import { startWith } from './node-options.ts';
import { web } from './modules/web.ts';
import type { OwnGlobals } from './globals.ts';
import { Process, type Command, type Parent } from '../os/process.ts';
import type { Host, World } from '../os/world.ts';

let described: PropertyDescriptorMap | null = null;
const classes = (): PropertyDescriptorMap =>
  (described ??= Object.fromEntries(
    Object.entries(Object.getOwnPropertyDescriptors(globalThis)).filter(
      ([name, { value }]) => /^[A-Z]/.test(name) && value !== undefined,
    ),
  ));

/** The process's `globalThis`. It holds what the program assigns, and inherits from the real one. */
function globalOf(process: Process): object {
  return process.own('globalThis', () => {
    // Packages check that the global classes are own properties, and inspect their descriptors.
    const own = Object.create(globalThis, classes()) as Record<string | symbol, unknown>;
    // Hide the real thread's global dispatcher.
    for (const version of [1, 2]) own[Symbol.for(`undici.globalDispatcher.${version}`)] = undefined;
    return Object.assign(own, fetchClasses, { globalThis: own, global: own });
  });
}

/** The globals that have one value per process. */
export const ownGlobals: OwnGlobals = {
  process: (process) => process.self,
  console: consoleOf,
  crypto: webcryptoOf,
  ...web,
};

export interface Start {
  /** A compiled real file, or the path of a file on the simulated disk. */
  readonly program: Program | string;
  readonly command: Command;
  /** The options of `node`. */
  readonly node?: NodeOptions;
  /** Extra modules that the program may `require`. Clew passes functions to its own programs this way. */
  readonly provided?: Readonly<Record<string, unknown>>;
}

export function startProgram(
  world: World,
  host: Host,
  { program, command, node, provided = {} }: Start,
  parent: Parent,
): Process {
  const main: Offspring['main'] = (loader) =>
    typeof program === 'string' ? loader.runFile(program) : loader.run(program.code, program.isOwn);
  return startProcess(world, host, { command, main, delayUs: 0, ...(node && { node }) }, parent, provided);
}

function startProcess(
  world: World,
  host: Host,
  { command, node, delayUs, prepare, main }: Offspring,
  parent: Parent,
  provided: Start['provided'] = {},
  first?: Process,
): Process {
  const process = new Process(world, host, command, parent);
  process.isNodejs = true;
  process.hasPlainTls = true;
  process.builtin = (name) => builtinOf(process, name);
  process.own('options of node', () => node?.options ?? []);
  process.self = makeSelf(process);
  process.own(
    'starter',
    () => (offspring: Offspring, its: Parent) => startProcess(world, host, offspring, its, {}, first ?? process),
  );
  if (first !== undefined) {
    // As in a container, all descendants of a node's main program end with it.
    const end = (): void => process.end('SIGKILL');
    first.open.add(end);
    process.open.add(() => void first.open.delete(end));
  }
  process.start(() => {
    const scope = {
      globalThis: globalOf(process),
      process: process.self,
      console: consoleOf(process),
      constants: constantsNow(),
    };
    const builtin = (name: string): unknown => (name in provided ? provided[name] : builtinOf(process, name));
    const loader = new Loader({ process, scope, builtin });
    prepare?.();
    return node === undefined ? main(loader) : startWith(node, process, loader, () => main(loader));
  }, delayUs);
  return process;
}
