/**
 * Reads option defaults from the project's `clew.config.ts`. That file is a program, so only commands that run the
 * project's code search for it. Commands that read possibly untrusted data use only a file that `--config` names.
 */

import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';
import { messageOf, unknownName, UsageError } from '../core/errors.ts';
import { doubtAboutSeconds } from '../core/inputs/seconds.ts';
import { nonDataIn } from '../core/inputs/values.ts';
import { warnOnce } from '../core/inputs/warnings.ts';
import { isObject } from '../core/json.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { findConfigFile } from '../runner/resolve/config-file.ts';
import { quote, settingArg } from '../core/shell.ts';
import { parseAcceptances } from '../store/acceptance.ts';
import { isKeeper } from './keeper.ts';
import { stderr } from './terminal.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Lets `command` take defaults from a configuration file: with `searches` the project's own, unless `--no-config` is
 * given; otherwise only one that `--config` names. `all` gives the commands that share the file.
 */
export function takesConfig(command: Command, searches: boolean, all: () => Promise<readonly Command[]>): void {
  command.option('--config <file>', `defaults for these options${searches ? ' (default: clew.config.ts)' : ''}`);
  if (searches) command.option('--no-config', 'do not read clew.config.ts');
  command.hook('preAction', async () => {
    const requested = command.getOptionValue('config') as string | false | undefined;
    const file =
      typeof requested === 'string' ? resolve(requested) : searches && requested !== false ? findConfigFile() : null;
    if (file !== null) await takeDefaults(command, file, await all());
  });
}

/** Sets every option that the command line has not set. Prints those to stderr, and those that it has replaced. */
async function takeDefaults(command: Command, file: string, all: readonly Command[]): Promise<void> {
  const name = relative(process.cwd(), file);
  const config = await load(file, name);
  const sections = all.map((one) => one.name());
  checkNames(config, name, 'field', [...new Set([...all.flatMap(settingNames), ...sections, 'accept'])]);
  command.setOptionValue('accept', parseAcceptances(config['accept'] ?? [], `${name}: accept`));
  for (const one of all) {
    const section = config[one.name()];
    if (section === undefined) continue;
    if (!isObject(section)) throw new UsageError(`${name}: ${one.name()}: expected an object, not ${shown(section)}`);
    checkNames(section, name, `field of ${one.name()}`, settingNames(one));
  }
  // `--merge` has another meaning for `check`, so outside of the sections it is that of `fuzz`.
  const shared: Fields = command.name() === 'check' ? { ...config, merge: undefined } : config;
  const own = (config[command.name()] ?? {}) as Fields;
  configs.set(command, { name, values: { ...omitUndefined(shared), ...omitUndefined(own) } });
  const taken: string[] = [];
  const replaced: string[] = [];
  for (const setting of settingNames(command)) {
    const options = command.options.filter((one) => one.attributeName() === setting);
    const [option = null] = options;
    const isMap = maps.includes(setting);
    const layers = [shared[setting], own[setting]].filter((layer) => layer !== undefined).slice(isMap ? 0 : -1);
    if (layers.length === 0) continue;
    const value = layers.map((layer) => parse(option, layer, dirname(file), `${name}: ${setting}`)).reduce(merged);
    const words = (one: unknown) =>
      option === null ? [String(one)] : options.flatMap((form) => argsOf(command, form, one));
    if (!isGiven(command, setting)) {
      command.setOptionValueWithSource(setting, value, 'config');
      taken.push(...words(value));
    } else if (isMap) {
      const typed = command.getOptionValue(setting) as unknown;
      command.setOptionValueWithSource(setting, merged(value, typed), 'cli');
      const given = new Map(entriesOf(typed));
      taken.push(...words(filtered(value, ([key]) => !given.has(key))));
      const differs = ([key, one]: Entry): boolean => given.has(key) && !isDeepStrictEqual(given.get(key), one);
      replaced.push(...words(filtered(value, differs)));
    } else {
      const typed = option === null ? command.args[0] : (command.getOptionValue(setting) as unknown);
      if (!isDeepStrictEqual(words(typed), words(value))) replaced.push(...words(value));
    }
  }
  // With --watch, each of the runs prints them itself.
  if (command.getOptionValue('watch') === true || isKeeper()) return;
  if (taken.length > 0) stderr.write(`defaults from ${name}: ${taken.map(quote).join(' ')}\n`);
  if (replaced.length > 0) stderr.write(`the command line replaces in ${name}: ${replaced.map(quote).join(' ')}\n`);
}

const configs = new WeakMap<Command, { readonly name: string; readonly values: Fields }>();

/**
 * Throws a UsageError if the configuration file has one of these fields for the command. They ask for checks that it
 * does not make in this `mode`, so a pass would promise too much.
 */
export function refuseUnusedChecks(command: Command, fields: readonly string[], mode: string): void {
  const { name = '', values = {} } = configs.get(command) ?? {};
  const field = fields.find((one) => one in values);
  if (field !== undefined)
    throw new UsageError(
      `${name} has "${field}", which ${mode} does not check: move it into the section of another command`,
    );
}

/** The options that hold values by name. Their parsed form is an object, or pairs `name=value` in a list or in one text. */
const maps = ['set', 'mix', 'rename'];

type Entry = readonly [name: string, value: unknown];

const entriesOf = (map: unknown): readonly Entry[] =>
  isObject(map)
    ? Object.entries(map)
    : String(map)
        .split(',')
        .map((pair) => [pair.split('=')[0]?.trim() ?? '', pair]);

function inFormOf(map: unknown, entries: readonly Entry[]): unknown {
  if (isObject(map)) return Object.fromEntries(entries);
  const pairs = entries.map(([, pair]) => pair);
  return Array.isArray(map) ? pairs : pairs.join(',');
}

/** Undefined if no entry is left. */
function filtered(map: unknown, keeps: (entry: Entry) => boolean): unknown {
  const entries = entriesOf(map).filter(keeps);
  return entries.length === 0 ? undefined : inFormOf(map, entries);
}

function merged(base: unknown, over: unknown): unknown {
  const own = entriesOf(over);
  return inFormOf(over, [...entriesOf(base).filter(([name]) => own.every(([other]) => other !== name)), ...own]);
}

/** Returns the default export of the file. */
async function load(file: string, name: string): Promise<Fields> {
  const [{ readFile }, { isExported }, { importModule }] = await Promise.all([
    import('node:fs/promises'),
    import('../runner/resolve/exports.ts'),
    import('../runner/resolve/load-module.ts'),
  ]);
  // Check the exports first: importing any other program would run it.
  const isConfig = /\bexports?\b/.test(await readFile(file, 'utf8').catch(() => 'export'));
  const { default: config } = isConfig && (await isExported(file, 'default')) !== false ? await importModule(file) : {};
  if (!isObject(config)) throw new UsageError(`${name}: expected "export default defineConfig({ … })"`);
  return config;
}

function checkNames(fields: Fields, file: string, what: string, known: readonly string[]): void {
  const unknown = Object.keys(fields).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(`${file}: ${unknownName(what, unknown, known).message}`);
}

/** Optional arguments, which the action receives as options when the file sets them. */
const optionalArguments = (command: Command): readonly string[] =>
  command.registeredArguments.filter(({ required }) => !required).map((argument) => argument.name());

function settingNames(command: Command): readonly string[] {
  const options = command.options
    .map((option) => option.attributeName())
    .filter((name) => name !== 'config' && name !== 'verbose');
  return [...new Set([...optionalArguments(command), ...options])];
}

function isGiven(command: Command, setting: string): boolean {
  const place = optionalArguments(command).indexOf(setting);
  return place >= 0 ? command.args.length > place : command.getOptionValueSource(setting) === 'cli';
}

/** Parses a value as the option would on the command line. `option` is null for an argument. */
function parse(option: Option | null, value: unknown, directory: string, where: string): unknown {
  const expected = (what: string): UsageError => new UsageError(`${where}: expected ${what}, not ${shown(value)}`);
  if (option !== null && !takesValue(option)) {
    if (typeof value === 'boolean') return value;
    throw expected('true or false');
  }
  if (option?.attributeName() === 'set' && typeof value === 'object') return parseSettings(option, value, where);
  const doubt =
    typeof value === 'number' && option?.flags.includes('<time>') === true ? doubtAboutSeconds(value) : null;
  if (doubt !== null) warnOnce(`${where} ${doubt}`);
  const isPath = /<(dir|file)>/.test(option?.flags ?? '');
  const args = (Array.isArray(value) ? value : [value]).map((one: unknown) => {
    if (typeof one !== 'string' && typeof one !== 'number') throw expected('text or a number');
    const word = String(one);
    // Paths in the file are relative to it.
    return isPath || /^\.\.?[\\/]|\.[cm]?[jt]s$/.test(word) ? seenFromHere(resolve(directory, word)) : word;
  });
  let parsed: unknown = args.join(',');
  try {
    if (option?.parseArg !== undefined) parsed = option.parseArg<unknown>(args.join(','), undefined);
  } catch (thrown) {
    throw new UsageError(`${where}: ${messageOf(thrown).replace(/\.$/, '')}, not ${shown(value)}`, { cause: thrown });
  }
  if (Array.isArray(value) && !Array.isArray(parsed)) throw expected('one value');
  return parsed;
}

/** Takes an object of settings, or a list of `name=value`. Each goes to the option's parser, like a repeated `--set`. */
function parseSettings(option: Option, value: object | null, where: string): unknown {
  const problem = nonDataIn(value);
  if (problem !== null) throw new UsageError(`${where} has ${problem}`);
  // JSON keeps the text "1" apart from the number.
  const args: readonly unknown[] = isObject(value)
    ? Object.entries(value).flatMap(([name, one]) => (one === undefined ? [] : `${name}=${JSON.stringify(one)}`))
    : [value].flat();
  return args.reduce((before, arg) => {
    if (typeof arg !== 'string' || !/^[^=]+=/.test(arg))
      throw new UsageError(`${where}: expected an object such as { fsync: "off" }, not ${shown(value)}`);
    return option.parseArg?.(arg, before);
  }, {});
}

const takesValue = (option: Option): boolean => option.required || option.optional;

const shown = (value: unknown): string => (typeof value === 'function' ? 'a function' : JSON.stringify(value));

/** The path relative to the working directory. It begins with a dot or a slash, so that it is not taken for a name. */
export function seenFromHere(path: string): string {
  const short = relative(process.cwd(), path);
  return short.startsWith('..') || isAbsolute(short) ? short : `./${short}`;
}

/** `test-all` has a list of values for each name. */
const settingsIn = (command: Command, settings: Fields): readonly (readonly [string, unknown])[] =>
  Object.entries(settings).flatMap(([name, value]) =>
    (command.name() === 'test-all' ? (value as readonly unknown[]) : [value]).map((one) => [name, one] as const),
  );

/** Rebuilds the arguments for the options that one of `sources` has set, except those in `leftOut`. */
export function optionArgs(
  command: Command,
  sources: readonly ('cli' | 'config')[],
  leftOut: readonly string[] = [],
): readonly string[] {
  return command.options.flatMap((option): readonly string[] => {
    const name = option.attributeName();
    const isSet = sources.some((source) => source === command.getOptionValueSource(name));
    const isWanted = isSet && !['config', 'verbose', ...leftOut].includes(name);
    return isWanted ? argsOf(command, option, command.getOptionValue(name)) : [];
  });
}

function argsOf(command: Command, option: Option, value: unknown): readonly string[] {
  if (value === undefined || takesValue(option) === (typeof value === 'boolean')) return [];
  if (typeof value === 'boolean') return value === option.negate ? [] : [option.long ?? ''];
  // A list has commas, and the text of a queue's address lacks its password.
  const text = (one: unknown): string => String(one);
  const values =
    isObject(value) && option.long !== '--queue' ? settingsIn(command, value).map(settingArg) : [text(value)];
  return values.flatMap((word) => [option.long ?? '', word]);
}
