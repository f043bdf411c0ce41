import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { duplexOf } from '../../src/core/duplex-of.ts';
import { makeRouter } from '../../src/cluster/local/router.ts';

test('pings show a delay, and a machine that is not awake falls silent', async () => {
  const carrier = makeRouter(['a', 'b', 'c'], 1, [0]);
  await carrier.faults.shape([{ edges: [['a', 'b']], delayMs: 40 }]);
  carrier.start(() => [true, true, false]);
  await expect.poll(() => carrier.connectivityOf('a').rttMs['b']).toBeGreaterThan(35);
  carrier.stop();
  expect(carrier.connectivityOf('a').rttMs).not.toHaveProperty('c');
});

test('a letter whose bytes come in two parts arrives whole', async () => {
  const carrier = makeRouter(['a', 'b'], 1, [0]);
  const [said, heard] = [new PassThrough(), new PassThrough()];
  carrier.plug('a', duplexOf(said, new PassThrough()));
  carrier.plug('b', duplexOf(new PassThrough(), heard));
  for (const byte of Buffer.from('b "é"\n')) {
    said.write(Buffer.of(byte));
    await new Promise(setImmediate);
  }
  await expect.poll(() => String(heard.read())).toBe('"é"\n');
  expect(carrier.messages()).toBe(1);
});
