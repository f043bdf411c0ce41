/** Parses `go run` command lines. */

import { readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Program } from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';

/** What a build depends on, apart from the contents of files. */
export interface GoSource {
  /** Where `go` runs. */
  readonly folder: string;
  readonly flags: readonly string[];
  /** One package, or the files of one. */
  readonly targets: readonly string[];
  /** The variables that `go` itself reads. */
  readonly env: Readonly<Record<string, string>>;
}

export interface GoRun {
  readonly source: GoSource;
  /** The arguments of the program. */
  readonly given: readonly string[];
}

/** Flags of `go run` whose value may be the next argument. */
const withValue =
  /^-(?:C|p|tags|mod|modfile|pgo|overlay|exec|toolexec|pkgdir|compiler|buildmode|installsuffix|cover(?:pkg|mode)|(?:ld|gc|asm|gccgo)flags)$/;
const ofBuilds = /^(?:CGO_|GO(?:FLAGS|EXPERIMENT|WORK|TOOLCHAIN|PRIVATE|PROXY)$)/;

/** Null for any other program. Paths are relative to `cwd`, which defaults to the module's folder. */
export function goRunOf({ command, cwd = '', env = {} }: Program, module: string): GoRun | null {
  const [program = '', verb, ...args] = command;
  if (basename(program, '.exe') !== 'go' || verb !== 'run') return null;
  let folder = resolve(dirname(module), cwd);
  const flags: string[] = [];
  while (args[0]?.startsWith('-') === true) {
    const arg = (args.shift() ?? '').replace(/^--/, '-');
    const flag = withValue.test(arg) ? `${arg}=${args.shift() ?? ''}` : arg;
    if (flag.startsWith('-C=')) folder = resolve(folder, flag.slice(3));
    else flags.push(flag);
  }
  const targets = args.splice(0, 1);
  while (targets[0]?.endsWith('.go') === true && args[0]?.endsWith('.go') === true) targets.push(...args.splice(0, 1));
  const own = Object.fromEntries(Object.entries(env).filter(([name]) => ofBuilds.test(name)));
  const source = { folder, flags, targets, env: own };
  // A published program does not depend on the folder.
  return { source: isPublished(source) ? { ...source, folder: '' } : source, given: args };
}

/**
 * Whether the target is a versioned module, such as `github.com/nats-io/nats-server/v2@v2.14.10`, and not a local
 * project.
 */
export const isPublished = ({ targets: [target = ''] }: GoSource): boolean => /^[^./][^@]*@/.test(target);

const withoutVersion = (path: string): string => path.replace(/(?:\/v\d+)?(?:@[^/]*)?$/, '');

/** The last element of the target's path. */
function targetName({ folder, targets: [target = ''] }: GoSource): string {
  return basename(resolve(folder, withoutVersion(target)), '.go');
}

/**
 * What `go build` would call the program. A module's root package is named after the module, so that messages and
 * classes of failures are the same in every checkout.
 */
export function programName(source: GoSource): string {
  const manifest = join(resolve(source.folder, source.targets[0] ?? ''), 'go.mod');
  const text = isPublished(source) ? '' : attempt(() => readFileSync(manifest, 'utf8'), '');
  const [, path] = /^\s*module\s+"?([\w.~/-]+)/m.exec(text) ?? [];
  return path === undefined ? targetName(source) : basename(withoutVersion(path));
}
