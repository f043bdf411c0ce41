import { defineSystem } from 'clew/system';
import { etcd, filesWith } from './etcd.mjs';
import { system as bundled } from './node_modules/clew/systems/servers/etcd-feed.ts';

const { name, promise, workloads, feed, client } = bundled;

/** The settings of the bundled definition, by their names in 3.5 and in 3.7. A file may have unknown ones. */
const limits = Object.fromEntries(
  ['experimental-', ''].flatMap((prefix) => [
    [`${prefix}compaction-batch-limit`, 2],
    [`${prefix}watch-progress-notify-interval`, 1e9],
  ]),
);

export const system = defineSystem({
  ...etcd,
  name,
  promise,
  workloads,
  feed,
  client,
  variations: {},
  files: filesWith(limits),
});
