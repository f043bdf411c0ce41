import { expect, it } from 'vitest';
import { defineSystem, redis, type ServerNode } from 'clew/system';
import { programsOf } from '../../../src/definitions/server.ts';
import { refuseChosenCommands } from '../../../src/runner/build/native-programs.ts';
import { withoutDelimiters } from '../../../src/sim/servers/mysql/setup.ts';
import { installedOrStandIn } from '../../../src/sim/servers/native.ts';
import { normalize } from '../../../src/definitions/definition.ts';

const choiceFor = (program: string) =>
  installedOrStandIn({
    setting: 'store',
    program,
    installed: { run: () => ({ command: [program] }) },
    standIn: { run: () => ({ command: ['stand-in'] }) },
  });

it('the stand-in runs unless the setting asks for the installed server', async () => {
  const choice = choiceFor('no-such-server');
  const commandOf = (settings: ServerNode['settings']) => programsOf(choice, { settings } as ServerNode)[0]?.command;
  expect(commandOf({})).toEqual(['stand-in']);
  expect(commandOf({ store: 'installed' })).toEqual(['no-such-server']);
  await expect(choice.load?.({ store: 'installed' })).rejects.toThrow(
    /^the run needs the installed no-such-server.*without --set store=installed/,
  );
});

it('a misspelt choice is refused', async () => {
  await expect(choiceFor('sh').load?.({ store: 'instaled' })).rejects.toThrow(
    'must be installed or stand-in, not "instaled"',
  );
});

it('a stored plan may choose the installed Redis and its durability, but no other option', async () => {
  const system = defineSystem({
    name: 'cache',
    workloads: ['counter'],
    port: 80,
    needs: { redis: redis() },
    run: () => ({ command: ['node', 'cache.ts'] }),
    client: () => ({}),
  });
  const check = (appendfsync: string): Promise<void> =>
    refuseChosenCommands(
      { system: 'cache', settings: { redis: 'installed', appendfsync } },
      { system: normalize(system), module: import.meta.filename },
      'the run',
    );
  await expect(check('everysec')).resolves.toBeUndefined();
  await expect(check('no --dir /')).rejects.toThrow('appendfsync must be always, everysec or no');
});

it("a script for MySQL loses the client's DELIMITER commands", () => {
  const script = 'DELIMITER $$\ncreate procedure p() begin\nselect 1;\nend$$\nDELIMITER ;\ncall p();';
  expect(withoutDelimiters(script)).toBe('\ncreate procedure p() begin\nselect 1;\nend;\n\ncall p();');
});
