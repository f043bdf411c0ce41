/**
 * Assigns each machine of a server cluster its role, a node of the system or a server that the nodes need, and runs its
 * programs.
 */

import { join } from 'node:path';
import {
  neededBy,
  partsOf,
  simulatedForm,
  type Program,
  type Runs,
  type ServerPart,
  type ServerPlace,
} from '../../definitions/server.ts';
import { builtForm } from '../go/build.ts';
import { runsAlready, type ServerOptions } from '../cluster.ts';
import { pathsVariable, type Platform, type ServerMachine } from '../machines/platform.ts';
import { placed } from '../nodejs/scripts.ts';
import { outputVariable } from './assertions.ts';
import { makeIdentity, type Identity } from './identity.ts';
import { certificateFile, identityFiles, relayOf } from './outside.ts';
import { findPrograms, neededHere, searchPath } from './programs.ts';

export type Parts = ReturnType<typeof makeParts>;

/** Adds a key and a certificate to the files of the server, for TLS. */
const identified = (runs: Runs, identity: Identity): Runs => ({
  ...runs,
  files: (server) => ({ ...identityFiles(identity), ...runs.files?.(server) }),
});

export function makeParts({ system, settings, module }: ServerOptions['deployment'], kind: Platform['kind']) {
  /** The programs are local binaries, not from an image or in the simulator. */
  const isHere = kind === 'netns' || kind === 'local';
  const parts = new Map<ServerMachine, ServerPart>();
  /** The path of the certificate of external services, which programs trust; null if there are none. */
  let trusted: string | null = null;

  const of = (machine: ServerMachine): ServerPart => parts.get(machine) as ServerPart;
  /** Resolves a program for this platform. Local programs are found by PATH, those of an image by the image's own. */
  const found = (machine: ServerMachine, requested: Program): Program => {
    if (kind === 'docker' || runsAlready(kind)) return requested;
    if (kind === 'ssh')
      return { ...requested, env: { [pathsVariable]: (of(machine).runs.paths ?? []).join('\n'), ...requested.env } };
    const inPackage = system.promises !== undefined && !of(machine).isNeeded;
    const program = placed(kind === 'sim' ? (requested.simulated ?? requested) : requested, module, inPackage);
    if (!isHere) return program;
    const trust = trusted === null ? {} : { NODE_EXTRA_CA_CERTS: trusted };
    return { ...program, env: { PATH: searchPath(of(machine).runs), ...trust, ...program.env } };
  };
  /**
   * Build `go run` programs first: faults would hit `go` and miss the program, and a node has no network to fetch
   * modules.
   */
  const native = (program: Program): Promise<Program> => builtForm(program, module, 'native');
  const execute = async (machine: ServerMachine, program: Program): Promise<string> =>
    machine.execute(isHere ? await native(found(machine, program)) : found(machine, program));
  return {
    of,
    /** What the stand-ins of needed servers can't show. */
    doubts: () => [...parts.values()].flatMap(({ server, runs }) => runs.doubt?.(server.settings) ?? []),
    async run(machine: ServerMachine, requested: readonly Program[]): Promise<void> {
      const assertions = of(machine).isNeeded ? undefined : machine.assertions;
      assertions?.clear?.();
      const programs = requested.map((one, i) => {
        const program = found(machine, one);
        return assertions === undefined
          ? program
          : { ...program, env: { ...program.env, [outputVariable]: assertions.pathOf(i) } };
      });
      await machine.run(isHere ? await Promise.all(programs.map(native)) : programs);
    },
    execute,
    async executeAll(machine: ServerMachine, programs: readonly Program[] = []): Promise<void> {
      // Servers that exist already have been prepared.
      if (runsAlready(kind)) return;
      for (const program of programs) await execute(machine, program);
    },
    /** Gives each machine its part. Throws a UsageError where a program is missing. */
    async assign(all: readonly ServerMachine[]) {
      const places: readonly ServerPlace[] = all.map(({ name, host, directory }) => ({ name, host, directory }));
      const needed = neededBy(system);
      const identity = isHere && needed.length > 0 ? await makeIdentity(needed) : null;
      if (identity !== null)
        trusted = join(all.find(({ name }) => name === needed[0])?.directory ?? '', certificateFile);
      const made = partsOf(system, places, settings, (one, server) => {
        if (typeof one === 'function') return relayOf(system, server.name, identity);
        return identity === null ? simulatedForm(one) : identified(neededHere(one, server), identity);
      });
      made.forEach((part, i) => parts.set(all[i] as ServerMachine, part));
      if (isHere) for (const part of made) findPrograms(system, part);
      return { places, ...(identity === null ? {} : { trusts: identity.certificate }) };
    },
  };
}
