/** Collects the secrets that a project's runs may show: from its environment, its definition and its stored files. */

import { accessSync, constants, createReadStream, globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../core/errors.ts';
import { loadAnySystem } from '../resolve/extensions.ts';
import { SecretMasker } from './secret-masker.ts';

/** `reference` is the system, whose module is loaded. */
export async function projectMasker(reference?: string): Promise<SecretMasker> {
  const masker = new SecretMasker();
  const loaded = reference === undefined ? null : await loadAnySystem(reference);
  await masker.collect(JSON.stringify(process.env));
  for (const cwd of loaded === null ? ['.'] : ['.', dirname(loaded.module)])
    for (const name of globSync('{.env,.env.*,.envrc}', { cwd }))
      await masker.collect(attempt(() => readFileSync(join(cwd, name), 'latin1'), ''));
  if (loaded?.system.systemKind === 'servers') {
    const { configurationOf } = await import('../../sim/programs/scripts.ts');
    await masker.collect(configurationOf(loaded.system));
  }
  return masker;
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
