/** What `init` reads of a folder, and what a stack (a language with its frameworks) concludes from it. */

import { join, posix } from 'node:path';
import { readEnvironment, type Env, type Environment } from './environment.ts';
import { filesIn, isAuxiliary, readText } from './files.ts';

export interface Project extends Environment {
  readonly directory: string;
  /** The folder of the whole project, which may hold several such directories. */
  readonly root: string;
  readonly files: readonly string[];
  readonly read: (file: string) => string;
}

export interface Guess<Value> {
  readonly value: Value;
  /** What the user has to check. */
  readonly todo?: string;
}

export type ServerKind = 'postgres' | 'mysql' | 'redis' | 'mongodb';

export interface Service {
  readonly runtime: 'node' | 'go' | 'linux';
  /** The default is the name of its folder. */
  readonly name?: string;
  /** Whether it is known to serve requests. Otherwise it may be a tool or a front end. */
  readonly isServer: boolean;
  /** Null if no file says how it starts. */
  readonly command: Guess<readonly string[] | null>;
  readonly port: Guess<number>;
  /** The names of its dependencies. */
  readonly packages: readonly string[];
  /** The command that creates its tables, or `itself` if it does so when it starts. */
  readonly migration?: readonly string[] | 'itself' | undefined;
  /** Variables that its framework reads, given the servers that it needs. */
  readonly env?: (kinds: readonly ServerKind[]) => Env;
  /** Shell commands that have to run in its folder first. */
  readonly setUp?: readonly string[];
  /** A command whose requests `clew record` can record without a proxy. */
  readonly testCommand?: string;
}

export interface Stack {
  /** Matches the paths, within a project's folder, of the files that declare it. */
  readonly manifest: RegExp;
  readonly inspect: (project: Project) => Service;
}

const portVariables = ['PORT', 'APP_PORT', 'SERVER_PORT', 'HTTP_PORT', 'API_PORT'];
/** The unprivileged ports that `fetch` refuses, by the Fetch standard. */
const blockedPort = /^(?:1719|172[03]|2049|3659|4045|4190|506[01]|6000|6566|666[5-9]|6679|6697|10080)$/;

export function readProject(directory: string, root: string): Project {
  const environment = readEnvironment(directory, root);
  const env = { ...environment.env };
  for (const name of portVariables) if (blockedPort.test(env[name] ?? '')) env[name] = '3000';
  return {
    ...environment,
    env,
    directory,
    root,
    files: filesIn(directory),
    read: (file) => readText(join(directory, file)),
  };
}

/** The files that match `source`, without tests and without those of nested projects, which have a `manifest` of their own. */
export function sourcesOf({ files }: Project, source: RegExp, manifest: RegExp): readonly string[] {
  const nested = files.filter((file) => manifest.test(posix.basename(file))).map((file) => `${posix.dirname(file)}/`);
  return files.filter(
    (file) => source.test(file) && !isAuxiliary(file) && !nested.some((folder) => file.startsWith(folder)),
  );
}

export const configuredPort = ({ env, port }: Project): number | undefined =>
  portVariables.map((name) => Number(env[name])).find((named) => named > 0) ?? port;

/** The port of a service whose command does not set it. `sources` are searched for a literal. */
export function guessPort(project: Project, sources: readonly string[]): Guess<number> {
  const literal = /(?:PORT\)?\s*(?:\|\||\?\?)\s*['"]?|listen\((?:\{\s*port: )?|"(?:0\.0\.0\.0)?:)(\d{4,5})\b/;
  const port = configuredPort(project) ?? sources.flatMap((file) => literal.exec(project.read(file))?.[1] ?? [])[0];
  return port === undefined
    ? { value: 3000, todo: 'check the port on which the service listens' }
    : { value: Number(port) };
}
