/** `clew pack <run>`: writes one file with a simulated run and all that it read, or lists such a file. */

import { existsSync, globSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { count } from '../../reports/format/values.ts';
import type { Chunks } from '../cluster/images/store.ts';
import { UsageError } from '../core/errors.ts';
import { clewCommand, quote } from '../core/shell.ts';
import type { NamedExtensions } from '../runner/resolve/modules.ts';
import type { PackIndex } from '../runner/pack/format.ts';
import { isPack, packExtension } from '../runner/pack/name.ts';
import type { Secret } from '../runner/secrets/secrets.ts';
import { runFile } from '../store/layout.ts';
import { runFiles } from '../store/run.ts';
import { printError } from './error-line.ts';
import { interruptible } from './interrupt.ts';
import { withExtensions } from './option-values.ts';
import { joinLines, say, stdout } from './terminal.ts';

interface Flags extends NamedExtensions {
  readonly output?: string;
  readonly list?: boolean;
  readonly include?: readonly string[];
  readonly allowSecrets?: boolean;
  readonly refuseSecrets?: boolean;
}

export function packCommand(): Command {
  return withExtensions(new Command('pack'))
    .argument(
      '<run>',
      'the directory of a simulated run; a campaign or a store, for a run of each failure; or a pack to list',
    )
    .option('--output <file>', `where to write the pack of one run (default: ${runFiles.pack} in its directory)`)
    .option('--list', 'check a pack and list its files; none of them runs')
    .option(
      '--include <path>',
      'a file or folder that the definition itself reads; can be repeated',
      (path: string, before: readonly string[] | undefined) => [...(before ?? []), path],
    )
    .option('--allow-secrets', 'write a pack even if it seems to have a secret')
    .addOption(
      new Option('--refuse-secrets', 'write no pack that seems to have a secret (the default)').conflicts(
        'allowSecrets',
      ),
    )
    .action((run: string, flags: Flags) =>
      interruptible((signal) => (flags.list === true ? listPack(run, signal) : packAll(run, flags, signal)), say),
    );
}

const print = (lines: readonly string[]): void => stdout.write(`${joinLines(lines)}\n`);

const sizeText = (bytes: number): string =>
  bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
const secretLine = ({ path, what }: Secret): string => `warning: ${path} seems to have ${what}`;

async function packAll(run: string, flags: Flags, signal: AbortSignal): Promise<void> {
  const { output, include = [] } = flags;
  if (isPack(run)) throw new UsageError(`${run} is a pack already: --list shows its files`);
  if (output !== undefined && !isPack(output))
    throw new UsageError(`--output needs a name that ends with ${packExtension}`);
  const missing = include.find((path) => !existsSync(path));
  if (missing !== undefined) throw new UsageError(`--include ${missing}: there is no such file or folder`);
  const isStore = statSync(run, { throwIfNoEntry: false })?.isDirectory() === true && !existsSync(runFile(run, 'test'));
  if (!isStore) return packOne(run, flags, signal);
  if (output !== undefined) throw new UsageError(`--output is for one run, and ${run} is not the directory of a run`);
  const failed = await failedRunsIn(run);
  if (failed.length === 0) print([`nothing to pack: ${run} has no simulated run that failed`]);
  for (const runs of failed) {
    await packFirst(runs, flags, signal).catch((thrown: unknown) => {
      signal.throwIfAborted();
      process.exitCode = printError(thrown, say);
    });
  }
}

/** A store may still have runs of an earlier definition, which can't be repeated. */
async function packFirst(runs: readonly string[], flags: Flags, signal: AbortSignal): Promise<void> {
  const { ChangedModule } = await import('../runner/resolve/modules.ts');
  for (const run of runs) {
    try {
      await packOne(run, flags, signal);
      return;
    } catch (thrown) {
      if (!(thrown instanceof ChangedModule)) throw thrown;
      print([`not packed: ${run}, whose definition, workload or fault has changed since`]);
    }
  }
}

/** For each failure of each system, its simulated runs, the smallest first. */
async function failedRunsIn(folder: string): Promise<readonly (readonly string[])[]> {
  const { readPlan } = await import('../store/read-plan.ts');
  const files = globSync(`**/${runFiles.schedule}`, { cwd: folder, exclude: ['**/latest', '**/node_modules'] });
  const runs: { readonly key: string; readonly directory: string; readonly size: number }[] = [];
  for (const file of files
    .toSorted()
    .toReversed()
    .map((name) => join(folder, name))) {
    const directory = dirname(file);
    const plan = await readPlan(file).catch(() => null);
    const history = statSync(runFile(directory, 'history'), { throwIfNoEntry: false });
    if (plan?.found === undefined || (plan.cluster ?? 'sim') !== 'sim' || history === undefined) continue;
    const key = JSON.stringify([plan.system, plan.mutant, plan.found.failure]);
    runs.push({ key, directory, size: history.size });
  }
  return Array.from(Map.groupBy(runs, ({ key }) => key).values(), (same) =>
    same.sort((a, b) => a.size - b.size).map(({ directory }) => directory),
  );
}

async function packOne(run: string, flags: Flags, signal: AbortSignal): Promise<void> {
  const { output, include = [], allowSecrets = false, refuseSecrets: _default, list: _list, ...named } = flags;
  const { packRun } = await import('../runner/pack/pack-run.ts');
  const codeOf = (modules: readonly string[]) => filesFor(modules, include);
  say(`packing ${run}: it runs once to find its files, and once more from the pack`);
  const options = { run, named, output, codeOf, allowsSecrets: allowSecrets, signal };
  const { path, index, secrets, outcome, whyOnlyHere } = await packRun(options);
  const hasCode = Object.keys(index.files.entries).length > 0;
  print([
    `wrote ${path} (${sizeText(statSync(path).size)})`,
    ...summaryOf(index).map((line) => `  ${line}`),
    `  its replay gives ${outcome.sentence}`,
    ...(whyOnlyHere === null
      ? []
      : [
          `warning: it replays only in this folder (${whyOnlyHere}): begin the definition's paths with import.meta.dirname`,
        ]),
    ...secrets.map(secretLine),
    `to list its files: ${clewCommand()} pack --list ${quote(path)}`,
    `to replay it: ${clewCommand()} replay ${quote(path)}${hasCode ? ' --trust' : ''}`,
  ]);
}

/** The JavaScript that Node loads without the simulated disk, with what decides how it is resolved and compiled. */
async function filesFor(modules: readonly string[], include: readonly string[]): Promise<readonly string[]> {
  const [{ projectFiles }, { linksTo }] = await Promise.all([
    import('../search/remote/project.ts'),
    import('../search/remote/files.ts'),
  ]);
  const code = modules.length === 0 ? [] : await projectFiles(modules);
  const folders = new Set<string>();
  for (const path of code.filter((one) => !one.includes('/node_modules/')))
    for (let at = dirname(path); !folders.has(at); at = dirname(at)) folders.add(at);
  const configurations = [...folders].flatMap((cwd) =>
    globSync('tsconfig*.json', { cwd }).map((name) => join(cwd, name)),
  );
  const links = (await linksTo(code)).map(([link]) => link);
  const added = include.flatMap((path) =>
    statSync(path).isDirectory()
      ? globSync('**/{*,.*}', { cwd: path }).map((name) => resolve(path, name))
      : resolve(path),
  );
  return [...code, ...configurations, ...links, ...added];
}

const contentsOf = ({ files }: PackIndex) =>
  Object.entries(files.entries).filter(([, { sha256 }]) => sha256 !== undefined);

/** A line for the project, and for each other folder of the first two levels. */
function summaryOf(index: PackIndex): readonly string[] {
  const { project } = index.files;
  const groups = Map.groupBy(contentsOf(index), ([path]) =>
    path.startsWith(`${project}/`) ? `the project (${project})` : dirname(path).split('/').slice(0, 3).join('/'),
  );
  return Array.from(groups, ([place, files]) => {
    const bytes = files.reduce((sum, [, { size }]) => sum + size, 0);
    return `${count(files.length, 'file')} of ${place}, ${sizeText(bytes)}`;
  });
}

async function listPack(file: string, signal: AbortSignal): Promise<void> {
  const [{ readPack, membersOf }, { secretFinder }] = await Promise.all([
    import('../runner/pack/format.ts'),
    import('../runner/secrets/secrets.ts'),
  ]);
  const secrets: Secret[] = [];
  let secretIn = secretFinder({ project: '/', entries: {} });
  const pathOf = (member: string): string => member.replace(/^files/, '');
  const onMember = async (member: string, content: Chunks): Promise<void> => {
    const what = await secretIn(pathOf(member), content);
    if (what !== null) secrets.push({ path: pathOf(member), what });
  };
  const index = await readPack(
    file,
    { onIndex: ({ files }) => void (secretIn = secretFinder(files)), onMember },
    signal,
  );
  const others = Object.keys(index.files.entries).length - contentsOf(index).length;
  print([
    ...Array.from(membersOf(index), ([member, { size }]) => `${String(size).padStart(11)}  ${pathOf(member)}`),
    `packed by Clew ${index.clew}`,
    ...summaryOf(index).map((line) => `  ${line}`),
    `  the names, sizes and modes of ${count(others, 'other file')}, with folders and links`,
    ...secrets.map(secretLine),
  ]);
}
