/** hashicorp/raft 1.8.0 with four bugs of ours. Each needs a fault in the middle of an activity: see ../planted/README.md. */

import type { CanaryCase, Insertion } from '../canary.ts';
import { laggingReplica, noProgress, wrongData } from './signatures.ts';

/** The release's own bugs have the same symptoms, and would end runs early. */
const repairs: readonly Insertion[] = [
  // Heartbeats race with the main loop (issue 695, and terms that go back).
  { at: 'api.go:630 SetHeartbeatHandler', code: '//' },
  // An old entry hides the end of a snapshot (issue 697).
  {
    at: 'raft.go:1497 prevLogTerm',
    code: 'if index, term := r.getLastSnapshot(); index == a.PrevLogEntry { lastIdx, lastTerm = index, term };',
  },
  // A candidate that gets a snapshot never forgets its sender.
  { at: 'raft.go:1874 req.ID', code: 'if r.getState() == Candidate { r.setState(Follower) };' },
];

/** A new leader counts its no-op as applied, although another leader's command may replace it. */
const noopAppliedEarly: readonly Insertion[] = [
  { at: 'raft.go:469 runLeader', code: 'var skippedIndex uint64;' },
  {
    at: 'raft.go:576 leaderLoop',
    code: 'if noop.log.Index == r.getLastApplied()+1 { skippedIndex = noop.log.Index; r.setLastApplied(skippedIndex) };',
  },
  { at: 'raft.go:1299 lastApplied', code: 'if index == skippedIndex && index == lastApplied { return };' },
];

/** The log is compacted up to what is applied when the snapshot ends. The trailing entries hide that if it ends soon. */
const compactionBeyondSnapshot: readonly Insertion[] = [
  { at: 'snapshot.go:126 takeSnapshot', code: 'var compactedIndex uint64;' },
  { at: 'snapshot.go:206 compactLogs', code: 'snapReq.index = r.getLastApplied();' },
  { at: 'snapshot.go:245 DeleteRange', code: 'compactedIndex = maxLog;' },
];

/** A follower that is catching up does not stand for election, and so never forgets its leader either. */
const leaderKeptInCatchUp: readonly Insertion[] = [
  { at: 'raft.go:159 runFollower', code: 'var isCatchingUp bool;' },
  { at: 'raft.go:227 LeaderWithID', code: 'if isCatchingUp { continue };' },
  { at: 'raft.go:1507 NoRetryBackoff', code: 'isCatchingUp = a.LeaderCommitIndex > lastIdx;' },
  {
    at: 'raft.go:1601 Success',
    code: 'if a.PrevLogEntry > 0 { isCatchingUp = a.LeaderCommitIndex > r.getLastIndex() };',
  },
  { at: 'raft.go:1894 getSnapshotVersion', code: 'isCatchingUp = true;' },
];

/** A guard against crash loops skips a snapshot whose restore did not finish, although the log before it is gone. */
const snapshotSkippedAfterCrash: readonly Insertion[] = [
  { at: 'api.go:645 restoreSnapshot', code: 'var keyRestoring = []byte("Restoring"); var hasSkipped bool;' },
  { at: 'api.go:653 snapshots', code: 'unfinished, _ := r.stable.Get(keyRestoring);' },
  {
    at: 'api.go:654 tryRestoreSingleSnapshot',
    code: 'if string(unfinished) == snapshot.ID { hasSkipped = true; continue };',
  },
  {
    at: 'api.go:711 fsmRestoreAndMeasure',
    code: 'if !hasSkipped { r.stable.Set(keyRestoring, []byte(snapshot.ID)); defer r.stable.Set(keyRestoring, []byte("none")) };',
  },
];

export const plantedHashicorpRaft: CanaryCase = {
  name: 'hashicorp-raft-planted',
  base: 'current-hashicorp-raft-members',
  fixes: [],
  bugs: [
    {
      name: 'planted-1',
      at: 'raft.go:1571 processConfigurationLogEntry',
      when: 'newEntry.Index == skippedIndex && newEntry.Type == LogCommand',
      signatures: wrongData,
    },
    {
      name: 'planted-2',
      at: 'api.go:617 panic',
      when: '!hasSkipped',
      alternatives: [
        { at: 'replication.go:370 nextIndex', when: 's.nextIndex == meta.Index+1 && meta.Index < compactedIndex' },
      ],
      signatures: [{ class: '.', reason: 'log not found' }, laggingReplica],
    },
    {
      name: 'planted-3',
      at: 'raft.go:1787 rejecting',
      when: 'isCatchingUp && time.Since(r.lastContact) > 3*time.Second',
      signatures: [noProgress],
    },
    {
      name: 'planted-4',
      at: 'api.go:617 panic',
      when: 'hasSkipped',
      alternatives: [{ at: 'api.go:686 failed', when: 'hasSkipped' }],
      signatures: [{ class: '.', reason: 'log not found|failed to load any existing snapshots' }],
    },
  ],
  insertions: [
    ...repairs,
    ...noopAppliedEarly,
    ...compactionBeyondSnapshot,
    ...leaderKeptInCatchUp,
    ...snapshotSkippedAfterCrash,
  ],
};
