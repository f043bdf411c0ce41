// A correct store on one node. It appends its updates to the file that its argument names, or keeps them only in memory.
import fs from 'node:fs';
import http from 'node:http';

const [file] = process.argv.slice(2);
const lines = file !== undefined && fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n') : [];
const values = new Map(lines.filter((line) => /^\[[^\0]*]$/.test(line)).map((line) => JSON.parse(line)));
if (!fs.existsSync('started')) fs.writeFileSync('started', '', { flush: true });

const get = (key) => values.get(key) ?? null;

function put(key, value) {
  if (file !== undefined) fs.appendFileSync(file, `\n${JSON.stringify([key, value])}\n`, { flush: true });
  values.set(key, value);
  return value;
}

const operations = {
  read: get,
  write: put,
  cas: (key, from, to) => get(key) === from && put(key, to) === to,
  add: (key, element) => put(key, [...(get(key) ?? []), element]),
  increment: (key) => put(key, get(key) + 1),
  pay: async () => (await fetch('http://bank.example.com/')).status,
};

http
  .createServer(async (request, response) => {
    const [f, ...args] = JSON.parse(decodeURIComponent(request.url.slice(1)));
    response.end(JSON.stringify(await operations[f](...args)));
  })
  .listen(8080);
