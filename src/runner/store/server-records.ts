/** What a bug report has to say about the servers of a failed run: their commands and versions. */

import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { promisify } from 'node:util';
import { definitionAt } from '../../definitions/roles.ts';
import { partsOf, programsOf, type Program, type ServerPart, type ServerSystem } from '../../definitions/server.ts';
import { searchPath } from '../../cluster/servers/programs.ts';
import { probeEnvironment } from '../../cluster/tools.ts';
import { attempt } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { quote } from '../../core/shell.ts';
import type { ServerRecord, TestRecord } from '../../store/run.ts';
import { secretsAmong, settingsOfCommand, variablesOf } from '../secrets/known-secrets.ts';
import { maskerOf } from '../secrets/project-secrets.ts';
import type { SecretMasker } from '../secrets/secret-masker.ts';
import type { Definition } from '../../definitions/definition.ts';

type Test = Pick<TestRecord, 'nodes' | 'settings' | 'cluster' | 'pack'>;

const timeoutMs = 10_000;
const versionLengthMax = 200;

async function maskedCommand({ command, env = {} }: Program, masker: SecretMasker): Promise<string> {
  // An argument may be a script with flags of its own, or a URL without a flag.
  const words = command.flatMap((argument) => argument.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []);
  const secrets = secretsAmong([
    ...settingsOfCommand(command),
    ...settingsOfCommand(words),
    ...words.map((word) => ['', word] as const),
    ...variablesOf(env),
  ])
    .map(([, secret]) => secret)
    .sort((a, b) => b.length - a.length);
  await masker.collect(command.join(' '));
  // The masker spares short passwords, which a run's files may have as ordinary words.
  const mask = (argument: string): string =>
    secrets.reduce((text, secret) => text.replaceAll(secret, '***'), masker.mask(argument));
  return command.map((argument) => quote(mask(argument))).join(' ');
}

/**
 * A definition may inherit `versionCommand` and run another build. So the command runs only if it names one of the node's
 * programs, whose path it then takes.
 */
async function versionOf(system: ServerSystem, { server, runs }: ServerPart, programs: readonly Program[]) {
  try {
    const [name = '', ...words] = system.versionCommand?.(server) ?? [];
    const program = programs.find(({ command: [file = ''] }) => basename(file) === basename(name));
    if (program === undefined || name === '') return undefined;
    const env = { ...probeEnvironment(), PATH: searchPath(runs), ...libraryPathOf(program) };
    const options = { env, cwd: tmpdir(), timeout: timeoutMs, killSignal: 'SIGKILL' } as const;
    const { stdout, stderr } = await promisify(execFile)(program.command[0] ?? name, words, options);
    return /^.*\d\.\d.*$/m.exec(`${stdout}\n${stderr}`)?.[0].trim().slice(0, versionLengthMax);
  } catch {
    // The report then says that the version is unknown.
    return undefined;
  }
}

/** The other variables may name a node's directory, which is gone. */
const libraryPathOf = ({ env }: Program) => omitUndefined({ LD_LIBRARY_PATH: env?.['LD_LIBRARY_PATH'] });

/** `go run` fetches the version that its package names. */
const goVersionOf = ({ command: [program, verb, ...words] }: Program): string | undefined =>
  program === 'go' && verb === 'run' ? words.find((word) => /^[\w./-]+@v\d[\w.+-]*$/.test(word)) : undefined;

async function recordOf(
  system: ServerSystem,
  part: ServerPart,
  { cluster, pack }: Test,
  masker: SecretMasker,
): Promise<ServerRecord> {
  const { server, runs } = part;
  const programs = attempt(() => programsOf(runs, server), [])
    .map((program) => (cluster === 'sim' ? (program.simulated ?? program) : program))
    .filter(({ command }) => command.length > 0);
  // A definition may have both an image and local programs.
  const image = cluster === 'docker' || programs.length === 0 ? definitionAt(system, server.name).image : undefined;
  const isInstalledHere = ['sim', 'netns', 'local'].includes(cluster) && image === undefined && pack === undefined;
  const version = isInstalledHere ? await versionOf(system, part, programs) : undefined;
  return {
    node: server.name,
    commands: await Promise.all(programs.map((program) => maskedCommand(program, masker))),
    files: attempt(() => Object.keys(runs.files?.(server) ?? {}), []),
    ...omitUndefined({ image, version: version ?? programs.map(goVersionOf).find(Boolean) }),
  };
}

/** One record for the first node of each role. Names stand for addresses and directories, which differ in each run. */
export async function serverRecords(
  { system, module }: { readonly system: ServerSystem & Definition; readonly module: string },
  test: Test,
): Promise<readonly ServerRecord[]> {
  const places = test.nodes.map((name) => ({ name, host: name, directory: `/data/${name}` }));
  const parts = partsOf(system, places, test.settings, () => ({})).filter(({ isNeeded }) => !isNeeded);
  const firstOfRoles = [...Map.groupBy(parts, ({ server }) => server.role).values()].flatMap((same) =>
    same.slice(0, 1),
  );
  const masker = await maskerOf({ system, module });
  return Promise.all(firstOfRoles.map((part) => recordOf(system, part, test, masker)));
}
