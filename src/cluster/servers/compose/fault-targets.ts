/** Chooses the services that faults hit, and the kinds of fault, for a compose file without a definition. */

import { flagOf } from './labels.ts';
import { isJob, labelsOf, type Project } from './project.ts';
import { replicaNames } from './replicas.ts';

/** Tests are seldom written for power cuts, disk errors or wrong clocks. */
const defaultKinds = ['partition', 'packet', 'pause', 'kill'];

const exclusionLabel = 'com.antithesis.exclude_from_faults';
/** The kinds that each word of that label excludes. Clew's `kill` also stops a service cleanly. */
const excludedKinds: ReadonlyMap<string, readonly string[]> = new Map([
  ['network', ['partition', 'packet']],
  ['pause', ['pause']],
  ['kill', ['kill']],
  ['stop', ['kill']],
]);

export interface FaultTargets {
  /** Empty if faults may hit none. */
  readonly services: readonly string[];
  readonly kinds: readonly string[];
  /** Where Clew can't do exactly what a label says. */
  readonly warnings: readonly string[];
}

/** Clew's own label wins. */
function exclusionsOf(project: Project, service: string): readonly string[] {
  if (flagOf(project, service, 'clew.faults') !== undefined) return [];
  return labelsOf(project.services[service]?.['labels'])[exclusionLabel]?.match(/[^\s,]+/g) ?? [];
}

/**
 * Faults hit all services but jobs and those with tests, unless labels say otherwise. All targets get the same kinds, so
 * a service that excludes more than the others gets none.
 */
export function faultTargets(project: Project, withTests: readonly string[]): FaultTargets {
  const flag = (name: string) => flagOf(project, name, 'clew.faults');
  const kindsOf = (name: string): readonly string[] => {
    const excluded = exclusionsOf(project, name).flatMap((word) => excludedKinds.get(word) ?? []);
    return defaultKinds.filter((kind) => !excluded.includes(kind));
  };
  const lasting = Object.keys(project.services)
    .filter((name) => !isJob(project, name) && replicaNames(project, name).length > 0)
    .filter((name) => flag(name) !== false && kindsOf(name).length > 0)
    .toSorted();
  const servers = lasting.filter((name) => flag(name) ?? !withTests.includes(name));
  const candidates = servers.length > 0 ? servers : lasting;
  const [kinds = []] = candidates.map(kindsOf).toSorted((a, b) => b.length - a.length);
  const services = candidates.filter((name) => kinds.every((kind) => kindsOf(name).includes(kind)));
  const warnings = candidates.flatMap((name) => {
    const label = `the label ${exclusionLabel} of ${name}`;
    if (!services.includes(name))
      return `${label} excludes only some faults, but it gets none. The label clew.faults: "true" gives it all`;
    const unknown = exclusionsOf(project, name).filter((word) => !excludedKinds.has(word));
    const known = [...excludedKinds.keys()].join(', ');
    return unknown.length === 0 ? [] : `${label} has ${unknown.join(', ')}, which Clew ignores: it knows ${known}`;
  });
  return { services, kinds, warnings };
}
