import { defineSystem } from 'clew/system';
import { system as mongodb } from './node_modules/clew/systems/servers/mongodb.ts';

export const system = defineSystem({
  ...mongodb,
  workloads: ['txn-list-append'],
  // This search for new bugs also has clock faults.
  excludedFaults: [],
  run: (node) => ({ command: mongodb.run(node).command.with(0, `${import.meta.dirname}/env/bin/mongod`) }),
  badDisk: { survives: ['errors', 'hangs', 'corruption'], repair: 'wipe' },
});
