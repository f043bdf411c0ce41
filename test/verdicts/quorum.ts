/** Runs the variants of test/servers/quorum in the simulator. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { examine } from '../../src/runner/doctor/examine.ts';
import type { Step } from '../../src/runner/doctor/steps.ts';
import type { Variant } from '../servers/quorum/definition.ts';
import type { Bug } from '../servers/quorum/server.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { runDefinition } from './run-cell.ts';

const definition = new URL('../servers/quorum/definition.ts', import.meta.url).href;

export function quorumRuns() {
  const folder = temporaryFolder('quorum');
  function moduleOf(variant: Variant): string {
    const path = join(folder, `${variant}.mjs`);
    writeFileSync(
      path,
      `import { definitionOf } from '${definition}';\nexport const system = definitionOf('${variant}');`,
    );
    return path;
  }
  return {
    folder,
    moduleOf,
    run: (variant: Variant, bug: Bug | 'none', options: Parameters<typeof runDefinition>[1] = {}) =>
      runDefinition(moduleOf(variant), { rate: 10, settings: { bug }, failFast: true, ...options }),
    /** The last step of each name. */
    doctor: async (variant: Variant, bug: Bug | 'none') => {
      const steps: Partial<Record<Step['name'], Step>> = {};
      await examine(
        { system: moduleOf(variant), cluster: 'sim', seed: 1, settings: { bug } },
        { signal: new AbortController().signal, onStep: (step) => void (steps[step.name] = step) },
      );
      return steps;
    },
  };
}
