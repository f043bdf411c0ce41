/** The settings of Go's runtime that a run's knobs ask for. */

import { attempt } from '../../core/errors.ts';
import type { OsOptions } from '../engine/knobs.ts';
import type { Executable } from './elf.ts';
import { readSections } from './sites/sections.ts';

const variables = [
  // The collector stops all threads, and so waits for one that is held at a site. From then on the whole program is paused,
  // while the hold is meant to let the others go on. A small heap is collected several times a second.
  { knob: 'rareGoCollections', name: 'GOGC', value: 1000 },
  // With more, each goroutine that becomes runnable wakes another thread, which mostly finds no work.
  { knob: 'oneGoProcessor', name: 'GOMAXPROCS', value: 1 },
] as const;

/** Adds them if the program is written in Go. Variables that `env` already has keep their values. */
export function withGoVariables(os: OsOptions, executable: Executable, env: readonly Buffer[]): readonly Buffer[] {
  const added = variables
    .filter(({ knob, name }) => os[knob] === true && !env.some((entry) => entry.toString().startsWith(`${name}=`)))
    .map(({ name, value }) => Buffer.from(`${name}=${value}`));
  if (added.length === 0) return env;
  const isGo = attempt(() => readSections(executable.mapped().realPath).has('.go.buildinfo'), false);
  return isGo ? [...env, ...added] : env;
}
