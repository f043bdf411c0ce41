/** The service for one package, whose name is a setting, with the server that it talks to. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineSystem, mongodb, postgres, redis } from '../../src/public/system.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';

/** Here they are installed, apart from Clew's own packages. */
export const folder = join(tmpdir(), 'clew-packages');

const servers: Readonly<Record<string, ServerSystem['needs']>> = {
  PostgreSQL: { postgres: postgres() },
  Redis: { redis: redis() },
  MongoDB: { mongo: mongodb() },
  all: { mongo: mongodb(), postgres: postgres(), redis: redis() },
};

export const systemFor = (name: string, group: string) =>
  defineSystem({
    name: 'packages',
    workloads: ['register'],
    port: 8080,
    needs: servers[group] ?? {},
    run: () => ({
      command: ['node', 'services.mjs', name],
      cwd: folder,
      env: { REDIS: 'redis', POSTGRES: 'postgres', MONGO: 'mongo' },
    }),
    client: () => ({}),
  });

/** For the clients, who ask only whether a server is ready. */
export const system = systemFor('', 'all');
