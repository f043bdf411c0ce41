/** The client of server.ts. With the setting `via`, all calls go to that host. */

import { defineSystem, httpRequest } from 'clew/system';

const call = async (host: string, json: object) =>
  (await httpRequest(`http://${host}:8080/`, { json })).json<number | null>();

export const system = defineSystem({
  name: 'db',
  workloads: ['register'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock'],
  excludedFaults: ['delete-pod'],
  settingNames: ['via'],
  // The pods are new for each test.
  reset: () => Promise.resolve(),
  client({ host: own, settings: { via } }) {
    const host = typeof via === 'string' ? via : own;
    return { read: (key) => call(host, { key }), write: (key, value) => call(host, { key, value }) };
  },
});
