/**
 * Records the hits of probes. Each thread of a campaign preloads it as `counter.ts?hits=FILE&checkout=URL&costs=URL`. It extends two modules of
 * the simulator as they are loaded, so it works with any checkout from 0.6.0 on, and the search has no way to read a hit.
 */

import { appendFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import type { Syscall } from '../../src/sim/linux/kernel.ts';
import type { makeSimulation } from '../../src/sim/programs/simulation.ts';
import { extendModules } from '../lib/extend-modules.ts';
import type * as Costs from '../shares/counter.ts';
import { probeId, probePathPrefix, type Hit } from './canary.ts';

const parameters = new URL(import.meta.url).searchParams;
const hitsFile = parameters.get('hits') ?? '';
const checkout = parameters.get('checkout') ?? '';
const { noteFind } = (await import(parameters.get('costs') ?? '')) as typeof Costs;
const accessNumber = 21;
const ENOENT = -2;

let run = { seed: 0, probes: new Set<string>() };

export const trackRuns =
  (original: typeof makeSimulation): typeof makeSimulation =>
  (options) => {
    run = { seed: options.seed, probes: new Set() };
    return original(options);
  };

export function interceptProbes(access: { handler: Syscall }): void {
  const original = access.handler;
  access.handler = (thread, ...args) => {
    const path = thread.memory.readString(args[0]);
    if (!path.startsWith(probePathPrefix)) return original(thread, ...args);
    const hit: Hit = { probe: path.slice(probePathPrefix.length), seed: run.seed };
    if (run.probes.has(hit.probe)) return ENOENT;
    run.probes.add(hit.probe);
    appendFileSync(hitsFile, `${JSON.stringify(hit)}\n`);
    if (hit.probe.startsWith(probeId({ name: '' }, 'triggered'))) noteFind('canary', hit.probe);
    return ENOENT;
  };
}

const additions = [
  { path: '/src/sim/programs/simulation.ts', code: 'makeSimulation = counter.trackRuns(makeSimulation);' },
  { path: '/src/sim/linux/syscalls.ts', code: `counter.interceptProbes(syscallNumbered(${accessNumber}));` },
];

registerHooks({
  // All sides share a project. A definition that extends a bundled one must get that of the Clew which runs it.
  resolve: (specifier, context, next) =>
    next(
      specifier.replace(/^\.\/node_modules\/clew(?=\/)/, () => checkout),
      context,
    ),
});
extendModules(import.meta.url, additions);
