/** Truncated, reordered and corrupted histories in every format must give a verdict or a one-line error. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { printError } from '../../../../src/cli/error-line.ts';
import { UsageError } from '../../../../src/core/errors.ts';
import { wholeHistoryOf } from '../../../../src/history/history-of.ts';
import { formats, readColumnsSync, type ColumnsRead, type Format } from '../../../../src/history/read-columns.ts';
import { judges } from '../../../checkers/any-shape.ts';

/** Small histories in each format. */
const samples: Readonly<Record<Format, readonly string[]>> = {
  clew: [
    `{"index":0,"process":0,"type":"invoke","f":"write","key":"x","value":1,"time":5,"node":"n1"}
{"index":1,"process":"nemesis","type":"invoke","f":"start-kill","value":{"id":0},"time":6}
{"index":2,"process":0,"type":"ok","f":"write","key":"x","value":1,"time":7,"node":"n2"}
{"index":3,"process":1,"type":"invoke","f":"cas","key":"x","value":[1,2],"time":8}
{"index":4,"process":1,"type":"fail","f":"cas","key":"x","value":[1,2],"time":9,"error":"mismatch"}
`,
    `{"process":0,"type":"invoke","f":"txn","value":[["r","x",null],["append","x",1]],"time":0}
{"process":0,"type":"ok","f":"txn","value":[["r","x",[]],["append","x",1]],"time":1}
{"process":1,"type":"invoke","f":"txn","value":[["r","x",null]],"time":2}
{"process":1,"type":"ok","f":"txn","value":[["r","x",[1,2]]],"time":3}
`,
    `[{"process":0,"type":"invoke","f":"read","value":null}, {"process":0,"type":"ok","f":"read","value":"a\\u00e9"}]`,
  ],
  edn: [
    `{:type :invoke, :f :read, :value nil, :process 0, :time 3291485317, :index 0}
{:type :ok, :f :read, :value nil, :process 0, :time 3294011219, :index 1}
{:type :info, :f :start, :process :nemesis, :value "cut off {:n1 #{:n2}}"}
`,
    `[#jepsen.history.Op{:index 0, :type :invoke, :process 1, :f :txn, :value [[:append 5 1] [:r 5 nil]]}
 {:index 1, :type :ok, :process 1, :f :txn, :value [[:append 5 1] [:r 5 [1]]]}]`,
  ],
  'porcupine-log': [
    `INFO  jepsen.util - 0\t:invoke\t:write\t1
INFO  jepsen.util - 0\t:ok\t:write\t1
INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
INFO  jepsen.util - 1\t:fail\t:cas\t[1 2]
INFO  jepsen.util - 2\t:invoke\t:read\tnil
INFO  jepsen.util - 2\t:info\t:read\t:timed-out
`,
  ],
  json: [
    `{"ClientId": 0, "Input": {"Type": "put", "Key": "k", "Value": "1"}, "Call": 10, "Output": {}, "Return": 20}
{"ClientId": 1, "Input": {"Type": "range", "Key": "k"},
 "Call": 15, "Output": {"Value": "1"}, "Return": 40}
`,
    `{"action": "call", "proc": 1, "data": {"Op": true, "Value": 5}}
{"action": "return", "proc": 1, "data": {"Op": true, "Value": 5}}
`,
  ],
  csv: [
    'client,op,key,value,start,end\n0,write,x,1,0,10\n1,read,x,1,20,30\n2,read,x,,25,\n',
    'session,txn,op,key,value\na,1,begin,,\na,1,write,x,1\nb,2,read,x,1\na,1,commit,,\n',
  ],
  'redpanda-log': [
    '0\t0\tstarted\n1\t12\tconstructed\n1\t5\tsend\t7\n1\t9\tok\t0\n2\t4\tconstructed\n2\t8\tread\t0\tk\t1\t7\n1\t5\tsend\t8\n1\t9\terr\n',
  ],
  sessions: [
    'w(1,5,0,1)\nr(1,5,1,2)\nr(2,0,1,2)\n',
    'w 0 1\n-----\nr 0 1\n=====\nr 0 1\n',
    '[x:=1 y==?]\n---\n[x==1]!\n',
  ],
  schedule: [
    'r1[x=4] r2[x=4] w2[x=5] c2 w1[x=7] c1\n',
    'H: w1(x1) r2(x1) r2(y0) a1 c2',
    'r1[P] w2[y in P] c2 r1[P] c1',
  ],
  'elle-explanation': [
    `Let:
  T1 = {:type :ok, :f :txn, :value [[:r 1 [3]] [:append 2 4]], :process 1, :time 90, :index 7}
  T2 = {:type :ok, :f :txn, :value [[:append 1 5] [:append 2 6]], :process 2, :time 80, :index 5}
Then:
  - T2 < T1, because T1 appended 4 after T2 appended 6 to 2.
`,
  ],
  'porcupine-kv': [
    `{:process 0, :type :invoke, :f :append, :key "3", :value "x 0 0 y"}
{:process 0, :type :ok, :f :append, :key "3", :value "x 0 0 y"}
{:process 0, :type :invoke, :f :get, :key "3", :value nil}
{:process 0, :type :ok, :f :get, :key "3", :value "x 0 0 y"}
`,
  ],
};

/** Places are taken modulo the length. */
const place = fc.nat({ max: 99_999 });
const strange = [
  ...[
    '\0',
    '\uFEFF',
    '\n',
    '"',
    '\\',
    '{',
    '}',
    '[',
    ']',
    ',',
    ':',
    '#',
    ';',
    '-',
    ' ',
    'null',
    'nil',
    '""',
    '{}',
    '[]',
  ],
  ...[
    '-1',
    '1e999',
    '0x1',
    '9'.repeat(400),
    '[['.repeat(3000),
    '{"a":'.repeat(3000),
    ':ok',
    '"ok"',
    '"nemesis"',
    '\u2028',
  ],
];
const damages: fc.Arbitrary<(text: Buffer) => Buffer> = fc.oneof(
  place.map((to) => (text: Buffer) => text.subarray(0, to % (text.length + 1))),
  fc.tuple(place, fc.nat({ max: 255 })).map(([at, byte]) => (text: Buffer) => {
    return Buffer.from(text.map((old, i) => (i === at % text.length ? byte : old)));
  }),
  fc.tuple(place, fc.nat({ max: 9 }), fc.constantFrom(...strange)).map(([at, length, other]) => (text: Buffer) => {
    const from = at % (text.length + 1);
    return Buffer.concat([text.subarray(0, from), Buffer.from(other), text.subarray(from + length)]);
  }),
  // Fields, or whole lines, in each other's place.
  fc.tuple(place, place, fc.constantFrom(/[\s,]+/g, /\n/g)).map(([a, b, separator]) => (text: Buffer) => {
    const parts = text.toString().split(separator);
    const separators = [...text.toString().matchAll(separator), ''];
    const [i, j] = [a % parts.length, b % parts.length];
    [parts[i], parts[j]] = [parts[j] ?? '', parts[i] ?? ''];
    return Buffer.from(parts.map((part, at) => `${part}${String(separators[at])}`).join(''));
  }),
);

/** A reader's answer: a history, or one line. */
function read(bytes: Buffer, options: Parameters<typeof readColumnsSync>[1]): ColumnsRead | null {
  try {
    return readColumnsSync(bytes, options);
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    printError(thrown, (line) => expect(line).toMatch(/^clew: history[^\n]*$/));
    return null;
  }
}

/** Damages each format so often. */
export function readDamaged(numRuns: number, seed = 5): void {
  test.each(formats)('%s: a damaged history gives a verdict or a one-line error', async (format) => {
    const damaged = fc
      .tuple(fc.constantFrom(...samples[format]), fc.array(damages, { minLength: 1, maxLength: 4 }))
      .map(([sample, all]) => all.reduce<Buffer>((bytes, damage) => damage(bytes), Buffer.from(sample)));
    const options = fc.record({
      format: fc.constantFrom('auto' as const, format),
      lists: fc.boolean(),
      tolerateCut: fc.boolean(),
      nil: fc.constantFrom('absent' as const, 'wildcard' as const),
    });
    let histories = 0;
    await fc.assert(
      fc.property(damaged, options, fc.constantFrom(...judges), (bytes, how, judge) => {
        const found = read(bytes, { ...how, run: true });
        if (found === null) return;
        histories++;
        judge.run(wholeHistoryOf(found.columns).history);
      }),
      { seed, numRuns },
    );
    expect(histories).toBeGreaterThan(numRuns / 20);
  });
}
