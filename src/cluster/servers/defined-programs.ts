/** Lists the programs and files that a definition gives its machines, without starting a cluster. */

import type { Settings } from '../../../systems/protocol.ts';
import { hasRoles } from '../../../systems/roles.ts';
import {
  neededBy,
  partsOf,
  programsOf,
  sampleParts,
  simulatedForm,
  type Program,
  type ServerSystem,
} from '../../../systems/server.ts';
import { attempt } from '../../core/errors.ts';
import { builtForm } from '../go/build.ts';

/** The nodes whose programs are looked up, since each node may have its own. */
export const allNodes = Array.from({ length: 7 }, (_, i) => `n${i + 1}`);

/** The programs that nodes run under these settings. */
export const programsOfNodes = (system: ServerSystem, settings: Settings): readonly Program[] =>
  programsAt(system, allNodes, settings);

export function partsAt(system: ServerSystem, names: readonly string[], settings: Settings, isSimulated = true) {
  const machines = hasRoles(system)
    ? [...sampleParts(system).map(({ server }) => server.name), ...neededBy(system)]
    : names;
  const nodes = machines.map((name) => ({ name, host: '10.0.0.1', directory: '/' }));
  return partsOf(system, nodes, settings, (needed) =>
    typeof needed === 'function' ? {} : isSimulated ? simulatedForm(needed) : needed,
  );
}

export function programsAt(
  system: ServerSystem,
  names: readonly string[],
  settings: Settings,
  isSimulated = true,
): readonly Program[] {
  return partsAt(system, names, settings, isSimulated)
    .flatMap(({ server, runs }) => [
      ...(runs.prepare?.(server) ?? []),
      ...(runs.run === undefined ? [] : programsOf(runs, server)),
      ...(runs.upgrade?.run === undefined ? [] : programsOf(runs.upgrade, server)),
    ])
    .map((program) => (isSimulated ? (program.simulated ?? program) : program));
}

/** The programs and the contents of `files` that a definition gives its machines: by default, and with each variation. */
export function configurationOf(system: ServerSystem) {
  const variations = Object.entries(system.variations ?? {}).flatMap(([name, values]) =>
    values.map((value) => ({ [name]: value })),
  );
  // A function may throw for a node that its cluster never has.
  const collect = <Item>(itemsAt: (name: string, settings: Settings) => readonly Item[]): readonly Item[] =>
    [{}, ...variations].flatMap((settings) =>
      [...allNodes, ...neededBy(system)].flatMap((name) => attempt(() => itemsAt(name, settings), [])),
    );
  return {
    programs: collect((name, settings) => programsAt(system, [name], settings, false)).flatMap((program) =>
      program.simulated === undefined ? [program] : [program, program.simulated],
    ),
    files: collect((name, settings) =>
      partsAt(system, [name], settings, false).flatMap(({ server, runs }) => Object.values(runs.files?.(server) ?? {})),
    ),
  };
}

/** Builds the Go programs for this machine before the first run, so that compile errors appear before anything starts. */
export async function buildNative(system: ServerSystem, module: string, settings: Settings): Promise<void> {
  for (const program of programsAt(system, ['n1', ...neededBy(system)], settings, false))
    await builtForm(program, module, 'native');
}
