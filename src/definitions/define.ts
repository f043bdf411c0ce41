/** `defineSystem`, which creates a system from a definition of servers or of a service. */

import { type AnyServiceDefinition, type ServiceDefinition, withClients } from './operations/service.ts';
import { withNamedParts, type OwnPart } from './own-parts.ts';
import { declaredFaults, type ServerDefinition, type ServerSystem } from './server.ts';

/**
 * A definition of servers that holds workloads and faults of its own. It needs no `client` if each workload brings one.
 * @inline
 */
type SuiteDefinition = Omit<ServerDefinition, 'workloads' | 'survives' | 'client'> &
  Partial<Pick<ServerDefinition, 'client'>> & {
    readonly workloads: readonly (string | OwnPart)[];
    readonly survives?: readonly (string | OwnPart)[];
  };

/** No name of a bundled workload has a dot or a slash. */
const mayBringClients = ({ workloads }: { readonly workloads?: unknown }): boolean =>
  Array.isArray(workloads) && workloads.some((one) => typeof one !== 'string' || /[./\\]/.test(one));

/** A system that knows the types of its own operations, for scenarios to call them. */
export type DefinedSystem<Model> = ServerSystem & { readonly promises?: { readonly promise?: new () => Model } };

/**
 * The key under which a system stores the path or URL of the module that called `defineSystem`. Shared by all copies of
 * Clew.
 */
export const definedIn: unique symbol = Symbol.for('clew.definedIn');

/** Marks a list of faults as the default. Shared by all copies of Clew. */
const isDefault = Symbol.for('clew.defaultFaults');

/** A definition that spreads another system may add or remove faults of its own, so it does not inherit that one's default. */
function survivedBy(definition: ServerDefinition | ServiceDefinition<object, string>): readonly string[] {
  const { survives } = definition;
  if (survives !== undefined && !(Array.isArray(survives) && isDefault in survives)) return survives;
  const faults = ['partition', 'packet', 'kill', 'pause', 'power', 'clock', ...declaredFaults(definition)];
  return Object.defineProperty(faults, isDefault, { value: true });
}

/**
 * Defines a server by its `client` and `workloads`, or a service by its `operations` and, optionally, a model in `promise`. Export the
 * result as `system`, and name the module on the command line.
 */
export function defineSystem<Model = object, Each extends string = string>(
  given: SuiteDefinition | AnyServiceDefinition<Model, Each>,
): DefinedSystem<Model> {
  const definition = given as ServerDefinition | ServiceDefinition<object, string>;
  const { compose } = definition;
  const system = {
    description: 'real servers',
    ...(mayBringClients(definition) && { client: () => ({}) }),
    // If it is not a list, validating the definition reports that.
    ...(Array.isArray(compose?.nodes) ? { sizes: [compose.nodes.length] } : {}),
    ...('operations' in definition ? withClients(definition) : definition),
    survives: survivedBy(definition),
    ...withNamedParts(definition),
  };
  // Not enumerable, so a modified copy lacks it: the defining module exports the original, not the copy.
  return Object.defineProperty(system as DefinedSystem<Model>, definedIn, { value: callingModule() });
}

/** The module that called this function's caller; undefined if the stack trace does not show it. */
export function callingModule(): string | undefined {
  const [, , , line = ''] = String(new Error('called').stack).split('\n');
  return /(?:^|[\s(])((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/]).*?):\d+(?::\d+)?\)?$/.exec(line)?.[1];
}
