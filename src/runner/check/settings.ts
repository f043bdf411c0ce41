/** Reports a setting of the user's that the definition has not read. */

import type { Verdict } from '../../../checkers/verdict.ts';
import { unreadSettings } from '../../core/inputs/setting-reads.ts';
import type { FinishedRun } from './finished-run.ts';
import { declaredSettings } from '../resolve/extensions.ts';

/** Null if there is none. After a misspelling the wrong system was tested, so the run is no pass. */
export function settingsVerdict({ plan, cluster, subject: { system, workload } }: FinishedRun): Verdict | null {
  // Then the names were checked before the run.
  if (system.settingNames !== undefined) return null;
  // Its nodes read their settings in other processes.
  if (system.systemKind === 'protocol' && cluster.kind !== 'sim') return null;
  const fromDefinition = [
    system.systemKind === 'protocol' ? system.testSettings : system.badDisk?.settings,
    ...system.mutants.map(({ variations }) => variations),
  ].flatMap((settings = {}) => Object.keys(settings));
  const unread = unreadSettings(system.name, plan.settings, [...declaredSettings(system, workload), ...fromDefinition]);
  if (unread === null) return null;
  const { text, isMisspelt } = unread;
  return isMisspelt ? { valid: 'unknown', reason: text } : { valid: true, summary: text, warning: text };
}
