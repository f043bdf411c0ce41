/** How the packages of each registry get into a project. */

import { globSync } from 'node:fs';
import { appendFile, cp, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import type { Case, Registry, Versions } from './cases.ts';

export type Side = 'bad' | 'fixed';

/** Changes to the sources of a case's `bad` versions: all of its jars, or its first Go module or crate. */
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
async function maven({ one, side, cwd, versions, patch }: Installation): Promise<void> {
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
  if (patch !== undefined) await patchJars(Object.keys(one.bad), patch, cwd);
  const sources = globSync(['*.java', `${side}/*.java`], { cwd });
  if (sources.length > 0)
    await execa('javac', ['-encoding', 'UTF-8', '-cp', 'lib/*', '-d', 'classes', ...sources], { cwd });
}

/** Compiles the changed files into a jar that comes first in the sorted class path. */
async function patchJars(jars: readonly string[], patch: Patch, cwd: string): Promise<void> {
  const artifacts = jars.map((name) => name.split(':')[1]).join();
  const sources = ['-Dclassifier=sources', `-DincludeArtifactIds=${artifacts}`, '-DoutputDirectory=target/sources'];
  await execa('mvn', ['-q', '-B', 'dependency:unpack-dependencies', ...sources], { cwd });
  const changed = await patch.apply(join(cwd, 'target/sources'));
  // The libraries are built for Java 8. Later targets link each string concatenation at run time, which slows a start.
  await execa('javac', ['--release', '8', '-encoding', 'UTF-8', '-cp', 'lib/*', '-d', 'target/classes', ...changed], {
    cwd,
  });
  await execa('jar', ['cf', 'lib/0-patched.jar', '-C', 'target/classes', '.'], { cwd });
  await rm(join(cwd, 'target'), { recursive: true });
}

async function condaForge({ one, cwd, versions }: Installation): Promise<void> {
  const flags = ['--quiet', '--yes', '--override-channels', '--channel', 'conda-forge'];
  const create = (prefix: string, packages: Versions) =>
    execa('micromamba', ['create', ...flags, '--prefix', join(cwd, prefix), ...specifiers(packages, '==')]);
  await create('env', versions);
  if (one.previous !== undefined) await create('previous', one.previous);
}

/** The case's Cargo.lock decides the versions, and `pkgid` fails if those of case.json are not among them. */
async function cratesIo({ one, cwd, versions, patch }: Installation): Promise<void> {
  for (const crate of specifiers(versions, '@')) await execa('cargo', ['pkgid', '--locked', crate], { cwd });
  const override = patch === undefined ? [] : await patchCrate(Object.keys(one.bad)[0] ?? '', patch, cwd);
  // Beside the project, the compiled dependencies outlast a change of its sources.
  await execa(
    'cargo',
    ['install', '--locked', '--path', '.', '--root', 'env', '--target-dir', `${cwd}.target`, ...override],
    {
      cwd,
    },
  );
}

/** Changes a copy of the crate, and returns the arguments with which Cargo builds it. */
async function patchCrate(crate: string, patch: Patch, cwd: string): Promise<readonly string[]> {
  const { stdout } = await execa('cargo', ['metadata', '--locked', '--format-version', '1'], { cwd });
  const { packages } = JSON.parse(stdout) as { packages: readonly { name: string; manifest_path: string }[] };
  const manifest = packages.find(({ name }) => name === crate)?.manifest_path;
  if (manifest === undefined) throw new Error(`${cwd} does not depend on the crate ${crate}`);
  const copy = join(cwd, 'patched');
  await cp(dirname(manifest), copy, { recursive: true });
  await patch.apply(copy);
  await appendFile(join(cwd, 'Cargo.toml'), `\n[patch.crates-io]\n${crate} = { path = "patched" }\n`);
  // This puts the copy into Cargo.lock, and keeps all other versions.
  await execa('cargo', ['update', '--workspace'], { cwd });
  // Cargo ignores the lints of a crate only if it comes from a registry.
  return ['--config', 'build.rustflags=["--cap-lints=allow"]'];
}

export const installers: Readonly<Record<Registry, (installation: Installation) => Promise<void>>> = {
  npm,
  go,
  maven,
  'conda-forge': condaForge,
  'crates.io': cratesIo,
};
