/** Collects the secrets that a project's runs may show: from its environment, its definition and its stored files. */

import { accessSync, constants, createReadStream, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { ServerSystem } from '../../../systems/server.ts';
import { parseYaml } from '../../cluster/servers/compose/yaml.ts';
import { attempt } from '../../core/errors.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import { loadAnySystem } from '../resolve/extensions.ts';
import { secretsAmong, secretsOfEnvFile, settingsOfCommand, settingsOfFile, variablesOf } from './known-secrets.ts';
import { SecretMasker } from './secret-masker.ts';

/** `reference` is the system, whose module is loaded. */
export async function projectMasker(reference?: string): Promise<SecretMasker> {
  return maskerOf(reference === undefined ? null : await loadAnySystem(reference));
}

export async function maskerOf(loaded: Awaited<ReturnType<typeof loadAnySystem>> | null): Promise<SecretMasker> {
  const masker = new SecretMasker();
  const folder = loaded === null ? '.' : dirname(loaded.module);
  const definition = loaded?.system.systemKind === 'servers' ? await sourcesOf(loaded.system, folder) : null;
  const { programs = [], files = [], envFiles = [] } = definition ?? {};
  const envTexts = [...envFilesIn('.'), ...envFilesIn(folder), ...envFiles].map(textOf);
  const environments = [process.env, ...programs.map(({ env = {} }) => env)];
  const settings = [
    ...environments.flatMap(variablesOf),
    ...programs.flatMap(({ command }) => settingsOfCommand(command)),
    ...files.flatMap(settingsOfFile),
  ];
  for (const [name, value] of [...secretsAmong(settings), ...envTexts.flatMap(secretsOfEnvFile)]) {
    // A test's password is often the name of its project, by which a merge or a replay finds the definition.
    if ([resolve('.'), loaded?.module, loaded?.system.name].some((text) => text?.includes(value) === true))
      masker.unmasked.add(name);
    else masker.addKnown(name, value);
  }
  const texts = new Set([
    ...environments.map((env) => JSON.stringify(env)),
    ...programs.map(({ command }) => command.join(' ')),
    ...envTexts,
    ...files,
  ]);
  await masker.collect(Buffer.from([...texts].join('\n')).toString('latin1'));
  return masker;
}

const envFilesIn = (cwd: string): readonly string[] =>
  globSync('{.env,.env.*,.envrc,*.env}', { cwd }).map((name) => join(cwd, name));

/** A larger file holds data. */
const configBytesMax = 2 ** 20;
/** In source code, a word such as `token` is followed by names, which must not be masked. */
const configName = /\.(?:conf|config|cfg|cnf|ini|env|json|properties|toml|ya?ml)$/;

const textOf = (path: string): string =>
  attempt(() => (statSync(path).size > configBytesMax ? '' : readFileSync(path, 'utf8')), '');

/** A server may log a secret without the label that it has in these places. `folder` has the definition. */
async function sourcesOf(system: ServerSystem, folder: string) {
  const { configurationOf } = await import('../../cluster/servers/defined-programs.ts');
  const { programs, files } = configurationOf(system);
  const named = programs.flatMap(({ command, env = {}, cwd = '' }) =>
    [...command, ...Object.values(env)]
      .filter((word) => configName.test(word))
      .map((word) => resolve(folder, cwd, word.replace(/^-[^=]*=/, ''))),
  );
  const compose = system.compose === undefined ? [] : [resolve(folder, system.compose.file)];
  return {
    programs,
    files: [...new Set(files), ...Array.from(new Set([...named, ...compose]), textOf)],
    envFiles: [...new Set(named.filter((path) => path.endsWith('.env'))), ...compose.flatMap(envFilesOfCompose)],
  };
}

function envFilesOfCompose(file: string): readonly string[] {
  const { services } = fieldsOf(attempt(() => parseYaml(file, textOf(file)) as Json, null));
  const listed = Object.values(fieldsOf(services))
    .flatMap((service) => fieldsOf(service)['env_file'] ?? [])
    .map((entry) => fieldsOf(entry)['path'] ?? entry)
    .filter((path) => typeof path === 'string');
  return [...envFilesIn(dirname(file)), ...listed.map((path) => resolve(dirname(file), path))];
}

/** The regular files below a folder, sorted. It does not follow links, which may lead anywhere. */
export const filesBelow = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true })
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      return entry.isDirectory() ? filesBelow(path) : entry.isFile() ? [path] : [];
    })
    .sort();

/** What a summary is about. */
export interface SummarySource {
  readonly system?: string | undefined;
  /** Of runs or campaigns. */
  readonly directories?: readonly string[];
}

/** A trace may have a gigabyte, and servers print their configuration when they start. */
const headBytes = 2 ** 20;

/** A container may have left files of another user, which no summary quotes. */
const isReadable = (path: string): boolean =>
  attempt(() => {
    accessSync(path, constants.R_OK);
    return true;
  }, false);

/** Masks a text that quotes runs. It may have only a part of a secret, so their files are searched for the whole. */
export async function summaryMasker(text: string, { system, directories = [] }: SummarySource): Promise<SecretMasker> {
  const masker = await projectMasker(system);
  for (const path of directories.flatMap((directory) => attempt(() => filesBelow(directory), [])))
    if (!path.endsWith('.html') && isReadable(path))
      await masker.collectFrom(createReadStream(path, { end: headBytes }));
  await masker.collect(text.replaceAll(/&#(\d{2,3});/g, (_, code: string) => String.fromCharCode(Number(code))));
  return masker;
}
