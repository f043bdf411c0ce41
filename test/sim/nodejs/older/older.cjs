const util = require('node:util');

console.log(util.isNullOrUndefined(undefined), util.isString('a'), util.isRegExp(/a/), util.isObject(null));
console.log(require('node:inspector').url());
require('node:child_process').execFile(process.execPath, ['--v8-options'], (error, text) => {
  console.log(error, /\s\s--stack-size /.test(text));
});
