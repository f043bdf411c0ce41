/** Explains what Go programs can't do in the simulator, and which of their packages need it. */

import { isOfSdk } from './antithesis.ts';
import type { GoPackage } from './tool.ts';

const names = (packages: readonly GoPackage[]): string => packages.map((one) => one.ImportPath).join(', ');

/**
 * Notes about a built program. The unsupported calls fail only when they are made, and many programs never make them.
 */
export function limitsOf(packages: readonly GoPackage[], withCgo: readonly string[], built: Buffer): readonly string[] {
  const importing = (path: string) => packages.filter((one) => one.Standard !== true && one.Imports?.includes(path));
  const limits = [
    ['is built without cgo', packages.filter((one) => withCgo.includes(one.ImportPath) && !isOfSdk(one))],
    ["can't start programs (os/exec)", built.includes('\x04clew\x0dstart_process') ? importing('os/exec') : []],
    ["can't load plugins", importing('plugin')],
  ] as const;
  return limits.flatMap(([what, by]) => (by.length === 0 ? [] : [`${what}, needed by ${names(by)}`]));
}

/** The packages that the output of a failed build complains about. */
export function failedPackages(packages: readonly GoPackage[], output: string): readonly GoPackage[] {
  const named = [...output.matchAll(/^# (\S+)|(\S+): build constraints exclude all Go files/gm)];
  return packages.filter((one) => named.some(([, a, b]) => one.ImportPath === (a ?? b)));
}

/** What the user can do about a package that the simulator can't build. */
function adviceFor({ Module }: GoPackage): string {
  const fix =
    Module?.Version === undefined
      ? 'Give the package a file with "//go:build wasip1" that does without it.'
      : `Try a newer version (go get ${Module.Path}@latest), or use "replace" in go.mod for a copy that has a file ` +
        'with "//go:build wasip1".';
  return `${fix} Or test the program on real processes: npx clew test with --cluster netns.`;
}

/**
 * Explains a failed simulator build, with Go's output and what to do, if the cause is a package that WebAssembly can't
 * support; else null.
 */
export function whyNotBuilt(packages: readonly GoPackage[], withCgo: readonly string[], output: string): string | null {
  const [failed] = failedPackages(packages, output);
  if (failed === undefined) return null;
  const importer = packages.find((one) => one.Imports?.includes(failed.ImportPath));
  const which = `the package ${failed.ImportPath}${importer === undefined ? '' : `, which ${importer.ImportPath} imports,`}`;
  const explained = (cause: string): string => `${which} ${cause}\n${output}\n${adviceFor(failed)}`;
  if (withCgo.includes(failed.ImportPath)) return explained('needs cgo');
  const missing = new Set(output.match(/(?<=undefined: )(?:syscall|unix)\.\w+/g));
  if (missing.size === 0 && failed.IgnoredGoFiles === undefined) return null;
  const tried = failed.unixFiles === undefined ? '' : ', not even with its files for Unix';
  const lacks = missing.size === 0 ? '' : `: the simulator has no ${[...missing].join(', ')}`;
  return explained(`does not compile for WebAssembly (GOOS=wasip1)${tried}${lacks}`);
}

/** These compile without cgo, and then fail at their first use. */
const uselessWithoutCgo = ['github.com/mattn/go-sqlite3'];

/** Names such a package among those of a program; null if it has none. */
export function whyUseless(withCgo: readonly string[]): string | null {
  const name = withCgo.find((one) => uselessWithoutCgo.includes(one));
  return name === undefined
    ? null
    : `the package ${name} needs cgo\nIf the program never calls it, set CGO_ENABLED to "0" in its "env".`;
}
