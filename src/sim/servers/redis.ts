/** Redis for a system's `needs`: the installed `redis-server`, and in the simulator by default a small stand-in. */

import type { NeededServer, Program, ServerNode } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import { modulePath } from '../../core/package.ts';
import type { ServerDescription } from './description.ts';
import { findNative, installedOrStandIn } from './native.ts';
import { respDecoder } from './redis/decoder.ts';
import { checkArguments } from '../../core/inputs/check.ts';

/** The options of the dependency `redis()`. */
export interface RedisOptions {
  /**
   * When writes become durable: before the reply (the default), within a second, or when the OS writes them back.
   * `--set appendfsync=everysec` sets it for one run.
   */
  readonly appendfsync?: 'always' | 'everysec' | 'no';
}

const program = 'redis-server';

/** For a system's `needs`: `{ redis: redis() }`. It listens on port 6379. */
export function redis(options: RedisOptions = {}): NeededServer {
  const [{ appendfsync = 'always' }] = checkArguments('redis', [options]);
  const script = modulePath(import.meta.url, './redis/server');
  const chosen = ({ settings }: ServerNode): string => (settings['appendfsync'] as string | undefined) ?? appendfsync;
  const flags = '--bind 0.0.0.0 --protected-mode no --appendonly yes --appendfsync';
  const run = (node: ServerNode): Program => {
    // The server would take any other text for more options.
    if (!/^(?:always|everysec|no)$/i.test(chosen(node)))
      throw new UsageError(`appendfsync must be always, everysec or no, not ${JSON.stringify(chosen(node))}`);
    return { command: [program, ...flags.split(' '), chosen(node)] };
  };
  return {
    port: 6379,
    run,
    snapshot: async ({ host }) => (await import('./redis/snapshot.ts')).snapshot(host, 6379),
    simulated: installedOrStandIn({
      setting: 'redis',
      program,
      installed: { run },
      standIn: { run: (node) => ({ command: [process.execPath, script, '6379', chosen(node)] }) },
    }),
  };
}

export const redisServer: ServerDescription = {
  decoder: respDecoder,
  doctor: () => ({
    name: 'redis',
    ...findNative(program),
    neededFor: '--set redis=installed, which runs the real server behind redis() in the simulator',
    get: 'Linux on x86-64, and Debian, Ubuntu: apt install redis-server',
  }),
};
