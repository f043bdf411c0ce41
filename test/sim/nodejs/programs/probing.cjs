// What packages ask about the Node.js that runs them.
console.log(require('node:inspector').url(), require('node:sea').isSea(), require('node:domain').active);
console.log(typeof gc, typeof process.send);
console.log(process.mainModule === module, Object.keys(performance.nodeTiming.uvMetricsInfo));
require('node:child_process').execFile(process.execPath, ['--v8-options'], (error, text) => {
  console.log(error, /\s\s--stack-size /.test(text));
});
