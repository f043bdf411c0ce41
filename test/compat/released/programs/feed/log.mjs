// A log of changes in one file, which is replaced atomically. With the mistake "deletes", watchers get no deletes.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [mistake, batch] = process.argv.slice(2);
const log = existsSync('log') ? JSON.parse(readFileSync('log', 'utf8')) : [];

function sync(path) {
  const file = openSync(path);
  fsyncSync(file);
  closeSync(file);
}

const methods = {
  change({ changes }) {
    const update = changes.map(([key, value]) => [log.length + 1, key, value]);
    writeFileSync('next', JSON.stringify([...log, update]), { flush: true });
    renameSync('next', 'log');
    sync('.');
    log.push(update);
    return update;
  },
  read: ({ key }) => log.flat().findLast((change) => change[1] === key)?.[2] ?? null,
  poll({ after, prefix }) {
    const updates = log.slice(after, after + Number(batch));
    const isSent = ([, key, value]) => key.startsWith(prefix) && (value !== null || mistake !== 'deletes');
    return { changes: updates.flat().filter(isSent), upTo: after + updates.length };
  },
};

sync('.');
createServer(async (request, response) => {
  const body = await json(request).catch(() => null);
  // An error of the disk ends the process.
  response.end(body && JSON.stringify(methods[body.f](body)));
}).listen(8080);
