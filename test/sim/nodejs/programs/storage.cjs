// Web storage, and other state that belongs to one process.
const { boundedChannel, subscribe } = require('node:diagnostics_channel');

console.log(typeof localStorage, typeof localStorage, sessionStorage instanceof Storage, sessionStorage.length);
sessionStorage.setItem('b', 1);
sessionStorage.a = {};
console.log({ ...sessionStorage }, sessionStorage.key(0), sessionStorage.key(2), sessionStorage.getItem('b'));
delete sessionStorage.a;
console.log('a' in sessionStorage, sessionStorage.a, sessionStorage.getItem('a'), sessionStorage.length);

subscribe('tracing:job:start', (message) => console.log('starts', message));
boundedChannel('job').run({ id: 1 }, () => console.log(console.createTask('job').run(() => 'runs')));

const empty = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const compile = (type) => WebAssembly.instantiateStreaming(new Response(empty, { headers: { 'content-type': type } }));
process.addUncaughtExceptionCaptureCallback(({ message }) => (console.log('first', message), true));
process.addUncaughtExceptionCaptureCallback(({ message }) => console.log('second', message));
process.on('exit', () => console.log('never'));
setTimeout(async () => {
  console.log(Object.keys(await compile('application/wasm')).toSorted());
  await compile('text/plain').catch(({ code, message }) => console.log(code, message));
  setTimeout(() => process.reallyExit(3), 10);
  process.nextTick(() => {
    throw new Error('thrown');
  });
}, 10);
