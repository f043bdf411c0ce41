/** Keeps lists, unless it is a standby: `standby.mjs INDEX BUG`. Only a final read comes back to the list k0. */

import { createServer } from 'node:http';

const [, , index, bug] = process.argv;
const lists = new Map();
let reads = 0;

/** Null is a refusal. */
function respond(key, element) {
  if (index !== '1' || bug === 'no-primary') return null;
  if (bug === 'drops-list' && lists.size > 2) lists.set('k0', []);
  const list = lists.get(key) ?? [];
  if (element !== undefined) {
    lists.set(key, [...list, Number(element)]);
    return true;
  }
  if (bug === 'unreadable-list' && key === 'k0' && lists.size > 2) return null;
  return bug === 'reads-stop' && ++reads > 3 ? null : list;
}

createServer(({ url }, response) => response.end(JSON.stringify(respond(...url.split('/').slice(1))))).listen(8080);
