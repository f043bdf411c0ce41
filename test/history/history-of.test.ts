import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { historyOf, wholeHistoryOf } from '../../src/history/history-of.ts';
import { readColumns } from '../../src/history/read-columns.ts';
import { sharedColumns } from '../../src/cli/check/workers/assignment.ts';
import { history } from '../checkers/build.ts';
import { histories, jsonText, styles } from './generated.ts';

const sample = history(
  ['nemesis', 'invoke', 'kill'],
  [0, 'invoke', 'write', 1],
  [1, 'invoke', 'read', null, { key: null }],
  [0, 'ok', 'write', 1],
  [1, 'fail', 'read', null, { key: null, error: 'down' }],
  [0, 'invoke', 'cas', [1, 2]],
  [2, 'invoke', 'read'],
  [0, 'fail', 'cas', [1, 2]],
);

describe('operations rebuilt from columns', () => {
  test('are those of the clients, with consecutive indices and their original times', () => {
    const expected = sample.slice(1).map((operation, index) => ({ ...operation, index }));
    expect(historyOf(columnsOf(sample))).toEqual(expected);
  });

  test('form a separate history if only some rows are selected', () => {
    expect(historyOf(columnsOf(sample), [0, 3])).toEqual([
      { index: 0, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1, time: 1e6 },
      { index: 1, process: 0, type: 'ok', f: 'write', key: 'x', value: 1, time: 3e6 },
      { index: 2, process: 2, type: 'invoke', f: 'read', key: 'x', value: null, time: 6e6 },
    ]);
  });

  test('get times if the history has none', async () => {
    const times = async (...times: readonly string[]): Promise<readonly number[]> => {
      const lines = times.map(
        (time, process) => `{"process":${process},"type":"invoke","f":"read","value":null${time}}\n`,
      );
      const { columns } = await readColumns([Buffer.from(lines.join(''))]);
      return historyOf(columns).map(({ time }) => time);
    };
    expect(await times('', '', '')).toEqual([0, 1, 2]);
    expect(await times('', ',"time":7', '', ',"time":9')).toEqual([0, 7, 7, 9]);
  });
});

test('the full history, with nodes and nemesis, can be rebuilt from its columns', async () => {
  await fc.assert(
    fc.property(histories, styles, async (plain, style) => {
      const written = plain.map(({ process, index, type, f, key, value, time, error }) =>
        process === 'nemesis'
          ? { index, process, type, f, value, time }
          : {
              index,
              process,
              type,
              f,
              value,
              time,
              ...(key === undefined ? {} : { key }),
              ...(error === undefined ? {} : { error }),
              ...(index % 3 === 0 ? {} : { node: `n${index % 3}` }),
            },
      );
      const { columns } = await readColumns([Buffer.from(jsonText(written, style))], { format: 'clew', run: true });
      const { history: whole, clientOf } = wholeHistoryOf(columns);
      const clients = historyOf(columns);
      expect(whole).toEqual(written);
      for (const { index, process, f } of whole) if (process !== 'nemesis') expect(clients[clientOf(index)]?.f).toBe(f);
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('shared columns are equal, are shared, and are copied once', () => {
  const columns = columnsOf(sample);
  const copy = sharedColumns(columns);
  expect(copy).toEqual(columns);
  for (const column of Object.values(copy)) {
    if (ArrayBuffer.isView(column)) expect(column.buffer).toBeInstanceOf(SharedArrayBuffer);
  }
  expect(sharedColumns(copy)).toBe(copy);
});
