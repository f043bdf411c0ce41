// Ways to the clock and to chance that go round what is global. Each has to give what the program sees itself.
import { createRequire } from 'node:module';
import util from 'node:util';
import vm from 'node:vm';

const code = '[Date.now(), new Date().getTime(), Math.random() < 1, typeof performance]';
const made = `return ${code}`;
const AsyncFunction = (async () => {}).constructor;
const ways = {
  direct: () => eval(code),
  indirect: () => (0, eval)(code),
  Function: () => new Function(made)(),
  called: () => Function(made)(),
  constructor: () => (() => 0).constructor(made)(),
  'of an async function': () => AsyncFunction(made)(),
  'of a generator': () => function* () {}.constructor(made)().next().value,
  'of a method': () => util.inspect.constructor(made)(),
  'of a class': () => URL.constructor(made)(),
  'the global object': () => Function('return this')().eval(code),
  'this context': () => vm.runInThisContext(code),
  'a new context': () => vm.runInNewContext('[Date.now(), new Date().getTime(), Math.random() < 1]'),
  'a function of a new context': () =>
    vm.runInNewContext('(() => 0).constructor("return [Date.now(), +new Date()]")()'),
  'a module made of text': async () => (await import(`data:text/javascript,export default ${code}`)).default,
  'an import in a function': async () =>
    (await new Function('name', 'return import(name)')('node:perf_hooks')).performance.timeOrigin,
  require: () => createRequire(import.meta.url)('node:perf_hooks').performance.timeOrigin,
  getBuiltinModule: () => process.getBuiltinModule('node:perf_hooks').performance.timeOrigin,
  'the time of an event': () => new Event('x').timeStamp,
  'the time of a file': () => new File([], 'x').lastModified,
  'a date in words': () => new Intl.DateTimeFormat('en', { dateStyle: 'short' }).format(),
  'a date of a date': () => new new Date(0).constructor().getTime(),
  Temporal: () => Temporal.Now.instant().epochMilliseconds,
  'Temporal of a new context': () => vm.runInNewContext('Temporal.Now.instant().epochMilliseconds'),
  'a UUID with a time': () =>
    parseInt(process.getBuiltinModule('crypto').randomUUIDv7().replace('-', '').slice(0, 12), 16),
  'compressed and read': async () => {
    const packed = new Blob(['x'.repeat(100)]).stream().pipeThrough(new CompressionStream('gzip'));
    return [(await new Response(packed).bytes()).length, Date.now()];
  },
};
for (const [name, way] of Object.entries(ways)) console.log(name, await way());
console.log(
  'chance',
  Math.random(),
  Function('return Math.random()')(),
  vm.runInNewContext('Math.random()'),
  crypto.randomUUID(),
);
