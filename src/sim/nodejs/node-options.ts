/** Applies the options of `node` that precede the script. */

import { join, resolve } from 'node:path';
import { readsTypeScript } from '../../core/typescript/registers.ts';
import type { NodeOptions, Option } from '../../cluster/nodejs/options.ts';
import type { Loader } from './loader/load.ts';
import type { Process } from '../os/process.ts';

/**
 * Options that don't change what a program does: they concern memory, warnings and debugging, or are always in effect.
 */
const harmless =
  /^--(?:no-)?(?:warnings|deprecation|disable-warning|redirect-warnings|throw-deprecation|pending-deprecation|trace-[\w-]+|enable-source-maps|stack-trace-limit|inspect(?:-[\w-]+)?|watch(?:-[\w-]+)?|m(?:ax|in)-(?:old|semi)-space-size(?:-percentage)?|optimize-for-size|dns-result-order|network-family-autoselection(?:-attempt-timeout)?|use-(?:openssl|bundled|system)-ca|(?:cpu|heap)-prof(?:-[\w-]+)?|heapsnapshot-[\w-]+|report-[\w-]+|(?:experimental-)?(?:strip|transform)-types|experimental-(?:detect-module|require-module|fetch|sqlite|websocket|global-\w+|json-modules|top-level-await))$/;

/** The first option that would change the program's behaviour and that the simulator does not support. */
export const unsimulatedOption = ({ options }: NodeOptions): string | null =>
  options.find((option) => !isSimulated(option))?.name ?? null;

function isSimulated({ name, value }: Option): boolean {
  if (/^--(?:experimental-)?loader$/.test(name)) return readsTypeScript(value);
  if (name === '--unhandled-rejections') return /^(?:throw|strict)$/.test(value);
  return harmless.test(name) || /^--(?:require|import|env-file(?:-if-exists)?)$/.test(name);
}

/** Implements `getOptionValue` of Node's internals for a process. Repeatable options are returned as lists. */
export function optionOf(process: Process | null, option: string): unknown {
  const all = process?.own('options of node', (): readonly Option[] => []) ?? [];
  const values = all.filter(({ name }) => name === option).map(({ value }) => value);
  if (/^--(?:disable-warning|test-reporter(?:-destination)?|[\w-]+-(?:pattern|filter))$/.test(option)) return values;
  if (option === '--no-warnings') return values.length > 0 || process?.command.env['NODE_NO_WARNINGS'] === '1';
  const value =
    values.at(-1) ?? (option === '--redirect-warnings' ? process?.command.env['NODE_REDIRECT_WARNINGS'] : undefined);
  return value === '' || value;
}

/** The fields of `process` that options set. */
const fields = {
  noDeprecation: '--no-deprecation',
  throwDeprecation: '--throw-deprecation',
  traceDeprecation: '--trace-deprecation',
  traceProcessWarnings: '--trace-warnings',
};

/** Applies the options in the program's process, and then starts the program. */
export function startWith(
  { options, words: args, folder }: NodeOptions,
  process: Process,
  loader: Loader,
  begin: () => Promise<unknown> | null,
): Promise<unknown> | null {
  const self = process.self as unknown as { execArgv: readonly string[]; loadEnvFile: (path: string) => void };
  self.execArgv = args.filter((arg) => arg !== '--');
  for (const [field, name] of Object.entries(fields)) if (optionOf(process, name)) Reflect.set(self, field, true);
  // Variables that are set already are kept, so load the files in reverse: the later file wins.
  for (const { name, value } of options.filter((option) => option.name.startsWith('--env-file')).toReversed()) {
    const path = resolve(folder, value);
    if (process.host.disk.exists(path)) self.loadEnvFile(path);
    else if (name === '--env-file') process.exit(9, `node: ${value}: not found`);
  }
  if (!process.isAlive) return null;
  const from = join(folder, 'preload.mjs');
  const named = (verb: string): readonly string[] =>
    options.flatMap(({ name, value }) => (name === verb && !readsTypeScript(value) ? [value] : []));
  const require = loader.requireFrom(from);
  for (const name of named('--require')) require(name);
  const imports = named('--import');
  if (imports.length === 0) return begin();
  const load = loader.importFrom(from);
  return imports
    .reduce<Promise<unknown>>((before, name) => before.then(() => load(name)), Promise.resolve())
    .then(begin);
}
