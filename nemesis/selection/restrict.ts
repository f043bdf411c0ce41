/** Restricts a fault to what follows its name, as in `kill:redis`, `power:all` or `kill:broker:leader`. */

import { unknownName, UsageError } from '../../src/core/errors.ts';
import type { SystemFace } from '../../src/definitions/protocol.ts';
import { roleOf, rolesOf } from '../../src/definitions/roles.ts';
import { isServerSystem, neededBy, serviceOf } from '../../src/definitions/server.ts';
import type { FaultKind } from '../fault.ts';
import { atHost } from './host.ts';
import { atRole } from './role.ts';
import { inShape, shapeNames } from './shape.ts';

/** Throws a UsageError for a target that the system or the fault lacks. */
export function restrictedTo(kind: FaultKind, targets: readonly string[], system: SystemFace): FaultKind {
  if (targets.length === 0) return kind;
  const isRole = (target: string): boolean => Object.hasOwn(rolesOf(system), target);
  // A shape is chosen among those of the whole cluster, so it is applied before the role.
  const ordered = targets.toSorted((a, b) => Number(isRole(a)) - Number(isRole(b)));
  const narrowed = ordered.reduce((wider, target) => restricted(wider, target, system), kind);
  return { ...narrowed, name: [kind.name, ...targets].join(':') };
}

/** Restricts a fault to the role or host or, if there is none of that name, the shape. */
function restricted(kind: FaultKind, target: string, system: SystemFace): FaultKind {
  const roles = Object.keys(rolesOf(system));
  if (roles.includes(target)) return atRole(kind, target, (node) => roleOf(system, node) === target);
  if (roleOf(system, target) !== undefined) return atHost(kind, target);
  const services =
    roles.length > 0
      ? roles.flatMap((role) => [role, `${role}1`])
      : isServerSystem(system)
        ? system.compose?.nodes
        : undefined;
  const needed = neededBy(system);
  if (needed.includes(target) || (services?.includes(target) ?? /^n\d+$/.test(target))) return atHost(kind, target);
  const isReplica = (node: string): boolean => serviceOf(node) === target;
  if (services !== undefined && [...services, ...needed].some(isReplica)) return atRole(kind, target, isReplica);
  const shaped = inShape(kind, target);
  if (shaped !== null) return shaped;
  const known = [...(services ?? ['n1', 'n2', '…']), ...needed, ...shapeNames(kind)];
  throw new UsageError(`${kind.name}:${target} names an ${unknownName('host or shape', target, known).message}`);
}
