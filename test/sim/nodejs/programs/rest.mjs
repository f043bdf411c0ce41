// Names, places, contexts, code made at run time, and the small modules.
import assert from 'node:assert/strict';
import { AsyncLocalStorage, AsyncResource, executionAsyncId } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { Console } from 'node:console';
import diagnostics from 'node:diagnostics_channel';
import dns from 'node:dns';
import { EventEmitter, once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { createHistogram, monitorEventLoopDelay, PerformanceObserver, performance as measured } from 'node:perf_hooks';
import { Writable } from 'node:stream';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { domainToASCII, fileURLToPath, pathToFileURL, URL as NodeURL } from 'node:url';
import util, { callbackify, format, inspect, parseArgs, promisify, styleText, types } from 'node:util';
import v8 from 'node:v8';
import vm from 'node:vm';

// Contexts that follow what is asynchronous.
const context = new AsyncLocalStorage();
const say = (name) => console.log(name, context.getStore());
await context.run('request 1', async () => {
  await new Promise((resolve) => setTimeout(() => resolve(say('timer')), 1));
  process.nextTick(() => say('tick'));
  queueMicrotask(() => say('microtask'));
  await readFile('none').catch(() => say('file'));
  // The other side has the last word: which side hears of the connection first is up to the machine.
  const server = net.createServer((socket) => socket.once('data', () => (say('accepted'), socket.end('x'))));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = net.connect(server.address().port, '127.0.0.1', () => (say('connected'), socket.write('?')));
  socket.on('data', () => say('data'));
  await once(socket, 'close');
  await context.exit(async () => (await sleep(1), say('outside')));
  server.close();
  say('still');
});
say('after');
const bound = context.run('bound', () => AsyncResource.bind(() => context.getStore()));
const snapshot = context.run('snapshot', () => AsyncLocalStorage.snapshot());
console.log(
  bound(),
  snapshot(() => context.getStore()),
  typeof executionAsyncId(),
);

// Names of machines.
const lookup = promisify(dns.lookup);
console.log(
  await lookup('127.0.0.1'),
  await dns.promises.lookup('127.0.0.1', { all: true }),
  dns.getServers().length > 0,
);
await dns.promises
  .lookup('no-such-host.invalid')
  .catch(({ code, syscall, hostname, message }) => console.log(code, syscall, hostname, message));
dns.lookup('127.0.0.1', (thrown, address, family) => console.log(thrown, address, family));
await sleep(5);

// The machine.
console.log(
  os.EOL === '\n',
  os.platform(),
  os.type(),
  os.endianness(),
  typeof os.hostname(),
  os.cpus().length > 0,
  os.totalmem() > os.freemem(),
  os.loadavg().length,
);
console.log(
  os.networkInterfaces().lo[0].address,
  os.constants.signals.SIGTERM,
  typeof os.uptime(),
  typeof os.userInfo().username,
  os.devNull,
  typeof os.release(),
);

// Code that is made at run time.
globalThis.shared = 5;
console.log(
  vm.runInThisContext('shared + 1'),
  vm.runInNewContext('a * 2', { a: 4 }),
  new vm.Script('typeof process').runInContext(vm.createContext({})),
);
const sandbox = vm.createContext({ out: [] });
vm.runInContext('out.push(new Date(0).getHours(), typeof Math.random()); var made = 1', sandbox);
console.log(
  sandbox.out,
  sandbox.made,
  vm.isContext(sandbox),
  new Function('a', 'return a + shared')(1),
  (0, eval)('1 + 1'),
);
try {
  vm.runInNewContext('throw new TypeError("inside")');
} catch (thrown) {
  console.log(thrown.message, thrown instanceof TypeError);
}
console.log(
  v8.deserialize(v8.serialize({ a: new Date(0), b: new Map([[1, 2]]) })),
  v8.getHeapStatistics().used_heap_size > 0,
);

// Places and languages.
const date = new Date(Date.UTC(2024, 1, 29, 13, 5));
console.log(
  date.toString(),
  date.getHours(),
  date.getTimezoneOffset(),
  date.toLocaleString(),
  date.toLocaleDateString('de-DE'),
  date.toLocaleTimeString(),
);
console.log(
  new Date(2024, 0, 1).toISOString(),
  new Date('2024-01-01T00:00').toISOString(),
  new Date('2024-01-01').toISOString(),
  new Date('Jan 5 2024 10:00').getTime(),
);
console.log(
  Intl.DateTimeFormat().resolvedOptions().timeZone,
  Intl.DateTimeFormat().resolvedOptions().locale,
  new Intl.NumberFormat().format(1234.5),
  (1234567.891).toLocaleString(),
);
console.log(
  new Intl.DateTimeFormat('en', { dateStyle: 'full', timeZone: 'Asia/Tokyo' }).format(date),
  ['ä', 'z', 'a'].sort((a, b) => a.localeCompare(b)),
  'I'.toLocaleLowerCase(),
);
console.log(
  inspect(date),
  JSON.stringify({ date }),
  new Date(NaN).getTime(),
  date instanceof Date,
  Object.prototype.toString.call(date),
  Date.length,
  Date.name,
);
console.log(
  new Intl.DateTimeFormat('en').format() === new Date().toLocaleDateString('en'),
  new Date(2024, 0, 31, 25).getDate(),
);

// Words and paths.
console.log(
  format('%s %d %j %o', 'a', 1.5, { b: 1 }, [1]),
  inspect({ a: { b: { c: {} } } }, { depth: 1 }),
  util.isDeepStrictEqual([1], [1]),
  types.isProxy(new Proxy({}, {})),
);
console.log(
  parseArgs({ args: ['-f', '--bar', 'b'], options: { foo: { type: 'boolean', short: 'f' }, bar: { type: 'string' } } })
    .values,
  styleText('red', 'x', { validateStream: false }),
);
callbackify(async () => 'from a promise')((thrown, value) => console.log(thrown, value));
console.log(
  path.relative('/a/b', '/a/c/d'),
  path.resolve('/a', '../b'),
  path.parse('/x/y.tar.gz').ext,
  fileURLToPath('file:///a%20b'),
  pathToFileURL('/a b').href,
  domainToASCII('español.com'),
  NodeURL === URL,
);
console.log(
  Buffer.from('aGk=', 'base64').toString(),
  Buffer === globalThis.Buffer,
  atob('aGk='),
  new TextDecoder().decode(new TextEncoder().encode('ü')),
);
try {
  assert.deepEqual({ a: 1 }, { a: 2 });
} catch ({ code, message }) {
  console.log(code, message.split('\n')[0]);
}
diagnostics.channel('own').subscribe((message, name) => console.log(name, message));
diagnostics.channel('own').publish('published');
const double = mock.fn((n) => n * 2);
console.log(double(4), double.mock.callCount());

// Consoles.
const lines = [];
const own = new Console({
  stdout: new Writable({ write: (chunk, _encoding, done) => (lines.push(String(chunk)), done()) }),
});
own.log('%s!', 'own');
own.table([{ a: 1 }]);
own.group('in');
own.dir({ b: 2 });
own.groupEnd();
own.time('t');
own.timeEnd('t');
own.count();
own.assert(false, 'asserted');
console.log(lines.map((line) => line.replace(/[\d.]+ms/, '… ms')));
console.error('to stderr');
console.timeEnd('never begun');

// Marks.
const observer = new PerformanceObserver((list) =>
  console.log(
    'observed',
    list.getEntries().map(({ name }) => name),
  ),
);
observer.observe({ entryTypes: ['mark', 'function'] });
measured.mark('seen');
measured.timerify(function timed() {})();
await sleep(10);
observer.disconnect();
const histogram = createHistogram();
histogram.record(5);
console.log(histogram.max, measured === performance);
const delay = monitorEventLoopDelay({ resolution: 2 });
console.log(delay.mean, delay.enable(), delay.enable());
delay.reset();
for (let turn = 0; turn < 5; turn++) await sleep(5);
console.log(delay.mean > 0, delay.disable());

// To wait without letting anybody else have a turn.
const before = Date.now();
console.log(
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30),
  Date.now() - before >= 29,
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 1, 30),
);
await writeFile('x', '1');
console.log(new EventEmitter() instanceof EventEmitter, structuredClone({ a: [1] }));
