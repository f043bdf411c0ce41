/** Loads the user's own workloads, faults and checkers: from modules, and from the definition that holds them. */

import { dirname, resolve } from 'node:path';
import { needingEvidence } from '../../../checkers/own-checker.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import { faultKindsOf, namedFault, sparing, type FaultBearer } from '../../../nemesis/index.ts';
import { boundScript } from '../../../nemesis/scripts/bind.ts';
import type { Definition } from '../../definitions/definition.ts';
import { ownValuesOf } from '../../definitions/own-parts.ts';
import type { SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem } from '../../definitions/server.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { markAsUsers } from '../../workloads/declared.ts';
import { isWorkloadDefinition } from '../../workloads/definition.ts';
import { workloadFrom } from '../../workloads/from-definition.ts';
import { workloadOf, workloads, type HasOwnWorkloads } from '../../workloads/index.ts';
import { withPromiseChecked } from '../../workloads/promise-checker.ts';
import type { Workload } from '../../workloads/workload.ts';
import { exportOf } from './export-of.ts';
import { isModulePath } from './module-path.ts';

/** What a loaded definition has besides its own fields. Its lists have only the names. */
export interface OwnParts extends HasOwnWorkloads, Pick<FaultBearer, 'ownFaults'> {
  readonly ownCheckers?: readonly Checker[];
  /** The absolute paths of the modules that it names. */
  readonly ownModules?: readonly string[];
  /** The name of each workload and fault that it lists by a path. */
  readonly namesByPath?: ReadonlyMap<string, string>;
}

type Bearer = SystemFace & FaultBearer;

export const ownPartsOf = (system: object): OwnParts => system;

/** `system` is null if only the checkers are needed. `module` is absent for a value that the definition holds. `where` is for messages. */
export function checkWorkload(value: unknown, system: SystemFace | null, where: string, module?: string): Workload {
  const options = { subject: `the workload in ${where}`, isExport: true };
  // This calls `checkers`, so a wrong checker shows before the run.
  if (!isWorkloadDefinition(value))
    return markAsUsers(withPromiseChecked(checkInput('Workload', value as Workload, options)));
  const definition = checkInput('WorkloadDefinition', value, options);
  const { name, extends: baseName, client, setup } = definition;
  if (system !== null && !isServerSystem(system) && (client ?? setup) !== undefined)
    throw new UsageError(
      `the workload ${name} has a "client" or a "setup" for servers, and ${system.name} is a protocol`,
    );
  const base = baseName === undefined ? null : workloadOf({ ...system, workloads: [], ownWorkloads: [] }, baseName);
  if (base === undefined)
    throw unknownName(
      `workload that ${name} extends`,
      baseName ?? '',
      workloads.map((one) => one.name),
    );
  if (
    base !== null &&
    base.needs === undefined &&
    system !== null &&
    isServerSystem(system) &&
    workloads.includes(base)
  )
    throw new UsageError(
      `the workload ${name} extends ${base.name}, which is for protocols, and ${system.name} runs servers`,
    );
  return markAsUsers(workloadFrom(definition, base, module));
}

/** The same for a fault, whose name has to be free. */
export function checkFault(value: unknown, system: Bearer, where: string): FaultKind {
  const fault = checkInput('FaultKind', value as FaultKind, { subject: `the fault in ${where}`, isExport: true });
  if (!/^[a-z][a-z0-9-]*$/.test(fault.name)) {
    throw new UsageError(
      `the fault in ${where} has the name ${JSON.stringify(fault.name)}; use lowercase letters, digits and hyphens`,
    );
  }
  if (
    ['all', 'none', ...faultKindsOf({ ...system, ownFaults: [], hasPods: false }).map(({ name }) => name)].includes(
      fault.name,
    )
  )
    throw new UsageError(`the fault in ${where} has the name ${fault.name}, which is taken: give it another one`);
  return boundScript(fault, (step) =>
    typeof step === 'string'
      ? namedFault(step, { ...system, hasPods: true })
      : sparing(checkFault(step, system, where), system),
  );
}

export const checkChecker = (value: unknown, where: string): Checker =>
  needingEvidence(checkInput('Checker', value as Checker, { subject: `the checker in ${where}`, isExport: true }));

/** `module` exports the system. Null if it has no parts of its own. */
export async function loadOwnParts(system: Definition, module: string): Promise<OwnParts | null> {
  const { checkers = [] } = system;
  const values = ownValuesOf(system);
  const paths = [...system.workloads, ...system.survives].filter(isModulePath);
  if (paths.length + checkers.length + values.workloads.length + values.faults.length === 0) return null;
  const ownModules: string[] = [];
  const load = async (path: string, name: 'workload' | 'fault' | 'checker') => {
    const found = await exportOf(resolve(dirname(module), path), name);
    ownModules.push(found.module);
    return { ...found, path };
  };
  const loadAll = (list: readonly string[], name: 'workload' | 'fault') =>
    Promise.all(list.filter(isModulePath).map((path) => load(path, name)));
  const namesByPath = new Map<string, string>();
  const named = <Part extends { readonly name: string }>(part: Part, path?: string): Part => {
    if (path !== undefined) namesByPath.set(path, part.name);
    return part;
  };

  const ownWorkloads = [
    ...values.workloads.map((value) => checkWorkload(value, system, module)),
    ...(await loadAll(system.workloads, 'workload')).map(({ value, module: own, path }) =>
      named(checkWorkload(value, system, own, own), path),
    ),
  ];
  const faults = [
    ...values.faults.map((value) => ({ value, module, path: undefined })),
    ...(await loadAll(system.survives, 'fault')),
  ];
  const { scripts = [], plain = [] } = Object.groupBy(faults, ({ value }) =>
    (value as Partial<FaultKind> | null)?.script === undefined ? 'plain' : 'scripts',
  );
  const checkFaults = (some: typeof faults, bearer: Bearer): readonly FaultKind[] =>
    some.map(({ value, module: own, path }) => named(checkFault(value, bearer, own), path));
  // A script may name the other faults.
  const plainFaults = checkFaults(plain, system);
  const ownFaults = [...plainFaults, ...checkFaults(scripts, { ...system, ownFaults: plainFaults })];
  const ownCheckers: Checker[] = [];
  for (const entry of checkers) {
    const found = typeof entry === 'string' ? await load(entry, 'checker') : { value: entry, module };
    ownCheckers.push(checkChecker(found.value, found.module));
  }
  for (const [what, parts] of Object.entries({ workloads: ownWorkloads, faults: ownFaults })) {
    const twice = parts.map(({ name }) => name).find((name, i, all) => all.indexOf(name) < i);
    if (twice !== undefined) throw new UsageError(`two ${what} of ${system.name} have the name ${twice}`);
  }
  const hidden = [...namesByPath].find(
    ([path, name]) => system.workloads.includes(path) && system.workloads.includes(name),
  );
  if (hidden !== undefined) throw new UsageError(`two workloads of ${system.name} have the name ${hidden[1]}`);
  return { ownWorkloads, ownFaults, ownCheckers, ownModules: ownModules.sort(), namesByPath };
}

/** Adds the parts to a definition that Clew has made, and replaces the paths in its lists. */
export function withOwnParts(system: Definition, parts: OwnParts | null): Definition {
  const { ownWorkloads, ownFaults, ownCheckers, ownModules, namesByPath } = parts ?? {};
  if (namesByPath === undefined) return system;
  const byName = (list: readonly string[]): readonly string[] =>
    list.some(isModulePath) ? list.map((entry) => namesByPath.get(entry) ?? entry) : list;
  const lists = { workloads: byName(system.workloads), survives: byName(system.survives) };
  return Object.assign(system, lists, { ownWorkloads, ownFaults, ownCheckers, ownModules, namesByPath });
}
