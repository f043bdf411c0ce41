/** Validates the roles of a definition, and its upgrade. */

import { definitionsOf, roleOf } from '../../../systems/roles.ts';
import type { Role, ServerSystem } from '../../../systems/server.ts';
import { unknownName } from '../../core/errors.ts';
import { isObject } from '../../core/json.ts';

const shared = [
  ...(['run', 'image', 'volume', 'files', 'prepare', 'afterStart', 'paths', 'port', 'ready', 'status'] as const),
  ...(['restarts', 'upgrade', 'setup', 'crashesAtOnce', 'restartGroup'] as const),
] satisfies readonly (keyof Role)[];
const known: readonly string[] = [...shared, 'count', 'hasClients'];

/** `n` begins the names of nodes without roles, and the others are shapes of faults. */
const taken = ['n', 'one', 'minority', 'majority', 'all', 'leader', 'primaries'];

type Refuse = (why: string) => never;
/** Why `value` is wrong for that field of a definition; null if it is right. */
type FieldProblem = (field: (typeof shared)[number], value: unknown) => string | null;

function checkRole(name: string, role: unknown, refuse: Refuse, fieldProblem: FieldProblem): void {
  if (!/^[a-z](?:[a-z-]{0,28}[a-z])?$/.test(name) || taken.includes(name))
    refuse(`the role "${name}" needs another name: lowercase letters and hyphens, and none of ${taken.join(', ')}`);
  if (!isObject(role)) refuse(`the role "${name}" has to be an object: write "${name}: { count: 3, run: … }"`);
  const unknown = Object.keys(role).find((field) => !known.includes(field));
  if (unknown !== undefined) refuse(`the role "${name}" has an ${unknownName('field', unknown, known).message}`);
  const { count = 1, hasClients = true } = role;
  if (typeof count !== 'function' && !(Number.isSafeInteger(count) && Number(count) > 0))
    refuse(`"count" of the role "${name}" has to be a whole number from 1, or a function of the settings`);
  if (typeof hasClients !== 'boolean') refuse(`"hasClients" of the role "${name}" has to be true or false`);
  for (const field of shared) {
    const problem = role[field] === undefined ? null : fieldProblem(field, role[field]);
    if (problem !== null) refuse(`in the role "${name}", ${problem}`);
  }
}

export function checkRoles(system: ServerSystem, refuse: Refuse, fieldProblem: FieldProblem): void {
  const { roles, compose, needs = {}, join, promises } = system;
  if (roles !== undefined) {
    for (const [name, role] of Object.entries(roles)) checkRole(name, role, refuse, fieldProblem);
    if (Object.values(roles).every(({ hasClients }) => hasClients === false))
      refuse('"roles" needs a role that has clients');
    const [other] =
      Object.entries({ compose, join, operations: promises }).find(([, value]) => value !== undefined) ?? [];
    if (other !== undefined) refuse(`"roles" can't be combined with "${other}"`);
    const clash = Object.keys(needs).find((name) => Object.hasOwn(roles, name) || roleOf(system, name) !== undefined);
    if (clash !== undefined) refuse(`"${clash}" in "needs" is also the name of a role, or of one of its nodes`);
  }
  for (const { upgrade } of definitionsOf(system)) {
    if (upgrade === undefined) continue;
    if (compose !== undefined) refuse('"upgrade" needs "run" or "image", not a compose project');
    if (typeof upgrade.run !== 'function' && typeof upgrade.image !== 'string')
      refuse(`"upgrade" needs the "run" or the "image" of the new version: write "upgrade: { image: 'redis:8' }"`);
  }
}
