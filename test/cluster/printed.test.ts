import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { nothingPrinted, withLine, withRecentOutput } from '../../src/core/printed.ts';
import type { RecentOutput } from '../../src/core/printed.ts';
import { quoted, crashOutput, decisiveLine, describeOutput, outputAtExit } from '../../src/core/crash-output.ts';

const printedOf = (text: string) => text.split('\n').reduce(withLine, nothingPrinted);
const said = (text: string): string => quoted(printedOf(text));

test('an uncaught error is quoted with its location in the program, without the rest of the stack', () => {
  const text = `listening
file:///app/orders.mjs:4
  if (!order) throw new Error('no such error');
                    ^

TypeError: Cannot read properties of undefined (reading 'length')
    at Buffer.from (node:buffer:330:9)
    at total (file:///app/orders.mjs:4:22)
    at handle (file:///app/orders.mjs:9:3)
    at Server.emit (node:events:514:28)

Node.js v24.21.0`;
  expect(said(text)).toBe(
    "its uncaught error: TypeError: Cannot read properties of undefined (reading 'length') " +
      'at total (file:///app/orders.mjs:4:22)',
  );
});

test('an error long before the exit is also quoted with its location', () => {
  const text = `Error: disk\n    at write (/app/disk.js:3:1)\n${['a', 'b', 'c', 'd'].join('\n')}`;
  expect(said(text)).toBe('its first error: Error: disk at write (/app/disk.js:3:1); its last words: a | b | c | d');
});

test('a JSON log line is quoted by its message', () => {
  const line = '{"level":60,"time":1767225601023,"pid":104,"msg":"connect ECONNREFUSED 10.0.0.2:5432"}';
  expect(said(line)).toBe('its last words: connect ECONNREFUSED 10.0.0.2:5432');
});

const shutdown = ['a', 'b', 'c', 'd'].join('\n');

test.each([
  '{"level":"info","msg":"error reporting is on"}',
  '{"level":"warn","msg":"failed to reach a peer","error":"timeout"}',
  '{"level":30,"msg":"failover is enabled"}',
  '2026-01-01T10:00:00Z [INFO] failover is enabled',
  'time=1 level=debug msg="no error"',
])('%s is not the first error', (line) => {
  expect(said(`${line}\n${shutdown}`)).toBe('its last words: a | b | c | d');
});

test.each([
  '{"level":"fatal","msg":"opening the log","error":"crc mismatch"}',
  '{"level":50,"msg":"opening the log","err":{"message":"crc mismatch"}}',
])('the first error %s is quoted with its cause, which is no part of the class', (line) => {
  const text = said(`could not connect\n${line}\n${shutdown}`);
  expect(text).toContain('its first error: opening the log (its error: crc mismatch);');
  for (const output of [`could not connect\n${line}\n${shutdown}`, line])
    expect(decisiveLine(crashOutput(printedOf(output)))?.line).toBe('opening the log');
});

test.each([
  [
    "Promise.reject(Object.assign(new Error('no way'), { severity: 'FATAL', a: 1, b: 2, c: 3, d: 4 }))",
    'Error: no way',
  ],
  ["throw new Error('no way', { cause: new TypeError('inner') })", 'Error: no way'],
  ["throw new RangeError('no way\\n1\\n2\\n3\\n4\\nlast')", 'RangeError: no way'],
  ["throw 'no way'", 'no way'],
])("Node's report of `%s` is quoted, and not an error that was handled", (code, error) => {
  const program = `console.error(new Error('fatal, but handled'));\nsetTimeout(function end() { ${code} })`;
  const { stderr } = spawnSync(process.execPath, ['-e', program], { encoding: 'utf8' });
  expect(said(`${stderr}npm error Lifecycle script failed`)).toMatch(
    new RegExp(`^its uncaught error: ${error}( at Timeout\\.end .*)?$`),
  );
});

test("Go's panic is quoted, and not an error before it", () => {
  const stack = 'goroutine 7 [running]:\nmain.serve(0x1)\n\t/app/main.go:12 +0x1d\nexit status 2';
  expect(said(`FATAL: retrying\npanic: no way\n\n${stack}`)).toBe(
    'its uncaught error: panic: no way at main.serve (/app/main.go:12)',
  );
});

test("a child process's error report is not taken for the crash of a program that keeps running", () => {
  expect(said('a.js:1\nthrow x\n^\n\nError: child\n\nNode.js v24.21.0\nbye')).toBe(
    'its last words: Error: child | bye',
  );
});

test("the fields of a logged error and the simulator's refusals are not a program's last output", () => {
  const refusal = "the program gets an error for getconf, which can't be simulated";
  const text = `${refusal}\nError: refused\n    at f (/app/a.js:1:2) {\n  code: 1,\n  port: 2\n}\nbye`;
  expect(said(text)).toBe('its last words: Error: refused at f (/app/a.js:1:2) | bye');
});

test('a program that exits by itself is quoted from its latest error, unless that is long ago', () => {
  const lines = [
    [0, 'Error: handled'],
    [0, '    at f (/app/a.js:1:2)'],
    [300, 'cannot go on'],
    [400, 'bye'],
  ] as const;
  const printed = lines.reduce((all, [, text]) => withLine(all, text), nothingPrinted);
  const recent = lines.reduce<RecentOutput | null>((last, [atMs, text]) => withRecentOutput(last, text, atMs), null);
  expect(describeOutput(outputAtExit(printed, recent, 500))).toBe('its last words: cannot go on | bye');
  expect(describeOutput(outputAtExit(printed, recent, 9000))).toMatch(/^its earlier output: /);
});

test.each([
  ['a JVM', ['Exception in thread "main" java.io.IOException: no log', '\tat a.Log.open(Log.java:7)']],
  ['Python', ['Exception in thread Thread-1:', 'Traceback (most recent call last):', 'OSError: no log']],
])('an error that ends a thread of %s explains a later exit, unless another error follows', (_, report) => {
  const causeAfter = (last: string) => {
    const lines = [...report.map((text) => [0, text] as const), [5000, last] as const];
    const printed = lines.reduce((all, [, text]) => withLine(all, text), nothingPrinted);
    const recent = lines.reduce<RecentOutput | null>((all, [atMs, text]) => withRecentOutput(all, text, atMs), null);
    return decisiveLine(outputAtExit(printed, recent, 5500))?.line;
  };
  expect(causeAfter('pool closed')).toContain('no log');
  expect(causeAfter('FATAL disk full')).toBe('FATAL disk full');
});
