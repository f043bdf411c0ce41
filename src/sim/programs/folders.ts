/** The real files and folders that a node's programs start with. */

import { existsSync } from 'node:fs';
import type { Settings } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { placed, scriptOf } from '../../cluster/nodejs/scripts.ts';
import { envFilesIn } from '../../cluster/nodejs/options.ts';
import { programsOfNodes } from '../../cluster/servers/defined-programs.ts';

/** The files that `--env-file` names under these settings. They may lie anywhere. */
export const envFilesOf = (system: ServerSystem, module: string, settings: Settings): readonly string[] =>
  programsOfNodes(system, settings)
    .flatMap((program) => scriptOf(program, module) ?? [])
    .flatMap(({ node }) => envFilesIn(node))
    .filter((file) => existsSync(file));

/**
 * The real folders in which the nodes' programs start under these settings. A definition by workloads names them
 * itself.
 */
export function foldersOf(system: ServerSystem, module: string, settings: Settings): readonly string[] {
  const inPackage = system.promises !== undefined;
  const all = programsOfNodes(system, settings).flatMap((program) => placed(program, module, inPackage).cwd ?? []);
  return [...new Set(all)].filter((folder) => existsSync(folder));
}
