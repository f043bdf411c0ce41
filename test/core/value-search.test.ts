import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { isRecognizable, StreamSearch, ValueSearch } from '../../src/core/value-search.ts';

const value = 97_000_123;
const search = new ValueSearch([value], 'k64');
const text = (content: string): Buffer => Buffer.from(content, 'latin1');
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
const base64 = (content: string): Buffer => text(`"${btoa(content)}"`);

it.each([
  ['text', text('[97000122,97000123]')],
  ['text', text('\x04\x089700012301')],
  ['text', text('k6497000123')],
  ...['97000123', '[97000123]', '1,97000123,2'].map((one): [string, Buffer] => ['base64', base64(one)]),
  ['big-endian integer', hex('0000000005c81abb')],
  ['little-endian integer', hex('10bb1ac805')],
  ['varint', hex('08bbb5a02e')],
  ['zigzag varint', hex('08f6eac05c')],
  ['big-endian double', hex('4197206aec000000')],
  ['little-endian double', hex('000000ec6a209741')],
])('a value is found once as %s, wherever the stream is split (%#)', (encoding, bytes) => {
  for (let at = 0; at <= bytes.length; at++) {
    const stream = new StreamSearch(search);
    const found = [bytes.subarray(0, at), bytes.subarray(at), text(' ')].flatMap((piece) => stream.next(piece));
    expect(found).toMatchObject([{ value, encoding }]);
  }
});

it.each(['197000123', '970001234', '12:00:01.97000123', 'a3f09bce97000123', '97000124', '87000123'])(
  '%s is not the value, as text or in base64',
  (other) => {
    for (const content of [other, `[${other}]`, `1,${other},2`])
      expect([text(content), base64(content)].flatMap((bytes) => search.find(bytes))).toEqual([]);
  },
);

it('four matching bytes within random data are no sighting', () => {
  for (let seed = 0; seed < 200; seed++) {
    const bytes = createHash('shake128', { outputLength: 200 }).update(String(seed)).digest();
    bytes.writeInt32LE(value, 100);
    expect(search.find(bytes)).toEqual([]);
  }
});

it('small numbers, round numbers and words are not recognizable', () => {
  const values = [1297, 1e8, 2 ** 26, 'completed', 'k1', null, [value], value, 'order-4711'];
  expect(values.filter(isRecognizable)).toEqual([value, 'order-4711']);
});
