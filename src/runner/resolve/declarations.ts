/**
 * What each field of a definition does. A field that asks for a check or a fault is used, refused with a usage error, or
 * listed as not checked. The compiler demands a row for each field, and test/verdicts a bug for each such field.
 */

import type { Check } from '../../../checkers/checks.ts';
import { faultKindsOf, namedFault, survivedFaults } from '../../../nemesis/index.ts';
import { diskClassesFor, type DiskFaultClass } from '../../definitions/bad-disk.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { System } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import { isChecked } from './claims.ts';
import { baseName } from '../../history/nemesis-record.ts';

export interface Usage {
  readonly system: Definition;
  readonly command: 'test' | 'fuzz' | 'doctor';
  readonly cluster: ClusterKind;
  /** False if the user has chosen the faults, and so has left the others out on purpose. */
  readonly hasDefaultFaults: boolean;
  /** Why the command can't inject a class of `badDisk`, or null. A campaign lists those with its faults. */
  readonly whyNoDiskFault?: (name: DiskFaultClass) => string | null;
}

/** Returns a clause, or null if the field is used. */
type WhyUnused<Kind = ServerSystem> = (usage: Usage & { readonly system: Kind }) => string | null;

type Row<Kind = ServerSystem> =
  /** It labels the system, says how to run or observe it, or limits other checks. Without it, a run checks no less. */
  | { readonly asksFor: 'nothing'; readonly isOnDemand?: true }
  /** Without `whyUnused`, each run gives the result of that check or fault, which may be "not checked". */
  | { readonly asksFor: 'check' | 'fault'; readonly whyUnused?: WhyUnused<Kind>; readonly isTriedByDoctor?: true };

const passive = { asksFor: 'nothing' } as const;
/** A function that a run may have no need for. Any other function that a run never calls is listed as not checked. */
const onDemand = { ...passive, isOnDemand: true } as const;
const check = { asksFor: 'check' } as const;
const fault = { asksFor: 'fault' } as const;
const triedCheck = { ...check, isTriedByDoctor: true } as const;

const joined = (reasons: readonly (string | null)[]): string | null =>
  [...new Set(reasons)].filter((reason) => reason !== null).join('; ') || null;

const withoutLogs: WhyUnused = ({ cluster }) =>
  cluster === 'existing' ? 'Clew gets no logs of an existing cluster' : null;

const onlyInCampaigns: WhyUnused<unknown> = ({ command }) =>
  command === 'fuzz' ? null : 'only the command "fuzz" uses it';

const unusedSurvives: WhyUnused<unknown> = ({ system, command }) =>
  joined(
    system.survives.map((name) => {
      if (system.excludedFaults?.includes(name) === true) return null;
      try {
        const { isForCampaigns = false } = namedFault(name, system);
        return isForCampaigns && command === 'test' ? `a test has "${name}" only if --faults names it` : null;
      } catch (thrown) {
        return name.includes(':') ? messageOf(thrown) : `this system has no fault "${name}"`;
      }
    }),
  );

const unusedBadDisk: WhyUnused = ({ system, whyNoDiskFault }) => {
  const named = faultKindsOf(system).filter(({ name }) => system.survives.includes(name));
  const byReason = Map.groupBy(diskClassesFor(system, named, true), (name) => whyNoDiskFault?.(name) ?? null);
  return joined([...byReason].map(([reason, names]) => reason && `${names.join(', ')}: ${reason}`));
};

const unusedDamage: WhyUnused = ({ system: { survives, excludedFaults = [], badDisk } }) =>
  [...survives, ...excludedFaults].includes('damage') || badDisk?.onRequest === true
    ? null
    : 'list "damage" in "survives" or "excludedFaults", or name it in --faults';

const unusedDataTypes: WhyUnused<unknown> = ({ system }) =>
  system.workloads.includes('crdt') ? null : `"workloads" lacks 'crdt'`;

export const declarations = {
  name: passive,
  description: passive,
  promise: passive,
  paper: passive,
  idiom: passive,
  install: passive,
  versionCommand: onDemand,

  // Which runs there are. A test takes the first size, workload and variation, and a campaign draws them.
  family: passive,
  sizes: passive,
  workloads: triedCheck,
  variations: passive,
  settingNames: passive,

  run: passive,
  image: passive,
  compose: passive,
  roles: passive,
  needs: passive,
  volume: passive,
  paths: passive,
  sharedFolders: passive,
  files: passive,
  prepare: passive,
  ready: passive,
  port: passive,
  startsInOrder: passive,
  startsBeforeJoin: passive,
  afterStart: passive,
  afterEachStart: passive,
  setup: passive,
  reset: onDemand,
  firstNode: onDemand,
  isCarried: passive,
  client: onDemand,
  recognizableValues: passive,
  status: passive,
  time: onDemand,

  // These weaken or bound a guarantee.
  consistency: onDemand,
  mayLose: passive,
  feed: passive,
  budget: passive,
  maxClockSkewMs: passive,
  restarts: onDemand,
  crashesAtOnce: passive,
  restartGroup: onDemand,
  excludedFaults: passive,
  startsWithinS: passive,
  connectsWithinS: passive,
  answersWithinS: passive,
  recoversWithinS: passive,
  settlesWithinS: passive,

  promises: triedCheck,
  claims: triedCheck,
  checkers: check,
  invariant: triedCheck,
  dataTypes: { ...check, whyUnused: unusedDataTypes },
  availability: check,
  everyCallReturns: check,
  failsOn: { ...check, whyUnused: ({ command }) => (command === 'fuzz' ? 'only the command "test" uses it' : null) },
  everyNodeRecovers: check,
  everyNodeUpdates: check,
  forbiddenLogs: { ...check, whyUnused: withoutLogs },
  logFiles: check,
  logStatus: {
    ...check,
    whyUnused: (usage) =>
      isChecked(usage.system, 'monotonic-terms') || isChecked(usage.system, 'monotonic-commits')
        ? withoutLogs(usage)
        : `"claims" has neither 'monotonic-terms' nor 'monotonic-commits'`,
  },
  replicaDigest: {
    ...triedCheck,
    whyUnused: ({ system }) => (isChecked(system, 'replicas-agree') ? null : `"claims" lacks 'replicas-agree'`),
  },
  memoryLimitMb: {
    ...check,
    whyUnused: ({ cluster }) => (cluster === 'sim' ? null : 'only the simulator limits memory'),
  },

  survives: { ...fault, isTriedByDoctor: true, whyUnused: unusedSurvives },
  badDisk: { ...fault, whyUnused: unusedBadDisk },
  damage: { ...fault, whyUnused: unusedDamage },
  faultCommands: fault,
  upgrade: { ...fault, isTriedByDoctor: true },
  join: { ...fault, whyUnused: ({ system }) => (isSet(system.leave) ? null : 'it needs "leave"') },
  leave: { ...fault, whyUnused: ({ system }) => (isSet(system.join) ? null : 'it needs "join"') },
  outageS: {
    ...fault,
    whyUnused: (usage) => (isSet(usage.system.needs) ? onlyInCampaigns(usage) : 'it is for "needs"'),
  },
} as const satisfies Record<keyof ServerSystem, Row>;

/** Whether a run should call the function in this field. A field that asks for a check or a fault has the result of that. */
export function isCalledInEachRun(field: string): boolean {
  const rows: Readonly<Record<string, Row>> = declarations;
  const row = rows[field];
  return row?.asksFor === 'nothing' && row.isOnDemand !== true;
}

/** The row of a field that defines the fault of this name. */
const defines = (name: string): Row<System> => ({
  ...fault,
  whyUnused: ({ system }) =>
    survivedFaults(system).some((kind) => baseName(kind.name) === name) ? null : `"survives" lacks '${name}'`,
});

/** The fields that only protocols have. */
const protocolDeclarations = {
  create: passive,
  under: passive,
  testSettings: passive,
  steadyClocks: passive,
  mutants: passive,
  notPlanted: passive,
  // A campaign reports these, and they decide no verdict.
  figures: passive,
  coverage: passive,

  invariants: check,
  moves: defines('move'),
  adversary: defines('adversary'),
  membership: defines('membership'),
  traitors: defines('byzantine'),
} as const satisfies Record<Exclude<keyof System, keyof ServerSystem>, Row<System>>;

const { workloads, claims, checkers, survives, dataTypes } = declarations;
const sharedDeclarations = { workloads, claims, checkers, survives, dataTypes };

const isSet = (value: unknown): boolean =>
  value !== undefined && value !== null && value !== false && !(Array.isArray(value) && value.length === 0);

function whyUnused<Kind>(row: Row<Kind>, usage: Usage & { readonly system: Kind }): string | null {
  if (row.asksFor === 'nothing' || (row.asksFor === 'fault' && !usage.hasDefaultFaults)) return null;
  const reason = row.whyUnused?.(usage) ?? null;
  return usage.command === 'doctor' && row.isTriedByDoctor !== true ? (reason ?? 'left to a test') : reason;
}

function unusedOf<Kind>(
  rows: Readonly<Record<string, Row<Kind>>>,
  usage: Usage & { readonly system: Kind },
): readonly Check[] {
  const { system } = usage;
  const otherKind = system.systemKind === 'servers' ? 'a protocol' : 'a definition of servers';
  return Object.entries({ ...declarations, ...protocolDeclarations }).flatMap(
    ([name, { asksFor }]): readonly Check[] => {
      if (asksFor === 'nothing' || !isSet(system.droppedFields?.[name] ?? Reflect.get(system, name))) return [];
      const row = rows[name];
      const reason = row === undefined ? `only ${otherKind} has this field` : whyUnused(row, usage);
      // The command, the cluster or the list of claims rules the other unused checks out.
      const isRequired = asksFor === 'check' && (row === undefined || name === 'dataTypes');
      return reason === null ? [] : [{ kind: 'claim', name, isRequired, status: 'not-checked', reason }];
    },
  );
}

/** The fields of a definition that this command does not use on this cluster, each with its reason. */
export function unusedDeclarations(usage: Usage): readonly Check[] {
  const { system } = usage;
  return system.systemKind === 'servers'
    ? unusedOf<ServerSystem>(declarations, { ...usage, system })
    : unusedOf<System>({ ...sharedDeclarations, ...protocolDeclarations }, { ...usage, system });
}
