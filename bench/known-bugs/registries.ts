/** How the packages of each registry get into a project. */

import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Case, Registry, Versions } from './cases.ts';

export type Side = 'bad' | 'fixed';

/** Changes to the sources of the case's first package, for Go, Maven and crates.io. */
export interface Patch {
  /** Differs whenever the changes do. */
  readonly id: string;
  /** Edits a copy of the sources in this folder, and returns the paths of the files that it has changed. */
  apply(folder: string): Promise<readonly string[]>;
}

interface Installation {
  readonly one: Case;
  readonly side: Side;
  /** The project, which already has the files of the case. */
  readonly cwd: string;
  readonly versions: Versions;
  readonly patch: Patch | undefined;
}

/** npm resolves indirect dependencies as on this day, so that every installation is the same. */
export const registryDate = '2026-12-01';

const specifiers = (versions: Versions, separator: string): string[] =>
  Object.entries(versions).map((entry) => entry.join(separator));

async function npm({ cwd }: Installation): Promise<void> {
  // Install scripts only build native addons, which the simulator does not load.
  const flags = ['--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--no-fund', '--loglevel=error'];
  await execa('npm', ['install', `--before=${registryDate}`, ...flags], { cwd });
}

/** Go selects the lowest versions that satisfy all requirements, which do not change with time. */
async function go({ one, cwd, versions, patch }: Installation): Promise<void> {
  await execa('go', ['get', ...specifiers(versions, '@')], { cwd });
  await execa('go', ['mod', 'tidy'], { cwd });
  if (patch !== undefined) {
    await execa('go', ['mod', 'vendor'], { cwd });
    await patch.apply(join(cwd, 'vendor', Object.keys(one.bad)[0] ?? ''));
  }
  if (one.group === 'go') return;
  // Static and stripped, as servers are released.
  await execa('go', ['build', '-trimpath', '-ldflags=-s -w', '-o', 'env/bin/', '.'], {
    cwd,
    env: { CGO_ENABLED: '0' },
  });
}

/** Copies only the listed jars, since old versions depend on some that Maven Central does not have. */
async function maven({ side, cwd, versions }: Installation): Promise<void> {
  const coordinates = (specifier: string): string =>
    specifier.replace(/(.*):(.*):(.*)/, '<groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>');
  const exclusions = '<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>';
  const pom = [
    `<project><modelVersion>4.0.0</modelVersion>${coordinates('example:case:1')}<dependencies>`,
    ...specifiers(versions, ':').map((jar) => `<dependency>${coordinates(jar)}${exclusions}</dependency>`),
    '</dependencies></project>',
  ];
  await writeFile(join(cwd, 'pom.xml'), pom.join('\n'));
  await execa('mvn', ['-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=lib'], { cwd });
  const sources = globSync(['*.java', `${side}/*.java`], { cwd });
  if (sources.length > 0)
    await execa('javac', ['-encoding', 'UTF-8', '-cp', 'lib/*', '-d', 'classes', ...sources], { cwd });
}

async function condaForge({ one, cwd, versions }: Installation): Promise<void> {
  const flags = ['--quiet', '--yes', '--override-channels', '--channel', 'conda-forge'];
  const create = (prefix: string, packages: Versions) =>
    execa('micromamba', ['create', ...flags, '--prefix', join(cwd, prefix), ...specifiers(packages, '==')]);
  await create('env', versions);
  if (one.previous !== undefined) await create('previous', one.previous);
}

/** The case's Cargo.lock decides the versions, and `pkgid` fails if those of case.json are not among them. */
async function cratesIo({ cwd, versions }: Installation): Promise<void> {
  for (const crate of specifiers(versions, '@')) await execa('cargo', ['pkgid', '--locked', crate], { cwd });
  // Beside the project, the compiled dependencies outlast a change of its sources.
  await execa('cargo', ['install', '--locked', '--path', '.', '--root', 'env', '--target-dir', `${cwd}.target`], {
    cwd,
  });
}

export const installers: Readonly<Record<Registry, (installation: Installation) => Promise<void>>> = {
  npm,
  go,
  maven,
  'conda-forge': condaForge,
  'crates.io': cratesIo,
};
