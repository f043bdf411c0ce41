/** Turns a command line into a process on a simulated machine, for each kind of program in `kinds.ts`. */

import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { innerName, type Inner, type Program } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import { builtForm, foldersOfBuild } from '../../cluster/go/build.ts';
import { foldersMatching, searchPath } from '../../cluster/servers/programs.ts';
import { findTool } from '../../cluster/tools.ts';
import { isClews, scriptOf, type Script } from '../../cluster/nodejs/scripts.ts';
import { whyNoLinux } from '../linux/support.ts';
import { sidecarModuleName, type Sidecar } from '../lockstep/sidecar.ts';
import { compileFile } from '../nodejs/compile.ts';
import { treeOf } from '../../cluster/nodejs/packages.ts';
import { unguarded } from '../os/isolation/fence.ts';
import { caller, type Parent } from '../os/process.ts';
import { goExecutable, linuxForm } from './go.ts';
import { scriptAmong, wasmOf, type NodeFiles } from './scripts.ts';
import { startProgram } from '../nodejs/start.ts';
import { simulatedTool } from './tools.ts';
import type { Host, World } from '../os/world.ts';
import type { LinuxCommand } from '../linux/start.ts';

const defaultEnvironment = { PATH: '/usr/local/bin:/usr/bin:/bin' };
const systemFolders = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** A program that is compiled, and ready to start. */
export interface Launch {
  readonly name: string;
  /** Its working directory; undefined: the node's own. */
  readonly folder: string | undefined;
  readonly begin: (directory: string, parent: Parent) => void;
}

export interface LaunchContext {
  readonly world: World;
  readonly host: Host;
  /** The module that defines the system. */
  readonly module: string;
  readonly sidecar: Sidecar;
  /** Where the machine's programs are installed, besides PATH. */
  readonly paths: readonly string[];
  readonly written?: NodeFiles;
}

/** Compiling takes real time, and no virtual time. */
export const compiled = <Value>({ whenDone }: World, promise: Promise<Value>): Promise<Value> =>
  new Promise((done, failed) => whenDone(promise, () => void promise.then(done, failed)));

export async function launchGo(context: LaunchContext, requested: Program): Promise<Launch> {
  const { world, module } = context;
  const purpose = world.os.nativeGo === true ? 'linux' : 'any';
  const build = async (): Promise<Program> =>
    purpose === 'linux'
      ? builtForm(requested, module, 'linux')
      : ((await linuxForm(requested, module)) ?? builtForm(requested, module, 'wasm'));
  const prepare = async () => {
    const program = await goExecutable(world.realFiles, requested, { module, purpose }, build);
    return wasmOf(program, module) === null ? program : wasiProgram(context, program);
  };
  const built = await compiled(world, prepare());
  return 'command' in built ? launchLinux(context, built) : wasiLaunch(context, requested, built);
}

export const launchWasi = async (context: LaunchContext, requested: Program): Promise<Launch> =>
  wasiLaunch(context, requested, await compiled(context.world, wasiProgram(context, requested)));

function wasiLaunch(
  { world, host }: LaunchContext,
  requested: Program,
  { name, argv, start, wasi }: Awaited<ReturnType<typeof wasiProgram>>,
): Launch {
  const { command, env: own, cwd } = shownProgram(world, { ...requested, command: argv });
  const env = { ...defaultEnvironment, HOME: '/root', USER: 'root', ...own };
  const begin: Launch['begin'] = (directory, parent) =>
    wasi.startWasi(world, host, { argv: command, env, directory }, start, parent);
  return { name, folder: cwd, begin };
}

/** The program with the paths at which it sees the project. */
function shownProgram({ realFiles }: World, { command, env = {}, cwd }: Program) {
  const shown = (text: string): string => realFiles.shown(text);
  return { command: command.map(shown), env: realFiles.shownValues(env), cwd: cwd && shown(cwd) };
}

const nobody = 65_534;

export async function launchLinux(
  { world, host, paths }: Pick<LaunchContext, 'world' | 'host' | 'paths'>,
  requested: Program,
) {
  const { realFiles } = world;
  const { unprivileged = false } = requested;
  const { command, env: own, cwd } = shownProgram(world, requested);
  const find = (key: readonly unknown[], search: () => readonly string[]): readonly string[] =>
    realFiles.find(JSON.stringify([...key, paths]), search).map((found) => realFiles.shown(found));
  const [path] = find(['program', command[0], own['PATH']], () => nativePath(requested, paths));
  if (path === undefined) throw new UsageError(`the program "${command[0]}" is not on this machine`);
  const why = whyNoLinux();
  if (why !== null) throw new UsageError(`"${command[0]}" can't be simulated: ${why}`);
  const { startLinux } = await compiled(world, import('../linux/start.ts'));
  // Not the real PATH: it differs between shells, and its length alone would change the run.
  const named = find(['folders'], () => foldersMatching(paths));
  const folders = [...(isAbsolute(path) ? [dirname(path)] : []), ...named, ...systemFolders];
  const words = own['PATH'] === undefined ? wordsOfShell(command) : [];
  const tools = words.length === 0 ? [] : find(['tools', path, words], () => usersTools(words, paths, folders));
  const searched = [...new Set([...tools.map((tool) => dirname(tool)), ...folders])];
  const env = { PATH: searched.join(':'), HOME: '/root', LANG: 'C.UTF-8', ...own };
  const start = { path, tools, argv: command, env, uid: unprivileged ? nobody : 0 };
  const begin = (directory: string, parent: Parent, streams: Pick<LinuxCommand, 'hasInput' | 'output'> = {}) =>
    startLinux(world, host, { ...start, ...streams, directory }, parent);
  return { name: basename(path), folder: cwd, begin };
}

/** The executable of a native program; none if it is not installed. A relative path begins at its working directory. */
const nativePath = ({ command: [name = ''], env }: Program, paths: readonly string[]): readonly string[] =>
  name.includes('/') ? [name] : [findTool(name, env?.['PATH'] ?? searchPath({ paths })) ?? []].flat();

/** The words of a command such as `sh -c 'exec java Main'` that may name a program. */
function wordsOfShell([program = '', ...args]: readonly string[]): readonly string[] {
  const option = /^(?:ba|da|k|z)?sh$/.test(basename(program))
    ? args.findIndex((one) => /^-[a-z]*c[a-z]*$/.test(one))
    : -1;
  const words = option < 0 ? [] : (args[option + 1] ?? '').split(/[\s;&|()`'"]+/);
  return [...new Set(words)].filter((word) => /^\w[\w.+-]*$/.test(word));
}

/** The programs of these names that a real node would run and that `folders` lack or hide, in the order of the user's PATH. */
function usersTools(names: readonly string[], paths: readonly string[], folders: readonly string[]): readonly string[] {
  const real = searchPath({ paths });
  const tools = names.flatMap((name) => {
    const [wanted, found] = [findTool(name, real), findTool(name, folders.join(':'))];
    if (wanted === null || !isAbsolute(wanted)) return [];
    return found !== null && realpathSync(found) === realpathSync(wanted) ? [] : wanted;
  });
  const order = real.split(':').map((folder) => resolve(folder));
  return tools.toSorted((a, b) => order.indexOf(dirname(a)) - order.indexOf(dirname(b)));
}

export async function launchScript(context: LaunchContext, requested: Program): Promise<Launch> {
  const { world, host, module, sidecar } = context;
  const script = scriptOf(requested, module) as Script;
  const written = context.written && scriptAmong(context.written, requested, script);
  const { path, given, env, node } = written === undefined ? simulatedTool(script) : { ...script, path: written };
  const program = written ?? (await compiled(world, compileFile(path)));
  const inner = requested.inner === undefined ? {} : await compiled(world, innerModule(context, requested.inner));
  return {
    name: basename(path),
    folder: script.home ?? requested.cwd,
    begin(directory, parent) {
      if (written === undefined) host.disk.show(treeOf(path));
      if (requested.readsFolder !== undefined) host.disk.show(requested.readsFolder);
      const modules = isClews(path) ? { [sidecarModuleName]: sidecar } : {};
      const command = {
        argv: ['/usr/bin/node', path, ...given],
        env: { ...defaultEnvironment, ...env },
        directory,
      };
      startProgram(world, host, { program, command, node, provided: { ...modules, ...inner } }, parent);
    },
  };
}

async function wasiProgram({ module, world: { realFiles } }: LaunchContext, requested: Program) {
  const build = () => builtForm(requested, module, 'wasm');
  const built = await goExecutable(realFiles, requested, { module, purpose: 'wasm' }, build);
  const path = wasmOf(built, module);
  if (path === null) throw new UsageError(`${requested.command.join(' ')} can't be simulated`);
  const wasi = await import('../wasm/start.ts');
  const name = basename(path, '.wasm');
  const sources = { folders: foldersOfBuild(path), directory: dirname(module) };
  const start = { program: wasi.compileWasi(unguarded(() => realFiles.read(path))), sources };
  return { name, argv: [`/usr/local/bin/${name}`, ...built.command.slice(1)], start, wasi };
}

/** The module by which a script starts its `inner` program. */
async function innerModule(context: LaunchContext, requested: Program): Promise<{ readonly [innerName]: Inner }> {
  const { argv, start, wasi } = await wasiProgram(context, requested);
  return { [innerName]: { run: (output, ended) => wasi.runWasi(caller(), { ...start, argv, output, ended }) } };
}
