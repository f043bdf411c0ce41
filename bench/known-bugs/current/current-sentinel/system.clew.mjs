import { defineSystem } from 'clew/system';
import { system as sentinel } from './node_modules/clew/systems/servers/redis-sentinel.ts';

export const system = defineSystem({
  ...sentinel,
  run: (node) =>
    sentinel
      .run(node)
      .map(({ command }) => ({ command: command.with(0, `${import.meta.dirname}/env/bin/redis-server`) })),
  badDisk: { survives: ['errors', 'hangs'] },
  forbiddenLogs: [/==> .* is not true/],
});
