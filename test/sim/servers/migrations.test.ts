/** Migrations run before the nodes start, each once. */

import { expect, it } from 'vitest';
import { scenario } from '../../../src/public/scenario.ts';
import { postgres } from '../../../src/sim/servers/postgres.ts';
import { simulatedTool } from '../../../src/sim/programs/tools.ts';
import { system } from './migrated/migrated.clew.ts';

it("Prisma's migrations are applied in order, by one node", { tags: ['long'] }, async () => {
  await postgres().simulated?.load?.({});
  await scenario({ system, nodes: 2 }, async (t) => {
    await t.client('anna').look().isAcknowledged();
    await t.client('ben').at(2).look().isAcknowledged();
  });
});

it('other Prisma commands, which need native code, are refused', () => {
  const path = '/app/node_modules/prisma/build/index.js';
  const deploy = simulatedTool({ path, given: ['migrate', 'deploy', '--schema', 'a.prisma'] });
  expect(deploy).toEqual({
    path: expect.stringMatching(/servers.postgres.prisma/) as string,
    given: ['--schema', 'a.prisma'],
  });
  expect(() => simulatedTool({ path, given: ['db', 'push'] })).toThrow(
    `"prisma db push" runs native code and can't be simulated: use "prisma migrate deploy"`,
  );
  expect(simulatedTool({ path: '/app/server.js', given: ['db', 'push'] }).path).toBe('/app/server.js');
});
