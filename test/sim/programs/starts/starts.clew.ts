/** A service in a package of its own. */

import * as fc from 'fast-check';
import { defineSystem } from '../../../../src/public/system.ts';
import type { Program } from '../../../../src/definitions/server.ts';

const common = { name: 'starts', port: 8080, files: () => ({ 'own.txt': "the node's" }) };

/** As new services are defined. */
export const system = defineSystem({
  ...common,
  run: () => ({ command: ['node', './app/src/server.js'] }),
  operations: { look: { arguments: [fc.constant('/')], call: ({ get }, path) => get(path) } },
  promise: class {
    look(_path: string): string {
      return 'served';
    }
  },
});

/** As services have been defined before. */
export const older = (cwd?: string) =>
  defineSystem({
    ...common,
    workloads: ['register'],
    run: () =>
      cwd === undefined
        ? { command: ['node', './app/src/server.js'] }
        : { command: ['node', `${import.meta.dirname}/app/src/server.js`], cwd },
    client: () => ({ read: () => Promise.resolve(null) }),
  });

/** Started by this command line, from here or from `cwd`. */
export const startedBy = (command: readonly string[], more: Omit<Program, 'command'> = {}) =>
  defineSystem({ ...common, workloads: ['register'], run: () => ({ command, ...more }), client: () => ({}) });
