/** The table of correct and broken servers: each workload with each bug that its guarantee forbids, and each field with its bug. */

import { partialOutages, type Bug, type DataBug } from '../servers/switches/bugs.ts';
import { declarations, type Shape, type Variant } from '../servers/switches/definition.ts';

export interface Cell extends Variant {
  readonly bug: Bug | 'none';
  /** A default test can't find this bug, and has to list this check as not checked. */
  readonly limit?: string;
}

const ofUpdates = ['not-atomic', 'late-sync'] as const;
const ofData = [...ofUpdates, 'stale-read', 'duplicate'] as const;
const ofMessages = [...ofUpdates, 'duplicate', 'stops-delivering'] as const;

/** The workloads that are missing here need a bundled protocol, which has mutants of its own. */
export const forbiddenBugs: Readonly<Record<string, readonly DataBug[]>> = {
  register: ofData,
  append: ofData,
  counter: ofData,
  'g-counter': ofData,
  'pn-counter': ofData,
  'txn-list-append': ofData,
  'txn-rw-register': ofData,
  'txn-repeated-values': ofData,
  'txn-predicate': ofData,
  // Adding an element twice changes no set.
  set: [...ofUpdates, 'stale-read'],
  // Elements only have to arrive eventually.
  'g-set': ofUpdates,
  broadcast: ofUpdates,
  queue: ofMessages,
  kafka: ofMessages,
  tasks: ofMessages,
  'at-least-once': [...ofUpdates, 'stops-delivering'],
  feed: [...ofData, 'stops-delivering'],
  'unique-ids': ofUpdates,
  decision: ofUpdates,
  'binary-decision': ofUpdates,
  mutex: ofUpdates,
  semaphore: ofUpdates,
  locks: [...ofUpdates, 'stale-read'],
  // Only the total is guaranteed, which a lost or repeated transfer keeps.
  bank: ['not-atomic'],
  // Each key is written once, and each generation is one update.
  'long-fork': ['late-sync'],
  barrier: ['late-sync'],
  echo: [],
};

const dataShapes: readonly Shape[] = ['standbys', 'equal', 'gateways'];

/** A `rotation` selects one shape for each workload and bug. The rotations 0, 1 and 2 together have every cell. */
export const workloadCells = (rotation?: number): readonly Cell[] =>
  Object.entries(forbiddenBugs).flatMap(([workload, bugs], row) =>
    [...bugs, 'none' as const].flatMap((bug, column) =>
      dataShapes
        .filter((_, i) => rotation === undefined || i === (row + column + rotation) % dataShapes.length)
        .map((shape) => ({ workload, shape, bug })),
    ),
  );

/** Their checkers differ in what they make of failed reads. */
const outageWorkloads = ['register', 'set'];

/** The bugs that stop one node, one operation, old keys or one phase, and the correct twins that no other cell has. */
export const outageCells: readonly Cell[] = [
  ...outageWorkloads.flatMap((workload) =>
    dataShapes.flatMap((shape): readonly Cell[] => [
      ...partialOutages
        // A standby refuses anyway, and without its primary nothing is left.
        .filter((bug) => bug !== 'stops-node' || shape === 'equal')
        .map((bug) => ({ workload, shape, bug, hasUpgrade: bug === 'stops-phase' })),
      { workload, shape, bug: 'none', hasUpgrade: true },
    ]),
  ),
  // One of two nodes that stops early looks like a standby, so without the field it gets only a warning.
  { workload: 'register', shape: 'gateways', bug: 'stops-node', field: 'everyNodeRecovers' },
  { workload: 'unique-ids', shape: 'independent', bug: 'stops-node' },
  { workload: 'unique-ids', shape: 'independent', bug: 'stops-phase', hasUpgrade: true },
];

type Field = keyof typeof declarations;

/** What a default test does not use, with the check that it lists. */
const limits: Partial<Record<Field, string>> = {
  // It needs a real cluster and a place in `survives`.
  damage: 'claim damage',
};

export const fieldCells: readonly Cell[] = (Object.keys(declarations) as Field[]).flatMap((field) => {
  const { bug } = declarations[field];
  const shapes: readonly Shape[] =
    field === 'badDisk' ? ['independent', 'independent-stores', 'standbys'] : ['independent'];
  const common = { workload: 'unique-ids', field };
  return [
    ...shapes.flatMap((shape): readonly Cell[] => [
      { ...common, shape, bug, ...(limits[field] !== undefined && { limit: limits[field] }) },
      { ...common, shape, bug: 'none' },
    ]),
    { ...common, shape: 'independent', bug, isOmitted: true },
  ];
});

export const nameOf = ({ workload, field, isOmitted = false, hasUpgrade = false, shape, bug }: Cell): string =>
  `${isOmitted ? 'without ' : ''}${field ?? workload}${hasUpgrade ? ' with upgrade' : ''}/${shape}/${bug}`;
