/** What runs with native Linux programs say beyond their verdict, and which of their plans may be replayed. */

import { existsSync } from 'node:fs';
import type { Json } from '../../definitions/protocol.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { ContainerDigests, Installation, NativeUsage } from '../../cluster/cluster.ts';
import { UsageError } from '../../core/errors.ts';
import type { RunPlan } from '../../store/plan.ts';
import { isModulePath } from '../resolve/modules.ts';
import { canonical } from '../../core/json.ts';

const shownMax = 3;

export function listed(names: readonly string[]): string {
  const more = names.length - shownMax;
  return `${names.slice(0, shownMax).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Names the calls that were not simulated; null if there were none. */
export function unsupportedIn(usage: NativeUsage | null | undefined): string | null {
  const calls = [...(usage?.unsupported ?? [])];
  return calls.length === 0 ? null : `not simulated, so the program got an error: ${calls.join(', ')}`;
}

/** Names what differs between the two processors; null if nothing does. */
function processorChange(recorded: Installation, now: Installation): string | null {
  const [before, after] = [recorded.features.split(' '), now.features.split(' ')];
  const lacking = before.filter((name) => !after.includes(name));
  const added = after.filter((name) => !before.includes(name));
  const features = [
    ...(lacking.length === 0 ? [] : [`this one lacks ${lacking.join(', ')}`]),
    ...(added.length === 0 ? [] : [`this one adds ${added.join(', ')}`]),
  ];
  if (features.length === 0 && recorded.processor === now.processor) return null;
  return `another processor (${recorded.processor}; ${features.join('; ') || 'this one has the same features'})`;
}

/** Says why a replay may differ from the recorded run; null if both had the same files and processor. */
export function installationChange(
  recorded: Installation,
  now: Installation,
  isInstalled: (path: string) => boolean = existsSync,
): string | null {
  const [digestsBefore, digestsNow] = [recorded, now].map(({ files }) => new Set(Object.values(files)));
  const unlike = Object.keys(now.files).filter((path) => recorded.files[path] !== now.files[path]);
  // A recorded file may have the project's real path.
  const moved = unlike.filter((path) => !(path in recorded.files) && digestsBefore?.has(now.files[path] ?? ''));
  const isGone = (path: string): boolean =>
    !(path in now.files) && digestsNow?.has(recorded.files[path] ?? '') !== true && !isInstalled(path);
  const other = [...unlike.filter((path) => !moved.includes(path)), ...Object.keys(recorded.files).filter(isGone)];
  const differences = [
    ...(other.length === 0 ? [] : [`other files (${listed(other)})`]),
    ...(moved.length === 0 ? [] : [`the same files at other paths (now ${listed(moved)})`]),
    ...[processorChange(recorded, now) ?? []].flat(),
  ];
  return differences.length === 0
    ? null
    : `this replay may not be exact: the run was recorded with ${differences.join(' and ')}`;
}

/** Records in the plan what its run has used. Warns of calls that were not simulated, and if a replay had other files. */
export function withInstallation(
  plan: RunPlan,
  usage: NativeUsage | null | undefined,
  warn: (text: string) => void,
): RunPlan {
  if (usage === null || usage === undefined) return plan;
  const installation = usage.installation();
  const change =
    plan.installation === undefined
      ? null
      : installationChange(plan.installation, installation, usage.isInstalled?.bind(usage));
  for (const text of [unsupportedIn(usage), change]) if (text !== null) warn(text);
  return { ...plan, installation };
}

/** The same for the digests of its containers, simulated or on Docker. */
export function withContainers(
  plan: RunPlan,
  containers: ContainerDigests | undefined,
  warn: (text: string) => void,
): RunPlan {
  if (containers === undefined) return plan;
  const recorded = plan.containers ?? containers;
  const changed = Object.keys({ ...recorded, ...containers }).filter((part) => recorded[part] !== containers[part]);
  if (changed.length > 0)
    warn(`this replay may differ: the run was recorded with other containers (${listed(changed)})`);
  return { ...plan, containers };
}

/** Numbers, switches and the usual levels of durability: no command or path can be made of these. */
const isHarmless = ([name, value]: readonly [string, Json]): boolean =>
  /^[\w.-]+$/.test(name) &&
  (typeof value === 'number' ||
    typeof value === 'boolean' ||
    (typeof value === 'string' && /^(?:\d+|on|off|always|local|remote_write|remote_apply)$/i.test(value)));

/**
 * Settings can become arguments and configuration files, by which a native program starts other commands. Neither the
 * simulator nor a namespace is a sandbox for hostile machine code, so a stored plan may not choose them. Throws a
 * UsageError if it does. On real clusters, a user's own definition decides what its settings may do.
 */
export async function refuseChosenCommands(
  {
    settings,
    cluster = 'sim',
    system: reference,
    simulator,
  }: Pick<RunPlan, 'settings' | 'cluster' | 'system'> & Partial<Pick<RunPlan, 'simulator'>>,
  { system, module }: { readonly system: Definition; readonly module: string },
  source: string,
  option = '--system',
): Promise<void> {
  if (reference === 'maelstrom')
    await (await import('../resolve/maelstrom-trust.ts')).refuseForeignProgram(settings, source, option);
  const isSimulated = cluster === 'sim';
  const given = Object.entries(settings);
  const variations = new Map(Object.entries(system.variations));
  const isTrusted = ([name, value]: readonly [string, Json]): boolean =>
    isHarmless([name, value]) || variations.get(name)?.map(canonical).includes(canonical(value)) === true;
  if (system.systemKind === 'protocol' || given.every(isTrusted) || (!isSimulated && isModulePath(reference))) return;
  const { buildSimulated, isGo, isLinuxGo, nativeStartsOf } = await import('../../sim/programs/index.ts');
  const isUsual = (isAlso: typeof isGo): boolean => {
    const usual = nativeStartsOf(system, module, Object.fromEntries(given.filter(isTrusted)), isSimulated, isAlso);
    return nativeStartsOf(system, module, settings, isSimulated, isAlso).every((start) => usual.includes(start));
  };
  if (isUsual(isGo)) return;
  if (isUsual(() => false)) {
    if (!isSimulated) return;
    // Only its build shows whether a Go program runs as machine code.
    await buildSimulated(system, module, settings);
    if (simulator?.os?.nativeGo !== true && isUsual(isLinuxGo)) return;
  }
  throw new UsageError(
    `${source} has settings that change how native programs are started, and is not run: ${JSON.stringify(settings)}. ` +
      `If you trust them, name the system yourself: ${option} ${reference}`,
  );
}
