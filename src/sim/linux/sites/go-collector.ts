/**
 * Go's collector stops all threads, and so waits for one that is held at a site. From then on the whole program is paused,
 * while the hold is meant to let the others go on. A small heap is collected several times a second.
 */

import { attempt } from '../../../core/errors.ts';
import type { Executable } from '../elf.ts';
import { readSections } from './sections.ts';

/** Lets the heap of a Go program grow ten times as much between collections, unless the environment has a setting. */
export function withRareCollections(executable: Executable, env: readonly Buffer[]): readonly Buffer[] {
  if (env.some((entry) => entry.toString().startsWith('GOGC='))) return env;
  const isGo = attempt(() => readSections(executable.mapped().realPath).has('.go.buildinfo'), false);
  return isGo ? [...env, Buffer.from('GOGC=1000')] : env;
}
