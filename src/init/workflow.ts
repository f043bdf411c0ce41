/**
 * Writes the CI workflow of a new project. GitHub runs workflows only from the repository root, and the project may be
 * in a subfolder.
 */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { execa } from 'execa';
import { parseDocument, type Document, type YAMLMap, type YAMLSeq } from 'yaml';
import { managerOf, npm, type Manager } from '../core/package-managers.ts';
import { isWorkspace } from '../core/workspaces.ts';

/** The location of a project. All paths have their symbolic links resolved. */
export interface Surroundings {
  readonly project: string;
  /** The root of its repository, or the project itself if it is not in one. */
  readonly root: string;
  /** The folder with its lockfile: the monorepo root if the project is a workspace, otherwise the project. */
  readonly installed: string;
  readonly manager: Manager;
}

/** The folder has to exist. */
export async function surroundingsOf(directory: string): Promise<Surroundings> {
  const project = realpathSync(directory);
  const above = upFrom(project);
  const repository = above.find((folder) => existsSync(join(folder, '.git')));
  const within = repository === undefined ? above : above.slice(0, above.indexOf(repository) + 1);
  const workspaces = within.slice(1).find((folder) => isWorkspace(folder, relative(folder, project)));
  const installed = workspaces ?? project;
  const root = repository === undefined || (await isIgnored(project, repository)) ? installed : repository;
  return { project, root, installed, manager: workspaces === undefined ? npm : managerOf(workspaces) };
}

export const upFrom = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...upFrom(dirname(folder))];

/** Uses `/` on every platform, as globs and workflows do. */
export const pathFrom = (folder: string, path: string): string => relative(folder, path).replaceAll(sep, '/') || '.';

/** GitHub never sees an ignored folder. A repository in a home directory often ignores almost everything. */
async function isIgnored(project: string, repository: string): Promise<boolean> {
  const words = ['check-ignore', '--quiet', '--', join(project, 'package.json')];
  return project !== repository && (await execa('git', words, { cwd: repository, reject: false })).exitCode === 0;
}

/** A path that no other workflow has. */
export function workflowPath({ project, root }: Surroundings): string {
  const words = pathFrom(root, project).match(/[\p{L}\p{N}]+/gu) ?? [];
  const name = project === root ? 'test' : ['clew', ...words].join('-').toLowerCase();
  for (let i = 1; ; i++) {
    const path = join(root, '.github/workflows', `${name}${i === 1 ? '' : `-${i}`}.yml`);
    if (!existsSync(path)) return path;
  }
}

/** Adapts the workflow `text`, written for a project at the repository root, to this project. */
export function workflowFor(text: string, around: Surroundings): string {
  if (around.project === around.root) return text;
  const workflow = parseDocument(text);
  workflow.set('name', `test ${pathFrom(around.root, around.project)}`);
  adaptJob(workflow, workflow.getIn(['jobs', 'test']) as YAMLMap, around);
  return workflow.toString({ lineWidth: 0 });
}

/** Gives a job, written for npm at the repository root, the project's folder and package manager. */
export function adaptJob(workflow: Document, job: YAMLMap, { project, root, installed, manager }: Surroundings): void {
  const steps = job.get('steps') as YAMLSeq<YAMLMap>;
  const defaults = { run: { 'working-directory': pathFrom(root, project) } };
  // Before the steps, which come last.
  if (project !== root) job.items.splice(-1, 0, workflow.createPair('defaults', defaults));

  const [lockfile = ''] = [
    ...manager.lockfiles.filter((file) => existsSync(join(installed, file))),
    ...manager.lockfiles,
  ];
  const installing = [manager.setUp ?? [], manager.install].flat();
  steps.items = steps.items.flatMap((step) => {
    const { run, uses = '' } = step.toJSON() as { readonly run?: string; readonly uses?: string };
    if (run === npm.install) {
      const where = installed === project ? {} : { 'working-directory': pathFrom(root, installed) };
      return installing.map((command) => workflow.createNode({ run: command, ...where }));
    }
    if (run !== undefined && manager !== npm)
      step.set('run', run.replace(/^npm (?:run )?/, `${manager.name} run `).replace(/^npx/, manager.exec));
    // Actions take their paths from the root, whatever the working directory is.
    if (uses.startsWith('actions/setup-node')) {
      // To cache for another manager, the action would have to run it before it is installed.
      if (manager === npm) step.setIn(['with', 'cache-dependency-path'], pathFrom(root, join(installed, lockfile)));
      else step.deleteIn(['with', 'cache']);
    }
    return [step];
  });
}
