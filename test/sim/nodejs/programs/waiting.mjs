// Functions of Node.js that wait or read a clock by themselves.
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import { createHistogram, createSlidingWindowHistogram, importHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { debounce, throttle } from 'node:util';
import vm from 'node:vm';
import { ZipEntry } from 'node:zlib';

const near = (ms) => Math.abs(ms - Date.now()) < 5000;
const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)';

const debounced = debounce((value) => value, 100);
let began = performance.now();
console.log(await Promise.all([debounced(1), debounced(2)]), performance.now() - began > 95);
const cancelled = debounced(3).catch(({ name }) => name);
debounced.cancel();
console.log(await cancelled);

for (const strict of [false, true]) {
  began = performance.now();
  const throttled = throttle(() => performance.now() - began, 2, 200, { strict });
  const times = await Promise.all([1, 2, 3, 4, 5].map(() => throttled()));
  console.log(times[2] > 195, times[4] > 395);
  // Its window has passed, so the next call is not delayed.
  await sleep(250);
  let isCalled = false;
  void throttled().then(() => (isCalled = true));
  await new Promise(setImmediate);
  console.log(isCalled);
}

const window = createSlidingWindowHistogram({ chunks: 2, chunkDuration: 400 });
window.record(7);
console.log(window.snapshot().count, window.snapshot().max);
await sleep(850);
window.record(3);
console.log(window.snapshot().count, window.snapshot().max);
const histogram = importHistogram(createHistogram().export());
histogram.recordDelta();
await sleep(50);
histogram.recordDelta();
console.log(histogram.max > 45e6);

began = performance.now();
console.log(vm.runInNewContext(block), performance.now() - began > 295);

console.log(near(ZipEntry.createSync('a', Buffer.from('a')).modified.getTime()));
fs.writeFileSync('file', '');
// A negative time means the present.
fs.utimesSync('file', -1, -1);
console.log(near(fs.statSync('file').mtimeMs));

// An agent does not reuse a socket whose timeout has passed while the thread was blocked.
const server = http.createServer((_request, response) => response.end());
await once(server.listen(0, '127.0.0.1'), 'listening');
const agent = new http.Agent({ keepAlive: true, timeout: 60_000 });
for (const isLate of [false, false, true]) {
  if (isLate) {
    Object.values(agent.freeSockets)[0][0].setTimeout(200);
    (0, eval)(block);
  }
  const request = http.get({ host: '127.0.0.1', port: server.address().port, agent });
  await once((await once(request, 'response'))[0].resume(), 'end');
  await sleep(10);
  console.log(request.reusedSocket);
}
server.close().closeAllConnections();
