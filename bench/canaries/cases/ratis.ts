/** Apache Ratis 3.0.0. known-bugs/raft-libraries/BUGS.md describes its bugs. */

import type { CanaryCase } from '../canary.ts';
import { crash, laggingReplica, noProgress, wrongData } from './signatures.ts';

const folder = 'org/apache/ratis/server';
const server = `${folder}/impl/RaftServerImpl.java`;
const leader = `${folder}/impl/LeaderStateImpl.java`;
const snapshots = `${folder}/impl/SnapshotInstallationHandler.java`;
const appender = `${folder}/leader/LogAppenderBase.java`;
const grpcAppender = 'org/apache/ratis/grpc/server/GrpcLogAppender.java';

/** Keeps the time since when a follower has answered heartbeats, with a full window of appends and no progress. */
const trackFullWindow = [
  'if (!heartbeat || !haveTooManyPendingRequests() || canaryMatchIndex != getFollower().getMatchIndex()',
  '|| getFollower().getLastRpcResponseTime().elapsedTimeMs() > 600) canaryFullSince = 0;',
  'else if (canaryFullSince == 0) canaryFullSince = System.nanoTime();',
  'canaryMatchIndex = getFollower().getMatchIndex();',
].join(' ');

export const ratis: CanaryCase = {
  name: 'ratis',
  base: 'ratis-3.0.0',
  fixes: [],
  bugs: [
    {
      name: 'ratis-2001',
      reached: { at: `${server}:1882 logEntry` },
      at: `${server}:1859 invocationId`,
      when: 'trx.getLogEntry() != null && trx.getLogEntry().getTerm() != next.getTerm()',
      signatures: [...wrongData, crash],
    },
    {
      name: 'ratis-2019',
      reached: { at: `${leader}:424 startupLogEntry` },
      at: `${leader}:424 startupLogEntry`,
      when: '!startupLogEntry.isInitialized()',
      signatures: [crash],
      mark: 'not reproduced',
    },
    {
      name: 'ratis-2084',
      reached: { at: `${snapshots}:177 assertTrue` },
      at: `${snapshots}:177 assertTrue`,
      when: 'lastIncludedIndex <= state.getLog().getLastCommittedIndex()',
      signatures: [laggingReplica],
      mark: 'not reproduced',
    },
    {
      name: 'ratis-2145',
      reached: { at: `${grpcAppender}:357 errCount`, when: '!heartbeat' },
      at: `${grpcAppender}:300 request`,
      // The fix frees the window after the timeout of 3 s.
      when: 'canaryFullSince != 0 && System.nanoTime() - canaryFullSince > 3.5e9',
      signatures: [laggingReplica, noProgress],
    },
    {
      name: 'ratis-2177',
      reached: {
        at: `${folder}/raftlog/segmented/SegmentedRaftLogWorker.java:469 getToDelete`,
        when: 'segments.getToDelete().length > 1',
      },
      at: `${folder}/raftlog/segmented/SegmentedRaftLogCache.java:471 assertTrue`,
      when: 'segment.getStartIndex() > lastClosed.getEndIndex() + 1',
      signatures: [crash],
    },
    {
      name: 'ratis-2274',
      reached: { at: `${leader}:781 CAUGHTUP` },
      at: `${leader}:781 CAUGHTUP`,
      when: 'follower.getMatchIndex() < server.getRaftConf().getLogEntryIndex()',
      signatures: [noProgress],
      mark: 'not reproduced',
    },
    {
      name: 'ratis-2487',
      reached: { at: `${appender}:267 previous` },
      at: `${appender}:267 previous`,
      when: 'previous == null',
      signatures: [{ class: '.', reason: 'Previous TermIndex not found' }],
      mark: 'heals itself',
    },
  ],
  insertions: [
    { at: `${grpcAppender}:298 appendLog`, code: 'private long canaryFullSince, canaryMatchIndex;' },
    { at: `${grpcAppender}:299 pending`, code: trackFullWindow },
  ],
};
