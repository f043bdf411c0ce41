import { describe, expect, it } from 'vitest';
import { nothingPrinted, withLine } from '../../../src/core/printed.ts';
import { generalized, causeOfFailure } from '../../../src/core/cause.ts';
import { crashOutput, type ProgramFailure } from '../../../src/core/crash-output.ts';
import { earlierCrashClass, migrateClass } from '../../../src/store/migrations/classes.ts';

/** A program that has printed this, and has ended by itself. */
const crashed = (text: string, code = 1): ProgramFailure => ({
  problem: `server.ts ended by itself with code ${code}`,
  output: crashOutput(text.split('\n').reduce(withLine, nothingPrinted)),
});

const causesOf = (...crashes: readonly ProgramFailure[]): readonly string[] => [
  ...new Set(crashes.map(causeOfFailure)),
];

/** As Node complains of it, thrown in this function. */
function badJson(text: string, where = 'JSONFile.read (/app/node_modules/lowdb/file.js:12:9)'): ProgramFailure {
  try {
    JSON.parse(text);
  } catch (thrown) {
    return crashed(
      `listening\n${String(thrown)}\n    at JSON.parse (<anonymous>)\n    at ${where}\n\nNode.js v24.21.0`,
    );
  }
  throw new Error('this is JSON');
}

describe('one cause', () => {
  it('has no trace of the timestamp of a log line', () => {
    const stamps = ['', '2026/01/01 00:00:36 ', '[7] 2026/01/01 00:01:17.250000 ', '2026-01-01 00:00:36+02:00 '];
    expect(causesOf(...stamps.map((stamp) => crashed(`${stamp}invalid crc`)))).toEqual([
      'server.ts ended by itself with code 1: invalid crc',
    ]);
  });

  it('covers invalid JSON, wherever it was truncated', () => {
    const whole = JSON.stringify({ set0: [1, 2], set1: ['a', -3.5e7, true], 'set 2': { x: null } }, null, 2);
    const cut = Array.from({ length: whole.length - 1 }, (_, length) => badJson(whole.slice(0, length)));
    const torn = [
      '{"a":1}}',
      '\0\0\0\0',
      '{"a":"\t"}',
      '{"a":"\\x"}',
      '<html>\n<body>',
      'undefined',
      '[1,]',
      '{"a" 1}',
    ];
    expect(causesOf(...cut, ...torn.map((text) => badJson(text)))).toEqual([
      'server.ts ended by itself with code #: SyntaxError: invalid JSON at JSONFile.read',
    ]);
  });

  it('covers an error regardless of earlier output and of the data in its message', () => {
    const lost = (before: string, message: string): ProgramFailure =>
      crashed(`${before}\nError: ${message}\n    at Store.load (/app/store.ts:14:11)`);
    const causes = causesOf(
      lost('listening on 8080', 'no order 17 in [1, 2, 3]'),
      lost('connect ECONNREFUSED 10.0.0.4:6379', 'no order 9 in [4]'),
      lost('a\nb\nc\nd', 'no order 5dd3b5a1-43d5-4cc7-9b0c-2a1c2a7e0d4e in [1]'),
      lost('a', 'no order V1StGXR8_Z5jdHi6B-myT in [1]'),
    );
    expect(causes).toEqual(['server.ts ended by itself with code #: Error: no order # in [#] at Store.load']);
  });

  it('gets its current name in a campaign of an earlier version', () => {
    const words = 'server.ts ended by itself with code #: its last words: SyntaxError: Unexpected end of JSON input';
    const now = 'crashes: server.ts ended by itself with code #: SyntaxError: invalid JSON at JSONFile.parse';
    expect(migrateClass(`crashes: ${words} at JSONFile.parse (<anonymous>)`)).toBe(now);
    for (const name of [now, 'linearizable', 'crashes: Error: no leader in term #'])
      expect(migrateClass(name)).toBe(name);
  });
});

describe('the crash of a JVM', () => {
  const logged = (cause: string, shutdownLines = 1): ProgramFailure =>
    crashed(
      [
        '[peer] WARN Peer - Cannot open channel',
        'java.net.ConnectException: Connection refused',
        '\tat java.base/sun.nio.ch.Net.connect0(Native Method)',
        '[main] ERROR Main - Exiting abnormally',
        'java.lang.RuntimeException: Unable to run',
        '\tat org.example.Main.main(Main.java:9)',
        `Caused by: ${cause}`,
        '\tat org.example.Log.load(Log.java:71)',
        '\tat org.example.Main.start(Main.java:20)',
        '\t... 4 more',
        ...Array.from({ length: shutdownLines }, () => '[main] INFO Main - Closing'),
        '[main] ERROR Main - Exiting JVM with code 1',
      ].join('\n'),
    );

  it('is named after the root cause, however long the shutdown is', () => {
    expect(causesOf(...[0, 1, 2, 3, 20].map((lines) => logged('java.io.EOFException', lines)))).toEqual([
      'server.ts ended by itself with code #: java.io.EOFException at org.example.Log.load(Log.java:#)',
    ]);
  });

  it('has one class for all hexadecimal numbers', () => {
    const messages = ['4', 'a', 'b', '1f', '0x2000000af'].map((epoch) =>
      logged(`java.io.IOException: a log of epoch ${epoch}, too old`),
    );
    expect(causesOf(...messages)).toEqual([expect.stringContaining('IOException: a log of epoch #, too old')]);
  });
});

it('a crash report of Redis is named after its cause, and not after the advice at its end', () => {
  const signal = 'valkey 9.1.0 crashed by signal: 11, si_code: 1';
  const report = (cause: string): ProgramFailure =>
    crashed(
      `${[cause, signal].map((line) => `7:M 01 Jan 2026 00:00:17.471 # ${line}\n`).join('')}  Suspect RAM error?`,
    );
  const panics = ['vars', 'myself,master'].map((data) => `Guru Meditation: corrupted file "${data}".`);
  const causes = causesOf(...[...panics, "==> db.c:12 'key != NULL' is not true", signal].map(report));
  expect(causes.map((cause) => cause.replace(/^.*?: /, ''))).toEqual([
    'Guru Meditation: corrupted file "…".',
    "db.c:# 'key != NULL' is not true",
    'valkey #.# crashed by signal: #',
  ]);
});

it('an error whose name begins with an acronym names the crash', () => {
  expect(causeOfFailure(crashed('EOFError: Ran out of input\nERROR worker is exiting'))).toMatch(/: EOFError: Ran out/);
});

describe('two causes', () => {
  const error = (message: string, place = 'load (/app/a.ts:3:4)'): ProgramFailure =>
    crashed(`${message}\n    at ${place}`);
  it.each([
    [
      'where two functions say the same',
      badJson('{', 'Users.read (/app/a.ts:3:4)'),
      badJson('{', 'Jobs.read (/app/b.ts:3:4)'),
    ],
    ['where two functions without a name do', error('Error: no', '/app/a.ts:3:4'), error('Error: no', '/app/a.ts:9:4')],
    [
      'where an assertion of several lines is another',
      error('AssertionError: equal:\n\n1 !== 2', 'a (/a.ts:1:1)'),
      error('AssertionError: equal:\n\n1 !== 2', 'b (/a.ts:1:1)'),
    ],
    [
      'where another property is missing',
      error("TypeError: Cannot read properties of undefined (reading 'id')"),
      error("TypeError: Cannot read properties of undefined (reading 'name')"),
    ],
    [
      'where another step fails',
      error('Error: step "charge the card" failed'),
      error('Error: step "send the mail" failed'),
    ],
    ['where a program ends with another code, and says nothing of it', crashed('bye', 3), crashed('bye', 4)],
    [
      'where another constraint is hurt',
      error('error: duplicate key value violates "users_pkey"'),
      error('error: duplicate key value violates "jobs_pkey"'),
    ],
  ])('%s', (_, one, other) => {
    expect(causesOf(one, other)).toHaveLength(2);
  });
});

it('the message of an invariant is normalised without nodes, numbers and source position', () => {
  expect(generalized('n3 voted twice in term 14 (mine.ts:22:31)')).toBe('n voted twice in term #');
  expect(generalized('acknowledged-durable')).toBe('acknowledged-durable');
});

it('an error that quotes a long statement has a short class, whatever the rest of the statement is', () => {
  const failing = (name: string) => crashed(`Error: insert into users ${'(name, bio) '.repeat(40)}values ('${name}')`);
  const causes = causesOf(failing('Ada'), failing('Ben'));
  expect(causes).toHaveLength(1);
  expect(JSON.stringify(causes).length).toBeLessThan(300);
});

const rustNote = 'note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace';
const rustBacktrace = `stack backtrace:
   0: core::panicking::panic_fmt
             at /rustc/1f2e/library/core/src/panicking.rs:75:14
   1: server::main
             at ./src/main.rs:4:5`;
const rustPanic = (place: string, message: string): string =>
  `thread 'main' (103) panicked at src/${place}:9:\n${message}`;
const traceback = (name: string): string =>
  `Traceback (most recent call last):\n  File "/app/log.py", line 7, in ${name}\n    assert entries\nAssertionError`;

it.each([
  [`${rustPanic('log.rs:17', 'the index is 3')}\n${rustNote}`, 'panic: the index is # at log.rs:17'],
  [`${rustPanic('log.rs:17', 'the index is 3')}\n${rustBacktrace}`, 'panic: the index is # at log.rs:17'],
  [`${rustPanic('log.rs:17', 'no entry')}\n${rustPanic('main.rs:2', 'PoisonError')}`, 'panic: no entry at log.rs:17'],
  [`thread 'main' panicked at 'no vote', src/vote.rs:80:9\n${rustNote}`, 'panic: no vote at vote.rs:80'],
  [traceback('append'), 'AssertionError at append'],
  [
    `${traceback('append')}\n\nDuring handling of the above exception:\n\n${traceback('close')}`,
    'AssertionError at close',
  ],
  ['2026-01-01 10:00:00 | ERROR | wrong checksum', 'ERROR | wrong checksum'],
])('the class of a crash has its message and its place (%#)', (text, expected) => {
  expect(causeOfFailure(crashed(text))).toBe(`server.ts ended by itself with code #: ${expected}`);
});

it.each([
  [`${rustPanic('log.rs:17', 'no entry')}\n${rustNote}`, `1: ${rustNote.replace('1', '#')}`],
  [traceback('append'), '#: AssertionError'],
  ['10:00:00 | ERROR | wrong checksum', '#: ERROR'],
  ['Error: no\n    at load (/app/a.ts:3:4)', undefined],
])('a crash whose class has changed also has that of release 0.7 (%#)', (text, end) => {
  expect(earlierCrashClass({ program: crashed(text) })?.kind).toBe(end && `server.ts ended by itself with code ${end}`);
});
