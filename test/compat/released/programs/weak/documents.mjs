/** The server of documents.ts: maps and lists in memory. */

import { createServer } from 'node:http';

const values = new Map();
const methods = {
  read: (value) => value,
  put: (map, field, value) => (map[field] = value),
  remove: (map, field) => field in map && (process.argv[2] === 'remove' || delete map[field]),
  insert: (list, index, element) => list.splice(index, 0, element).length,
  delete: (list, index) => list.splice(index, 1)[0] ?? false,
};
createServer(async (request, response) => {
  let text = '';
  for await (const part of request) text += part;
  const { f, type, key, args } = JSON.parse(text);
  if (!values.has(key)) values.set(key, type === 'map' ? {} : []);
  response.end(JSON.stringify(methods[f](values.get(key), ...args)));
}).listen(8080);
