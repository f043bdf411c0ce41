import { system } from './node_modules/clew/systems/servers/etcd.ts';

/** Clew's own definition of etcd, with the installed program, frequent snapshots and all its administrator's actions. */
export const etcd = {
  ...system,
  excludedFaults: [],
  variations: { snapshotCount: [50], catchUpEntries: [20] },
  run: (...args) => ({ command: system.run(...args).command.with(0, `${import.meta.dirname}/env/bin/etcd`) }),
};

/** Its `files`, with further settings. */
export const filesWith = (settings) => (node) =>
  Object.fromEntries(
    Object.entries(etcd.files(node)).map(([name, json]) => [
      name,
      JSON.stringify({ ...JSON.parse(json), ...settings }),
    ]),
  );
