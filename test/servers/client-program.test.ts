/** Clients that live in another program, as the client process of a run calls them. */

import { resolve } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { answering, type Call } from '../../src/cluster/servers/calls.ts';
import { clientProgram } from '../../src/cluster/servers/client-program.ts';
import { nothingUsed, takeRemarks } from '../../src/cluster/servers/remarks.ts';
import { defineSystem } from '../../src/definitions/define.ts';
import type { Json } from '../../src/definitions/protocol.ts';

const program = resolve(import.meta.dirname, 'client-program.mjs');

function driverOf(command: readonly string[]) {
  const system = defineSystem({ name: 'other', workloads: ['register'], client: clientProgram({ command }) });
  const places = [{ name: 'n1', host: '10.0.0.1', directory: '/' }];
  const withRemarks = answering(
    system,
    { places, settings: {} },
    { run: () => Promise.resolve(''), operate: () => Promise.resolve() },
  );
  const warn = (warning: string) => expect.unreachable(warning);
  const answer = async (call: Call) => takeRemarks(system.name, nothingUsed(), await withRemarks(call), warn);
  return {
    answer,
    open: (client: string) => answer({ what: 'open', client, node: 'n1' }),
    invoke: (client: string, f: string, key: string, value: Json = null) =>
      answer({ what: 'invoke', client, f, key, value }),
  };
}

it('one process serves all clients, while one of them hangs', async () => {
  const { answer, open, invoke } = driverOf([process.execPath, program]);
  await Promise.all([open('a'), open('b')]);
  const hanging = invoke('a', 'read', 'hang').catch((thrown: unknown) => thrown);
  await invoke('b', 'write', 'x', 3);
  expect(await invoke('b', 'cas', 'x', [4, 5])).toMatchObject({ value: false });
  expect(await invoke('b', 'cas', 'x', [3, 5])).toMatchObject({ value: true });
  expect(await invoke('b', 'read', 'x')).toMatchObject({ value: 5 });
  await expect(invoke('b', 'write', 'fail', 1)).rejects.toMatchObject({ isRefused: true, message: 'busy' });
  await expect(invoke('b', 'write', 'info', 1)).rejects.not.toHaveProperty('isRefused');
  const { value } = (await invoke('b', 'txn', '', [['r', 'x', null]])) as { value: [number] };
  expect(await invoke('a', 'txn', '', [])).toMatchObject({ value: [value[0], 1, []] });
  await answer({ what: 'close', client: 'a' });
  expect(await hanging).toMatchObject({ message: 'closed' });
});

it('integers of 64 bits keep their digits', async () => {
  const { answer, open, invoke } = driverOf([process.execPath, program]);
  await open('a');
  expect(await invoke('a', 'read', 'ids')).toMatchObject({
    value: ['1152921504606846976', '1152921504606846977', 1e18],
  });
  await answer({ what: 'close', client: 'a' });
});

it.each([
  ['crash', /ended with exit code 1; it printed: .*no such column/],
  ['{"type":"ok"}', /expected the "value" of read/],
  ['{"type":"done"}', /expected a "type" of "ok", "fail" or "info"/],
  ['{"id":99,"type":"ok","value":1}', /expected the "id" of a request/],
])('a read that answers %s is a mistake, also for later clients', async (bug, message) => {
  // The driver passes on the stack trace of the program that crashes.
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const { open, invoke } = driverOf([process.execPath, program, bug]);
  await open('a');
  expect(await invoke('a', 'read', 'x')).toMatchObject({ mistake: expect.stringMatching(message) as string });
  await open('b');
  expect(await invoke('b', 'write', 'x', 1)).toMatchObject({ mistake: expect.stringMatching(message) as string });
});

it.each([
  [[process.execPath, program, 'banner'], /wrote "Driver 1.0 loaded", expected an object in JSON/],
  [['/no-such-program'], /"\/no-such-program" did not start \(spawn \/no-such-program ENOENT\)/],
])('%s is reported before the run begins', async (command, message) => {
  const inspected = await driverOf(command).answer({ what: 'methods', node: 'n1' });
  expect(inspected).toEqual({ bug: expect.stringMatching(message) as string });
});
