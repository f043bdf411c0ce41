/** Validates the field `badDisk` of a definition. */

import { diskFaultClasses } from '../../../systems/bad-disk.ts';
import { canChangeMembers, type ServerSystem } from '../../../systems/server.ts';
import { isText } from '../../core/checks.ts';
import { unknownName } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';

const classes = Object.keys(diskFaultClasses);

const isListOf = (value: unknown, fits: (item: string) => boolean): boolean =>
  Array.isArray(value) && value.every((item) => isText(item) && fits(item));

const fields: Readonly<Record<string, readonly [expected: string, fits: (value: unknown) => boolean]>> = {
  survives: [`a list out of ${classes.join(', ')}`, (value) => isListOf(value, (name) => classes.includes(name))],
  withoutChecksums: [
    'a list of relative glob patterns',
    (value = []) => isListOf(value, (one) => !one.startsWith('/')),
  ],
  repair: ["'wipe' or 'rejoin'", (value = 'wipe') => value === 'wipe' || value === 'rejoin'],
  settings: ['an object', (value = {}) => isObject(value)],
  onRequest: ['true or false', (value = false) => typeof value === 'boolean'],
};

export function checkBadDisk(system: ServerSystem, refuse: (why: string) => never): void {
  if (system.badDisk === undefined) return;
  const given: Readonly<Record<string, unknown>> = { ...system.badDisk };
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(fields, name));
  if (unknown !== undefined) refuse(`"badDisk": ${unknownName('field', unknown, Object.keys(fields)).message}`);
  for (const [name, [expected, fits]] of Object.entries(fields))
    if (!fits(given[name])) refuse(`"${name}" of "badDisk" has to be ${expected}`);
  // A released definition may copy a bundled one, and drop its `join`.
  if (given['repair'] === 'rejoin' && given['onRequest'] !== true && !canChangeMembers(system))
    refuse(`"repair: 'rejoin'" of "badDisk" needs "join" and "leave"`);
}
