/** Collects the secrets that a project's runs may show: from its environment, its definition and its stored files. */

import { accessSync, constants, createReadStream, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import type { Definition } from '../../definitions/definition.ts';
import type { Settings } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import type { Chunks } from '../../cluster/images/store.ts';
import { parseYaml } from '../../cluster/servers/compose/yaml.ts';
import { attempt } from '../../core/errors.ts';
import { fieldsOf, type Json } from '../../core/json.ts';
import { campaignFile } from '../../store/campaign.ts';
import { runFiles } from '../../store/run.ts';
import {
  isNamedLikeSecret,
  secretsAmong,
  secretsOfEnvFile,
  settingsOfCommand,
  settingsOfFile,
  variablesOf,
} from './known-secrets.ts';
import { SecretMasker } from './secret-masker.ts';
import { looksRandom } from './secret-patterns.ts';
import { readPlacedSecrets, writeSecretPlaces } from './secret-places.ts';

interface Project {
  readonly system: Definition;
  readonly module?: string | undefined;
  readonly settings?: Settings | undefined;
}

/** Knows the secrets of this process's environment, of `.env` files and of the definition. */
export async function maskerOf(loaded: Project | null, publicTexts: readonly string[] = []): Promise<SecretMasker> {
  // A test's password is often the name of its project, by which a merge or a replay finds the definition.
  const masker = new SecretMasker([resolve('.'), loaded?.module ?? '', loaded?.system.name ?? '', ...publicTexts]);
  const folder = dirname(loaded?.module ?? '.');
  const definition =
    loaded?.system.systemKind === 'servers' ? await sourcesOf(loaded.system, folder, loaded.settings) : null;
  const { programs = [], files = [], envFiles = [] } = definition ?? {};
  const envTexts = [...envFilesIn('.'), ...envFilesIn(folder), ...envFiles].map(textOf);
  const environments = [process.env, ...programs.map(({ env = {} }) => env)];
  const settings = [
    ...environments.flatMap(variablesOf),
    ...programs.flatMap(({ command }) => settingsOfCommand(command)),
    ...files.flatMap(settingsOfFile),
  ];
  for (const [name, value] of [...secretsAmong(settings), ...envTexts.flatMap(secretsOfEnvFile)])
    masker.addKnown(name, value);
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
  attempt(() => readdirSync(cwd), [])
    .filter((name) => /^\.env(?:rc$|\.)|\.env$/.test(name))
    .map((name) => join(cwd, name));

/** A larger file holds data. */
const configBytesMax = 2 ** 20;
/** In source code, a word such as `token` is followed by names, which must not be masked. */
const configName = /\.(?:conf|config|cfg|cnf|ini|env|json|properties|toml|ya?ml)$/;

const textOf = (path: string): string =>
  attempt(() => (statSync(path).size > configBytesMax ? '' : readFileSync(path, 'utf8')), '');

/** A server may log a secret without the label that it has in these places. `folder` has the definition. */
async function sourcesOf(system: ServerSystem, folder: string, settings?: Settings) {
  const { configurationOf } = await import('../../cluster/servers/defined-programs.ts');
  const { programs, files } = configurationOf(system, settings);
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

/** The runs and campaigns in a folder, and the folder itself if it is one. */
function storedIn(folder: string): readonly string[] {
  const entries = attempt(() => readdirSync(folder, { withFileTypes: true }), []);
  const has = (name: string): boolean => entries.some((entry) => entry.name === name);
  // A node's files may have any name.
  if (has(runFiles.test)) return [folder];
  const below = entries.flatMap((entry) => (entry.isDirectory() ? storedIn(join(folder, entry.name)) : []));
  return has(basename(campaignFile(folder, 'campaign'))) ? [folder, ...below] : below;
}

/** What a published text or file is about. */
export interface SummarySource {
  /** As the user has named it, never as a stored run has. */
  readonly system?: string | undefined;
  /** Of runs, campaigns or stores. */
  readonly directories?: readonly string[];
}

/** The masker for all that leaves the machine. It also knows the secrets that each stored run has had. */
export async function projectMasker({ system, directories = [] }: SummarySource = {}): Promise<SecretMasker> {
  const stored = directories.flatMap((directory) => storedIn(resolve(directory)));
  const loaded = system === undefined ? null : await (await import('../resolve/extensions.ts')).loadAnySystem(system);
  const masker = await maskerOf(loaded, [...new Set(stored.map((directory) => dirname(directory)))]);
  for (const directory of stored) await addPlacedSecrets(directory, masker);
  return masker;
}

export async function addPlacedSecrets(directory: string, masker: SecretMasker): Promise<void> {
  for (const secret of await readPlacedSecrets(directory)) {
    masker.addKnown(null, secret);
    // Most files are in JSON, and a page has other escapes.
    const unescaped = attempt(() => JSON.parse(`"${secret}"`) as string, secret);
    if (unescaped !== secret) masker.addKnown(null, unescaped);
  }
}

/** The runs of a series share their project. */
const maskers = new WeakMap<Project, Map<string, Promise<SecretMasker>>>();

/** Records where the files of a finished run or campaign have the project's secrets. `parts` were merged into it. */
export async function recordSecrets(
  directory: string,
  project: Project,
  settings: Settings,
  parts: readonly string[] = [],
): Promise<void> {
  const masker = await maskers
    .getOrInsertComputed(project, () => new Map())
    .getOrInsertComputed(JSON.stringify(settings), () => maskerOf({ ...project, settings }));
  // An earlier session of a campaign may have had other secrets.
  for (const earlier of new Set([directory, ...parts])) await addPlacedSecrets(earlier, masker);
  if (masker.isEmpty) return;
  const inner = storedIn(directory).filter((one) => one !== directory);
  const own = filesBelow(directory).filter((path) => !inner.some((one) => path.startsWith(one + sep)));
  await writeSecretPlaces(directory, own, masker);
}

/** A trace may have a gigabyte, and servers print their configuration when they start. */
const headBytes = 2 ** 20;

/** A container may have left files of another user, which no summary quotes. */
const isReadable = (path: string): boolean =>
  attempt(() => {
    accessSync(path, constants.R_OK);
    return true;
  }, false);

/** Guesses the secrets in a stored file, from its name and its `content`. */
export async function collectFromFile(path: string, content: Chunks, masker: SecretMasker): Promise<void> {
  const value = isNamedLikeSecret(basename(path)) ? textOf(path).trim() : '';
  if (/^[!#-~]{8,2000}$/.test(value) && looksRandom(value)) masker.addKnown(null, value);
  await masker.collectFrom(content);
}

/** Guesses secrets from the beginning of each file. A page or a summary may have only a part of one, or lack its label. */
export async function collectFromFiles(directory: string, masker: SecretMasker): Promise<void> {
  for (const path of attempt(() => filesBelow(directory), []))
    if (!path.endsWith('.html') && isReadable(path))
      await collectFromFile(path, createReadStream(path, { end: headBytes }), masker);
}

/** The masker for a text that quotes runs. */
export async function summaryMasker(text: string, source: SummarySource): Promise<SecretMasker> {
  const masker = await projectMasker(source);
  for (const directory of source.directories ?? []) await collectFromFiles(directory, masker);
  await masker.collect(text.replaceAll(/&#(\d{2,3});/g, (_, code: string) => String.fromCharCode(Number(code))));
  return masker;
}

export const maskSummary = async (text: string, source: SummarySource): Promise<string> =>
  (await summaryMasker(text, source)).mask(text);
