/** ZooKeeper 3.9.3, whose protocol is Zab. Sources are in https://github.com/apache/zookeeper. */

import type { CanaryCase } from '../canary.ts';
import { wrongData } from './signatures.ts';

const folder = 'org/apache/zookeeper/server';
const database = `${folder}/ZKDatabase.java`;
const txnLog = `${folder}/persistence/FileTxnLog.java`;
const election = `${folder}/quorum/FastLeaderElection.java`;
const leader = `${folder}/quorum/Leader.java`;
const learner = `${folder}/quorum/Learner.java`;
const handler = `${folder}/quorum/LearnerHandler.java`;

export const zookeeper: CanaryCase = {
  name: 'zookeeper',
  base: 'zookeeper-4925',
  fixes: [
    {
      name: 'empty-last-log',
      source: '52f7af54c',
      reached: { at: `${txnLog}:717 storedFiles` },
      at: `${txnLog}:725 deleted`,
    },
    {
      name: 'logged-but-not-applied',
      source: '722ba9409',
      reached: { at: `${database}:302 fastForward` },
      at: `${database}:303 initialized`,
      when: 'zxid > canaryApplied',
    },
    {
      name: 'log-is-truncated',
      source: '43eedab16',
      reached: { at: `${learner}:561 DIFF` },
      at: `${learner}:597 truncateLog`,
    },
    {
      name: 'snapshot-from-leader',
      source: '0706b40af',
      reached: { at: `${learner}:745 snapshotNeeded` },
      at: `${learner}:746 takeSnapshot`,
      when: 'syncSnapshot',
    },
    {
      name: 'snapshot-sync-interrupted',
      source: 'efbd660e1',
      reached: { at: `${learner}:910 shutdown` },
      at: `${learner}:910 shutdown`,
      when: 'self.getSyncMode() == QuorumPeer.SyncMode.SNAP',
    },
    {
      name: 'diff-sync-interrupted',
      source: '697101810',
      reached: { at: `${learner}:910 shutdown` },
      at: `${learner}:910 shutdown`,
      when: 'self.getSyncMode() == QuorumPeer.SyncMode.DIFF',
    },
    {
      name: 'diff-logged-before-ack',
      source: 'b978dfb94',
      reached: { at: `${learner}:755 packetsCommitted` },
      at: `${learner}:789 commit`,
    },
    {
      name: 'proposal-open-at-new-leader',
      source: '9fcb805fa',
      reached: { at: `${learner}:798 setCurrentEpoch` },
      at: `${learner}:798 setCurrentEpoch`,
      when: '!packetsNotLogged.isEmpty()',
    },
    {
      name: 'connecting-outlasts-limit',
      source: '22ccb2e0f',
      reached: { at: `${learner}:425 remainingTimeout` },
      at: `${learner}:428 error`,
    },
    {
      name: 'commit-during-snapshot',
      source: '148c2cd6b',
      reached: { at: `${handler}:583 serializeSnapshot` },
      at: `${handler}:584 signature`,
      when: 'learnerMaster.getZKDatabase().getDataTreeLastProcessedZxid() > zxidToSend',
    },
    {
      name: 'gap-after-log-on-disk',
      source: '4cadbb1a6',
      reached: { at: `${handler}:878 sizeLimit` },
      at: `${handler}:891 currentZxid`,
    },
    {
      name: 'follower-has-unknown-proposal',
      source: '27d045af5',
      reached: { at: `${handler}:953 queuedZxid` },
      at: `${handler}:1010 TRUNC`,
    },
    {
      name: 'truncation-across-epochs',
      source: '9f102d311',
      reached: { at: `${handler}:953 queuedZxid` },
      at: `${handler}:1003 return`,
    },
    {
      name: 'follower-acks-too-late',
      source: 'eb1cb7292',
      reached: { at: `${handler}:1074 syncLimitCheck` },
      at: `${handler}:1080 shutdown`,
    },
    {
      name: 'epoch-already-accepted',
      source: '1a556bd13',
      reached: { at: `${leader}:1467 lastAcceptedEpoch` },
      at: `${leader}:1467 lastAcceptedEpoch`,
      when: 'lastAcceptedEpoch == epoch',
    },
    {
      name: 'same-zxid-in-older-epoch',
      source: 'e5a51ead5',
      reached: { at: `${election}:744 newEpoch` },
      at: `${election}:744 newEpoch`,
      when: 'newEpoch < curEpoch && newZxid == curZxid && newId > curId',
    },
    {
      name: 'elected-in-another-round',
      source: '6b7971022',
      reached: { at: `${election}:804 getMyId` },
      at: `${election}:811 predicate`,
    },
    {
      name: 'joins-leader-of-own-round',
      source: '9f2e2f238',
      reached: { at: `${election}:1151 electionEpoch` },
      at: `${election}:1155 setPeerState`,
    },
  ],
  bugs: [
    {
      name: 'zookeeper-4925',
      source: 'e5dd60bf0',
      reached: { at: `${learner}:784 processTxn` },
      at: `${handler}:1023 queuePacket`,
      // A leader sends a proposal without its predecessor in the same epoch.
      when: '(int) packetZxid > 1 && packetZxid != queuedZxid + 1',
      signatures: [...wrongData, { class: '^(consistency|convergence|updates)', reason: '.' }],
    },
  ],
  insertions: [{ at: `${database}:302 fastForward`, code: 'long canaryApplied = dataTree.lastProcessedZxid;' }],
};
