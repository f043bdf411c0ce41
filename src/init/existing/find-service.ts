/** Finds the service of a project, in its root or in a subfolder. */

import { existsSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { filesIn, isAuxiliary } from './files.ts';
import { readProject, type Project, type Service, type Stack } from './project.ts';
import { go } from './stacks/go.ts';
import { node } from './stacks/node.ts';
import { python } from './stacks/python.ts';
import { springBoot } from './stacks/spring-boot.ts';

/** Node.js comes last: installing Clew leaves a `package.json` in every project. */
const stacks: readonly Stack[] = [python, springBoot, go, node];

export interface Candidate {
  readonly project: Project;
  readonly service: Service;
  readonly manifests: readonly string[];
}

/** The folders that have a manifest, the shallow ones first. */
function projectFolders(directory: string): readonly string[] {
  const files = filesIn(directory).filter((file) => !isAuxiliary(file) && !/(?:^|\/)(?:dist|build)\//.test(file));
  const folders = files.flatMap((file) => {
    // A manifest may be one folder down, as `requirements/base.txt` is.
    const names = [file.split('/').slice(-2).join('/'), posix.basename(file)];
    const name = names.find((one) => stacks.some(({ manifest }) => manifest.test(one)));
    return name === undefined ? [] : [join(directory, `${file.slice(0, -name.length)}.`)];
  });
  return [...new Set(folders)];
}

/** Whether the folder has a project, other than one of the samples that `init` creates. */
export function isProject(directory: string): boolean {
  const isSample = ['system.ts', 'clew.config.ts'].every((file) => existsSync(join(directory, file)));
  return !isSample && projectFolders(directory).length > 0;
}

/** The repository that holds `directory`, or else the working directory if that does. */
function rootOf(directory: string): string {
  for (let folder = directory; folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return directory.startsWith(process.cwd() + sep) ? process.cwd() : directory;
}

function candidateIn(directory: string, root: string): Candidate | undefined {
  const project = readProject(directory, root);
  const candidates = stacks.flatMap(({ manifest, inspect }) => {
    const manifests = project.files.filter((file) => manifest.test(file));
    return manifests.length === 0 ? [] : [{ project, service: inspect(project), manifests }];
  });
  return (
    candidates.find(({ service }) => service.isServer) ??
    candidates.find(({ service }) => service.command.value !== null) ??
    candidates[0]
  );
}

/** Throws a UsageError if several folders could be meant. */
export function findService(directory: string): Candidate {
  const root = rootOf(directory);
  const own = candidateIn(directory, root);
  if (own?.service.isServer === true && own.service.command.value !== null) return own;
  const nested = projectFolders(directory)
    .filter((folder) => folder !== directory)
    .flatMap((folder) => candidateIn(folder, root) ?? []);
  const servers = nested.filter(({ service }) => service.isServer);
  const found = servers[0] ?? own;
  if (found !== undefined && servers.length <= 1) return found;
  const folders = (servers.length > 1 ? servers : nested)
    .map(({ project }) => relative(process.cwd(), project.directory))
    .toSorted();
  const what = servers.length > 1 ? 'several servers' : 'no server that Clew recognises among its projects';
  throw new UsageError(
    `this folder has ${what} (${folders.join(', ')}): name one, as in "clew init ${folders[0] ?? ''}"`,
  );
}
