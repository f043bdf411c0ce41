/** Runs the program compose, and reads a project with it. */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';

import { execa } from 'execa';

import { RunError } from '../../../core/errors.ts';
import { engineAddress, variablesFor, type Environment } from '../../docker/engine-address.ts';
import { findTool } from '../../tools.ts';
import { mapValues, mergeVolumesByName, type Project } from './project.ts';
import { checkReplicas } from './replicas.ts';
import { checkFiles, parseYaml } from './yaml.ts';

/** Reads the project of a definition, which needs no engine. `file` is relative to its `module`. */
export async function loadProject(module: string, file: string) {
  const path = resolve(dirname(module), file);
  const folder = dirname(path);
  const compose = await findCompose(folder, variablesFor(engineAddress(process.env)));
  return { folder, compose, project: await readProject(compose, path) };
}

/** Of the older `docker-compose`, and of later versions. */
const progressLine = / \.\.\. ?(?:done|error)?\W*$|^\s*(?:Container|Network|Volume|Image) \S+\s+[A-Z]\w+\s*$/;

/** How much of compose's error output is quoted. */
const quotedMax = 500;

/** For input that `checkFiles` does not see, such as that of `env_file`. */
const configTimeoutS = 30;

/** Runs compose with arguments; resolves to what it has printed, or rejects with a RunError. */
export type Compose = (...args: readonly string[]) => Promise<string>;

/**
 * Finds `docker compose` or the older `docker-compose`, to run in `folder` with `env`. Throws a RunError if there
 * is neither.
 */
async function findCompose(folder: string, env: Environment): Promise<Compose> {
  const { failed, stderr, originalMessage } = await execa('docker', ['compose', 'version'], { env, reject: false });
  // Asking the older one for its version would take as long as reading the project.
  if (failed && findTool('docker-compose', env['PATH'] ?? process.env['PATH']) === null) {
    const reason = stderr === '' ? (originalMessage ?? '') : (stderr.trim().split('\n')[0] ?? '');
    throw new RunError(`a compose project needs "docker compose", which does not run here: ${reason}`);
  }
  const [program, ...first] = failed ? (['docker-compose'] as const) : (['docker', 'compose'] as const);
  return async (...args) => {
    const timeout = args.at(-1) === 'config' ? 1000 * configTimeoutS : 0;
    // Not in the terminal's process group, where a Ctrl-C would end it in the middle.
    const result = await execa(program, [...first, ...args], {
      cwd: folder,
      env,
      reject: false,
      detached: true,
      timeout,
    });
    if (!result.failed) return result.stdout;
    const command = [program, ...first, args.at(-1)].join(' ');
    if (result.timedOut)
      throw new RunError(`${command} exceeds the limit of ${configTimeoutS} s (docs/guides/compose.md#limits)`);
    const lines = result.stderr.split(/[\r\n]+/).filter((line) => !progressLine.test(line));
    // The error comes last.
    const output = lines.join(' ').replaceAll(/\s+/g, ' ').trim().slice(-quotedMax);
    throw new RunError(`${command}: ${output || `it ended with ${result.signal ?? `code ${result.exitCode}`}`}`);
  };
}

const defaultFiles = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const overrides = defaultFiles.map((name) => name.replace('.', '.override.'));

/** Reads the project as `docker compose up` does in its folder: with its variables, extensions and other files. */
export async function readProject(compose: Compose, file: string): Promise<Project> {
  const folder = dirname(file);
  const written = await readFile(join(folder, '.env'), 'utf8').catch(() => '');
  const environment = { ...parseEnv(written), ...process.env };
  const { files, args } = filesOf(file, environment);
  checkFiles(files);
  const project = mergeVolumesByName(parseYaml(`the project of ${file}`, await compose(...args, 'config')) as Project);
  checkReplicas(project);
  if (project.name !== undefined) return project;
  // The older `docker-compose` does not print the names of the images that it builds.
  const name = (environment['COMPOSE_PROJECT_NAME'] ?? basename(folder)).toLowerCase().replaceAll(/[^-_a-z0-9]/g, '');
  const imageOf = (service: string): string => `${name.replace(/^[-_]+/, '')}_${service}`;
  return { ...project, services: mapValues(project.services, (one, service) => ({ image: imageOf(service), ...one })) };
}

/** The files that compose reads, and its `-f` arguments: none if COMPOSE_FILE already lists the file. */
function filesOf(file: string, environment: Readonly<Record<string, string | undefined>>) {
  const folder = dirname(file);
  const { COMPOSE_FILE: listed = '', COMPOSE_PATH_SEPARATOR: separator = delimiter } = environment;
  const listedFiles = listed.split(separator).map((one) => resolve(folder, one));
  if (listedFiles.includes(file)) return { files: listedFiles, args: [] };
  const override = overrides.find((name) => existsSync(join(folder, name)));
  const found =
    defaultFiles.includes(basename(file)) && override !== undefined ? [file, join(folder, override)] : [file];
  return { files: found, args: found.flatMap((one) => ['-f', one]) };
}
