/** Unpacks a pack into a private folder, which is removed when this process ends. */

import { globSync, mkdirSync, mkdtempSync, realpathSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { Chunks } from '../../cluster/images/store.ts';
import type { PackedFiles } from '../../cluster/real-files/packed.ts';
import { userCache } from '../../core/cache-folders.ts';
import { UsageError } from '../../core/errors.ts';
import { clewCommand, quote } from '../../core/shell.ts';
import { runFile, storeError } from '../../store/layout.ts';
import { originalPlan } from '../../store/original-plan.ts';
import { extensionsOf, type RunPlan } from '../../store/plan.ts';
import { readPlan } from '../../store/read-plan.ts';
import { loadAnySystem } from '../resolve/extensions.ts';
import { isModulePath } from '../resolve/modules.ts';
import { refuseChosenCommands } from '../build/native-programs.ts';
import { readPack, type PackIndex } from './format.ts';
import { withFaultModules } from '../../store/proposed-plan.ts';

export interface Unpacked {
  /** Has the files of the run. */
  readonly directory: string;
  /** Runs on the pack's files. Null if the run is to be opened like any other, on this machine's code. */
  readonly plan: RunPlan | null;
}

const folders: string[] = [];

/** No replay takes this long, so such a folder is that of a process that was killed. */
const abandonedMs = 7 * 24 * 3_600_000;

const makeFolder = (path: string): void => void mkdirSync(path, { recursive: true });
const remove = (folder: string): void => rmSync(folder, { recursive: true, force: true });

function removeAbandoned(): void {
  for (const folder of globSync('pack-*', { cwd: userCache() }).map((name) => join(userCache(), name)))
    if (Date.now() - (statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? Infinity) > abandonedMs) remove(folder);
}

/** Empty, and removed when this process ends. */
export function temporaryFolder(): string {
  if (folders.length === 0) {
    removeAbandoned();
    process.once('exit', () => folders.forEach(remove));
  }
  const folder = realpathSync(mkdtempSync(join(userCache(), 'pack-')));
  folders.push(folder);
  return folder;
}

/** Throws a UsageError if the pack is invalid, or if code that it has or names would run without `trust`. */
export async function unpack(
  file: string,
  { trust = false, system }: { readonly trust?: boolean; readonly system?: string },
  signal?: AbortSignal,
): Promise<Unpacked> {
  const usesFiles = ({ files }: PackIndex): boolean => system === undefined && Object.keys(files.entries).length > 0;
  const top = temporaryFolder();
  const onIndex = (index: PackIndex): void => {
    if (usesFiles(index) && !trust) throw new UsageError(consentText(file));
  };
  const onMember = async (name: string, content: Chunks): Promise<void> => {
    if (system === undefined || name.startsWith('run/')) await writeMember(join(top, name), content);
  };
  const index = await readPack(file, { onIndex, onMember }, signal);
  const directory = join(top, 'run');
  const stored = await readPlan(runFile(directory, 'schedule'));
  if ((stored.cluster ?? 'sim') !== 'sim') throw new UsageError(`${file} is not a pack: its run is not simulated`);
  if (!trust && (await choosesCode(stored, system))) throw new UsageError(consentText(file));
  if (!usesFiles(index)) return { directory, plan: null };
  const folder = join(top, 'files');
  addOtherEntries(folder, index.files);
  const unpacked = (reference: string): string => {
    if (!isModulePath(reference)) return reference;
    if (Object.hasOwn(index.modules, reference)) return join(folder, index.modules[reference] ?? '');
    throw new UsageError(`${file} is not a pack: it lacks the module ${reference}`);
  };
  const { course } = stored;
  const faultModules = extensionsOf(stored).faults.map(unpacked);
  const plan: RunPlan = {
    ...stored,
    system: unpacked(stored.system),
    workload: unpacked(stored.workload),
    course: withFaultModules(course, faultModules),
    settings: { ...stored.settings, ...(index.program !== undefined && { bin: join(folder, index.program) }) },
    pack: { folder, index: index.files },
  };
  return { directory, plan };
}

/** Even without files, a schedule can name modules and programs of this machine. `named` is the user's choice of system. */
async function choosesCode(plan: RunPlan, named: string | undefined): Promise<boolean> {
  if (named !== undefined && isModulePath(named)) return false;
  const { workload, faults } = extensionsOf(plan);
  const system = named ?? plan.system;
  if (named === undefined && [system, workload, ...faults].some(isModulePath)) return true;
  const loaded = await loadAnySystem(system);
  if (loaded.system.systemKind === 'protocol') return false;
  if (named === undefined || system === 'maelstrom') return true;
  try {
    for (const one of [plan, originalPlan(plan) ?? plan])
      await refuseChosenCommands({ ...one, system }, loaded, 'the pack');
    return false;
  } catch (thrown) {
    if (thrown instanceof UsageError) return true;
    throw thrown;
  }
}

const consentText = (file: string): string =>
  `${file} has or names code, which would run with all your rights: the simulator is no sandbox. ` +
  `"${clewCommand()} pack --list ${quote(file)}" shows its files. If you trust its source, replay it with --trust. ` +
  'To run its schedule on your own code, name that: --system <path>';

function write(path: string, create: (path: string) => void): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    create(path);
  } catch (thrown) {
    throw storeError('unpack', path, thrown);
  }
}

/** Tells an error of this disk from one of the archive, which `content` throws. */
async function writeMember(path: string, content: Chunks): Promise<void> {
  const fail = (thrown: unknown): never => {
    throw storeError('unpack', path, thrown);
  };
  write(dirname(path), makeFolder);
  const file = await open(path, 'w').catch(fail);
  try {
    for await (const chunk of content) await file.appendFile(chunk).catch(fail);
  } finally {
    await file.close();
  }
}

/** The definition runs outside the simulator too, where it may list folders, and Node resolves its imports through links. */
function addOtherEntries(folder: string, { project, entries }: PackedFiles): void {
  // It marks the root of the project.
  if (entries[join(project, '.git')] === undefined) write(join(folder, project, '.git'), makeFolder);
  for (const [name, { kind, target = '', sha256 }] of Object.entries(entries)) {
    const path = join(folder, name);
    if (kind === 'directory') write(path, makeFolder);
    // `resolve` ends at the root, so no link leads out of the folder.
    else if (kind === 'link') write(path, () => symlinkSync(join(folder, resolve(dirname(name), target)), path));
    else if (sha256 === undefined) write(path, () => writeFileSync(path, '', { flag: 'wx' }));
  }
}
