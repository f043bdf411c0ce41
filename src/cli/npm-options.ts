/**
 * Finds the options that npm took. Without a `--`, `npm run SCRIPT --mutant=x` does not pass the option on, and only sets
 * the variable `npm_config_mutant`.
 */

import type { Command, Option } from 'commander';
import { nearestName, UsageError } from '../core/errors.ts';
import { quote } from '../core/shell-words.ts';

/** Settings of npm itself that equal or resemble an option of Clew. Their values can be secrets. */
const npmSettings = ['key', 'proxy', 'noproxy', 'include', 'access', 'progress', 'username', 'password'];

/** These may also come from an `.npmrc`, for npm, node-gyp or pnpm. */
const sharedNames = ['json', 'jobs', 'depth', 'store'];

/** Shorter names are too close to npm's own: `fund` is no misspelling of `runs`. */
const misspeltLengthMin = 6;

interface TakenOption {
  readonly option: Option;
  readonly flag: string;
  /** npm writes `true` for an option without `=`, and passes the next word on as an argument. */
  readonly value: string;
}

/**
 * Throws a UsageError with the corrected command if npm took an option of `command`. Returns a warning instead if the
 * option may come from an `.npmrc`. `words` are Clew's arguments, and `synonyms` other names of options.
 */
export function checkNpmOptions(
  command: Command,
  words: readonly string[],
  synonyms: Readonly<Record<string, string>>,
  env: NodeJS.ProcessEnv = process.env,
): string | null {
  const { npm_lifecycle_event: name, npm_lifecycle_script: script = '', npm_config_user_agent: agent = '' } = env;
  if (name === undefined || !agent.startsWith('npm/')) return null;
  const taken = Object.entries(env).flatMap(([variable, value = '']): readonly TakenOption[] => {
    // A script can pass the variable on itself.
    if (!variable.startsWith('npm_config_') || script.includes(variable)) return [];
    const option = optionNamed(command, variable.slice('npm_config_'.length).replaceAll('_', '-'), value, synonyms);
    const one = option?.long === undefined ? null : { option, flag: option.long, value };
    return one === null || wasPassed(one, words) ? [] : [one];
  });
  if (taken.length === 0) return null;
  taken.sort((a, b) => command.options.indexOf(a.option) - command.options.indexOf(b.option));
  const problem = `npm took ${taken.map(({ flag }) => flag).join(', ')}, and did not pass ${taken.length > 1 ? 'them' : 'it'} to Clew`;
  const start = name === 'npx' ? 'npx clew' : `npm run ${quote(name)} --`;
  const message = /(?:^|[\s/\\"'])clew(?:\.mjs)?(?:$|[\s"'])/.test(script)
    ? `${problem}. Run: ${[start, ...corrected(typedWords(words, script), taken)].join(' ')}`
    : `${problem}: write -- before Clew's options, or unset the variable npm_config_… if it is meant for another program`;
  if (taken.every(({ option }) => sharedNames.includes(option.name()))) return message;
  throw new UsageError(message);
}

function optionNamed(
  { options }: Command,
  name: string,
  value: string,
  synonyms: Readonly<Record<string, string>>,
): Option | undefined {
  if (npmSettings.includes(name)) return undefined;
  const find = (flag: string | undefined) => options.find(({ long }) => long !== undefined && long === flag);
  // npm writes false as an empty text.
  if (value === '') return find(`--no-${name}`);
  const longNames = options.map((one) => one.name()).filter((one) => one.length >= misspeltLengthMin);
  const nearest = nearestName(name, longNames);
  const isNear =
    nearest !== undefined && nearest.startsWith(name.charAt(0)) && Math.abs(nearest.length - name.length) <= 1;
  return find(`--${name}`) ?? find(synonyms[`--${name}`]) ?? (isNear ? find(`--${nearest}`) : undefined);
}

const wasPassed = ({ option, flag, value }: TakenOption, words: readonly string[]): boolean =>
  words.some(
    (word, i) => word === `${flag}=${value}` || (word === flag && (!option.required || words[i + 1] === value)),
  );

/** The words that npm has appended to those of the script. */
function typedWords(words: readonly string[], script: string): readonly string[] {
  const unquoted = script.replaceAll(/["']/g, '').trim();
  return words.slice(words.findLastIndex((_, i) => unquoted.endsWith(` ${words.slice(0, i + 1).join(' ')}`)) + 1);
}

/** npm does not keep the order of options. So a value that became an argument has a known owner only if it is the only one. */
function corrected(typed: readonly string[], taken: readonly TakenOption[]): readonly string[] {
  const detached = taken.filter(({ option, value }) => option.required && value === 'true');
  const firstOption = typed.findIndex((word) => word.startsWith('--'));
  const end = firstOption < 0 ? typed.length : firstOption;
  const start = Math.max(0, end - detached.length);
  const onlyValue = detached.length === 1 && start < end ? typed[start] : undefined;
  const options = taken.flatMap((one) => {
    const { option, flag, value } = one;
    if (detached.includes(one)) return onlyValue === undefined ? option.flags : `${flag} ${quote(onlyValue)}`;
    return value === 'true' || value === '' ? flag : value.split('\n\n').map((each) => `${flag} ${quote(each)}`);
  });
  return [...typed.slice(0, start).map(quote), ...options, ...typed.slice(end).map(quote)];
}
