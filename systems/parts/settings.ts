/** Merges a protocol's default settings with validated overrides. */

import type { Json } from '../../src/definitions/protocol.ts';

/** A setting does not exist, or its value is invalid. */
export class SettingError extends RangeError {}

/**
 * `defaults` with `overrides`. Throws a SettingError for an unknown setting or an invalid value: a number must be an
 * integer of at least 1 (at least 0 if it is in `mayBeZero`), and anything else must have the type of its default.
 */
export function settingsFrom<Settings extends object>(
  defaults: Settings,
  overrides: Readonly<Record<string, Json>>,
  mayBeZero: readonly (keyof Settings)[] = [],
): Settings {
  const known: ReadonlyMap<string, unknown> = new Map(Object.entries(defaults));
  for (const [name, value] of Object.entries(overrides)) {
    if (!known.has(name)) {
      throw new SettingError(`no setting "${name}" (known: ${[...known.keys()].join(', ')})`);
    }
    const needed = typeof known.get(name);
    const least = mayBeZero.includes(name as keyof Settings) ? 0 : 1;
    const isGood =
      needed === 'number' ? Number.isSafeInteger(value) && Number(value) >= least : typeof value === needed;
    if (isGood) continue;
    const what = needed === 'number' ? `an integer of at least ${least}` : `a ${needed}`;
    throw new SettingError(`setting "${name}" must be ${what}, not ${JSON.stringify(value)}`);
  }
  return { ...defaults, ...overrides };
}
