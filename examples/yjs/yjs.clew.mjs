/** Three devices that edit the maps and lists of one Yjs document. Run `npm ci` in this folder first. */

import { dataTypeOf, defineSystem, httpRequest } from 'clew/system';

async function call(host, ...request) {
  const response = await httpRequest(`http://${host}:8080`, { json: request });
  return response.json();
}

export const system = defineSystem({
  name: 'yjs',
  sizes: [3],
  family: 'leaderless',
  workloads: ['crdt'],
  dataTypes: { map: 'last-write-wins', list: 'keeps-order' },
  // The app does not sync its file, so it may lose edits in a power cut.
  survives: ['partition', 'packet', 'kill', 'pause'],
  settlesWithinS: 15,
  settingNames: ['bug'],
  run: ({ name, nodes, directory, settings }) => ({
    command: ['node', 'device.mjs', ...nodes.filter((node) => node.name !== name).map(({ host }) => host)],
    cwd: '.',
    env: { FILE: `${directory}/updates`, BUG: settings.bug ?? '' },
  }),
  port: 8080,
  client: ({ host }) => ({
    read: (key) => call(host, 'read', key, dataTypeOf(key)),
    put: (key, field, value) => call(host, 'edit', 'put', key, field, value),
    remove: (key, field) => call(host, 'edit', 'remove', key, field),
    insert: (key, index, element) => call(host, 'edit', 'insert', key, index, element),
    delete: (key, index) => call(host, 'edit', 'delete', key, index),
    goOffline: () => call(host, 'goOffline'),
    goOnline: () => call(host, 'goOnline'),
  }),
});
