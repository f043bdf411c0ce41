/**
 * An app that edits its own Yjs document, also offline, and saves each change. It pulls what it lacks from the other
 * devices, whose addresses are its arguments. The variable BUG plants a mistake in that synchronization.
 */

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import * as Y from 'yjs';

const { BUG: bug, FILE: file } = process.env;
const encode = (bytes) => Buffer.from(bytes).toString('base64');
const decode = (text) => Buffer.from(text, 'base64');

function load() {
  const loaded = new Y.Doc();
  const saved = readFileSync(file, { encoding: 'utf8', flag: 'a+' });
  for (const line of saved.split('\n').slice(0, -1)) Y.applyUpdate(loaded, decode(line));
  loaded.on('update', (update) => appendFileSync(file, `${encode(update)}\n`));
  return loaded;
}

let doc = load();
/** While it is offline: the file as it was before, and the edits since. */
let offline = null;

const edits = {
  put: (key, field, value) => doc.getMap(key).set(field, value),
  remove: (key, field) => doc.getMap(key).has(field) && doc.getMap(key).delete(field),
  insert: (key, index, element) => doc.getArray(key).insert(Math.min(index, doc.getArray(key).length), [element]),
  delete(key, index) {
    const element = doc.getArray(key).get(index) ?? false;
    if (element !== false) doc.getArray(key).delete(index);
    return element;
  },
};

const methods = {
  read: (key, type) => (type === 'map' ? doc.getMap(key) : doc.getArray(key)).toJSON(),
  edit(name, ...args) {
    // An id for each user in place of each document: two devices then give different updates the same number.
    if (bug === 'shared-client-id') doc.clientID = 1;
    offline?.edits.push(() => edits[name](...args));
    return edits[name](...args);
  },
  changesSince: (vector) => (offline === null ? encode(Y.encodeStateAsUpdate(doc, decode(vector))) : null),
  goOffline() {
    offline ??= { saved: readFileSync(file), edits: [] };
  },
  goOnline() {
    if (offline === null) return;
    if (bug === 'repeats-offline-edits') for (const edit of offline.edits) edit();
    if (bug === 'discards-offline-edits') {
      writeFileSync(file, offline.saved);
      doc = load();
    }
    offline = null;
  },
};

async function pullFrom(host) {
  for (; ; await sleep(200)) {
    const body = JSON.stringify(['changesSince', encode(Y.encodeStateVector(doc))]);
    const changes = await fetch(`http://${host}:8080`, { method: 'POST', body, signal: AbortSignal.timeout(2000) })
      .then((response) => response.json())
      .catch(() => null);
    if (changes !== null && offline === null) Y.applyUpdate(doc, decode(changes));
  }
}

createServer((request, response) => {
  json(request).then(
    ([name, ...args]) => response.end(JSON.stringify(methods[name](...args) ?? null)),
    () => response.destroy(),
  );
}).listen(8080);
await Promise.all(process.argv.slice(2).map(pullFrom));
