import { expect, test } from 'vitest';
import { reader, sessionIn } from '../../src/programs/talk.ts';

/** A message of PostgreSQL: its type, its length, and its body, in which `|` is a zero. */
function postgres(type: string, body: string | Buffer): Buffer {
  const bytes = typeof body === 'string' ? Buffer.from(body.replaceAll('|', '\0')) : body;
  const head = Buffer.alloc(5, type);
  head.writeUInt32BE(bytes.length + 4, 1);
  return Buffer.concat([head, bytes]);
}
const short = (value: number): Buffer => Buffer.from([value >> 8, value & 255]);
const field = (text: string): Buffer => Buffer.concat([Buffer.from([0, 0, 0, text.length]), Buffer.from(text)]);

const wordsOf = (...chunks: readonly Buffer[]): readonly string[] => {
  const read = reader();
  return chunks.flatMap((chunk) => read(chunk));
};

test.each<[string, string | Buffer]>([
  ['POST /charges {"amount":2}', 'POST /charges HTTP/1.1\r\nhost: pay\r\n\r\n{"amount":2}'],
  ['200 [1,2]', 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n5\r\n[1,2]\r\n0\r\n\r\n'],
  ['SET last 1; GET last', '*3\r\n$3\r\nSET\r\n$4\r\nlast\r\n$1\r\n1\r\n*2\r\n$3\r\nGET\r\n$4\r\nlast\r\n'],
  ['OK; nil; 7; error WRONGTYPE no', '+OK\r\n$-1\r\n:7\r\n-WRONGTYPE no\r\n'],
  ['a b', '*2\r\n$1\r\na\r\n$1\r\nb\r\n'],
  ['BEGIN', postgres('Q', 'BEGIN|')],
  [
    'UPDATE t SET v = $1; (5)',
    Buffer.concat([
      postgres('P', '|UPDATE t SET v = $1|||'),
      postgres('B', Buffer.concat([Buffer.from('\0\0'), short(0), short(1), field('5'), short(0)])),
      postgres('S', ''),
    ]),
  ],
  [
    '(5, x); SELECT 1',
    Buffer.concat([
      postgres('D', Buffer.concat([short(2), field('5'), field('x')])),
      postgres('C', 'SELECT 1|'),
      postgres('Z', 'I'),
    ]),
  ],
  ['error no such table', postgres('E', 'SERROR|C42P01|Mno such table||')],
])('programs say "%s"', (words, chunk) => {
  expect(wordsOf(Buffer.from(chunk)).join('; ')).toBe(words);
});

test('a prepared statement is told each time that it runs, and not when it is prepared', () => {
  const bind = (value: string): Buffer =>
    postgres('B', Buffer.concat([Buffer.from('\0s1\0'), short(0), short(1), field(value), short(0)]));
  expect(wordsOf(postgres('P', 's1|SELECT $1|||'), bind('5'), bind('6'))).toEqual(['SELECT $1; (5)', 'SELECT $1; (6)']);
});

test('the welcome of PostgreSQL names the session', () => {
  const key = postgres('K', Buffer.concat([short(0), short(107), short(1), short(2)]));
  expect(sessionIn(Buffer.concat([postgres('R', '||||'), key, postgres('Z', 'I')]))).toBe(107);
  expect(sessionIn(Buffer.from('HTTP/1.1 200 OK'))).toBeUndefined();
});

test('what is no text has no words, and what is long is cut', () => {
  expect(wordsOf(Buffer.from([22, 3, 1, 0, 5, 1, 0, 0, 1, 3]))).toEqual([]);
  expect(wordsOf(postgres('B', 'broken'))).toEqual([]);
  expect(wordsOf(Buffer.from(`$9999\r\n${'x'.repeat(9999)}\r\n`))).toEqual([`${'x'.repeat(999)}…`]);
});

test('commands and replies of Redis are told one by one, whole, however they come', () => {
  const bytes = Buffer.from('*2\r\n$3\r\nGET\r\n$6\r\na\r\nb c\r\n:1\r\n%1\r\n+k\r\n*-1\r\n');
  const whole = ['GET a b c', '1', 'k nil'];
  expect(wordsOf(bytes)).toEqual(whole);
  for (let cut = 1; cut < bytes.length; cut++) {
    if (cut > 3) expect(wordsOf(bytes.subarray(0, cut), bytes.subarray(cut))).toEqual(whole);
  }
});
