/** Turns a definition with `operations` into one with a client and a workload. */

import type { ServerDefinition, ServerSystem } from '../server.ts';
import { callingClient, type Jars } from './client.ts';
import type { AnyPromises, ModelFree, Promises } from './promises.ts';

type Service = Omit<ServerDefinition, 'promise' | 'client' | 'workloads' | 'consistency'> &
  Pick<ServerSystem, 'consistency'> &
  Partial<Pick<ServerDefinition, 'client' | 'workloads'>> & {
    /**
     * Whether the HTTP helpers keep cookies for each client.
     * @defaultValue only if the service is its own specification
     */
    readonly cookies?: boolean;
  };

/**
 * The argument of `defineSystem` for a service with `operations`. Clew makes the client and the workload from them.
 * @see docs/guides/models.md
 * @interface
 */
export type ServiceDefinition<Model, Each extends string> = Service & Promises<Model, Each>;

/**
 * The argument of `defineSystem` for a service with `operations` and without a model class.
 * @see docs/guides/races.md
 * @interface
 */
export type ModelFreeDefinition<Each extends string = string> = Service & ModelFree<Each>;

type WithoutModel<Model, Fields> = [keyof Model] extends [never] ? Fields : unknown;

/** Either of them. With overloads or a union, the compiler would not point at the wrong field of a definition. */
export type AnyServiceDefinition<Model, Each extends string> = Service &
  Omit<Promises<Model, Each>, 'promise' | 'operations' | 'always'> & {
    readonly promise?: Promises<Model, Each>['promise'] | undefined;
    readonly operations: Promises<Model, Each>['operations'] & WithoutModel<Model, ModelFree<Each>['operations']>;
    readonly always?: NonNullable<Promises<Model, Each>['always']> & WithoutModel<Model, ModelFree<Each>['always']>;
    readonly races?: boolean;
    readonly isError?: ModelFree['isError'];
  };

/** Adds the client that calls a service's operations, and the workload that generates them. */
export function withClients<Model, Each extends string>(
  definition: ServiceDefinition<Model, Each>,
): ServerDefinition & { readonly promises: AnyPromises } {
  const { operations, promise, each, holds, always, inTheEnd, sometimes, ...others } = definition;
  const { races, cookies, isError } = definition as Pick<AnyPromises, 'races' | 'cookies' | 'isError'>;
  const stated = { operations, promise, each, holds, always, inTheEnd, sometimes, isError };
  // A definition may have fields of its own with these names.
  const flags = Object.entries({ races, cookies }).filter(([, value]) => typeof value === 'boolean');
  const promises = { ...stated, ...Object.fromEntries(flags) } as unknown as AnyPromises;
  const { client, port } = others;
  const jars: Jars = new Map();
  return {
    workloads: ['promise'],
    ...others,
    ...(typeof promise === 'string' ? { promise } : {}),
    promises,
    client: async (node) => Object.assign((await client?.(node)) ?? {}, callingClient(promises, node, port, jars)),
  };
}
