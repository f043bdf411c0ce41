/** Reads the settings of a project, and decides by their names which values are secrets. */

import { parseEnv } from 'node:util';
import { attempt } from '../../core/errors.ts';
import { isPath, isPlaceholder, looksRandom } from './secret-patterns.ts';
import { secretVariable } from './secrets.ts';

export type Setting = readonly [name: string, value: string];

export const variablesOf = (env: Readonly<Record<string, string | undefined>>): readonly Setting[] =>
  Object.entries(env).map(([name, value = '']) => [name, value]);

/** `--name value`, `--name=value` and `NAME=value`. */
export const settingsOfCommand = (command: readonly string[]): readonly Setting[] =>
  command.flatMap((word, i): readonly Setting[] => {
    const [, name, value = ''] = /^([\w.-]+)=(.*)$/s.exec(word) ?? [];
    if (name !== undefined) return [[name, value]];
    const next = command[i + 1] ?? '-';
    return /^-[\w.-]+$/.test(word) && !next.startsWith('-') ? [[word, next]] : [];
  });

const quotedSetting = /(?<![\w.-])([\w.-]{1,80})["']? *[:=] *(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)')/g;
const bareSetting = /^[ \t]*(?:- |export )?([\w.-]{1,80})(?: *[:=] *| +(?=\S+$))([^\s"'].*?)(?: +#.*)?$/gm;
const quotedVariable = /(["'])(\w{1,80})=(.*?)\1/g;

/** For YAML, JSON, TOML, INI and similar formats. */
export const settingsOfFile = (text: string): readonly Setting[] => [
  ...Array.from(text.matchAll(quotedSetting), ([, name = '', double, single = '']): Setting => [
    name,
    double === undefined ? single : attempt(() => JSON.parse(`"${double}"`) as string, double),
  ]),
  ...Array.from(text.matchAll(bareSetting), ([, name = '', value = '']): Setting => [name, value.trim()]),
  ...Array.from(text.matchAll(quotedVariable), ([, , name = '', value = '']): Setting => [name, value]),
];

/** With any name, a long random word counts, as in the URL of a webhook. */
export function secretsOfEnvFile(text: string): readonly Setting[] {
  // Node.js ends a value at any `#`, but shells and Compose don't.
  const settings = [...variablesOf(parseEnv(text)), ...settingsOfFile(text)];
  const words = settings.flatMap(([name, value]) =>
    (isPath(value) || /commit|revision|version|image|(?:^|_)sha/i.test(name) ? [] : value.split(/[^A-Za-z\d]/))
      .filter((word) => word.length >= 20 && /\d/.test(word) && looksRandom(word))
      .map((word): Setting => [name, word]),
  );
  return [...secretsAmong(settings), ...words];
}

/** A file such as `token` or `db_password.txt` has a secret without a label. */
export const isNamedLikeSecret = (fileName: string): boolean => certainName.test(fileName.replace(/\.txt$/, ''));

/** The value is a secret whatever it looks like. With the wider `secretVariable`, it has to look random. */
const certainName =
  /(?:pass(?:w(?:or)?d|phrase|code)|(?<!by|proxy_)pass|[_-]pwd?|secret|token|salt|(?:master|cli_)auth|(?:api|secret|access|private|encryption|signing|master|license)[_-]?key(?:_base)?)(?:_?\d+)?$/i;
/** `DB_PASSWORD_PROD` has a secret, and `PASSWORD_MIN_LENGTH` a short word or a number. */
const probableName = /(?:^|[_-])(?:pass(?:w(?:or)?d|phrase)?|secret|token)[_-]|[_-]auth$/i;
/** These say where or what a secret is, or only contain a word of `secretVariable`. */
const publicName =
  /^(?:old)?pwd$|^npm_package_|author(?!iz)|keyspace|ping|seeds|(?:file|path|dir|name|user|host|address|type|method|mode|prefix|algorithm|version)s?$/i;

export const secretsAmong = (settings: readonly Setting[]): readonly Setting[] =>
  settings.flatMap(([name, value]) => secretsOf(name, value).map((secret): Setting => [name, secret]));

function secretsOf(name: string, value: string): readonly string[] {
  const fallback = /^\$\{\w+:?-(.*)\}$/.exec(value)?.[1];
  if (fallback !== undefined) return secretsOf(name, fallback);
  if (/^(?:|true|false|null|[01]),?$/i.test(value) || isPlaceholder(value)) return [];
  // Masking a whole object would break a file in JSON that has it.
  if (/^[{[]\s*(?:["{[]|$)/.test(value)) return secretsAmong(settingsOfFile(value)).map(([, secret]) => secret);
  const passwords = Array.from(
    value.matchAll(/:\/\/[^\s:/@]*:([^\s/]+)@|[?&; ](?:password|pwd)=([^\s&;]+)/gi),
    ([, ...groups]) => groups.join(''),
  )
    .filter((password) => !isPlaceholder(password))
    .flatMap((password) => [password, attempt(() => decodeURIComponent(password), password)]);
  const isLocation = isPath(value) || /^\w+:\/\/|^[\w.-]+:\d{2,5}(?:,|$)/.test(value);
  const isSuspect =
    (secretVariable.test(name) && value.length >= 8 && looksRandom(value)) ||
    (probableName.test(name) && value.length >= 12 && /\D/.test(value));
  const isLikely = isSuspect && !publicName.test(name);
  return certainName.test(name) || (isLikely && !isLocation) ? [...passwords, value] : passwords;
}
