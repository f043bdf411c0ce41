/** Runs a property like `check` of fast-check 4. Version 5 gives the run details only to plugins. */

import * as fc from 'fast-check';

type Details<Values> = Pick<fc.RunDetails<Values>, 'numRuns' | 'seed' | 'counterexamplePath'>;

export async function checkProperty<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<Values>,
): Promise<Details<Values>> {
  const { check } = fc as { readonly check?: typeof checkProperty };
  if (check !== undefined) return check(property, parameters);
  const { promise, resolve } = Promise.withResolvers<Details<Values>>();
  // The default plugin would throw where the property fails.
  const reporting = { noDefaultPlugins: true, plugins: [() => ({ onAllRunsComplete: resolve })] };
  await fc.assert(property, { ...parameters, ...reporting });
  return promise;
}
