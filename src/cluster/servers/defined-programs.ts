/** Lists the programs and files that a definition gives its machines, without starting a cluster. */

import type { Settings } from '../../definitions/protocol.ts';
import { hasRoles } from '../../definitions/roles.ts';
import {
  firstOfEachRole,
  samplePlaces,
  neededBy,
  partsOf,
  programsOf,
  simulatedForm,
  watchSettingsOf,
  type Program,
  type ServerSystem,
  type ServerPart,
} from '../../definitions/server.ts';
import { attempt } from '../../core/errors.ts';
import { builtForm } from '../go/build.ts';

/** The most nodes that a campaign draws for a system without `sizes`. */
const nodesMost = 7;

function partsAt(system: ServerSystem, settings: Settings, isSimulated: boolean, size?: number): readonly ServerPart[] {
  const needed = neededBy(system).map((name) => ({ name, host: '10.0.0.1', directory: '/' }));
  return partsOf(system, [...samplePlaces(system, settings, size), ...needed], settings, (one) =>
    typeof one === 'function' ? {} : isSimulated ? simulatedForm(one) : one,
  );
}

/** Each machine of the largest cluster that the definition allows, since each may have its own programs. */
export const allParts = (system: ServerSystem, settings: Settings, isSimulated = true): readonly ServerPart[] =>
  partsAt(system, settings, isSimulated, Math.max(...(system.sizes ?? [nodesMost])));

export const programsIn = (parts: readonly ServerPart[], isSimulated = true): readonly Program[] =>
  parts
    .flatMap(({ server, runs }) => [
      ...(runs.prepare?.(server) ?? []),
      ...(runs.run === undefined ? [] : programsOf(runs, server)),
      ...(runs.upgrade?.run === undefined ? [] : programsOf(runs.upgrade, server)),
    ])
    .map((program) => (isSimulated ? (program.simulated ?? program) : program));

/** The programs of all nodes under these settings. With roles, those of the needed servers too. */
export const programsOfNodes = (system: ServerSystem, settings: Settings): readonly Program[] =>
  programsIn(allParts(system, settings).filter(({ isNeeded }) => !isNeeded || hasRoles(system)));

/** The programs of the needed servers and of one node of each role, in a cluster of the default size. */
export const samplePrograms = (system: ServerSystem, settings: Settings, isSimulated = true): readonly Program[] =>
  programsIn(firstOfEachRole(partsAt(system, settings, isSimulated)), isSimulated);

/** The programs and the contents of `files` that a definition gives its machines: with these settings, and with each variation. */
export function configurationOf(defined: ServerSystem, given: Settings = {}) {
  // No run has read the settings that these calls read.
  const system = { ...defined };
  watchSettingsOf(system, (settings) => settings);
  const variations = Object.entries(system.variations ?? {}).flatMap(([name, values]) =>
    values.map((value) => ({ ...given, [name]: value })),
  );
  const parts = [given, ...variations].flatMap((settings) => attempt(() => allParts(system, settings, false), []));
  // A function may throw for lack of a setting.
  return {
    programs: parts
      .flatMap((part) => attempt(() => programsIn([part], false), []))
      .flatMap((program) => (program.simulated === undefined ? [program] : [program, program.simulated])),
    files: parts.flatMap(({ server, runs }) => attempt(() => Object.values(runs.files?.(server) ?? {}), [])),
  };
}

/** Builds the Go programs for this machine before the first run, so that compile errors appear before anything starts. */
export async function buildNative(system: ServerSystem, module: string, settings: Settings): Promise<void> {
  for (const program of samplePrograms(system, settings, false)) await builtForm(program, module, 'native');
}
