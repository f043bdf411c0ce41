/** Reads a service's environment from its example of `.env` and its compose file. The real `.env` has secrets, and is not read. */

import { basename, dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { parse } from 'yaml';
import { fieldsOf, isList, listOf, type Fields } from '../../core/json.ts';
import { namesIn, readFields, readText, textOf, textsOf } from './files.ts';

export type Env = Readonly<Record<string, string>>;

export interface Environment {
  readonly env: Env;
  /** The variables that the example of `.env` has in comments. */
  readonly commented: Env;
  /** The variables that the compose file insists on, by `${NAME:?message}`. */
  readonly required: readonly string[];
  /** The images of the compose file's other services. */
  readonly images: readonly string[];
  /** The port of its own service in the compose file. */
  readonly port: number | undefined;
  /** The files that were read. */
  readonly sources: readonly string[];
}

const reference = /\$(?:\$|([a-z_]\w*)|\{([a-z_]\w*)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})/gi;

/** Substitutes variables as Compose does, except that a missing required one is empty. */
function interpolate(text: string, known: Env): string {
  return text.replaceAll(reference, (_, ...groups: readonly (string | undefined)[]) => {
    const [bare, name = bare, colon, operator, operand = ''] = groups;
    if (name === undefined) return '$';
    const value = Object.hasOwn(known, name) ? known[name] : undefined;
    const isSet = value !== undefined && (colon !== ':' || value !== '');
    if (operator === '+') return isSet ? interpolate(operand, known) : '';
    return operator === '-' && !isSet ? interpolate(operand, known) : (value ?? '');
  });
}

/** Loaders of `.env` agree only on `${NAME}` outside single quotes. A bare `$` is usually part of a password or hash. */
function parseExample(text: string): Env {
  const raw = parseEnv(text) as Env;
  const env = { ...raw };
  for (const [, name = ''] of text.matchAll(/^(?:export )?(\w+) *=(?! *')/gm)) {
    const value = raw[name];
    if (value === undefined) continue;
    Reflect.deleteProperty(env, name);
    env[name] = value.replaceAll(reference, (match) => (match.startsWith('${') ? interpolate(match, env) : match));
  }
  return env;
}

/** A variable without a value takes that of the same name from outside. */
function variablesOf({ environment }: Fields): readonly (readonly [name: string, value: string])[] {
  if (!isList(environment ?? null))
    return Object.entries(fieldsOf(environment)).map(([name, value]) => [name, textOf(value ?? `\${${name}}`)]);
  return listOf(environment).map((entry) => {
    const [name = '', ...value] = textOf(entry).split('=');
    return [name, value.length === 0 ? `\${${name}}` : value.join('=')];
  });
}

/** The service that is built from `directory`. A front end or a worker may be built from there too. */
function ownService(services: Fields, composeFolder: string, directory: string): Fields {
  const candidates = Object.entries(services).flatMap(([name, value]) => {
    const service = fieldsOf(value);
    const { build } = service;
    if (build === undefined) return [];
    const context = resolve(composeFolder, textOf(fieldsOf(build)['context'] ?? build));
    const dockerfile = textOf(fieldsOf(build)['dockerfile']);
    if (context !== directory && resolve(context, dirname(dockerfile)) !== directory) return [];
    const isOther = /front|client|nginx|proxy|worker|celery|migrat|prestart|test/i.test(`${name} ${dockerfile}`);
    const isUsual = ['', 'Dockerfile'].includes(basename(dockerfile));
    return [{ service, rank: (isOther ? 4 : 0) + ('ports' in service ? 0 : 2) + (isUsual ? 0 : 1) }];
  });
  return candidates.toSorted((a, b) => a.rank - b.rank)[0]?.service ?? {};
}

/** The matching files of the nearest folder that has any, from `directory` up to `root`; the shortest name first. */
function nearest(pattern: RegExp, directory: string, root: string): readonly string[] {
  const names = namesIn(directory).filter((name) => pattern.test(name));
  if (names.length === 0 && directory.length > root.length) return nearest(pattern, dirname(directory), root);
  return names.toSorted((a, b) => a.length - b.length).map((name) => join(directory, name));
}

/** Of variants such as `.env.example.mysql`, the one for the database of the compose file. */
function exampleFor(composeFile: string, directory: string, root: string): string {
  const plain = /^\.?(?:env[.-](?:example|sample|template|dist)|(?:example|sample)[.-]env)$/;
  const variants = nearest(/^\.?env(?:[.-]\w+)?[.-](?:example|sample|template)(?:[.-]\w+)?$/, directory, root);
  const [, database = ''] = /^[^#\n]*image:.*(postg|mysql|maria|mongo)/m.exec(readText(composeFile)) ?? [];
  return (
    nearest(plain, directory, root)[0] ??
    variants.find((file) => readText(file).includes(database)) ??
    variants[0] ??
    ''
  );
}

/** Whether the value is a path in one of the container's volumes, which don't exist outside it. */
function isInVolume(value: string, { volumes }: Fields): boolean {
  const path = value.replace(/^(?:sqlite[\w+]*:\/\/\/|file:(?:\/\/)?)/, '');
  return listOf(volumes).some((volume) => {
    const [source = '', target = source] = textOf(fieldsOf(volume)['target'] ?? volume).split(':');
    return target !== '' && `${path}/`.startsWith(target.replace(/\/?$/, '/'));
  });
}

/** `root` is `directory`, or the folder above it that holds the whole project. */
export function readEnvironment(directory: string, root: string): Environment {
  const composeFiles = nearest(/^(?:docker-)?compose(?:[.-][\w-]+)?\.ya?ml$/, directory, root);
  // Of several variants, one with PostgreSQL or MongoDB can be simulated on every platform.
  const composeFile =
    composeFiles.find((file) => /image:.*(?:postgres|postgis|mongo)/.test(readText(file))) ?? composeFiles[0] ?? '';
  const envFile = exampleFor(composeFile, directory, root);
  const example = parseExample(readText(envFile));
  const services = fieldsOf(
    readFields(composeFile, (text) => parse(text, { merge: true, logLevel: 'error' }))['services'],
  );
  const own = ownService(services, dirname(composeFile), directory);
  const variables = variablesOf(own).filter(([, value]) => !isInVolume(value, own));
  const [published] = listOf(own['ports']);
  const mapping = interpolate(textOf(fieldsOf(published)['target'] ?? published), example);
  const port = /(\d+)(?:\/tcp)?$/.exec(mapping)?.[1];
  const comments = readText(envFile).match(/(?<=^# ?)[A-Z]\w* ?=.*/gm) ?? [];
  return {
    env: { ...example, ...Object.fromEntries(variables.map(([name, value]) => [name, interpolate(value, example)])) },
    commented: parseEnv(comments.join('\n')) as Env,
    required: variables.filter(([, value]) => /^\$\{\w+:?\?/.test(value)).map(([name]) => name),
    images: Object.values(services)
      .map(textsOf)
      .flatMap(({ image, build }) => (image !== undefined && build === undefined ? [interpolate(image, example)] : [])),
    port: port === undefined ? undefined : Number(port),
    sources: [envFile, composeFile].filter((file) => file !== ''),
  };
}
