/** The form in which Clew holds a definition after loading it. Users write a `System` or a `ServerSystem`. */

import type { System } from './protocol.ts';
import { isServerSystem, type ServerSystem } from './server.ts';

/** Every definition has these. Servers have only `variations`. */
type Lists = Required<Pick<System, 'mutants' | 'invariants' | 'figures' | 'variations'>>;

/** Fields of servers that can be read of any definition. */
const serverFields = [
  'promises',
  'needs',
  'compose',
  'damage',
  'badDisk',
  'excludedFaults',
  'faultCommands',
  'replicaDigest',
  'startsWithinS',
  'recoversWithinS',
  'everyNodeRecovers',
  'everyNodeUpdates',
  'everyCallReturns',
  'availability',
  'invariant',
  'settingNames',
  'crashesAtOnce',
  'restartGroup',
] as const;
type WithoutServerFields = Readonly<Partial<Record<(typeof serverFields)[number], never>>>;

interface LoadedFields {
  /** The user has listed workloads that campaigns run only on request. */
  readonly requestsAllWorkloads?: true;
  /** The user's values of fields that only the other kind of system has. Verdicts list them as not checked. */
  readonly droppedFields?: Readonly<Record<string, unknown>>;
}

/** The tag is not called `kind`, because a definition may have fields of its own. */
export type Definition = LoadedFields &
  (
    | (System & Lists & WithoutServerFields & { readonly systemKind: 'protocol' })
    | (ServerSystem &
        Lists & {
          readonly systemKind: 'servers';
          /** Set if the settings in force differ in this from the default ones. */
          readonly runsGo?: boolean;
        })
  );

export function normalize<Kind extends System | ServerSystem>(system: Kind): Kind & Definition {
  const isServers = isServerSystem(system);
  const { mutants = [], invariants = [], figures = [] }: Partial<Lists> = isServers ? {} : system;
  const { variations = {} } = system;
  const copy = { ...system, systemKind: isServers ? 'servers' : 'protocol', mutants, invariants, figures, variations };
  const dropped = Object.entries(system).filter(([name, value]) =>
    isServers
      ? name === 'invariants' && Array.isArray(value) && value.length > 0
      : serverFields.some((field) => field === name),
  );
  if (dropped.length > 0) Object.assign(copy, { droppedFields: Object.fromEntries(dropped) });
  if (!isServers) for (const field of serverFields) Reflect.deleteProperty(copy, field);
  // An instance of a class has its methods in the prototype.
  return Object.setPrototypeOf(copy, Reflect.getPrototypeOf(system)) as Kind & Definition;
}
