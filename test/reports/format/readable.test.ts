import { expect, it } from 'vitest';
import { readable } from '../../../reports/format/readable.ts';

it.each([
  ['it read {"a":"1","b":[{"c":9007199254740993}]}.', 'it read (a: "1", b: [(c: 9007199254740993)]).'],
  ['{"a b":"}\\""} and {"cut":[1,…', '("a b": "}\\"") and {"cut":[1,…'],
  [
    'n1 has {"revision":-1,"oldest":1,"entries":[],"changes":[]}, n2 {"revision":0,"oldest":1,"entries":[],"changes":[]}',
    'n1 has (revision: -1, …), n2 (revision: 0, …)',
  ],
  ['session 3156020788461569 overtook 3156020788461570.3', 'session …1569 overtook …1570.3'],
  ['session 3156020788461569, session 3156020788471569', 'session …461569, session …471569'],
  ['session 7 read 3156020788461569', 'session 7 read 3156020788461569'],
])('a headline shows %s as %s', (sentence, shown) => {
  expect(readable(sentence)).toBe(shown);
});
