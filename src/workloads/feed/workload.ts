/** The `feed` workload, for servers: updates of a few keys, and watchers that must get each once and in order (docs/guides/feeds.md). */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { isChangeResult, isReadResult } from '../../../checkers/feed/shapes.ts';
import type { FeedChange, FeedOptions, FeedUpdate } from '../../definitions/feed.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { fieldsOf, isFields } from '../../core/json.ts';
import { passes } from '../promises.ts';
import { plainReads } from '../reads.ts';
import type { ExpectedResults } from '../results.ts';
import { serverServiceClient } from '../server-client.ts';
import type { Client, Workload } from '../workload.ts';
import { feedKind } from './checker.ts';
import { compaction, feedOperations, finalOperations } from './generator.ts';
import { hasRoundedPosition, KnownPositions, positionAdvice, type Cursor } from './positions.ts';
import { Watcher, type Poll } from './watchers.ts';
import { contentionOf } from '../contention.ts';

const results: ExpectedResults = {
  change: {
    expected: `return [[position, key, value], …] or nothing (${positionAdvice})`,
    accepts: (result) => isChangeResult(result) && !hasRoundedPosition({ changes: result }),
  },
  read: {
    expected: `return the value, or { value, position, upTo } (${positionAdvice})`,
    accepts: (result) => isReadResult(result) && !hasRoundedPosition(result),
  },
};

interface RunState {
  readonly known: KnownPositions;
  readonly watchers: Map<string, Watcher>;
  streams: number;
}

/** Each client gets its own copy of the `Cluster`, but all copies of a run have the same `faults`. */
const runs = new WeakMap<Cluster['faults'], RunState>();

function open(cluster: Cluster, home: NodeId): Client {
  const run: RunState = runs.get(cluster.faults) ?? { known: new KnownPositions(), watchers: new Map(), streams: 0 };
  runs.set(cluster.faults, run);
  const { known, watchers } = run;
  const { command, close } = serverServiceClient(cluster, home, results);
  return {
    asked(operation) {
      if (operation.f !== 'compact') return operation;
      const keep = Number(fieldsOf(operation.value)['keep']);
      return { ...operation, value: { keep, before: known.fromNewest(-keep) } };
    },
    async invoke({ f, key = '', value }) {
      if (f === 'watch') {
        const poll = value as unknown as Poll;
        const watcher = watchers.get(poll.watcher) ?? new Watcher(poll.watcher, known, () => ++run.streams);
        watchers.set(poll.watcher, watcher);
        return watcher.poll(cluster, home, poll);
      }
      if (f === 'read') {
        const response = await command({ f, key, value: null });
        if (response.type !== 'ok') return { ...response, type: 'fail' };
        // Scenarios take a plain null for a key that was lost.
        return isFields(response.value) ? response : { ...response, value: { value: response.value } };
      }
      if (f === 'compact') {
        const before = fieldsOf(value)['before'] as Cursor;
        if (before === null) return { type: 'fail', value, error: 'there is nothing to compact yet' };
        const response = await command({ f, value: before });
        if (response.type === 'ok') known.onCompacted(known.before(before));
        return { ...response, value };
      }
      const response = await command({ f, value: value as Json });
      if (response.type !== 'ok') return response;
      if (response.value === null) known.addUnreported((value as unknown as FeedUpdate).changes);
      else known.add(response.value as readonly FeedChange[]);
      return response;
    },
    close,
  };
}

export function feedWorkload(options: FeedOptions = {}): Workload {
  const checker = checkerOf('feed', feedKind, options);
  return {
    name: 'feed',
    description: 'updates and deletes at a server, and watchers that must get each of them once and in order',
    needs: ['change', 'read', 'watch'],
    updates: ['change'],
    contention: contentionOf('change'),
    background: ['watch', 'compact'],
    isExcused: ({ f, value }) => f === 'compact' && fieldsOf(value)['before'] === null,
    nonFatalChecks: [checker.name],
    maintenance: { f: 'compact', draw: (key, prng) => compaction(key, prng, options) },
    reads: plainReads,
    generator: (run) => feedOperations(run, options),
    finalGenerator: (run, keys) => finalOperations(options, run, keys),
    settledFor: (check, kind) =>
      check === 'feed' && ['stalled', 'unavailable'].includes(kind)
        ? ({ value }) => fieldsOf(value)['isFinal'] === true
        : null,
    open,
    promise: passes(checker),
    checkers: () => [checker],
  };
}
