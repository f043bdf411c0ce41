/** The fast paths for records and tables read what the general ones read. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyWithNodes } from '../../src/history/history-of.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';
import { anyRows, regularRows } from '../../src/history/readers/csv-rows.ts';
import { flatRecord } from '../../src/history/readers/flat-records.ts';
import { parseFields, parseJson } from '../../src/history/readers/json-text.ts';

const seed = 1;

const data = fc.constantFrom(null, 0, 1, 7, '', 'ok', 'a', true, false);
const records = fc.record(
  {
    client: fc.constantFrom(0, 3, 'anna', null),
    op: fc.constantFrom('read', 'Get', 'write', 'put', 'add', 'dequeue', 'incr', 'remove', 'contains', 'range', 0),
    key: fc.constantFrom('x', 5, 1.5, true, null),
    value: data,
    input: data,
    result: data,
    start: fc.constant(10),
    end: fc.constantFrom(20, 30, 40, null, -1),
    status: fc.constantFrom('ok', 'ok', 'ok', null, 'timeout', 404),
    ok: fc.constantFrom(true, true, true, null, false),
    error: fc.constantFrom('', '', null, null, 'lost'),
    node: fc.constantFrom('n1', 2, null),
  },
  { requiredKeys: ['client', 'op', 'start', 'end'] },
);

/** Only the general path keeps operations as they were written. */
function translationOf(text: string, written: boolean): unknown {
  try {
    const { columns, notes, init } = readColumnsSync(Buffer.from(text), { written, run: true });
    const { unread, echoingNames, renamed } = columns;
    return { history: historyWithNodes(columns), unread, echoingNames, renamed, notes, init };
  } catch (thrown) {
    return String(thrown);
  }
}

test('a flat record means the same on both paths', async () => {
  let flat = 0;
  await fc.assert(
    fc.property(records, (record) => {
      const text = JSON.stringify(record);
      if (flatRecord(parseFields(text)) === null) return;
      flat++;
      expect(translationOf(text, false)).toEqual(translationOf(text, true));
    }),
    { seed, numRuns: 4000 },
  );
  expect(flat).toBeGreaterThan(300);
});

test('regular rows are split as the library splits them', async () => {
  const pieces = fc.constantFrom('a', '1', ' ', '\u00a0', ',', ',', '\t', '\n', '"', '"b"', '"c,""d"', '""');
  const filled = (rows: ReturnType<typeof anyRows>) => rows.filter(({ cells }) => cells.some((cell) => cell !== ''));
  let regular = 0;
  await fc.assert(
    fc.property(fc.array(pieces), fc.constantFrom(',', '\t'), (parts, delimiter) => {
      const rows = regularRows(parts.join(''), delimiter);
      if (rows === null) return;
      regular++;
      expect(filled(rows)).toEqual(filled(anyRows(parts.join(''), delimiter)));
    }),
    { seed, numRuns: 2000 },
  );
  expect(regular).toBeGreaterThan(300);
});

test('names of fields that begin alike, have escapes or repeat are told apart', () => {
  const text = String.raw`{"value":1,"val":2,"va\"":3,"valu\u0065s":4,"__proto__":5,"val":6}`;
  for (let round = 0; round < 2; round++) {
    expect(parseFields(text).toObject()).toEqual(JSON.parse(text));
    expect(Object.entries(parseJson(text) as object)).toEqual(Object.entries(JSON.parse(text) as object));
  }
});

test('a long table keeps its lines, also with quoted line breaks', () => {
  const rows = Array.from({ length: 4000 }, (_, i) => `0,write,"${i === 2000 ? 'a\nb' : i}",${2 * i},${2 * i + 1}`);
  const { columns, lineOf } = readColumnsSync(Buffer.from(['client,op,value,start,end', ...rows].join('\r\n')));
  expect(columns.count).toBe(4000);
  expect([1999, 3999].map((row) => lineOf(columns.invoked[row] as number))).toEqual([2001, 4002]);
});
