/** Makes the pack of a run: repeats the run to see which files it uses, and then replays the pack to check it. */

import { randomUUID } from 'node:crypto';
import { createReadStream, existsSync, realpathSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { innerCommand, locate } from '../../../systems/servers/maelstrom-program.ts';
import type { Chunks } from '../../cluster/images/store.ts';
import type { PackedFiles } from '../../cluster/real-files/packed.ts';
import { RealFiles } from '../../cluster/real-files/view.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { requireReplaceable } from '../../core/output-file.ts';
import { packageVersion } from '../../core/package.ts';
import { clewCommand } from '../../core/shell.ts';
import { realFilesFor, scriptsOf } from '../../sim/programs/index.ts';
import { storeError } from '../../store/layout.ts';
import { extensionsOf, formatPlan, type RunPlan } from '../../store/plan.ts';
import { readCompactRun } from '../../store/read.ts';
import { runFiles } from '../../store/run.ts';
import { executePlan } from '../execute/execute-plan.ts';
import { systemUnderTestOf } from '../resolve/extensions.ts';
import { ownPartsOf } from '../resolve/own-parts.ts';
import { classOf } from '../../store/failures.ts';
import { isModulePath, type NamedExtensions } from '../resolve/modules.ts';
import { outcomeOf, recordedOf, type ReplayOutcome } from '../replay/replay-outcome.ts';
import { openRun, toItsEnd } from '../replay/replay.ts';
import { exactCluster, simulatorOf } from '../build/create-cluster.ts';
import { contentOf, packedRunFiles, packFile, writePack, type Content, type PackIndex } from './format.ts';
import { packExtension } from './name.ts';
import { addPlacedSecrets, maskerOf, recordSecrets } from '../secrets/project-secrets.ts';
import type { SecretMasker } from '../secrets/secret-masker.ts';
import { secretFinder, type Secret } from '../secrets/secrets.ts';
import { temporaryFolder } from './unpack.ts';

export interface PackOptions {
  readonly run: string;
  readonly named: NamedExtensions;
  /** By default in the run's directory. */
  readonly output: string | undefined;
  /** Gives the paths of the files and links that these modules need, and of those that the user has added. */
  readonly codeOf: (modules: readonly string[]) => Promise<readonly string[]>;
  readonly allowsSecrets: boolean;
  readonly signal: AbortSignal;
}

export interface PackResult {
  readonly path: string;
  readonly index: PackIndex;
  readonly secrets: readonly Secret[];
  /** What a replay of the pack has given. */
  readonly outcome: ReplayOutcome;
  /** Why it replays only in this working directory; null if it does so in any. */
  readonly whyOnlyHere: string | null;
}

/** Throws a UsageError if the run can't be packed, and then changes no file. Changes the working directory meanwhile. */
export async function packRun({ run, named, output, codeOf, allowsSecrets, signal }: PackOptions): Promise<PackResult> {
  const refusal = (why: string): UsageError => new UsageError(`can't pack ${run}: ${why}`);
  const { plan, directory } = await openRun(run, named, signal);
  if (directory === null)
    throw refusal(`a schedule has no results: pack the run that "${clewCommand()} replay" makes of it`);
  const { system, module } = await systemUnderTestOf(plan);
  const isServers = system.systemKind === 'servers';
  if ((plan.cluster ?? 'sim') !== 'sim')
    throw refusal(`it ran on ${plan.cluster}, and only a simulated run can be repeated exactly`);
  if (isServers && system.compose !== undefined)
    throw refusal('packs hold no images: send the run with its compose project');

  const recorded = recordedOf(await readCompactRun(directory, { keepTrace: () => false }), plan);
  const realFiles = isServers
    ? realFilesFor(plan, { system, module, settings: plan.settings }, true)
    : new RealFiles({ module, portable: { movesProject: false } });
  const repeated = await repeat(plan, signal, realFiles);
  const outcome = outcomeOf(recorded, repeated);
  if (outcome === null || !['exact', 'same-history', 'same-failure'].includes(outcome.kind))
    throw refusal(
      `it does not repeat here (${outcome?.sentence ?? 'the replay has no verdict'}). Pack it with the code that it ran`,
    );

  const { workload, faults } = extensionsOf(plan);
  const references = [plan.system, workload, ...faults].filter(isModulePath);
  const modules = Object.fromEntries(references.map((reference) => [reference, realpathSync(reference)]));
  const scripts = isServers ? scriptsOf(system, module, plan.settings).filter(existsSync) : [];
  const { bin } = plan.settings;
  const program = plan.system === 'maelstrom' && typeof bin === 'string' ? locate(bin) : null;
  if (program !== null) realFiles.read(program);
  if (program !== null && innerCommand(program) === null) scripts.push(program);
  for (const path of await codeOf([...Object.values(modules), ...(ownPartsOf(system).ownModules ?? []), ...scripts]))
    realFiles.read(path);

  // The processor stays that of the run, since its hash is what a replay compares.
  const installation = repeated.installation && { ...repeated.installation, ...processorOf(plan) };
  const schedule = Buffer.from(formatPlan({ ...plan, ...(installation && { installation }) }));
  const read = (member: string): Chunks => {
    if (member === `run/${runFiles.schedule}`) return Readable.from([schedule]);
    const isOfRun = member.startsWith('run/');
    return createReadStream(isOfRun ? join(directory, member.slice('run/'.length)) : member.slice('files'.length));
  };
  const present = packedRunFiles.filter((name) => name === runFiles.schedule || existsSync(join(directory, name)));
  const masker = await maskerOf({ system, module, settings: plan.settings });
  await addPlacedSecrets(directory, masker);
  const { secrets, ...contents } = await inspect(present, realFiles, read, masker, signal);
  const index: PackIndex = {
    format: 'clew-pack',
    version: 1,
    clew: packageVersion(),
    modules,
    ...(program !== null && { program }),
    ...contents,
  };
  if (!allowsSecrets && secrets.length > 0) {
    const files = secrets.map(({ path, what }) => `${path} (${what})`).join(', ');
    throw refusal(`it may have secrets: ${files}. If they are only for tests, add --allow-secrets`);
  }

  const path = output ?? join(directory, runFiles.pack);
  await requireReplaceable(path, packFile);
  const draft = resolve(dirname(path), `.${randomUUID()}${packExtension}`);
  const whyNotRepeated = async (): Promise<string | null> => {
    try {
      const replayed = outcomeOf(recorded, await repeat((await openRun(draft, { trust: true }, signal)).plan, signal));
      return replayed?.kind === outcome.kind ? null : (replayed?.sentence ?? 'no verdict');
    } catch (thrown) {
      signal.throwIfAborted();
      return messageOf(thrown);
    }
  };
  try {
    await writePack(draft, index, read, signal);
    const whyOnlyHere = await inEmptyFolder(whyNotRepeated);
    const why = whyOnlyHere === null ? null : await whyNotRepeated();
    if (why !== null)
      throw refusal(
        `its pack does not give that run (${why}). If the definition reads files itself, add them with --include`,
      );
    await rename(draft, path).catch((thrown: unknown) => Promise.reject(storeError('write', path, thrown)));
    // `archive` has to leave out this pack, whose secrets the run may never have shown.
    if (secrets.length > 0 && output === undefined) await recordSecrets(directory, { system, module }, plan.settings);
    return { path, index, secrets, outcome, whyOnlyHere };
  } finally {
    if (existsSync(draft)) await rm(draft);
  }
}

/** There, a relative path finds none of the files that the pack lacks. */
async function inEmptyFolder<Result>(action: () => Promise<Result>): Promise<Result> {
  const original = process.cwd();
  process.chdir(temporaryFolder());
  try {
    return await action();
  } finally {
    process.chdir(original);
  }
}

const processorOf = ({ installation }: RunPlan) =>
  installation && { processor: installation.processor, features: installation.features };

async function repeat(stored: RunPlan, signal: AbortSignal, realFiles?: RealFiles) {
  const plan = toItsEnd(stored);
  const underTest = await systemUnderTestOf(plan);
  const options = { runId: 'pack', directory: null, simulator: simulatorOf(plan, 'state') };
  const cluster = await exactCluster(plan, underTest, { ...options, ...(realFiles && { realFiles }) });
  const { compactHistory, failures, hash } = await executePlan(plan, underTest, cluster, { signal });
  signal.throwIfAborted();
  const installation = cluster.native?.()?.installation();
  // As a stored history has it.
  const plain = {
    *[Symbol.iterator]() {
      for (const operation of compactHistory) yield JSON.parse(JSON.stringify(operation)) as typeof operation;
    },
  };
  return { hash, history: plain, failures: failures.map(classOf), valid: failures.length === 0, installation };
}

const knownSecret = 'a secret of the definition or the environment';

/** Reads each member for its digest and its secrets. */
async function inspect(
  runNames: readonly string[],
  realFiles: RealFiles,
  read: (member: string) => Chunks,
  masker: SecretMasker,
  signal: AbortSignal,
) {
  const files = usedFiles(realFiles);
  const secretIn = secretFinder(files);
  const secrets: Secret[] = [];
  const contentAt = (member: string, path: string): Promise<Content> =>
    contentOf(read(member), async (chunks) => {
      const hasKnown = async () => !masker.isEmpty && (await masker.occursInStream(read(member)));
      const what = (await secretIn(path, chunks)) ?? ((await hasKnown()) ? knownSecret : null);
      if (what !== null) secrets.push({ path, what });
    });
  const run: Record<string, Content> = {};
  for (const name of runNames) run[name] = await contentAt(`run/${name}`, name);
  const entries = { ...files.entries };
  for (const [path, entry] of Object.entries(entries)) {
    signal.throwIfAborted();
    if (entry.kind === 'file' && realFiles.used.read.has(path))
      entries[path] = { ...entry, ...(await contentAt(`files${path}`, path)) };
  }
  return { run, files: { ...files, entries }, secrets };
}

function usedFiles({ used, project, isMoved }: RealFiles): PackedFiles {
  // A folder above the project has names that no program has seen.
  const listings = Array.from(
    used.listings,
    ([folder, names]) => [folder, names.filter((name) => used.entries.has(join(folder, name)))] as const,
  );
  return {
    project,
    isMoved,
    entries: Object.fromEntries([...used.entries].sort(([a], [b]) => (a < b ? -1 : 1))),
    listings: Object.fromEntries(listings),
    found: Object.fromEntries(used.found),
  };
}
