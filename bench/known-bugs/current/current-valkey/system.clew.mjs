import { defineSystem } from 'clew/system';
import { system as cluster } from './node_modules/clew/systems/servers/valkey-cluster.ts';

const program = (name) => `${import.meta.dirname}/env/bin/${name}`;

export const system = defineSystem({
  ...cluster,
  run: (node) => ({ command: cluster.run(node).command.with(0, program('valkey-server')) }),
  // Power cuts show a bug that is known, and would hide others.
  survives: [...cluster.survives.filter((fault) => fault !== 'power'), 'takeover'],
  faultCommands: {
    ...cluster.faultCommands,
    takeover: {
      description: 'promotes a replica without an election',
      shapes: ['one'],
      start: () => [program('valkey-cli'), 'cluster', 'failover', 'takeover'],
    },
  },
  badDisk: { survives: ['errors', 'hangs'] },
  // A crash report has hundreds of lines after this one.
  forbiddenLogs: [/==> .* is not true/],
});
