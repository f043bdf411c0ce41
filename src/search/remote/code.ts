/**
 * Ensures that every machine runs the same code. Each task carries the hash of Clew, and a worker with another hash
 * refuses it. Each user module is bundled into one file, and stored in the queue under its hash. For a service, all its
 * files are sent (`project.ts`).
 */

import { basename, extname } from 'node:path';
import { Readable } from 'node:stream';
import { build, type BuildFailure } from 'esbuild';
import type { Settings } from '../../definitions/protocol.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { keepScript } from '../../cluster/protocol-host/bundle.ts';
import { programsOfNodes } from '../../cluster/servers/defined-programs.ts';
import { envFilesOf, foldersOf, isNative, scriptsOf, whyNotSimulated } from '../../sim/programs/index.ts';
import { loadAnySystem } from '../../runner/resolve/extensions.ts';
import { isModulePath } from '../../runner/resolve/modules.ts';
import { ownPartsOf } from '../../runner/resolve/own-parts.ts';
import { scriptOf } from '../../cluster/nodejs/scripts.ts';
import { filesOfProject, packProject, unpackProject } from './project.ts';
import type { Connection, QueueOf } from './queue.ts';
import { isComposeFile } from '../../definitions/test-suite.ts';

/** Bundles a module with its imports. Imports of `clew` stay external, and resolve to the worker's Clew. */
async function pack(path: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path],
    absWorkingDir: process.cwd(),
    bundle: true,
    external: ['clew', 'clew/*'],
    platform: 'node',
    target: 'node26',
    format: 'esm',
    // Packages that were written for `require` need one. Nodes get the module in a script, which has no `import.meta`.
    banner: {
      js: "import { createRequire } from 'node:module';\nconst require = createRequire(import.meta.url ?? __filename);",
    },
    write: false,
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}

function packingFailed(path: string, thrown: unknown): UsageError {
  const [first] = (thrown as Partial<BuildFailure>).errors ?? [];
  return new UsageError(`can't pack ${path} for other machines: ${first?.text ?? messageOf(thrown)}`);
}

/** Names of the user's modules, and the hash under which each lies in the queue. */
export type PackedModules = Readonly<Record<string, string>>;

interface Code {
  readonly text: string;
  /** A service, as `packProject` makes it. */
  readonly isProject?: boolean;
}

/** A module that defines a service, whose scripts must be sent too. */
interface Service {
  readonly name: string;
  readonly scripts: readonly string[];
  /** The working directories of its programs. */
  readonly folders: readonly string[];
  /** Other files that they read. */
  readonly files: readonly string[];
}

/** Null if the system's nodes run no scripts of this project, so that bundling its module is enough. */
export async function serviceOf(name: string, settings: Settings): Promise<Service | null> {
  if (!isModulePath(name)) return null;
  const { system, module } = await loadAnySystem(name);
  const { ownModules = [] } = ownPartsOf(system);
  // A bundle would lack the modules that the definition names by their paths.
  const withoutScripts = ownModules.length === 0 ? null : { name, scripts: ownModules, folders: [], files: [] };
  if (
    system.systemKind === 'protocol' ||
    system.compose !== undefined ||
    whyNotSimulated(system, module, settings) !== null
  )
    return withoutScripts;
  // Workers have their own installation of a native program.
  if (programsOfNodes(system, settings).some((program) => isNative(program, module))) return withoutScripts;
  const other = programsOfNodes(system, settings).find((program) => scriptOf(program, module) === null);
  if (other !== undefined)
    throw new UsageError(
      `--queue sends only programs for Node.js, and not "${other.command.join(' ')}": use --shard on machines that have its source`,
    );
  return {
    name,
    scripts: [...scriptsOf(system, module, settings), ...ownModules],
    folders: foldersOf(system, module, settings),
    files: envFilesOf(system, module, settings),
  };
}

const codeQueue = (connection: Connection): QueueOf<Code> => connection.queue('clew-code');

/** BullMQ rejects numeric job ids. */
const jobOf = (hash: string): string => `code-${hash}`;

/** Code older than this is removed from the queue. */
const codeAgeMs = 30 * 24 * 3_600_000;

/** The queue and each worker keep a project's files. Masking them would change the runs. */
async function refuseSecrets(project: string): Promise<void> {
  const { secretFinder } = await import('../../runner/secrets/secrets.ts');
  const secretIn = secretFinder({ project: '', entries: {} });
  const found: string[] = [];
  for (const [name, content] of await filesOfProject(project)) {
    const what = await secretIn(`/${name}`, Readable.from(content));
    if (what !== null) found.push(`${name} (${what})`);
  }
  if (found.length === 0) return;
  throw new UsageError(
    `--queue would send files that may have secrets: ${found.join(', ')}. If they are only for tests, add --allow-secrets`,
  );
}

/** Uploads the user modules among `names` to the queue, from which workers fetch them. */
export async function sendModules(
  connection: Connection,
  names: readonly string[],
  service: Service | null = null,
): Promise<PackedModules> {
  const paths = [...new Set(names.filter(isModulePath))];
  if (paths.some(isComposeFile))
    throw new UsageError('--queue sends no compose project: use --shard on machines that have its images');
  if (paths.length === 0) return {};
  const queue = codeQueue(connection);
  try {
    await queue.clean(codeAgeMs, 1000, 'wait');
    const sent = paths.map(async (path) => {
      const isProject = path === service?.name;
      const packed = isProject ? packProject(path, service.scripts, service.folders, service.files) : pack(path);
      const text = await packed.catch((thrown: unknown) => Promise.reject(packingFailed(path, thrown)));
      if (isProject && !connection.allowsSecrets) await refuseSecrets(text);
      const { hash } = await keepScript(basename(path, extname(path)), isProject ? 'project' : 'mjs', text);
      await queue.add('module', { text, isProject }, { jobId: jobOf(hash) });
      return [path, hash] as const;
    });
    return Object.fromEntries(await Promise.all(sent));
  } finally {
    await queue.close();
  }
}

/** Downloads the modules that this machine lacks, and maps each name to its local path. */
export function moduleStore(connection: Connection) {
  const queue = codeQueue(connection);
  const here = new Map<string, Promise<string>>();
  const fetched = async (name: string, hash: string): Promise<string> => {
    const { text, isProject = false } = (await queue.getJob(jobOf(hash)))?.data ?? {};
    if (text === undefined) throw new RunError(`the code of ${name} (${hash}) is no longer in the queue`);
    const kept = await keepScript(basename(name, extname(name)), isProject ? 'project' : 'mjs', text);
    if (kept.hash !== hash) throw new RunError(`the code of ${name} in the queue is not what the campaign sent`);
    return isProject ? unpackProject(text, kept.path) : kept.path;
  };
  return {
    async pathsOf(modules: PackedModules): Promise<ReadonlyMap<string, string>> {
      const paths = Object.entries(modules).map(async ([name, hash]) => {
        const path = here.getOrInsertComputed(hash, () => fetched(name, hash));
        return [name, await path] as const;
      });
      return new Map(await Promise.all(paths));
    },
    close: () => queue.close(),
  };
}
