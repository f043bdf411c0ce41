/** Parses the options of `node` that precede the script. */

import { resolve } from 'node:path';

export interface Option {
  readonly name: string;
  readonly value: string;
  /** The index of the argument that has the value; -1 if it is in `NODE_OPTIONS`. */
  readonly place: number;
}

const shorts: Readonly<Record<string, string>> = {
  '-r': '--require',
  '-C': '--conditions',
  '-e': '--eval',
  '-p': '--print',
  '-pe': '--print',
};

/** Options whose value may be the next argument. */
const valued =
  /^--(?:require|import|eval|print|input-type|env-file(?:-if-exists)?|conditions|(?:experimental-)?loader|unhandled-rejections|dns-result-order|disable-warning|redirect-warnings|inspect-port|watch-path|trace-event-categories)$/;

/** Parses the options from index `first` on. Also returns the index of the script. */
export function optionsIn(args: readonly string[], first: number) {
  const options: Option[] = [];
  let place = first;
  for (let arg = args[place]; arg?.startsWith('-') === true; arg = args[place]) {
    place++;
    if (arg === '--') break;
    const [, long = arg, inline] = /^(--[^=]+)=(.*)$/s.exec(arg) ?? [];
    const name = shorts[long] ?? long.replaceAll('_', '-');
    if (inline === undefined && valued.test(name)) place++;
    options.push({ name, value: inline ?? (valued.test(name) ? (args[place - 1] ?? '') : ''), place: place - 1 });
  }
  return { options, place };
}

export interface NodeOptions {
  /** As `process.execArgv` has them. */
  readonly words: readonly string[];
  readonly options: readonly Option[];
  /** The folder against which the options' files and packages are resolved. */
  readonly folder: string;
}

const isFile = ({ name, value }: Option): boolean => name.startsWith('--env-file') || /^\.\.?\//.test(value);

/** The options that preload a file or package before the script. */
export const preloadsIn = ({ options }: NodeOptions): readonly Option[] =>
  options.filter(({ name }) => name === '--require' || name === '--import');

/** The paths of the `--env-file` options. */
export const envFilesIn = ({ options, folder }: NodeOptions): readonly string[] =>
  options.filter(({ name }) => name.startsWith('--env-file')).map(({ value }) => resolve(folder, value));

/** The arguments with the options' relative paths resolved against `folder`, so that the program may start anywhere. */
export function withPaths(args: readonly string[], { options }: NodeOptions, folder: string): readonly string[] {
  const changed = [...args];
  for (const option of options.filter((one) => one.place >= 0 && isFile(one))) {
    const arg = args[option.place] ?? '';
    changed[option.place] = arg.slice(0, arg.length - option.value.length) + resolve(folder, option.value);
  }
  return changed;
}

/** Splits `NODE_OPTIONS` as Node does: double quotes keep spaces, and a backslash within them escapes. */
export const splitNodeOptions = (text = ''): readonly string[] =>
  (text.match(/(?:"(?:\\.|[^"\\])*"|[^\s"])+/g) ?? []).map((word) =>
    word.replaceAll(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replaceAll(/\\(.)/g, '$1')),
  );
