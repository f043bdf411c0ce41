/** `clew/system`: data types with rules, on one replica. With `--set mistake=remove`, removed fields stay. */

import { dataTypeOf, defineSystem, type DataTypeClient, type Json, type ServerClient } from 'clew/system';

export const system = defineSystem({
  name: 'documents',
  workloads: ['crdt'],
  dataTypes: { map: ['put-wins', 'converges'], list: 'keeps-order' },
  sizes: [1],
  port: 8080,
  settingNames: ['mistake'],
  run: ({ settings }) => ({ command: ['node', `${import.meta.dirname}/documents.mjs`, String(settings['mistake'])] }),
  client({ host }): ServerClient & DataTypeClient {
    const method = (f: string) => async (key: string, ...args: unknown[]) => {
      const body = JSON.stringify({ f, type: dataTypeOf(key), key, args });
      return (await (await fetch(`http://${host}:8080`, { method: 'POST', body })).json()) as Json;
    };
    return {
      read: method('read'),
      put: method('put'),
      remove: method('remove'),
      insert: method('insert'),
      delete: method('delete'),
      goOffline: async () => {},
      goOnline: async () => {},
    };
  },
});
