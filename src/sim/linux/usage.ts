/**
 * What the Linux programs of a run have used of the real machine, and what they asked for in vain. A run repeats
 * exactly only with the same files and the same kind of processor. This file loads nothing of the kernel.
 */

import type { Installation, NativeUsage } from '../../cluster/cluster.ts';
import type { StackFrame } from '../../core/stacks.ts';
import { digestOf, digestOfFile } from '../../cluster/real-files/digests.ts';
import type { RealFiles } from '../../cluster/real-files/view.ts';
import type { World } from '../os/world.ts';
import { processorField } from './support.ts';

/** The features by which libraries and compilers choose their code. */
const relevantFeature =
  /^(?:s?sse|avx|amx|bmi|fma|aes|vaes|sha_|pclmul|vpclmul|gfni|f16c|adx|abm|popcnt|movbe|erms|fsrm|xsave|rdrand|rdseed|cpuid_fault)/;

/** A script or a supervisor ends within this time after its child has crashed. */
const exitDelayMs = 1000;

interface NativeCrash {
  /** The names of its top frames. */
  readonly stack: string;
  readonly frames: readonly StackFrame[];
  readonly atMs: number;
}

export class Usage implements NativeUsage {
  readonly #realFiles: RealFiles;
  /** The installed files that programs have read or mapped: the real file, and the path at which they saw it. */
  readonly files = new Map<string, string>();
  /** The real folders that they have listed, by the paths that they saw. */
  readonly folders = new Set<string>();
  readonly unsupported = new Set<string>();
  /** The latest of each node. */
  readonly crashes = new Map<string, NativeCrash>();

  constructor(realFiles: RealFiles) {
    this.#realFiles = realFiles;
  }
  noteRead(path: string): void {
    if (this.files.has(path)) return;
    this.files.set(path, this.#realFiles.shownPathOf(path));
    this.#realFiles.used.read.add(path);
  }
  /** Adds what a command has used whose result this run takes over. */
  add({ files, folders, unsupported }: Usage): void {
    for (const [path, shown] of files) this.files.set(path, shown);
    for (const folder of folders) this.folders.add(folder);
    for (const call of unsupported) this.unsupported.add(call);
  }
  /** The real paths of its files and folders. */
  realPaths(): readonly string[] {
    return [...this.files.keys(), ...Array.from(this.folders, (folder) => this.#realFiles.realPath(folder))];
  }
  #recentCrash(node: string, nowMs: number): NativeCrash | undefined {
    const crash = this.crashes.get(node);
    return crash !== undefined && nowMs - crash.atMs <= exitDelayMs ? crash : undefined;
  }
  crashStack(node: string, nowMs: number): string | undefined {
    return this.#recentCrash(node, nowMs)?.stack;
  }
  crashFrames(node: string, nowMs: number): readonly StackFrame[] | undefined {
    return this.#recentCrash(node, nowMs)?.frames;
  }
  installation(): Installation {
    const features = processorField('flags')
      .split(' ')
      .filter((name) => relevantFeature.test(name));
    const realFiles = this.#realFiles;
    const listed = Array.from(this.folders, (folder) => [folder, realFiles.listing(folder)] as const);
    const own = listed
      .filter(([folder]) => realFiles.isOwnFolder(folder))
      .map(([folder, names]) => [realFiles.recordedPath(folder), names] as const);
    const files = [
      ...Array.from(this.files, ([path, shown]) => [realFiles.recordedPath(shown), digestOfFile(path)] as const),
      ...listed.map(([folder, names]) => [realFiles.recordedPath(folder), digestOf(names.join('/'))] as const),
    ].toSorted(([a], [b]) => (a < b ? -1 : 1));
    return {
      processor: processorField('model name'),
      features: features.toSorted().join(' '),
      files: Object.fromEntries(files),
      ...(own.length > 0 && { listings: Object.fromEntries(own) }),
    };
  }
  isInstalled(path: string): boolean {
    return this.#realFiles.has(path);
  }
  whyInexact(): string {
    return processorField('flags').split(' ').includes('cpuid_fault')
      ? 'a program may use the instruction rdrand or rdseed without asking cpuid, or a file that it reads has changed'
      : "this processor can't hide its random numbers (rdrand, rdseed) and the number of its core from programs, because it lacks cpuid_fault";
  }
}

const usages = new WeakMap<World, Usage>();

/** Null if no Linux program has started. */
export const usageIn = (world: World): Usage | null => usages.get(world) ?? null;

export function recordUsage(world: World): Usage {
  return usages.getOrInsertComputed(world, () => new Usage(world.realFiles));
}
