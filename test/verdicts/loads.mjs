// Registers on one node, with bugs that a steady load does not meet. The argument names one.
import fs from 'node:fs';
import http from 'node:http';

const [bug] = process.argv.slice(2);
const lines = fs.existsSync('log') ? fs.readFileSync('log', 'utf8').split('\n') : [];
const records = lines.filter((line) => /^\[[^\0]*]$/.test(line)).map((line) => JSON.parse(line));
const values = new Map(bug === 'long-log' ? records.slice(0, 600) : records);
const startMs = performance.now();

function put(key, value) {
  fs.appendFileSync('log', `\n${JSON.stringify([key, value])}\n`, { flush: true });
  values.set(key, value);
  return true;
}

const isRecovering = () => bug === 'early-reads' && performance.now() < startMs + 3;

const operations = {
  read: (key) => (isRecovering() ? null : (values.get(key) ?? null)),
  write: put,
  cas: (key, from, to) => (values.get(key) ?? null) === from && put(key, to),
};

http
  .createServer((request, response) => {
    const [f, ...args] = JSON.parse(decodeURIComponent(request.url.slice(1)));
    const respond = () => response.end(JSON.stringify(operations[f](...args)));
    if (bug === 'slow') setTimeout(respond, 200);
    else respond();
  })
  .listen(8080);
