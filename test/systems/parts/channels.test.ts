import { expect, it } from 'vitest';
import type { CreateProtocol } from '../../../src/definitions/protocol.ts';
import { overChannels, type ChannelOptions, type Packet } from '../../../systems/parts/channels.ts';
import { alone } from '../alone.ts';

/** Keeps what it hears, and sends each request's value to all others. */
const listening =
  (heard: string[]): CreateProtocol<string> =>
  (env) => ({
    start: () => undefined,
    onMessage: (from, message) => heard.push(`${from} ${message}`),
    onTimer: () => undefined,
    onSynced: () => undefined,
    onRequest(_id, { value }) {
      for (const peer of env.peers) env.send(peer, value as string);
    },
  });

function node(options?: ChannelOptions) {
  const heard: string[] = [];
  const create = overChannels(listening(heard), options);
  return { ...alone<Packet<string>>({ create, self: 'n1', peers: ['n2'] }), heard };
}

const packet = (first: number, ...messages: string[]): Packet<string> => ({ first, messages });

it('a channel delivers each message once, in the order sent', () => {
  const { heard, receive } = node();
  expect(receive('n2', packet(1, 'b'))).toEqual([{ to: 'n2', message: { confirmed: 0 } }]);
  expect(heard).toEqual([]);
  expect(receive('n2', packet(0, 'a'))).toEqual([{ to: 'n2', message: { confirmed: 2 } }]);
  receive('n2', packet(0, 'a', 'b', 'c'));
  expect(heard).toEqual(['n2 a', 'n2 b', 'n2 c']);
});

it('an unordered channel delivers each message once, in order of arrival', () => {
  const { heard, receive } = node({ inOrder: false });
  for (const sent of [packet(1, 'b'), packet(1, 'b'), packet(0, 'a', 'b', 'c')]) receive('n2', sent);
  expect(heard).toEqual(['n2 b', 'n2 a', 'n2 c']);
});

it('a channel retransmits unacknowledged messages', () => {
  const { request, receive, pass } = node();
  for (const value of ['a', 'b', 'c']) request({ f: 'say', value });
  expect(pass(49)).toHaveLength(3);
  expect(pass(1)).toEqual([{ to: 'n2', message: packet(0, 'a', 'b', 'c') }]);
  expect(receive('n2', { confirmed: 2 })).toEqual([]);
  expect(pass(50)).toEqual([{ to: 'n2', message: packet(2, 'c') }]);
  receive('n2', { confirmed: 3 });
  expect(pass(500)).toEqual([]);
});

it('a channel resumes at once after a long partition', () => {
  const { request, receive, pass } = node();
  for (let value = 0; value < 250; value++) request({ f: 'say', value });
  const [last] = pass(50).slice(-1);
  expect(last?.message).toMatchObject({ first: 0, messages: { length: 200 } });
  pass(49);
  expect(receive('n2', { confirmed: 200 })).toMatchObject([{ message: { first: 200, messages: { length: 50 } } }]);
});
