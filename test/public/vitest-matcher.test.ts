import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { dataChecker } from '../../src/workloads/index.ts';
import type { ModelName } from '../../checkers/models/index.ts';
import type { Model } from '../../checkers/models/model.ts';
import { register } from '../../checkers/models/register.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { readColumns } from '../../src/history/read-columns.ts';
import type { Json, Operation } from '../../src/history/operation.ts';
import { formatOperation } from '../../src/history/writer.ts';
import { toBeLinearizable, type MatcherOptions } from '../../src/public/vitest.ts';
import { history } from '../checkers/build.ts';
import { messageOf } from './outcome.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { isPosix } from '../platform.ts';

/** The read overlaps the write, so it may see what was there before. */
const linearizable = history(
  [0, 'invoke', 'write', 1],
  [1, 'invoke', 'read'],
  [1, 'ok', 'read', null],
  [0, 'ok', 'write', 1],
);

/** The read begins when the write is over. */
const stale = history([0, 'invoke', 'write', 1], [0, 'ok', 'write', 1], [1, 'invoke', 'read'], [1, 'ok', 'read', null]);

/** Time is over before the search begins. */
const noTime = { timeBudgetMs: -1, methods: 'search' } as const;

describe('a history is expected to be linearizable', () => {
  test('and is', () => {
    expect(linearizable).toBeLinearizable(register);
    expect(columnsOf(linearizable)).toBeLinearizable(register);
    expect([]).toBeLinearizable(register);
  });

  test('and is not: the message is the evidence', async () => {
    const message = await messageOf(() => {
      expect(stale).toBeLinearizable(register);
    });
    expect(message).toContain('not linearizable: process 1 read x = absent');
    expect(message).toContain(
      'The operation that has no place in any valid order:\n  process 1 read x = absent (2 to 3 in the history',
    );
    expect(message).toContain('Possible states just before it: 1');
    expect(message).toContain('  process 0 wrote x = 1 => 1');
    expect(message).toMatch(
      /Minimal failing history:\n {2}process 0 wrote x = 1 \(0 to 1\)\n {2}process 1 read x = absent/,
    );
  });

  test('the evidence is the same for columns', async () => {
    const [fromHistory, fromColumns] = await Promise.all(
      [stale, columnsOf(stale)].map((each) =>
        messageOf(() => {
          expect(each).toBeLinearizable(register);
        }),
      ),
    );
    expect(fromColumns).toBe(fromHistory);
  });

  test('every key that fails has its lines', async () => {
    const both = history(
      [0, 'invoke', 'read', null, { key: 'x' }],
      [0, 'ok', 'read', 1, { key: 'x' }],
      [0, 'invoke', 'read', null, { key: 'y' }],
      [0, 'ok', 'read', 2, { key: 'y' }],
    );
    const message = await messageOf(() => {
      expect(both).toBeLinearizable(register);
    });
    expect(message).toContain('  process 0 read x = 1 (0 to 1');
    expect(message).toContain('  process 0 read y = 2 (2 to 3');
  });

  test('an operation of unknown outcome is marked as such', async () => {
    const maybe = history(
      [0, 'invoke', 'write', 1],
      [0, 'info', 'write', 1],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read', 1],
      [1, 'invoke', 'read'],
      [1, 'ok', 'read', null],
    );
    const message = await messageOf(() => {
      expect(maybe).toBeLinearizable(register);
    });
    expect(message).toContain('process 0 wrote x = 1 (0 to 1, outcome unknown)');
  });
});

describe('a history is expected not to be linearizable', () => {
  test('and is not', () => {
    expect(stale).not.toBeLinearizable(register);
  });

  test('and is', async () => {
    const message = await messageOf(() => {
      expect(linearizable).not.toBeLinearizable(register);
    });
    expect(message).toContain('expected a history that is not linearizable, but it is: all 2 operations have an order');
  });
});

test('an undecided check fails with and without not, and names the budget to raise', async () => {
  const messages = await Promise.all([
    messageOf(() => {
      expect(stale).toBeLinearizable(register, noTime);
    }),
    messageOf(() => {
      expect(stale).not.toBeLinearizable(register, noTime);
    }),
  ]);
  for (const message of messages) {
    expect(message).toContain('linearizability is not decided');
    expect(message).toContain('toBeLinearizable(model, { timeBudgetMs: ... })');
  }
});

test('an operation that the model does not know fails either way', async () => {
  const incremented = history([0, 'invoke', 'increment'], [0, 'ok', 'increment']);
  const messages = await Promise.all([
    messageOf(() => {
      expect(incremented).toBeLinearizable(register);
    }),
    messageOf(() => {
      expect(incremented).not.toBeLinearizable(register);
    }),
  ]);
  for (const message of messages) expect(message).toMatch(/operation 0 can't be checked: .*"increment"/);
});

describe('a value that is not a history is rejected, also with `not`', () => {
  const [first] = stale;
  test.each<readonly [unknown, string]>([
    [undefined, 'expected a history (a file, its text, a list of operations, or columns), found undefined'],
    [{ valid: true }, 'a list of operations, or columns), found { valid: true }'],
    [[7], 'operation 0 of the history: expected an object, found 7'],
    [[{ ...first, index: 'a' }], 'operation 0 of the history: expected index to be a whole number from 0, found "a"'],
    [
      [{ ...first, process: -1 }],
      'expected process to be a whole number from 0 to 2147483647, a name or "nemesis", found -1',
    ],
    [[{ ...first, type: 'okay' }], 'expected type to be "invoke", "ok", "fail" or "info", found "okay"'],
    [[{ ...first, f: 7 }], 'expected f to be the name of an operation, found 7'],
    [[{ ...first, value: undefined }], 'expected value to be there (null for none), found nothing'],
    [
      [{ ...first, time: 'soon' }],
      'expected time to be nanoseconds since the start of the test, or a date, found "soon"',
    ],
    [[first, first], 'operation 1 of the history: expected an index of at least 1, found 0'],
    [
      [first, { ...first, index: 1 }],
      'operation 1 of the history: expected a completion of "write", which process 0 began at index 0',
    ],
    [
      [{ ...first, type: 'ok' }],
      'operation 0 of the history: expected an invocation, as process 0 has no open operation',
    ],
    ['nowhere.jsonl', 'cannot read the history nowhere.jsonl: there is no such file'],
    ...(isPosix ? [['/dev/zero', 'expected a file, found a device'] satisfies [string, string]] : []),
    ['{"process":0}\n', 'history:1:1: expected type to be'],
  ])('%j', async (received, problem) => {
    const messages = await Promise.all([
      messageOf(() => {
        expect(received).toBeLinearizable(register);
      }),
      messageOf(() => {
        expect(received).not.toBeLinearizable(register);
      }),
    ]);
    for (const message of messages) expect(message).toContain(problem);
  });

  test('so is a value that is not a model', async () => {
    const message = await messageOf(() => {
      expect(stale).toBeLinearizable({} as Model<number>);
    });
    expect(message).toContain('needs a model');
  });
});

describe('a history may be anything that clew check reads', () => {
  const folder = temporaryFolder('matcher');
  const text = stale.map(formatOperation).join('');
  const edn = `{:process 0 :type :invoke :f :cas :value [1 2]}\n{:process 0 :type :fail :f :cas :value [1 2]}\n`;

  test('a file, its text, its bytes, packed or not, or what readColumns returns', async () => {
    const path = join(folder, 'stale.jsonl.gz');
    writeFileSync(path, gzipSync(text));
    for (const received of [
      path,
      pathToFileURL(path),
      text,
      gzipSync(text),
      `[${text.trim().replaceAll('\n', ',')}]`,
    ]) {
      expect(received).not.toBeLinearizable('register');
    }
    expect(await readColumns(path)).not.toBeLinearizable('register');
    const message = await messageOf(() => {
      expect(path).toBeLinearizable('register');
    });
    expect(message).toContain('process 1 read x = absent (lines 3 and 4 in the history');
  });

  test('operations without index, time or process, as JSON from elsewhere has them', () => {
    const operations = [
      { type: 'invoke', f: 'read', value: null, key: 5 },
      { type: 'ok', f: 'read', value: 1, key: 5 },
    ];
    expect(operations).not.toBeLinearizable('register');
    expect(operations).toBeLinearizable('register', { init: 1 });
  });

  test('with the options of clew check', () => {
    expect(edn).toBeLinearizable('cas-register', { init: 1 });
    expect(edn).not.toBeLinearizable('cas-register', { init: 1, failedCas: 'evidence' });
    expect(edn).toBeLinearizable(register, { init: 3, failedCas: 'evidence', format: 'edn' });
    const failed = history([0, 'invoke', 'cas', [1, 2]], [0, 'fail', 'cas', [1, 2]]);
    expect(failed).not.toBeLinearizable(register, { init: 1 });
    expect(failed).toBeLinearizable(register, { init: 1, failedCas: 'nothing' });
    expect(stale).toBeLinearizable(register, { nil: 'wildcard' });
  });

  test.each<readonly [unknown, string, MatcherOptions, string]>([
    [stale, 'registre', {}, 'unknown model "registre"; did you mean "register"?'],
    [stale, 'mutex', { init: 7 }, 'the model mutex starts from'],
    [
      columnsOf(stale),
      'register',
      { nil: 'wildcard' },
      'nil is an option for reading a history, but this history has already been read',
    ],
    [stale, 'register', { transform: () => null }, 'transform is for files'],
  ])('invalid input is rejected: %#', async (received, model, options, problem) => {
    const message = await messageOf(() => {
      expect(received).toBeLinearizable(model as ModelName, options);
    });
    expect(message).toContain(problem);
  });
});

describe('a history is expected to pass a checker', () => {
  const twice = history(
    [0, 'invoke', 'generate'],
    [0, 'ok', 'generate', 7],
    [1, 'invoke', 'generate'],
    [1, 'ok', 'generate', 7],
  );

  test('and on failure the message has the operations that prove it', async () => {
    expect(twice.slice(0, 2)).toPass('unique-ids');
    expect(twice).not.toPass(dataChecker('unique-ids'));
    const message = await messageOf(() => {
      expect(twice.map(formatOperation).join('')).toPass('unique-ids');
    });
    expect(message).toContain(
      'x: process 0 and process 1 both got the id 7\n\n  process 0 generate x = 7 (lines 1 and 2)',
    );
  });

  test('and a pass on no observations fails', async () => {
    const late = { name: 'late', check: () => ({ valid: true, passEvidence: { count: 0, unit: 'timeout' } }) };
    const message = await messageOf(() => {
      expect(twice).toPass(late);
    });
    expect(message).toContain('it had no timeout to judge');
  });

  test('and an unknown verdict fails with and without not', async () => {
    for (const expectation of [expect(twice), expect(twice).not]) {
      const message = await messageOf(() => {
        expectation.toPass('set');
      });
      expect(message).toContain('the checker set knows add, read, not "generate"');
    }
  });
});

test('the matcher can be given another name', async () => {
  expect.extend({ toBeExplained: toBeLinearizable });
  const explained = expect(stale) as unknown as { toBeExplained(model: Model<unknown>): void };
  const message = await messageOf(() => {
    explained.toBeExplained(register);
  });
  expect(message).toContain('not linearizable: process 1');
});

describe('a history of transactions is expected to have a level of isolation', () => {
  const done = (process: number, micros: Json, at: number): Operation[] => [
    { index: 0, process, type: 'invoke', f: 'txn', value: micros, time: at },
    { index: 0, process, type: 'ok', f: 'txn', value: micros, time: at + 10 },
  ];
  /** Both read what the other writes, while both run. */
  const writeSkew = [
    ...done(
      0,
      [
        ['r', 'x', []],
        ['append', 'y', 1],
      ],
      0,
    ),
    ...done(
      1,
      [
        ['r', 'y', []],
        ['append', 'x', 2],
      ],
      1,
    ),
  ]
    .toSorted((a, b) => a.time - b.time)
    .map((operation, index): Operation => ({ ...operation, index }));

  test('by any of its names', () => {
    expect(writeSkew).toBeConsistent('snapshot-isolation');
    expect(writeSkew).toBeConsistent('Read Committed');
    expect(writeSkew).not.toBeSerializable();
    expect(writeSkew.map(formatOperation).join('')).not.toBeConsistent('PL-3');
  });

  test('and the message says which transactions break it, and why', async () => {
    const message = await messageOf(() => {
      expect(writeSkew).toBeSerializable();
    });
    expect(message).toContain('process 0 read x = [], without 2, which process 1 appended');
    expect(message).toContain('write skew');
  });

  test('and assumptions about the version order are used', () => {
    const stale = [
      ...done(0, [['append', 'x', 1]], 0),
      ...done(1, [['r', 'x', [1]]], 10),
      ...done(2, [['r', 'x', []]], 20),
    ].map((operation, index): Operation => ({ ...operation, index }));
    expect(stale).toBeSerializable();
    expect(stale).not.toBeSerializable({ assume: ['linearizable-keys'] });
  });

  test('and an unknown level is rejected', () => {
    expect(() => {
      expect(writeSkew).toBeConsistent('serialisable');
    }).toThrow('did you mean "serializable"');
  });
});
