import { duplexPair } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { CallFailed } from '../../src/cluster/servers/calls.ts';
import { DriverChannel } from '../../src/cluster/servers/driver-channel.ts';

function connected(answer: (request: unknown) => Promise<unknown>) {
  const [near, far] = duplexPair();
  const control = new DriverChannel<unknown, unknown>(near, 'the peer', async (request) => ({ echo: request }));
  return { control, driver: new DriverChannel<unknown, unknown>(far, 'control', answer), near };
}

it('calls that begin together share two writes, and each gets its own result', async () => {
  const { control, near } = connected(async (request) => request);
  const requests = Array.from({ length: 20 }, (_, i) => `line\n${i}`);
  const callAll = () => Promise.all(requests.map((request) => control.call(request, 60_000)));
  expect(await callAll()).toEqual(requests);
  const write = vi.spyOn(near, 'write');
  expect(await callAll()).toEqual(requests);
  expect(write).toHaveBeenCalledTimes(2);
  expect(await control.call('alone')).toBe('alone');
});

it('a call fails alone if it throws, is refused, or has data that is no JSON', async () => {
  const { control } = connected(async (request) => {
    if (request === 'throw') throw new Error('failed', { cause: new Error('reset') });
    if (request === 'refuse') throw new CallFailed('no leader', true);
    return request === 'bigint' ? 1n : undefined;
  });
  const calls = ['throw', 'refuse', 'bigint', 1n, 'nothing'].map((request) => control.call(request));
  expect(await Promise.allSettled(calls)).toMatchObject([
    { reason: { message: 'failed (reset)', isRefused: false } },
    { reason: { message: 'no leader', isRefused: true } },
    { reason: { name: 'CallFailed', isRefused: false } },
    { reason: { name: 'CallFailed', isRefused: false } },
    { value: null },
  ]);
});

it('a timeout ends only its own call, and the late response reaches no other', async () => {
  const held = Promise.withResolvers<undefined>();
  const { control } = connected(async (request) => (request === 'now' ? null : held.promise.then(() => request)));
  await Promise.all(Array.from({ length: 8 }, () => control.call('now')));
  const patient = control.call('patient', 60_000);
  await expect(control.call('late', 1)).rejects.toThrow('no answer within 1 ms');
  const next = control.call('next');
  held.resolve(undefined);
  expect(await Promise.all([patient, next])).toEqual(['patient', 'next']);
});

it('the client process can call back during a call', async () => {
  const { control, driver } = connected((request): Promise<unknown> => driver.call(request));
  expect(await control.call(7)).toEqual({ echo: 7 });
});

it('open and later calls fail once the connection has closed', async () => {
  const { control, near } = connected(() => new Promise(() => undefined));
  const open = control.call(1, 60_000);
  near.destroy();
  await expect(open).rejects.toThrow('the peer has exited');
  await expect(control.call(2)).rejects.toThrow('the peer has exited');
});
