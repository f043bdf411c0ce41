/** Builds Go programs for the simulator or for this machine, and caches them until their sources change. */

import { hash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import type { Program } from '../../definitions/server.ts';
import { userCache } from '../../core/cache-folders.ts';
import { attempt, UsageError } from '../../core/errors.ts';
import { logLine } from '../../core/log-line.ts';
import { modulePath } from '../../core/package.ts';
import { sdkVersionOf, withAssertions } from './antithesis.ts';
import { goRunOf, isPublished, programName, type GoSource } from './command.ts';
import { inDraft } from './draft.ts';
import { limitsOf, whyNotBuilt, whyUseless } from './limits.ts';
import { isBelow, linkTo, overlayFiles, writeOverlay } from './overlay.ts';
import { isCurrent, sourcePaths, stampsOf, type Stamps } from './stamps.ts';
import {
  cgoPackages,
  findGo,
  go,
  GoError,
  packagesOf,
  settingsOf,
  type GoPackage,
  type GoSettings,
  type Tool,
} from './tool.ts';
import { buildWithUnixFiles } from './unix-files.ts';

/** WebAssembly or a Linux program for the simulator, or machine code for real clusters. */
export type Target = 'wasm' | 'linux' | 'native';

/** Embedded paths and commits would shift the program's data, so the same seed would give a different run in another checkout. */
const reproducible = ['-trimpath', '-buildvcs=false'];

const oldestMinor = 23;
const oldestMinorWithStalls = 24;

/** The paths of the programs that this thread has built or found. */
const built = new Map<string, Promise<string>>();

export function printNotice(line: string): void {
  if (isMainThread) process.stderr.write(`${logLine(line)}\n`);
}

/**
 * Replaces a `go run` command with the built program, and returns any other program unchanged. Throws a UsageError with
 * Go's output if it does not compile.
 */
export async function builtForm(program: Program, module: string, target: Target): Promise<Program> {
  if (program.inner !== undefined) {
    const { command } = await builtForm(program.inner, module, target);
    return { ...program, command: [...program.command, ...command] };
  }
  const run = goRunOf(program, module);
  if (run === null) return program;
  const key = JSON.stringify([run.source, target]);
  const path = built.get(key) ?? buildProgram(run.source, target);
  built.set(key, path);
  return { ...program, command: [await path, ...run.given] };
}

/** The program can't run as WebAssembly, although it may compile for Linux. The first line of `why` names the package. */
export class NoWebAssembly extends UsageError {
  readonly why: string;
  constructor(name: string, why: string) {
    super(`${name} can't be simulated: ${why}`);
    this.why = why;
  }
}

/** The metadata stored next to a built program. */
interface BuildRecord {
  readonly stamps: Stamps;
  /** The folders of the program's own packages, by import path. */
  readonly folders: Readonly<Record<string, string>>;
  /** Why there is no WebAssembly program. It is kept, so that each thread need not try the build again. */
  readonly noWebAssembly?: string;
}
const recordFile = (program: string): string => `${program}.build.json`;
const recordOf = (program: string): BuildRecord | null =>
  attempt(() => JSON.parse(readFileSync(recordFile(program), 'utf8')) as BuildRecord | null, null);

/** Empty for a program that Clew did not build. */
export const foldersOfBuild = (program: string): BuildRecord['folders'] => recordOf(program)?.folders ?? {};

/** Returns the path of the program, and builds it unless an earlier build is still current. */
export async function buildProgram(source: GoSource, target: Target): Promise<string> {
  const label = `"go run ${source.targets.join(' ')}"`;
  const path = findGo();
  if (path === null)
    throw new UsageError(`${label} needs Go, and there is no program "go" on the PATH: https://go.dev/dl`);
  if (source.targets.length === 0)
    throw new UsageError('"go run" needs a package, as in ["go", "run", "./cmd/server"]');
  if (!isPublished(source) && !existsSync(source.folder))
    throw new UsageError(`there is no folder ${source.folder}, where ${label} is to run`);
  const cache = join(userCache(), 'go');
  const { GOFLAGS, GOTOOLCHAIN, GOEXPERIMENT, GOWORK, CGO_ENABLED } = process.env;
  const key = JSON.stringify([
    source,
    target,
    path,
    GOFLAGS,
    GOTOOLCHAIN,
    GOEXPERIMENT,
    GOWORK,
    CGO_ENABLED,
    modulePath(import.meta.url, './build'),
  ]);
  const home = join(cache, 'programs', hash('sha256', key).slice(0, 16));
  const name = programName(source);
  const output = join(home, target === 'wasm' ? `${name}.wasm` : name);
  const known = recordOf(output);
  if (known?.noWebAssembly !== undefined && isCurrent(known.stamps)) throw new NoWebAssembly(name, known.noWebAssembly);
  if (known !== null && existsSync(output) && isCurrent(known.stamps)) return output;

  const title = isPublished(source) ? source.targets.join(' ') : name;
  printNotice(
    `building ${title} ${target === 'wasm' ? 'for the simulator' : 'as native code'}; the first build may take minutes`,
  );
  // Build in a draft folder: another process may be building or running the same program.
  return inDraft(home, async (draft, signal) => {
    const made = join(draft, basename(output));
    const baseTool = { path, folder: source.folder, env: source.env, signal };
    const [tool, targets] = isPublished(source)
      ? await fetched({ ...baseTool, folder: draft }, source)
      : [baseTool, source.targets];
    const { flags, note } = withAssertions(source.flags, await sdkVersionOf(tool));
    if (note !== null) printNotice(`note: the assertions of ${name} are off: ${note}`);
    const job = {
      tool,
      flags: target === 'linux' ? [...flags, ...reproducible] : flags,
      targets,
      output: made,
      name,
      cache,
    };
    const { stamps, ...record } = await (target === 'wasm' ? forSimulator(job) : forMachine(job));
    if (record.noWebAssembly === undefined) renameSync(made, output);
    const lasting = Object.fromEntries(Object.entries(stamps).filter(([file]) => !isBelow(file, draft)));
    writeFileSync(recordFile(output), JSON.stringify({ stamps: lasting, ...record }));
    if (record.noWebAssembly !== undefined) throw new NoWebAssembly(name, record.noWebAssembly);
    return output;
  }).catch((thrown: unknown) => {
    throw thrown instanceof GoError ? new UsageError(`${label} does not build:\n${thrown.message}`) : thrown;
  });
}

/**
 * Creates a module that requires a published program. `go run` itself refuses programs whose go.mod has `replace`
 * directives, as that of etcd does.
 */
async function fetched(tool: Tool, { targets: [target = ''] }: GoSource): Promise<readonly [Tool, readonly string[]]> {
  const alone = { ...tool, env: { ...tool.env, GOWORK: 'off' } };
  await go(alone, 'mod', 'init', 'program');
  await go(alone, 'get', target);
  return [alone, [target.replace(/@.*/, '')]];
}

interface Job {
  readonly tool: Tool;
  readonly flags: readonly string[];
  readonly targets: readonly string[];
  readonly output: string;
  readonly name: string;
  readonly cache: string;
}

/**
 * Lists the program's packages and stamps their sources. This happens before the build, so a file that changes
 * meanwhile causes a rebuild.
 */
async function listed(tool: Tool, args: readonly string[], settings: GoSettings, more: readonly string[] = []) {
  const packages = await packagesOf(tool, args);
  const { Name = 'main', ImportPath = '' } = packages.at(-1) ?? {};
  if (Name !== 'main') throw new GoError(`package ${ImportPath} is not a main package`);
  return { packages, record: recordFor(packages, settings, more) };
}

function recordFor(packages: readonly GoPackage[], settings: GoSettings, more: readonly string[] = []): BuildRecord {
  const own = packages.filter(({ Standard, Module }) => Standard !== true && Module?.Version === undefined);
  // For files named on its command line, Go calls the folder ".".
  const folders = Object.fromEntries(
    own.map((one) => [one.ImportPath.replace('command-line-arguments', '.'), one.Dir ?? '']),
  );
  return { stamps: stampsOf([...sourcePaths(packages, settings), ...more]), folders };
}

async function forMachine({ tool, flags, targets, output }: Job): Promise<BuildRecord> {
  const { record } = await listed(tool, [...flags, ...targets], await settingsOf(tool));
  await go(tool, 'build', '-o', output, ...flags, ...targets);
  return record;
}

async function forSimulator({ tool: baseTool, flags, targets, output, name, cache }: Job): Promise<BuildRecord> {
  const settings = await settingsOf(baseTool);
  const { GOVERSION, GOROOT, GOMODCACHE } = settings;
  const minor = Number(/go1\.(\d+)/.exec(GOVERSION)?.[1]);
  if (minor < oldestMinor)
    throw new UsageError(`the simulator needs Go 1.${oldestMinor} or newer, and this is ${GOVERSION}`);
  const stalls = minor >= oldestMinorWithStalls;
  if (!stalls)
    printNotice(
      `note: the fault stall has no effect on ${name}: it needs Go 1.${oldestMinorWithStalls} or newer, and this is ${GOVERSION}`,
    );
  // A toolchain that Go has downloaded for the project is in the module cache, where overlays are not allowed.
  const root = isBelow(GOROOT, GOMODCACHE) ? linkTo(GOROOT, cache) : null;
  const env = { ...baseTool.env, GOOS: 'wasip1', GOARCH: 'wasm', CGO_ENABLED: '0' };
  const tool =
    root === null
      ? { ...baseTool, env }
      : {
          ...baseTool,
          path: join(root, 'bin', basename(baseTool.path)),
          env: { ...env, GOROOT: root, GOTOOLCHAIN: 'local' },
        };
  const tags = [
    ...flags.filter((flag) => flag.startsWith('-tags=')).map((flag) => flag.slice(6).replaceAll(' ', ',')),
    'timetzdata',
  ];
  const wasmFlags = [
    ...flags.filter((flag) => !/^-(?:tags=|race$|[am]san$)/.test(flag)),
    ...reproducible,
    `-tags=${tags.join()}`,
  ];
  const args = [...wasmFlags, ...targets];
  const own = [...overlayFiles(), ...['./overlay', './unix-files'].map((file) => modulePath(import.meta.url, file))];
  const first = await listed(tool, args, settings, own);
  const withCgo = await cgoPackages(baseTool, args);
  const useless = baseTool.env['CGO_ENABLED'] !== '0' ? whyUseless(withCgo) : null;
  if (useless !== null) return { ...first.record, noWebAssembly: useless };
  const { packages, error } = await buildWithUnixFiles(tool, wasmFlags, first.packages, (tried) =>
    go(tool, 'build', '-o', output, `-overlay=${writeOverlay(tried, settings, cache, stalls)}`, ...args),
  );
  if (error !== null) {
    const why = whyNotBuilt(packages, withCgo, error.message);
    if (why === null) throw error;
    const stamps = { ...recordFor(packages, settings).stamps, ...first.record.stamps };
    return { stamps, folders: {}, noWebAssembly: why };
  }
  for (const limit of limitsOf(packages, withCgo, readFileSync(output)))
    printNotice(`note: in the simulator ${name} ${limit}`);
  // Unix files may have imported more packages.
  const { stamps, folders } = recordFor(packages, settings);
  return { stamps: { ...stamps, ...first.record.stamps }, folders };
}
