import { expect, it } from 'vitest';
import { ExceptionWatch } from '../../../src/runner/watch/logged-exceptions.ts';

function warningsAbout(output: string, exits = false) {
  const watch = new ExceptionWatch(['n1']);
  watch.onNodeEvent({ node: 'n1', at: 0, kind: 'start', name: 'start' }, 0);
  for (const name of output.split('\n')) watch.onNodeEvent({ node: 'n1', at: 0, kind: 'log', name }, 1000);
  if (exits) watch.onNodeEvent({ node: 'n1', at: 0, kind: 'exit', name: 'code 1' }, 1400);
  watch.stop();
  return watch.verdict()?.warnings ?? {};
}

const java = (message: string, line = 7) => `WARN the appender has failed
java.util.concurrent.CompletionException: java.lang.NullPointerException: ${message}
\tat org.example.Pool.run(Pool.java:3)
Caused by: java.lang.NullPointerException: ${message}
\tat java.base/java.util.Objects.requireNonNull(Objects.java:233)
\tat org.example.Log.get(Log.java:${line}) ~[log.jar:1.0]
\t... 4 more
`;

const go = `2026/01/01 00:00:00 http: panic serving 10.0.0.9:4000: runtime error: index out of range [3] with length 2
goroutine 7 [running]:
net/http.(*conn).serve.func1()
\t/usr/lib/go/src/net/http/server.go:1850 +0xbf
panic({0x6a1e20, 0xc00001c0a8})
\t/usr/lib/go/src/runtime/panic.go:890 +0x262
example.org/store.(*Log).Get(0xc000010000, 0x3)
\t/project/log.go:21 +0x1d`;

const python = `Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 975, in run
    self._target()
  File "/project/log.py", line 9, in get
    raise KeyError
KeyError: 4`;

it.each([
  ['NullPointerException Log.get (Log.java:7)', java('entry 4')],
  ['IOException Log.open (Log.java:2)', 'Exception in thread "a" java.io.IOException: x\n\tat a.Log.open(Log.java:2)'],
  ['panic store.(*Log).Get (log.go:21)', go],
  ['panic log.rs:5', "thread 'worker' panicked at src/log.rs:5:9:\nno such entry"],
  ['panic log.rs:6', "thread 'worker' panicked at 'no such entry', src/log.rs:6:9"],
  ['KeyError get (log.py:9)', python],
  ['TypeError Log.get (log.mjs:3)', 'TypeError: x is not a function\n    at Log.get (file:///project/log.mjs:3:11)'],
])('a logged stack is named %s', (name, output) => {
  expect(Object.keys(warningsAbout(output))).toEqual([name]);
});

it('exceptions are grouped by their stacks, whatever their messages', () => {
  expect(Object.values(warningsAbout(java('entry 4') + java('entry 4', 8) + java('entry 5')))).toEqual([
    'n1 logged java.lang.NullPointerException: entry 4, in Log.get (Log.java:7), at 1 s (2 times in the run).',
    'n1 logged java.lang.NullPointerException: entry 4, in Log.get (Log.java:8), at 1 s.',
  ]);
});

it.each([
  'java.net.ConnectException: Connection refused\n\tat a.Peer.connect(Peer.java:2)',
  'java.lang.IllegalStateException: x\n\tat a.B.c(B.java:1)\nCaused by: java.io.EOFException\n\tat a.B.d(B.java:2)',
  'TypeError: fetch failed\n    at async send (file:///project/peer.mjs:3:11)',
  'INFO will panic on a NullPointerException',
])('there is no warning about %j', (output) => {
  expect(warningsAbout(output)).toEqual({});
});

it('the exception with which a node exits is left to the check of crashes', () => {
  expect(warningsAbout(python, true)).toEqual({});
});
