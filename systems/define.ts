/** `defineSystem`, which makes a system from the definition of servers or of a service. */

import { type ServiceDefinition, withClients } from './operations/service.ts';
import { canChangeMembers, type ServerDefinition, type ServerSystem } from './server.ts';

/** A system that knows the types of its own operations, for scenarios to call them. */
export type DefinedSystem<Model> = ServerSystem & { readonly promises?: { readonly promise?: new () => Model } };

/** Where a system keeps the path or address of the module that has called `defineSystem`. Other copies of this file know it, too. */
export const definedIn: unique symbol = Symbol.for('clew.definedIn');

/**
 * Defines a server by its `client` and `workloads`, or a service by its `operations` and `promise`. Export the result as `system`, and name
 * the module on the command line.
 */
export function defineSystem<Model = object, Each extends string = string>(
  definition: ServerDefinition | ServiceDefinition<Model, Each>,
): DefinedSystem<Model> {
  const { compose } = definition;
  const system = {
    description: 'real servers',
    survives: [
      ...['partition', 'packet', 'kill', 'pause', 'power', 'clock'],
      ...(canChangeMembers(definition) ? ['membership'] : []),
    ],
    // What is no list is told when the definition is checked.
    ...(Array.isArray(compose?.nodes) ? { sizes: [compose.nodes.length] } : {}),
    ...('operations' in definition ? withClients(definition) : definition),
  };
  // A changed copy does not have it: its module exports something else.
  return Object.defineProperty(system, definedIn, { value: callingModule() });
}

/** Who has called the function that asks; undefined where the stack does not tell. */
function callingModule(): string | undefined {
  const [, , , line = ''] = String(new Error('called').stack).split('\n');
  return /(?:^|[\s(])((?:file:\/\/)?(?:\/|[A-Za-z]:[\\/]).*?):\d+(?::\d+)?\)?$/.exec(line)?.[1];
}
