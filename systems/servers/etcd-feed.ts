/** etcd's watches, revisions and compaction. Needs the package `protobufjs`. */

import { defineSystem } from '../../src/definitions/define.ts';
import type { FeedClient } from '../../src/definitions/feed.ts';
import { programsOf, Refused, type Program } from '../../src/definitions/server.ts';
import { watchClient } from './etcd-watch.ts';
import { ask, system as etcd, thresholds, configurationFiles } from './etcd.ts';

interface Response {
  readonly header: { readonly revision: string };
  readonly responses?: readonly { readonly response_delete_range?: { readonly deleted?: string } }[];
  readonly kvs?: readonly Record<'value' | 'mod_revision', string>[];
}

/**
 * By default, markers come every ten minutes, and one batch compacts all that a run writes. etcd 3.7 has other names for
 * these settings, and ignores an unknown variable where it would refuse a flag.
 */
const env = { ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: '1s', ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: '2' };

/** The same for a configuration file, with which etcd ignores its variables. */
const limits = { 'experimental-watch-progress-notify-interval': 1e9, 'experimental-compaction-batch-limit': 2 };

const withSmallLimits = (program: Program): Program => ({
  ...program,
  env: { ...program.env, ...env },
  ...(program.simulated && { simulated: withSmallLimits(program.simulated) }),
});

export const system = defineSystem({
  ...etcd,
  variations: thresholds,
  name: 'etcd-feed',
  description: 'the watches of etcd, with transactions, deletes and compaction',
  consistency: 'linearizable',
  promise: 'a watch gets each revision once, whole and in order, or learns that it is compacted',
  workloads: ['feed'],
  feed: { futureStarts: true },
  settingNames: etcd.settingNames?.filter((name) => name !== 'reads') ?? [],
  files: (node) => configurationFiles(node, limits),
  run: (...given) => programsOf(etcd, ...given).map(withSmallLimits),
  client: async (node): Promise<FeedClient<number>> => ({
    ...(await watchClient(node)),
    async change({ changes, bytes }) {
      const success = changes.map(([key, value]) =>
        value === null
          ? { requestDeleteRange: { key: btoa(key) } }
          : { requestPut: { key: btoa(key), value: btoa(String(value).padEnd(bytes)) } },
      );
      const { header, responses = [] } = await ask<Response>(node, 'kv/txn', { success });
      return changes
        .filter(([, value], i) => value !== null || responses[i]?.response_delete_range?.deleted !== undefined)
        .map((change) => [Number(header.revision), ...change]);
    },
    async read(key) {
      const { header, kvs: [entry] = [] } = await ask<Response>(node, 'kv/range', { key: btoa(key) });
      const found = entry && { value: Number(atob(entry.value)), position: Number(entry.mod_revision) };
      return { value: null, ...found, upTo: Number(header.revision) };
    },
    compact: (revision) =>
      ask(node, 'kv/compaction', { revision }).catch((thrown: unknown) => {
        throw String(thrown).includes('has been compacted') ? new Refused('already compacted') : thrown;
      }),
  }),
});
