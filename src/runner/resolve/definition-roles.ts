/** Validates the roles of a definition, and its upgrade. */

import { definitionsOf, roleOf } from '../../definitions/roles.ts';
import type { ServerSystem } from '../../definitions/server.ts';

/** `n` begins the names of nodes without roles, and the others are shapes of faults. */
const taken = ['n', 'one', 'minority', 'majority', 'all', 'leader', 'primaries'];

type Refuse = (why: string) => never;

function checkName(name: string, refuse: Refuse): void {
  if (!/^[a-z](?:[a-z-]{0,28}[a-z])?$/.test(name) || taken.includes(name))
    refuse(`the role "${name}" needs another name: lowercase letters and hyphens, and none of ${taken.join(', ')}`);
}

export function checkRoles(system: ServerSystem, refuse: Refuse): void {
  const { roles, compose, needs = {}, join, promises } = system;
  if (roles !== undefined) {
    for (const name of Object.keys(roles)) checkName(name, refuse);
    if (Object.values(roles).every(({ hasClients }) => hasClients === false))
      refuse('"roles" needs a role that has clients');
    const [other] =
      Object.entries({ compose, join, operations: promises }).find(([, value]) => value !== undefined) ?? [];
    if (other !== undefined) refuse(`"roles" can't be combined with "${other}"`);
    const conflict = Object.keys(needs).find(
      (name) => Object.hasOwn(roles, name) || roleOf(system, name) !== undefined,
    );
    if (conflict !== undefined) refuse(`"${conflict}" in "needs" is also the name of a role, or of one of its nodes`);
  }
  for (const { upgrade } of definitionsOf(system)) {
    if (upgrade === undefined) continue;
    if (compose !== undefined) refuse('"upgrade" needs "run" or "image", not a compose project');
    if (typeof upgrade.run !== 'function' && typeof upgrade.image !== 'string')
      refuse(`"upgrade" needs the "run" or the "image" of the new version: write "upgrade: { image: 'redis:8' }"`);
  }
}
