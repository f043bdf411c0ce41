/** Reports the settings that the definition has not read. */

import { useCheck, type Check } from '../../../checkers/checks.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { settingsHere } from '../../definitions/server.ts';
import { settingReadsOf, unreadSettings } from '../../core/inputs/setting-reads.ts';
import { declaredSettings } from '../resolve/extensions.ts';
import { isModulePath } from '../resolve/module-path.ts';
import { ownPartsOf } from '../resolve/own-parts.ts';
import type { FinishedRun } from './finished-run.ts';

/** The nodes of a real protocol read their settings in other processes. */
const seesReads = ({ underTest, cluster }: FinishedRun): boolean =>
  underTest.system.systemKind === 'servers' || cluster.kind === 'sim';

/** Planning adds these to the user's settings. */
const plannedSettings = ({ underTest: { system } }: FinishedRun): readonly string[] =>
  [
    system.systemKind === 'protocol' ? system.testSettings : system.badDisk?.settings,
    ...system.mutants.map(({ variations }) => variations),
  ].flatMap((settings = {}) => Object.keys(settings));

/** After a misspelling or a forgotten `--set` the wrong system was tested, so the run is no pass. Null if there is none. */
export function settingsVerdict(run: FinishedRun): Verdict | null {
  const { system, workload } = run.underTest;
  const dropped = joinedSettings(run).find(({ isDropped }) => isDropped);
  if (dropped !== undefined) return { valid: 'unknown', reason: `the setting ${dropped.part} is ${dropped.reason}` };
  // With `settingNames`, the names were checked before the run.
  if (system.settingNames !== undefined || !seesReads(run)) return null;
  const known = [...declaredSettings(system, workload), ...plannedSettings(run)];
  const unread = unreadSettings(system.name, run.plan.settings, known);
  return unread?.isMisspelt === true ? { valid: 'unknown', reason: unread.text } : null;
}

export function settingChecks(run: FinishedRun): readonly Check[] {
  const joined = joinedSettings(run).flatMap(({ part, reason, isDropped }) =>
    isDropped ? [] : useCheck('setting', part, reason),
  );
  if (!seesReads(run)) return joined;
  const { system } = run.underTest;
  const reads = settingReadsOf(system.name);
  // Clew itself reads the setting that chooses the program of a needed server.
  const isRead = (name: string): boolean => reads.has(name) || Object.hasOwn(settingsHere(system, {}), name);
  return [
    ...expectedSettings(run).map((name) =>
      useCheck('setting', name, isRead(name) ? null : 'never read by the definition'),
    ),
    ...joined,
  ];
}

/** The settings that the user has given, and those that a server's definition varies. */
function expectedSettings(run: FinishedRun): readonly string[] {
  const { plan, underTest } = run;
  const { system, workload } = underTest;
  const isUsersServer = system.systemKind === 'servers' && isModulePath(plan.system);
  const ofOtherWorkloads = (ownPartsOf(system).ownWorkloads ?? []).flatMap(({ settingNames = [] }) => settingNames);
  const optional = [
    ...plannedSettings(run),
    ...(isUsersServer ? ['mayLose', ...ofOtherWorkloads] : declaredSettings(system)),
  ].filter((name) => workload.settingNames?.includes(name) !== true);
  return Object.keys({ ...system.variations, ...plan.settings }).filter((name) => !optional.includes(name));
}

/** `--set batch=8,bug=stale` sets only `batch`. A value that consists of pairs, such as `a=1,b=2`, may be meant as it is. */
function joinedSettings({ plan: { settings }, underTest: { system, workload } }: FinishedRun) {
  return Object.entries(settings).flatMap(([given, value]) => {
    if (typeof value !== 'string' || !value.includes(',')) return [];
    const known = [...settingReadsOf(system.name), ...declaredSettings(system, workload)];
    const [first = '', ...others] = value.split(',');
    const reason = `only a part of the value of "${given}": give each setting its own --set`;
    return others.flatMap((part) => {
      const name = /^\s*([\w.-]+)=/.exec(part)?.[1];
      if (name === undefined || (!known.includes(name) && first.includes('='))) return [];
      // The definition has a setting of this name, and ran without it.
      return { part: part.trim(), reason, isDropped: known.includes(name) && !Object.hasOwn(settings, name) };
    });
  });
}
