/** The bundled faults, and which of them apply to a system. Listings use the order of this file. */

import type { NodeId, System, SystemFace } from '../src/definitions/protocol.ts';
import { runsGo, type ServerSystem } from '../src/definitions/server.ts';
import { unknownSynonym } from '../src/core/synonyms.ts';
import { attempt } from '../src/core/errors.ts';
import { adversary } from './faults/adversary.ts';
import { answer } from './faults/answer.ts';
import { byzantine } from './faults/byzantine.ts';
import { client } from './faults/client.ts';
import { boundedClock, clock } from './faults/clock.ts';
import { connection } from './faults/connection.ts';
import { damage } from './faults/damage.ts';
import { definedFaults } from './faults/defined.ts';
import { disk } from './faults/disk.ts';
import type { FaultKind } from './fault.ts';
import { hitting } from './selection/host.ts';
import { http } from './faults/http.ts';
import { kill, killBeside } from './faults/kill.ts';
import { membership, membershipRequests, type Administered } from './faults/membership.ts';
import { move } from './faults/move.ts';
import { downtime, outage } from './faults/outage.ts';
import { outlast } from './faults/outlast.ts';
import { packet } from './faults/packet.ts';
import { partition } from './faults/partition.ts';
import { pause } from './faults/pause.ts';
import { podFaults } from './faults/pods.ts';
import { power } from './faults/power.ts';
import { quiet } from './faults/quiet.ts';
import { stall } from './faults/stall.ts';
import { takeover } from './faults/takeover.ts';
import { canUpgrade, upgrade, type Upgradable } from './faults/upgrade.ts';
import { restrictedTo } from './selection/restrict.ts';
import { baseName } from '../src/history/nemesis-record.ts';

export const faultKinds: readonly FaultKind[] = [partition, packet, kill, pause, clock, disk, power];

type Needing = Pick<ServerSystem, 'needs' | 'outageS'>;

/** For external services, faults can break only the path to them. */
const outsideSurvives = ['partition', 'packet', 'http'];
const outsideOf = ({ needs = {} }: Needing): readonly NodeId[] =>
  Object.keys(needs).filter((name) => typeof needs[name] === 'function');

/** Whether a fault of this kind may hit a dependency. */
export function needSurvives(needed: NonNullable<Needing['needs']>[string], kind: string): boolean {
  const survives = typeof needed === 'function' ? outsideSurvives : needed.survives;
  return !['membership', 'damage'].includes(kind) && (survives === undefined || survives.includes(kind));
}

/**
 * The same fault, except that it never hits a dependency that does not survive it. Dependencies are never cluster
 * members.
 */
export function sparing(kind: FaultKind, { needs = {} }: Needing): FaultKind {
  const spared = Object.entries(needs).flatMap(([name, needed]) => {
    return needSurvives(needed, kind.name) ? [] : [name];
  });
  return spared.length === 0 ? kind : hitting(kind, (nodes) => nodes.filter((node) => !spared.includes(node)));
}

/** The parts of a system definition that faults use. */
export type FaultBearer = Pick<System, 'traitors' | 'moves' | 'budget' | 'adversary' | 'maxClockSkewMs'> &
  Administered &
  Needing &
  Upgradable &
  Pick<ServerSystem, 'faultCommands' | 'damage' | 'badDisk' | 'excludedFaults'> & {
    readonly runsGo?: boolean;
    /** It is tested on Kubernetes. */
    readonly hasPods?: boolean;
    /** The user's faults that a loaded definition holds. */
    readonly ownFaults?: readonly FaultKind[];
  };

function adaptedTo({ needs, maxClockSkewMs }: FaultBearer, kind: FaultKind): FaultKind {
  if (kind === kill && needs !== undefined) return killBeside(Object.keys(needs));
  return kind === clock && maxClockSkewMs !== undefined ? boundedClock(maxClockSkewMs) : kind;
}

/** The user's faults keep their names, which they may have had before Clew had faults for pods. */
const withPodFaults = (own: readonly FaultKind[], { hasPods = false }: FaultBearer): readonly FaultKind[] => [
  ...podFaults.filter(({ name }) => hasPods && own.every((one) => one.name !== name)),
  ...own,
];

/**
 * All faults for a system: the common ones, client faults, and those that need support from the system, such as
 * adversaries, Byzantine nodes, data moves and membership changes.
 */
export const faultKindsOf = (system: FaultBearer): readonly FaultKind[] =>
  [
    ...faultKinds.map((kind) => adaptedTo(system, kind)),
    client,
    answer,
    quiet,
    ...('client' in system ? [outlast] : []),
    ...(system.needs === undefined ? [] : [outage(Object.keys(system.needs), system.outageS)]),
    ...(system.adversary === undefined ? [] : [adversary]),
    ...(system.traitors === undefined ? [] : [byzantine(system)]),
    ...(system.moves === undefined ? [] : [move(system)]),
    ...(membershipRequests(system) === undefined ? [] : [membership(system)]),
    ...(canUpgrade(system) ? [upgrade(system)] : []),
    ...(system.membership?.lead === undefined ? [] : [takeover(system)]),
    ...(outsideOf(system).length === 0 ? [] : [http(outsideOf(system))]),
    ...(system.needs === undefined ? [] : [downtime(Object.keys(system.needs))]),
    ...('client' in system && !('isCarried' in system) ? [connection(Object.keys(system.needs ?? {}))] : []),
    ...((system.damage ?? system.badDisk) === undefined ? [] : [damage]),
    ...(system.runsGo === true || runsGo(system) ? [stall(Object.keys(system.needs ?? {}))] : []),
    ...withPodFaults([...definedFaults(system), ...(system.ownFaults ?? [])], system),
  ].map((kind) => sparing(kind, system));

/** The faults that apply to services but not to protocols. `needed` names the service's dependencies. */
export const serviceFaults = (needed: readonly NodeId[]): readonly FaultKind[] => [
  outlast,
  outage(needed),
  http(needed),
  downtime(needed),
  connection(needed),
  stall(needed),
  upgrade({ upgrade: {} }),
  damage,
];

/** A UsageError for a name that is not among `kinds`. The message offers similar names from `kinds` and `others`. */
export function bundledFault(name: string, kinds = faultKinds, others: readonly string[] = []): FaultKind {
  const kind = kinds.find((known) => known.name === name);
  if (kind !== undefined) return kind;
  throw unknownSynonym('fault', name, [...kinds.map((known) => known.name), ...others]);
}

/** The system's fault of this name, which may have a shape, role or host. Throws a UsageError if there is none. */
export function namedFault(argument: string, system: SystemFace & FaultBearer): FaultKind {
  const [name = '', ...targets] = argument.split(':');
  return restrictedTo(bundledFault(name, faultKindsOf(system)), targets, system);
}

/** The same faults, rebuilt for the system under other settings, which may change which nodes can be Byzantine. */
export function faultsUnder(system: FaultBearer, kinds: readonly FaultKind[]): readonly FaultKind[] {
  const own = faultKindsOf(system).filter(({ isInborn = false }) => isInborn);
  return kinds.map((kind) => own.find(({ name }) => name === kind.name) ?? kind);
}

/**
 * The faults of `--faults all`: every fault that the system declares it survives, and those that these cover. If a
 * workload is given, faults meant for other workloads are left out.
 */
export function survivedFaults(
  system: SystemFace & FaultBearer,
  workload?: { readonly name: string },
): readonly FaultKind[] {
  const { survives, excludedFaults = [] } = system;
  const isSurvived = (name: string): boolean => survives.includes(name) && !excludedFaults.includes(name);
  // The verdict lists a name that means nothing for this system.
  const restricted = survives
    .filter((name) => !survives.includes(baseName(name)) && !excludedFaults.includes(baseName(name)))
    .flatMap((name) => attempt(() => [namedFault(name, system)], []));
  return [...faultKindsOf(system), ...restricted].filter(
    ({ name, coveredBy = [], workloads }) =>
      // It would do nothing. It is still known, because stored plans and command lines may name it.
      (name !== 'stall' || system.runsGo !== false) &&
      !excludedFaults.includes(name) &&
      (isSurvived(name) || (coveredBy.length > 0 && coveredBy.every(isSurvived))) &&
      (workload === undefined || workloads === undefined || workloads.includes(workload.name)),
  );
}
