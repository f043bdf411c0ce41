/**
 * The entry point of simulated programs: all that the rest of Clew may use of the operating system, its runtimes and the
 * tracer. It is slow to load, so code that other runs reach too imports it with `import()`.
 */

import type { ComposeProject } from '../../definitions/server.ts';

// What a definition runs, and whether that can be simulated.
export { envFilesOf, foldersOf } from './folders.ts';
export { isGo, isLinuxGo } from './go.ts';
export { hasLinuxPrograms, hasSites, whyNotSimulated } from './kinds.ts';
export { checkPlatform, isNative, nativeStartsOf, scriptsOf } from './scripts.ts';

// Preparing and starting a run.
export { realFilesFor, simulatedServices, type ServiceCluster } from './cluster.ts';
export { buildSimulated } from './kinds.ts';
export { loadNeeds } from './scripts.ts';
export const loadContainers = async (project: ComposeProject, module: string): Promise<void> =>
  (await import('./containers/load.ts')).loadContainers(project, module);

// Checking that a run is deterministic.
export { watchLeaks, type Leak } from '../os/isolation/leaks.ts';
export { migrateAgain } from './migrated.ts';
export { prepareAgain } from './prepared.ts';

// Inspecting a stopped run.
export { exportDisk } from '../os/fs/export.ts';
export { setDebugged } from '../os/isolation/watchdog.ts';
export { Process, running } from '../os/process.ts';

// Inspecting Linux programs. Runs without one don't load the kernel.
export type { Connection, Executable } from '../linux/debug/index.ts';
export type { Kernel, Thread } from '../linux/kernel.ts';
export type { ProgramFunction } from '../linux/sites/elf-symbols.ts';
export const loadLinuxDebugger = () => import('../linux/debug/index.ts');
export const loadSymbolReader = () => import('../linux/sites/code-file.ts');
