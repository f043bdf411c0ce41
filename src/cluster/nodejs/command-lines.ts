/** Resolves command lines of npm, npx, tsx and similar tools to the `node` command that they run. */

import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import type { Program } from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';
import { described, packageOf, workspaceNamed } from './packages.ts';

/** Commands that only start Node.js with a script. */
export const runners = ['tsx', 'ts-node', 'nodemon', 'ts-node-dev', 'tsnd'];

/** The file that `node` runs for `path`, which may omit its extension or name a folder. */
export function mainFile(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
  return attempt(() => createRequire(path).resolve(path), path);
}

export interface NodeCommand {
  /** `node` and its arguments. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The folder that relative paths in the command are resolved against. */
  readonly folder: string;
  /** The program starts in `folder`, whatever working directory was requested. */
  readonly isMoved: boolean;
  /** Options that a TypeScript runner passes to `node`, and that the program sees in `process.execArgv`. */
  readonly implied?: readonly string[];
}

/** Options of TypeScript runners that change nothing in the program. */
const ofCompilers =
  /^(?:watch|-T|--(?:transpile-only|transpileOnly|esm|swc|files|respawn|no-cache|clear-screen|quiet)(?:=.*)?)$/;

/** The `node` command that `command` amounts to in `folder`; null if it runs another program or needs a shell. */
export function asNode({ command, env = {} }: Pick<Program, 'command' | 'env'>, folder: string): NodeCommand | null {
  const [first = '', ...args] = command;
  const program = basename(first).replace(/\.(?:exe|cmd)$/, '');
  const plain = { env, folder, isMoved: false };
  // TypeScript runners become `node`: the simulator reads TypeScript itself, and no source file changes during a run.
  if (program === 'node') {
    const [option, name = '', ...given] = args;
    if (option === '--run') return scriptNamed(name, given[0] === '--' ? given.slice(1) : given, plain);
    return { ...plain, command: ['node', ...args] };
  }
  if (runners.includes(program)) {
    const found = args.findIndex((arg) => !arg.startsWith('-') && arg !== 'watch');
    const place = found < 0 ? args.length : found;
    const options = args.slice(0, place).filter((arg) => !ofCompilers.test(arg));
    const implied = program === 'tsx' ? ['--require', 'tsx/cjs', '--import', 'tsx/esm'] : [];
    return { ...plain, implied, command: ['node', ...options, ...args.slice(place)] };
  }
  if (program === 'npx') {
    const [tool = '', ...given] = args.filter((arg, i) => i > 0 || !/^(?:-y|--yes|--no|--no-install)$/.test(arg));
    return asNode({ command: [tool, ...given], env }, folder) ?? installed(tool, given, plain);
  }
  return /^(?:npm|yarn|pnpm)$/.test(program) ? ofPackageManager(args, plain) : null;
}

type CommandContext = Omit<NodeCommand, 'command'>;

/** Options of npm, pnpm and yarn that name the package of a script, or its folder. */
const elsewhere = /^(?:-w|--workspace|-F|--filter|--prefix|-C|--dir|--cwd)$/;

function ofPackageManager(args: readonly string[], place: CommandContext): NodeCommand | null {
  const positional: string[] = [];
  let folder: string | null = place.folder;
  for (let i = 0; i < args.length && folder !== null; i++) {
    const arg = args[i] ?? '';
    const [, name = arg, inline] = /^(--[\w-]+)=(.*)$/.exec(arg) ?? [];
    if (arg === '--') {
      positional.push(...args.slice(i));
      break;
    }
    if (elsewhere.test(name)) folder = workspaceNamed(inline ?? args[++i] ?? '', folder);
    else if (arg === 'workspace' && positional.length === 0) folder = workspaceNamed(args[++i] ?? '', folder);
    else if (positional.length > 0 || !/^(?:-s|--silent)$/.test(arg)) positional.push(arg);
  }
  const [verb = '', ...rest] = positional;
  const isNamed = /^run(?:-script)?$/.test(verb);
  if (folder === null || !(isNamed || verb === 'start')) return null;
  const [name = '', ...given] = isNamed ? rest : positional;
  return scriptNamed(name, given[0] === '--' ? given.slice(1) : given, { ...place, folder });
}

/** The command for an installed package's binary, if that is a Node.js script. */
function installed(tool: string, given: readonly string[], plain: CommandContext): NodeCommand | null {
  if (!/^[\w.-]+$/.test(tool)) return null;
  for (let at = plain.folder; ; at = dirname(at)) {
    const link = join(at, 'node_modules', '.bin', tool);
    if (existsSync(link)) {
      const text = readFileSync(link, 'latin1');
      // pnpm has a shell script where npm has a link.
      const shimmed = /^ +exec "\$basedir\/node" +"\$basedir\w*(?:"\/'|\/)([^'"]+)/m.exec(text)?.[1];
      if (shimmed === undefined && !/^#!.*\bnode\b/.test(text.slice(0, 100))) return null;
      const script = shimmed === undefined ? link : join(dirname(link), shimmed);
      return { ...plain, command: ['node', realpathSync(script), ...given] };
    }
    if (at === dirname(at)) return null;
  }
}

/** The scripts of the package.json nearest to `folder`, and the folder in which they run. */
function scriptsNear(folder: string) {
  const home = packageOf(join(folder, 'package.json'));
  return { home, scripts: described(home).scripts ?? {} };
}

const needsShell = /[&|;<>$`(){}*?\\\n]/;

/** The text of an npm script that needs a shell; null for others. */
export function shellScript({ command }: Pick<Program, 'command'>, folder: string): string | null {
  const [program = '', verb = '', name = ''] = command;
  if (!/^(?:npm|yarn|pnpm)$/.test(program)) return null;
  const text = scriptsNear(folder).scripts[/^run(?:-script)?$/.test(verb) ? name : verb];
  return text !== undefined && needsShell.test(text) ? text : null;
}

/** The path of the package.json that lacks the script named by `npm start` or `npm run …`; null for other commands. */
export function lackingScript({ command }: Pick<Program, 'command'>, folder: string): string | null {
  const [, name] = /^(?:npm|yarn|pnpm) (?:run(?:-script)? |(?=start$))([\w:.][\w:.-]*)$/.exec(command.join(' ')) ?? [];
  const { home, scripts } = scriptsNear(folder);
  return name === undefined || Object.hasOwn(scripts, name) ? null : join(home, 'package.json');
}

/** The scripts that are being resolved, to detect one that starts itself. */
const open = new Set<string>();

/** Resolves a script of package.json, if it starts a single program. */
function scriptNamed(name: string, given: readonly string[], { env, folder }: CommandContext): NodeCommand | null {
  const { home, scripts } = scriptsNear(folder);
  const text = scripts[name] ?? '';
  const key = `${home} ${name}`;
  if (text === '' || needsShell.test(text) || `pre${name}` in scripts || open.has(key)) return null;
  const args = [...text.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g)].map(([arg]) => arg.replace(/["']/g, ''));
  if (args[0] === 'cross-env') args.shift();
  const first = args.findIndex((arg) => !/^\w+=/.test(arg));
  if (first < 0) return null;
  const variables = args.slice(0, first).map((arg) => /^(\w+)=(.*)$/s.exec(arg)?.slice(1) as [string, string]);
  const command = [...args.slice(first), ...given];
  const all = { ...env, ...Object.fromEntries(variables) };
  const isTool = !/^(?:npx|npm|yarn|pnpm)$/.test(command[0] ?? '');
  open.add(key);
  try {
    const node = asNode({ command: isTool ? ['npx', ...command] : command, env: all }, home);
    return node === null ? null : { ...node, isMoved: true };
  } finally {
    open.delete(key);
  }
}
