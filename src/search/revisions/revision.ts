/** Identifies the code that a night tests: its commit, and a hash of its programs. */

import { samplePrograms } from '../../cluster/servers/defined-programs.ts';
import { ownPartsOf } from '../../runner/resolve/own-parts.ts';
import { createHash } from 'node:crypto';
import { createReadStream, globSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Settings } from '../../definitions/protocol.ts';
import { type ServerSystem } from '../../definitions/server.ts';
import { goRunOf } from '../../cluster/go/command.ts';
import { findTool } from '../../cluster/tools.ts';
import { clewCode } from '../../core/code.ts';
import { attempt } from '../../core/errors.ts';
import { canonical } from '../../core/json.ts';
import { exactCluster, simulatorOf } from '../../runner/build/create-cluster.ts';
import { executePlan } from '../../runner/execute/execute-plan.ts';
import { loadAnySystem, systemUnderTestOf } from '../../runner/resolve/extensions.ts';
import { isModulePath } from '../../runner/resolve/module-path.ts';
import type { Revision } from '../../store/nights.ts';
import type { RunPlan } from '../../store/plan.ts';
import { commitsOf, git } from './git.ts';

export async function currentRevision(system: string, settings: Settings): Promise<Revision> {
  const [commit = null] = await commitsOf('HEAD', 1);
  const changes = commit === null ? null : await git('status', '--porcelain', '--untracked-files=no');
  return {
    commit,
    isDirty: changes !== null && changes !== '',
    programs: await hashOfPrograms(system, settings),
    settings: Object.entries(settings).map(([name, value]) => ({
      name,
      hash: createHash('sha256').update(canonical(value)).digest('hex').slice(0, 4),
    })),
  };
}

/** The definition, the files that its commands name, and what these import. */
export async function filesOfPrograms(reference: string, settings: Settings): Promise<readonly string[]> {
  const { system, module } = await loadAnySystem(reference);
  const programs = system.systemKind === 'servers' ? await namedFiles(system, module, settings) : [];
  const named = [
    ...(isModulePath(reference) ? [module] : []),
    ...(ownPartsOf(system).ownModules ?? []),
    ...programs,
  ].filter(isFile);
  const scripts = named.filter((path) => /\.[cm]?[jt]s$/.test(path));
  const { projectFiles } = await import('../remote/project.ts');
  // A script that can't be parsed is for its run to report.
  const imported = scripts.length === 0 ? [] : await projectFiles(scripts).catch(() => []);
  return [...new Set([...named, ...imported])];
}

/** It depends on contents only, so that it is the same in each checkout. */
async function hashOfPrograms(reference: string, settings: Settings): Promise<string> {
  const digests: string[] = [];
  for (const path of await filesOfPrograms(reference, settings))
    digests.push(await digestOf(path).catch(() => 'unreadable'));
  const parts = [isModulePath(reference) ? '' : await clewCode(), canonical(settings), ...digests.sort()];
  return createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16);
}

const isFile = (path: string): boolean => attempt(() => statSync(path).isFile(), false);

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** The executables, the sources of `go run`, and the files that arguments may name, such as scripts and jars. */
export async function namedFiles(system: ServerSystem, module: string, settings: Settings): Promise<readonly string[]> {
  const { scriptsOf } = await import('../../sim/programs/index.ts');
  const programs = attempt(() => samplePrograms(system, settings, false), []);
  const files = programs.flatMap((program) => {
    const folder = resolve(dirname(module), program.cwd ?? '');
    const go = goRunOf(program, module)?.source.folder;
    return [
      findTool(program.command[0] ?? '') ?? '',
      ...program.command.flatMap((word) => word.split(delimiter)).map((word) => resolve(folder, word)),
      ...(go === undefined
        ? []
        : globSync('**/{*.go,go.mod}', { cwd: go, exclude: ['**/node_modules'] }).map((name) => resolve(go, name))),
    ];
  });
  return [...files, ...attempt(() => scriptsOf(system, module, settings), [])].filter(isFile);
}

/** Runs the plan, and returns the files of this machine that its programs have read. */
export async function filesReadBy(plan: RunPlan, signal: AbortSignal): Promise<readonly string[]> {
  const underTest = await systemUnderTestOf(plan);
  const { system, module } = underTest;
  if (system.systemKind === 'protocol') return [];
  const { realFilesFor } = await import('../../sim/programs/index.ts');
  const realFiles = realFilesFor(plan, { system, module, settings: plan.settings }, true);
  const options = { runId: 'night', directory: null, simulator: simulatorOf(plan, 'state'), realFiles };
  await executePlan(plan, underTest, await exactCluster(plan, underTest, options), { signal });
  return [...realFiles.used.read].filter(isFile);
}

/** Whether the file is below `root`, and belongs to no installed package. */
export function isProjectFile(root: string, path: string): boolean {
  const from = relative(root, path);
  return !isAbsolute(from) && !from.split(sep).some((name) => name === '..' || name === 'node_modules');
}
