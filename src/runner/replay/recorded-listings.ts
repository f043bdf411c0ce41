/**
 * Decides whether a replay lists the project's folders as its run did. Any name in a listing changes the run of a program,
 * as when Python looks for its modules. But a fix may add a file, and then the program has to find it.
 */

import { dirname, extname, join } from 'node:path';
import type { Installation } from '../../cluster/cluster.ts';
import type { RealFiles } from '../../cluster/real-files/view.ts';
import { extensionsOf, type ModuleRecords, type RunPlan } from '../../store/plan.ts';
import { systemUnderTestOf } from '../resolve/extensions.ts';
import { moduleRecords } from '../resolve/modules.ts';
import { listed } from '../build/native-programs.ts';

/** Keeps the plan's listings only if its code is as it was. `modules` are those that were stored with it. */
export async function withRecordedListings(
  plan: RunPlan,
  modules: ModuleRecords | undefined,
  isCurrent: boolean,
): Promise<{ readonly plan: RunPlan; readonly notes: readonly string[] }> {
  if (plan.installation?.listings === undefined) return { plan, notes: [] };
  const { listings, ...installation } = plan.installation;
  const current = { plan: { ...plan, installation }, notes: [] };
  const { system, module } = await systemUnderTestOf(plan);
  if (isCurrent || system.systemKind !== 'servers') return current;
  const { realFilesFor } = await import('../../sim/programs/index.ts');
  const realFiles = realFilesFor({}, { system, module, settings: plan.settings });
  const added = Object.entries(listings).flatMap(([folder, names]) =>
    realFiles
      .listing(realFiles.localPath(folder))
      .filter((name) => !names.includes(name))
      .map((name) => join(folder, name)),
  );
  const isChanged =
    added.some((path) => isLikeOneRead(path, installation)) ||
    (await hasOtherModules(plan, modules)) ||
    (await hasOtherFiles(plan.installation, realFiles));
  if (isChanged) return current;
  const note = `programs list their folders as in the recorded run, without ${listed(added)}: --current-files shows what is new`;
  return { plan, notes: added.length === 0 ? [] : [note] };
}

/** As a new migration or jar is. A new Python module has no effect until a changed file imports it. */
function isLikeOneRead(path: string, { files }: Installation): boolean {
  const extension = extname(path);
  if (extension === '' || extension === '.py') return false;
  return Object.keys(files).some((read) => dirname(read) === dirname(path) && extname(read) === extension);
}

async function hasOtherModules(plan: RunPlan, recorded: ModuleRecords = {}): Promise<boolean> {
  const { modules = {} } = await moduleRecords(extensionsOf(plan));
  const hashes = new Set(Object.values(modules).map(({ sha256 }) => sha256));
  // The stored records are not validated.
  return Object.values<{ readonly sha256?: string } | null>({ ...recorded }).some(
    (one) => !hashes.has(one?.sha256 ?? ''),
  );
}

async function hasOtherFiles({ files, listings = {} }: Installation, realFiles: RealFiles): Promise<boolean> {
  const [{ digestOfFile }, { buildsPath }] = await Promise.all([
    import('../../cluster/real-files/digests.ts'),
    import('../../cluster/real-files/view.ts'),
  ]);
  return Object.entries(files).some(([path, digest]) => {
    // Only the run shows which executable `go run` starts.
    if (path.startsWith(`${buildsPath}/`)) return true;
    const local = realFiles.localPath(path);
    return !(path in listings) && realFiles.isOwnFolder(local) && digestOfFile(local) !== digest;
  });
}
