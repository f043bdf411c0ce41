import { expect, it } from 'vitest';
import { random } from '../../src/core/random.ts';
import { form } from '../../src/history/readers/edn-forms.ts';
import { shortList } from '../../src/history/readers/short-lists.ts';

/** The brackets around the text show whether the parser reads beyond its range. */
const parse = (text: string) => shortList(Buffer.from(`[${text}]]`), 1, 1 + Buffer.byteLength(text));

const samples = ['[["send",3,[7,12]]]', '[0,"","é",999999999999999]', '[[1],[2,["a b"]],30]'];

it.each(samples)('%s is parsed from its bytes', (text) => {
  expect(parse(text)).toEqual(JSON.parse(text));
});

it('a changed list is parsed as by JSON.parse, or left to the full parser', () => {
  const rng = random(1);
  const insertions = ['', '[', ']', ',', '"', '\\', '0', '9', '-', '.', 'e', ' ', '\t', '{'];
  for (let i = 0; i < 3000; i++) {
    const sample = rng.pick(samples);
    const at = rng.int(sample.length + 1);
    const text = sample.slice(0, at) + rng.pick(insertions) + sample.slice(at + rng.int(3));
    const list = parse(text);
    if (list !== undefined) expect(list, text).toEqual(JSON.parse(text));
  }
  expect(parse('[9007199254740993]')).toBeUndefined();
});

it('an EDN map with a large integer key keeps all its entries', () => {
  const bytes = Buffer.from('{900 [[1 2]], :__proto__ [1], "a\\"" :b}');
  const map = form({ bytes, at: 0, end: bytes.length, last: true }, 'a map', 0);
  expect(JSON.stringify(map)).toBe('{"900":[[1,2]],"__proto__":[1],"a\\"":"b"}');
});
