/** How histories in the formats of other harnesses, spreadsheets and hand-written files are read. */

import { describe, expect, test } from 'vitest';
import { historyOf } from '../../src/history/history-of.ts';
import { readColumns, type ColumnsRead, type ReadColumnsOptions } from '../../src/history/read-columns.ts';

const read = (text: string | Uint8Array, options: ReadColumnsOptions = {}): Promise<ColumnsRead> =>
  readColumns([Buffer.from(text)], { name: 'h', ...options });

/** What the operations of a history say, one line each: `0 ok write x: 5`. */
const told = ({ columns }: ColumnsRead): readonly string[] =>
  historyOf(columns).map(({ process, type, f, key, value, error }) => {
    const keyed = key === undefined ? '' : ` ${key}:`;
    return `${process} ${type} ${f}${keyed} ${JSON.stringify(value)}${error === undefined ? '' : ` (${error})`}`;
  });

type Form = readonly [what: string, text: string, operations: readonly string[], options?: ReadColumnsOptions];

const writeThenRead = ['0 invoke write "tea"', '0 ok write "tea"', '1 invoke read null', '1 ok read "tea"'];

const forms: readonly Form[] = [
  [
    'jepsen.log, with a test before it, a stack trace, a value over several lines, and results after it',
    `2031-07-08 09:10:11,012{CET}	INFO	[jepsen test runner] jepsen.core: Running test:
 {:concurrency 2
  :nodes ["a" "b"]}

2031-07-08 09:10:12,012{CET}	INFO	[jepsen worker 0] jepsen.util: 0	:invoke	:write	{:cup 1,
 :of "tea"}
2031-07-08 09:10:12,013{CET}	WARN	[jepsen worker 0] jepsen.core: Process 0 was slow
java.net.SocketTimeoutException: Read timed out
	at java.net.SocketInputStream.read(SocketInputStream.java:1)
2031-07-08 09:10:13,012{CET}	INFO	[jepsen worker 0] jepsen.util: 0	:info	:write	{:cup 1, :of "tea"}	Read timed out
2031-07-08 09:10:13,013{CET}	INFO	[jepsen nemesis] jepsen.util: :nemesis	:info	:kill	:all
2031-07-08 09:10:14,012{CET}	INFO	[jepsen test runner] jepsen.core: {:valid? true,
 :count 3}
`,
    ['0 invoke write {"cup":1,"of":"tea"}', '0 info write {"cup":1,"of":"tea"} (Read timed out)'],
  ],
  [
    'the terminal, as it was pasted',
    `me@lab:~$ lein run test
\u001B[32mINFO\u001B[0m [2031-07-08 09:10:11,012] jepsen worker 0 - jepsen.util 0 :invoke :write "tea"
  INFO  jepsen.util - 0	:ok	:write	"tea"

  INFO  jepsen.util - 1	:invoke	:read	nil
  INFO  jepsen.util - 1	:ok	:read	"tea"
Everything looks good!
`,
    writeThenRead,
  ],
  [
    'history.txt with keys',
    '0\t:invoke\t:write\t[:pot "tea"]\n\n0\t:ok\t:write\t[:pot "tea"]\n',
    ['0 invoke write pot: "tea"', '0 ok write pot: "tea"'],
    { keyed: true },
  ],
  [
    'a program in Clojure',
    '(ns kitchen.core-test\n  (:require [clojure.test :refer :all]))\n; tea\n(def h\n  [{:type :invoke :process 3 :f :read}\n   {:type :ok :process 3 :f :read :value :nil}])\n(deftest t (is true))\n',
    ['3 invoke read null', '3 ok read null'],
  ],
  [
    'lines of JSON with other names, names of clients, and no value where there is none',
    `{"Client":"ann","Type":"INVOKE","Op":"WRITE","Arg":"tea","Timestamp":"2031-07-08T09:10:11.5Z"}
{"Client":"ann","Type":"OK","Op":"WRITE","Timestamp":"2031-07-08T09:10:12.25Z"}
{"Client":"bob","Type":"INVOKE","Op":"READ","Timestamp":"2031-07-08T09:10:13Z"}
{"Client":"bob","Type":"OK","Op":"READ","Result":"tea","Timestamp":"2031-07-08T09:10:14Z"}
`,
    ['0 invoke write "tea"', '0 ok write null', '1 invoke read null', '1 ok read "tea"'],
  ],
  [
    'operations of JSON on several lines, one after the other',
    ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'write', value: 5 }, null, 2)).join('\n'),
    ['0 invoke write 5', '0 ok write 5'],
  ],
  [
    'intervals as Porcupine has them, by one client that does two things at a time',
    `[{"ClientId":0,"Input":{"Op":1,"Key":"pot","Value":"tea"},"Call":5,"Output":{},"Return":50},
      {"ClientId":0,"Input":{"Op":0,"Key":"pot"},"Call":10,"Output":{"Value":"tea"},"Return":20},
      {"ClientId":7,"Input":{"Op":"cas","Key":"pot","From":"tea","To":"mud"},"Call":60,"Output":{"Ok":false},"Return":70},
      {"ClientId":8,"Input":{"Op":"put","Key":"pot","Value":"ice"},"Call":65,"Output":null,"Return":9223372036854775807}]`,
    [
      '0 invoke write pot: "tea"',
      '9 invoke read pot: null',
      '9 ok read pot: "tea"',
      '0 ok write pot: null',
      '7 invoke cas pot: ["tea","mud"]',
      '8 invoke put pot: "ice"',
      '7 fail cas pot: ["tea","mud"] (mismatch)',
    ],
  ],
  [
    'operations.json of etcd',
    [
      {
        Type: 'txn',
        Range: null,
        Txn: {
          Conditions: null,
          OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key: 'pot', Value: { Value: 'tea', Hash: 0 } } }],
        },
      },
      { Type: 'range', Range: { Start: 'pot', End: '', Revision: 0 }, Txn: null },
      { Type: 'range', Range: { Start: 'a', End: 'z', Revision: 0 }, Txn: null },
    ]
      .map((Input, i) => {
        const Range = { KVs: [{ Key: 'pot', Value: { Value: 'tea', Hash: 0 } }] };
        const Output = i === 0 ? { Txn: { Failure: false, Results: [{}] }, Error: '' } : { Range, Error: '' };
        return JSON.stringify({ ClientId: i, Input, Call: 10 * i, Output, Return: 10 * i + 5 });
      })
      .join('\n'),
    [
      '0 invoke put pot: "tea"',
      '0 ok put pot: null',
      '1 invoke get pot: null',
      '1 ok get pot: "tea"',
      '2 invoke request {"then":[["range","a","z",null]]}',
      '2 ok request {"results":[{"entries":[["pot",{"value":"tea"}]]}]}',
    ],
  ],
  [
    'calls and returns of tipocket',
    `{"action":"call","proc":4,"data":{"Op":1,"Value":5}}
{"action":"return","proc":4,"data":{"Unknown":true}}
{"action":"call","proc":5,"data":{"Op":0}}
{"action":"return","proc":5,"data":{"Unknown":false,"Value":5}}
{"action":"dump","proc":0,"data":7}`,
    ['4 invoke write 5', '4 info write null', '5 invoke read null', '5 ok read 5'],
  ],
  [
    'events of a log service',
    `{"event":{"Start":{"Append":{"num_records":3}}},"client_id":2,"op_id":0}
{"event":{"Start":"Read"},"client_id":3,"op_id":1}
{"event":{"Finish":{"ReadSuccess":{"tail":3}}},"client_id":3,"op_id":1}
{"event":{"Finish":"AppendIndefiniteFailure"},"client_id":2,"op_id":0}`,
    ['2 invoke add-and-get 3', '3 invoke read null', '3 ok read 3', '2 info add-and-get null'],
  ],
  [
    'a table of a spreadsheet: a title, semicolons, decimal commas, a cell with a line break',
    'Tea party\r\n\r\nClient;Op;Value;Start;End\r\n0;write;"tea\r\nwith milk";0,5;1,5\r\n1;read;"tea\r\nwith milk";2;2,5\r\n;;;;\r\n2;write;mud;3;\r\n',
    [
      '0 invoke write "tea\\nwith milk"',
      '0 ok write "tea\\nwith milk"',
      '1 invoke read null',
      '1 ok read "tea\\nwith milk"',
      '2 invoke write "mud"',
    ],
  ],
  [
    'a table of events, separated by tabs',
    'time\tclient\ttype\top\tvalue\n1\t0\tinvoke\tcas\t[1, 2]\n2\t0\tok\tcas\t[1, 2]\n',
    ['0 invoke cas [1,2]', '0 ok cas [1,2]'],
  ],
  [
    'a table with other names, and an answer of its own',
    'client, op_id, req_time, res_time, op_type, key, value, result\n1, 1, 5, 6, write, pot, tea, ok\n2, 1, 7, 8, read, pot, , tea\n',
    ['1 invoke write pot: "tea"', '1 ok write pot: "ok"', '2 invoke read pot: null', '2 ok read pot: "tea"'],
  ],
  [
    'operations within an object, which never returned or did not succeed',
    `{"meta": {"nodes": 3}, "ops": [
  {"client": 1, "op": "set", "key": "pot", "value": "tea", "call_us": 1, "return_us": 2, "result": {"type": "ok", "value": null}},
  {"client": 2, "op": "set", "key": "pot", "value": "mud", "call_us": 3, "return_us": 4, "result": {"error": "timeout"}},
  {"client": 3, "op": "set", "key": "pot", "value": "ice", "call_us": 5}]}`,
    [
      '1 invoke set pot: "tea"',
      '1 ok set pot: null',
      '2 invoke set pot: "mud"',
      '2 info set pot: null (timeout)',
      '3 invoke set pot: "ice"',
    ],
  ],
  [
    'versions of keys',
    `[{"ClientId":0,"Input":{"Op":1,"Key":"pot","Value":"tea","Version":0},"Call":1,"Output":{"Err":"OK"},"Return":2},
      {"ClientId":0,"Input":{"Op":1,"Key":"pot","Value":"mud","Version":0},"Call":3,"Output":{"Err":"ErrVersion"},"Return":4},
      {"ClientId":0,"Input":{"Op":0,"Key":"pot","Version":0},"Call":5,"Output":{"Value":"tea","Version":1,"Err":"OK"},"Return":6}]`,
    [
      '0 invoke request pot: {"if":[["pot","version",0]],"then":[["put","pot","tea"]]}',
      '0 ok request pot: {"ok":true}',
      '0 invoke request pot: {"if":[["pot","version",0]],"then":[["put","pot","mud"]]}',
      '0 ok request pot: {"ok":false}',
      '0 invoke request pot: {"then":[["get","pot"]]}',
      '0 ok request pot: {"results":[{"value":"tea","version":1}]}',
    ],
  ],
  [
    'EDN whose values are maps with their keys, and whose clients have names',
    '{:process "ann", :type :invoke, :f :write, :value {:key "pot", :value 5}}\n{:process "ann", :type :ok, :f :write, :value nil}\n',
    ['0 invoke write pot: 5', '0 ok write pot: null'],
  ],
  [
    'text of PolySI, Plume and IsoVista',
    'r(1,0,7,1)\nw(1,5,7,1)\nr(1,5,8,2)\nw(2,6,8,-1)\n',
    [
      '0 invoke txn [["r",1,null],["w",1,5]]',
      '1 invoke txn [["r",1,null]]',
      '0 ok txn [["r",1,null],["w",1,5]]',
      '1 ok txn [["r",1,5]]',
      '1 invoke txn [["w",2,6]]',
      '1 fail txn [["w",2,6]]',
    ],
  ],
  [
    'text of AWDIT',
    'w 0 0\nw 1 4\n-----\nr 1 4\n=====\nr 0 0\n',
    [
      '0 invoke txn [["w",0,0],["w",1,4]]',
      '1 invoke txn [["r",0,null]]',
      '0 ok txn [["w",0,0],["w",1,4]]',
      '1 ok txn [["r",0,0]]',
      '0 invoke txn [["r",1,null]]',
      '0 ok txn [["r",1,4]]',
    ],
  ],
  [
    'text of dbcop',
    '// ann\n[x:=1 y==?] [x==1]\n---\n[x:=2]!\n',
    [
      '0 invoke txn [["w","x",1],["r","y",null]]',
      '1 invoke txn [["w","x",2]]',
      '0 ok txn [["w","x",1],["r","y",null]]',
      '1 fail txn [["w","x",2]]',
      '0 invoke txn [["r","x",null]]',
      '0 ok txn [["r","x",1]]',
    ],
  ],
  [
    'JSON of dbcop',
    '{"params":{"id":0},"start":"2031-07-08T09:10:11Z","end":"2031-07-08T09:10:12Z","data":[[{"events":[{"Write":{"variable":3,"version":1}},{"Read":{"variable":4,"version":null}}],"committed":true}]]}',
    ['0 invoke txn [["w",3,1],["r",4,null]]', '0 ok txn [["w",3,1],["r",4,null]]'],
  ],
  [
    'workload.log of Redpanda',
    '0\t5\tstarted\tn1\tproducing\t2\n0\t1\tsend\t40\n0\t9\tok\t17\n1\t3\tread\t17\tn1\t2\t40\n1\t1\ttx\n1\t2\tbrt\t1\n1\t3\tok\n',
    [
      '0 invoke send [["send","2","40"]]',
      '0 ok send [["send","2",[17,"40"]]]',
      '1 invoke poll [["poll"]]',
      '1 ok poll [["poll",{"2":[[17,"40"]]}]]',
      '1 invoke send [["send","target","n1 2 40"]]',
      '1 fail send [["send","target","n1 2 40"]]',
    ],
  ],
];

test.each(forms.map(([what, text, operations, options]) => ({ what, text, operations, options })))(
  '$what',
  async ({ text, operations, options }) => {
    expect(told(await read(text, options))).toEqual(operations);
    const bytes = Buffer.from(text);
    for (const size of [1, 97]) {
      const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
        bytes.subarray(i * size, (i + 1) * size),
      );
      expect(told(await readColumns(chunks, options))).toEqual(operations);
    }
  },
);

describe('transactions are recognised by their values', () => {
  test.each([
    [
      'EDN',
      '{:process 0 :type :invoke :f :read :value [[:r 4 nil]]}\n{:process 0 :type :ok :f :read :value [[:r 4 6]]}',
    ],
    ['logs', '0\t:invoke\t:read\t[[:read 4 nil]]\n0\t:ok\t:read\t[[:read 4 6]]\n'],
    [
      'JSON',
      '{"process":0,"type":"invoke","f":"read","value":[["r",4,null]]}\n{"process":0,"type":"ok","f":"read","value":[["r",4,6]]}\n',
    ],
  ])('%s', async (_, text) => {
    expect(told(await read(text))).toEqual(['0 invoke txn [["r",4,null]]', '0 ok txn [["r",4,6]]']);
  });
});

describe('logs of several clients in one file', () => {
  const line = (process: number, type: string, time: number): string =>
    `${JSON.stringify({ process, type, f: 'write', value: 5, time })}\n`;

  test('are sorted by time if each client’s own times increase', async () => {
    const result = await read(
      [line(8, 'invoke', 20), line(8, 'ok', 40), line(9, 'invoke', 10), line(9, 'ok', 20)].join(''),
    );
    expect(told(result).map((text) => text.slice(0, 8))).toEqual(['9 invoke', '8 invoke', '9 ok wri', '8 ok wri']);
    expect([0, 1, 2, 3].map(result.lineOf)).toEqual([3, 1, 4, 2]);
    expect(result.doubts).toEqual([]);
    expect(result.notes).toEqual([expect.stringContaining('h:3: time goes back here')]);
  });

  test('keep their line order otherwise, with a doubt', async () => {
    const result = await read(
      [line(8, 'invoke', 20), line(8, 'ok', 40), line(8, 'invoke', 10), line(8, 'ok', 30)].join(''),
    );
    expect([0, 1, 2, 3].map(result.lineOf)).toEqual([1, 2, 3, 4]);
    expect(result.doubts).toEqual([
      expect.stringMatching(/^A verdict may be wrong.* h:3 time goes back, and the operation on line 3/),
    ]);
  });
});

test('a read that completes without a value is a read of null, with a note', async () => {
  const result = await read('{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read"}\n');
  expect(told(result)).toEqual(['0 invoke read null', '0 ok read null']);
  expect(result.notes).toEqual(['h:2: a read that ended without a value was treated as a read of null.']);
});

test('a history is read in UTF-16 of either byte order', async () => {
  const text = '\uFEFFclient;op;value;start;end\n0;write;é;1;2\n';
  const little = Buffer.from(text, 'utf16le');
  const operations = ['0 invoke write "é"', '0 ok write "é"'];
  expect(told(await read(little))).toEqual(operations);
  expect(told(await read(Buffer.from(little).swap16()))).toEqual(operations);
});
