/** What a child process runs: a program for Node.js, or one of a few commands whose answers the simulator knows. */

import { readFileSync } from 'node:fs';
import type realOs from 'node:os';
import { basename, resolve } from 'node:path';
import { asNode } from '../../command-lines.ts';
import { unguarded } from '../../fence.ts';
import type { Process } from '../../process.ts';
import { os as simulatedOs } from '../os.ts';

export interface Asked {
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
}

export interface Outcome {
  readonly stdout?: string | Buffer;
  readonly stderr?: string;
  readonly code?: number;
  readonly takesMs?: number;
  /** It prints what it reads, until that ends. */
  readonly copies?: true;
}

/** Null for options that it does not know. */
type Command = (given: readonly string[], asked: Asked, process: Process) => Outcome | null;

const line = (text: string): Outcome => ({ stdout: `${text}\n` });
const hasOptions = (given: readonly string[]): boolean => given.some((word) => word.startsWith('-'));
const without =
  (answer: (asked: Asked, process: Process) => Outcome): Command =>
  (given, asked, process) =>
    given.length === 0 ? answer(asked, process) : null;

const cat: Command = (given, { directory }, { host }) => {
  if (hasOptions(given)) return null;
  if (given.length === 0) return { copies: true };
  const missing = given.filter((name) => !host.disk.exists(resolve(directory, name)));
  const there = given.filter((name) => !missing.includes(name)).map((name) => readFileSync(resolve(directory, name)));
  const stderr = missing.map((name) => `cat: ${name}: No such file or directory\n`).join('');
  return { stdout: Buffer.concat(there), stderr, code: Math.min(1, missing.length) };
};

const os = simulatedOs as unknown as typeof realOs;

const uname: Command = ([option = '-s', ...more], _asked, { host }) => {
  const parts = { '-s': os.type(), '-n': host.name, '-r': os.release(), '-v': os.version(), '-m': os.machine() };
  const text = { ...parts, '-a': `${Object.values(parts).join(' ')} GNU/Linux` }[option];
  return text === undefined || more.length > 0 ? null : line(text);
};

const commands: Readonly<Record<string, Command>> = {
  ...{ cat, uname },
  echo: (given) =>
    given[0] === '-n'
      ? { stdout: given.slice(1).join(' ') }
      : hasOptions(given.slice(0, 1))
        ? null
        : line(given.join(' ')),
  env: without(({ env }) =>
    line(
      Object.entries(env)
        .map((pair) => pair.join('='))
        .join('\n'),
    ),
  ),
  exit: ([code = '0']) => ({ code: Number(code) }),
  false: () => ({ code: 1 }),
  hostname: without((_asked, { host }) => line(host.name)),
  pwd: without(({ directory }) => line(directory)),
  sleep: ([seconds, ...more]) =>
    Number(seconds) >= 0 && more.length === 0 ? { takesMs: Number(seconds) * 1000 } : null,
  true: () => ({}),
};

/** The words of a command for a shell; null if it is more than one program with its arguments. */
function wordsOf(text: string, env: Asked['env']): readonly string[] | null {
  const part = /'[^']*'|"(?:[^"\\`]|\\[^])*"|\\.|\$\{\w+\}|[^\s'"\\&|;<>`(){}*?[~#]/g;
  const word = new RegExp(`(?:${part.source})+`, 'g');
  if (text.trim().replace(word, '').replace(/[ \t]/g, '') !== '' || text.replace(/'[^']*'/g, '').includes('$('))
    return null;
  const expanded = (inner: string, escaped: RegExp): string =>
    inner.replace(/\\([^])|\$(\w+)|\$\{(\w+)\}/g, (all, sign?: string, name?: string, braced?: string) => {
      if (sign === undefined) return env[name ?? braced ?? ''] ?? '';
      return escaped.test(sign) ? sign : all;
    });
  return (text.match(word) ?? []).map((one) =>
    one.replace(/'([^']*)'|"((?:[^"\\]|\\[^])*)"|(?:\\.|[^'"])+/g, (bare, single?: string, double?: string) => {
      return single ?? (double === undefined ? expanded(bare, /./) : expanded(double, /["\\$`]/));
    }),
  );
}

/** `words` of `node` are those after its name. */
export type Found = { readonly node: Asked } | { readonly outcome: Outcome };

/** Null if there is no such file. Anything else that can't be simulated is refused by its name. */
export function whatRuns(asked: Asked, process: Process): Found | null {
  const { words, env, directory } = asked;
  const [file = '', ...given] = words;
  const name = basename(file);
  if (/^(?:ba|da)?sh$/.test(name) && given[0] === '-c') {
    const text = given[1] ?? '';
    const all = wordsOf(text, env) ?? process.refuse(`the shell command "${text}"`);
    const first = all.findIndex((word) => !/^\w+=/.test(word));
    if (first < 0) return { outcome: {} };
    const more = Object.fromEntries(all.slice(0, first).map((word) => word.split(/=(.*)/s, 2) as [string, string]));
    const outcome = { stderr: `${file}: 1: ${all[first]}: not found\n`, code: 127 };
    return whatRuns({ words: all.slice(first), env: { ...env, ...more }, directory }, process) ?? { outcome };
  }
  const node = unguarded(() => asNode({ command: words, env }, directory));
  if (node !== null) {
    if (/^(?:-v|--version)$/.test(node.command[1] ?? '')) return { outcome: line(globalThis.process.version) };
    return { node: { words: node.command.slice(1), env: node.env, directory: node.folder } };
  }
  const isInstalled = !file.includes('/') || /^\/(?:usr|s?bin|opt)\//.test(file);
  const outcome = isInstalled && Object.hasOwn(commands, name) ? commands[name]?.(given, asked, process) : null;
  if (outcome) return { outcome };
  const path = resolve(directory, file);
  if (!isInstalled && !process.host.disk.exists(path)) return null;
  const isScript = !isInstalled && /^#!.*\bnode\b/.test(readFileSync(path, 'latin1').slice(0, 100));
  return isScript
    ? { node: { ...asked, words: [path, ...given] } }
    : process.refuse(`the program "${words.join(' ')}"`);
}
