/**
 * What the Linux programs of a run have used of the real machine, and what they asked for in vain. A run repeats
 * exactly only with the same files and the same kind of processor. This file loads nothing of the kernel.
 */

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import type { Installation, NativeUsage } from '../../cluster/cluster.ts';
import { attempt } from '../../core/errors.ts';
import type { StackFrame } from '../../core/stacks.ts';
import type { World } from '../os/world.ts';
import { processorField } from './support.ts';

/** The features by which libraries and compilers choose their code. */
const relevantFeature =
  /^(?:s?sse|avx|amx|bmi|fma|aes|vaes|sha_|pclmul|vpclmul|gfni|f16c|adx|abm|popcnt|movbe|erms|fsrm|xsave|rdrand|rdseed|cpuid_fault)/;

const digestOf = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex').slice(0, 16);

/** By path, size and time: the runs of a thread use the same files. */
const digests = new Map<string, string>();

function digestOfFile(path: string): string {
  const stats = statSync(path);
  if (stats.isDirectory()) return digestOf(readdirSync(path).toSorted().join('/'));
  const { size, mtimeMs } = stats;
  const key = `${path} ${size} ${mtimeMs}`;
  const digest = digests.get(key) ?? digestOf(readFileSync(path));
  digests.set(key, digest);
  return digest;
}

/** A script or a supervisor ends within this time after its child has crashed. */
const exitDelayMs = 1000;

interface NativeCrash {
  /** The names of its top frames. */
  readonly stack: string;
  readonly frames: readonly StackFrame[];
  readonly atMs: number;
}

export class Usage implements NativeUsage {
  /** The installed files that programs have read or mapped, and the folders that they have listed. */
  readonly files = new Set<string>();
  readonly unsupported = new Set<string>();
  /** The latest of each node. */
  readonly crashes = new Map<string, NativeCrash>();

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
    const files = [...this.files]
      .toSorted()
      .map((path) => [path, attempt(() => digestOfFile(path), 'missing')] as const);
    return {
      processor: processorField('model name'),
      features: features.toSorted().join(' '),
      files: Object.fromEntries(files),
    };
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
  const usage = usages.get(world) ?? new Usage();
  usages.set(world, usage);
  return usage;
}
