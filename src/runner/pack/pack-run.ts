/** Makes the pack of a run: repeats the run to see which files it uses, and then replays the pack to check it. */

import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { PackedEntry, PackedFiles } from '../../cluster/real-files/packed.ts';
import { RealFiles } from '../../cluster/real-files/view.ts';
import { messageOf, UsageError } from '../../core/errors.ts';
import { packageVersion } from '../../core/package.ts';
import { clewCommand } from '../../core/shell.ts';
import { realFilesFor } from '../../sim/programs/cluster.ts';
import { scriptsOf } from '../../sim/programs/scripts.ts';
import { extensionsOf, formatPlan, type RunPlan } from '../../store/plan.ts';
import { readRun } from '../../store/read.ts';
import { runFiles } from '../../store/run.ts';
import { executePlan } from '../execute-plan.ts';
import { subjectOf } from '../extensions.ts';
import { classOf } from '../failures.ts';
import { isModulePath, type NamedExtensions } from '../modules.ts';
import { outcomeOf, recordedOf, type ReplayOutcome } from '../replay-outcome.ts';
import { openRun, toItsEnd } from '../replay.ts';
import { exactCluster, simulatorOf } from '../select-cluster.ts';
import { contentOf, packedRunFiles, writePack, type PackIndex } from './format.ts';
import { secretIn } from './secrets.ts';

export interface PackOptions {
  readonly run: string;
  readonly named: NamedExtensions;
  /** By default in the run's directory. */
  readonly output: string | undefined;
  /** Gives the paths of the files and links that these modules need, and of those that the user has added. */
  readonly codeOf: (modules: readonly string[]) => Promise<readonly string[]>;
  readonly refusesSecrets: boolean;
  readonly signal: AbortSignal;
}

export interface Secret {
  readonly path: string;
  readonly what: string;
}

export interface PackResult {
  readonly path: string;
  readonly index: PackIndex;
  readonly secrets: readonly Secret[];
  /** What a replay of the pack has given. */
  readonly outcome: ReplayOutcome;
}

/** Throws a UsageError if the run can't be packed, and then leaves no file. */
export async function packRun({
  run,
  named,
  output,
  codeOf,
  refusesSecrets,
  signal,
}: PackOptions): Promise<PackResult> {
  const refusal = (why: string): UsageError => new UsageError(`can't pack ${run}: ${why}`);
  const { plan, directory } = await openRun(run, named, signal);
  if (directory === null)
    throw refusal(`a schedule has no results: pack the run that "${clewCommand()} replay" makes of it`);
  const { system, module } = await subjectOf(plan);
  const isServers = system.systemKind === 'servers';
  if ((plan.cluster ?? 'sim') !== 'sim')
    throw refusal(`it ran on ${plan.cluster}, and only a simulated run can be repeated exactly`);
  if (isServers && system.compose !== undefined)
    throw refusal('packs hold no images: send the run with its compose project');
  if (isServers && plan.portable !== true)
    throw refusal('an earlier release has recorded it, so it depends on its path: run the test again');

  const recorded = recordedOf(await readRun(directory, { keepTrace: () => false }), plan);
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
  for (const path of await codeOf([...Object.values(modules), ...scripts])) realFiles.read(path);

  // The processor stays that of the run, since its hash is what a replay compares.
  const installation = repeated.installation && { ...repeated.installation, ...processorOf(plan) };
  const schedule = Buffer.from(formatPlan({ ...plan, ...(installation && { installation }) }));
  const readRunFile = (name: string): Buffer =>
    name === runFiles.schedule ? schedule : readFileSync(join(directory, name));
  const secrets: Secret[] = [];
  const inspect = (path: string, bytes: Buffer) => {
    const what = secretIn(path, bytes, realFiles.project);
    if (what !== null) secrets.push({ path, what });
    return contentOf(bytes);
  };
  const present = packedRunFiles.filter((name) => name === runFiles.schedule || existsSync(join(directory, name)));
  const index: PackIndex = {
    format: 'clew-pack',
    version: 1,
    clew: packageVersion(),
    run: Object.fromEntries(present.map((name) => [name, inspect(name, readRunFile(name))])),
    modules,
    files: packedFiles(realFiles, (path) => inspect(path, readFileSync(path))),
  };
  if (refusesSecrets && secrets.length > 0)
    throw refusal(`it may have secrets: ${secrets.map(({ path, what }) => `${path} (${what})`).join(', ')}`);

  const path = output ?? join(directory, runFiles.pack);
  const read = (member: string): Buffer =>
    member.startsWith('run/') ? readRunFile(member.slice('run/'.length)) : readFileSync(member.slice('files'.length));
  await writePack(path, index, read, signal);
  try {
    const replayed = outcomeOf(recorded, await repeat((await openRun(path, { trust: true }, signal)).plan, signal));
    if (replayed?.kind !== outcome.kind) throw new Error(replayed?.sentence ?? 'no verdict');
    return { path, index, secrets, outcome: replayed };
  } catch (thrown) {
    rmSync(path);
    signal.throwIfAborted();
    throw refusal(
      `its pack does not give that run (${messageOf(thrown)}). If the definition reads files itself, add them with --include`,
    );
  }
}

const processorOf = ({ installation }: RunPlan) =>
  installation && { processor: installation.processor, features: installation.features };

async function repeat(stored: RunPlan, signal: AbortSignal, realFiles?: RealFiles) {
  const plan = toItsEnd(stored);
  const subject = await subjectOf(plan);
  const options = { runId: 'pack', directory: null, simulator: simulatorOf(plan, 'state') };
  const cluster = await exactCluster(plan, subject, { ...options, ...(realFiles && { realFiles }) });
  const { history, failures, hash } = await executePlan(plan, subject, cluster, { signal });
  signal.throwIfAborted();
  const installation = cluster.native?.()?.installation();
  // As a stored history has it.
  const plain = JSON.parse(JSON.stringify(history)) as typeof history;
  return { hash, history: plain, failures: failures.map(classOf), valid: failures.length === 0, installation };
}

function packedFiles(
  { used, project, isMoved }: RealFiles,
  inspect: (path: string) => Partial<PackedEntry>,
): PackedFiles {
  const entries = Array.from(used.entries, ([path, entry]) => {
    const isRead = entry.kind === 'file' && used.read.has(path);
    return [path, isRead ? { ...entry, ...inspect(path) } : entry] as const;
  });
  // A folder above the project has names that no program has seen.
  const listings = Array.from(
    used.listings,
    ([folder, names]) => [folder, names.filter((name) => used.entries.has(join(folder, name)))] as const,
  );
  return {
    project,
    isMoved,
    entries: Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1))),
    listings: Object.fromEntries(listings),
    found: Object.fromEntries(used.found),
  };
}
