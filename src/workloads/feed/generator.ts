/** Draws the operations of the workload `feed`. Each run has only some of its features, since one may hide the bugs of another. */

import type { FeedOptions } from '../../definitions/feed.ts';
import { random, type Random } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { lift, phases } from '../generator/index.ts';
import { unfolded, type What } from '../mix.ts';
import type { Maintenance, WorkloadOptions } from '../workload.ts';
import { futureWatcher, movingWatchers, slowWatcher, type Poll } from './watchers.ts';

const keys = ['a0', 'a1', 'a2', 'b0', 'b1', 'b2'];
const shares = { read: 0.15, watch: 0.35 } as const;

/** A run draws one value of each list. All but `bytes` are probabilities. */
const swarm = {
  /** An update only deletes. */
  deletion: [0.2, 0.4],
  compaction: [0, 0, 0.03, 0.1],
  marker: [0, 0.5],
  bytes: [0, 0, 2000],
  crowd: [0, 0.08],
  futureStart: [0, 0.2, 0.2],
  /** A poll is the slow watcher's. */
  slowPoll: [0.02, 0.004],
  disconnect: [0, 0.06],
} as const;
type Features = Readonly<Record<keyof typeof swarm, number>>;

/** More watches on one connection than servers commonly buffer responses for. */
const defaultCrowdSize = 200;
/** A far start is still in the future when its node has caught up by a snapshot. */
const futureOffsets = { near: 40, far: 1000 } as const;
const silencesMs = [0, 300, 1500];
/** Long enough for the last updates to be sent into it. */
const finalSilenceMs = 1500;
const defaultSettlingS = 60;
const deletesBeforeCompaction = 0.75;

const featuresOf = (seed: number): Features =>
  Object.fromEntries(
    Object.entries(swarm).map(([name, values]) => [name, random(seed, 'feed', name).pick(values)]),
  ) as Features;

const poll = (value: Poll): What => ({ f: 'watch', value: { ...value } });

function drawPoll(prng: Random, watcher: string, features: Features, options: FeedOptions): What {
  const { futureStarts = false, crowdSize = defaultCrowdSize } = options;
  const has = (probability: number): boolean => prng.next() < probability;
  const isMoving = movingWatchers.includes(watcher);
  const past = prng.pick(['resume', 'resume', 0, 'oldest', 'beginning', -1 - prng.int(20)] as const);
  return poll({
    watcher,
    from: futureStarts && has(features.futureStart) ? 1 + prng.int(futureOffsets.near) : past,
    ...(isMoving && has(0.5) && { moves: true }),
    ...(isMoving && has(features.crowd) && { moves: true, copies: crowdSize }),
    ...(has(features.marker) && { markers: true }),
    // The others have to last until their node gets a snapshot or a new leader.
    ...(isMoving && has(features.disconnect) && { silenceMs: prng.pick(silencesMs) }),
  });
}

function drawChange(
  prng: Random,
  value: number,
  { deletion, bytes }: Features,
  { singleKey = false }: FeedOptions,
): What {
  const chosen = prng.shuffle(keys).slice(0, singleKey ? 1 : prng.pick([1, 1, 1, 2, 3]));
  const deletionProbability = prng.next() < deletion ? 1 : 0.1;
  const changes = chosen.map((key) => [key, prng.next() < deletionProbability ? null : value]);
  return { f: 'change', key: chosen[0] ?? '', value: { changes, bytes } };
}

export function feedOperations({ seed, nodes }: WorkloadOptions, options: FeedOptions): Generator {
  const features = featuresOf(seed);
  const draw = (ordinal: number): What => {
    const prng = random(seed, 'feed', ordinal);
    const share = prng.next();
    if (ordinal === 1) return poll({ watcher: slowWatcher, from: 'beginning' });
    if (share < shares.read) return { f: 'read', key: prng.pick(keys), value: null };
    if (share < shares.read + shares.watch) {
      if (options.futureStarts === true && prng.next() < features.futureStart)
        return poll({ watcher: futureWatcher(prng.pick(nodes)), from: futureOffsets.far });
      const watcher = prng.next() < features.slowPoll ? slowWatcher : prng.pick([...nodes, ...movingWatchers]);
      return drawPoll(prng, watcher, features, options);
    }
    if (share >= 1 - features.compaction) return { f: 'compact', value: { keep: prng.pick([0, 0, 1, 3, 10]) } };
    return drawChange(prng, ordinal, features, options);
  };
  return unfolded(1, (ordinal) => [draw(ordinal), ordinal + 1]);
}

/**
 * A compaction of all but the newest change. A delete is the harder case, since nothing else of its key is left. The
 * node's position must not fall, and its watcher must get that change.
 */
export function compaction(key: string, prng: Random, { singleKey = false }: FeedOptions): Maintenance {
  // Some of them may not exist.
  const chosen = [key, ...prng.shuffle(keys.filter((other) => other !== key))].slice(0, singleKey ? 1 : 3);
  const deletion = { f: 'change', key, value: { changes: chosen.map((one) => [one, null]), bytes: 0 } };
  return {
    calls: [...(prng.next() < deletesBeforeCompaction ? [deletion] : []), { f: 'compact', value: { keep: 0 } }],
    checksAt: (node) => [{ f: 'read', key, value: null }, poll({ watcher: node, from: 'oldest', moves: true })],
  };
}

/** Every stream has to deliver the last updates, also if they were lost with a connection and no later one shows the gap. */
export function finalOperations(
  { futureStarts = false }: FeedOptions,
  { seed, nodes, settlesWithinS = defaultSettlingS }: WorkloadOptions,
  used: readonly string[],
): Generator {
  const polls = (watchers: readonly string[], more: Partial<Poll>): Generator =>
    lift(watchers.map((watcher) => poll({ watcher, from: 'resume', isFinal: true, ...more })));
  const all = [slowWatcher, ...nodes, ...(futureStarts ? nodes.map(futureWatcher) : []), ...movingWatchers];
  const drain = polls(all, { drainsWithinS: settlesWithinS });
  return phases(
    lift(used.map((key) => ({ f: 'read', key }))),
    polls(all, {}),
    polls(featuresOf(seed).disconnect > 0 ? movingWatchers : [], { silenceMs: finalSilenceMs }),
    lift(['a0', 'b0'].map((key) => ({ f: 'change', key, value: { changes: [[key, 0]], bytes: 0, isFinal: true } }))),
    drain,
    // A node may serve only now, and a stream may have revealed a later change.
    drain,
  );
}
