/** SOFAJRaft 1.2.5. known-bugs/raft-libraries/BUGS.md describes its bugs. */

import type { CanaryCase, Insertion } from '../canary.ts';
import { crash, laggingReplica, noProgress } from './signatures.ts';

const folder = 'com/alipay/sofa/jraft';
const protoFile = `${folder}/storage/io/ProtoBufFile.java`;
const executor = `${folder}/storage/snapshot/SnapshotExecutorImpl.java`;

/** The index in the name of the snapshot's folder. Its metadata may be unreadable, by 481. */
const noteSnapshot: Insertion = {
  at: `${executor}:253 reader`,
  code: 'System.setProperty("canary.snapshot", "" + tmp.getLastSnapshotIndex());',
};

export const jraft: CanaryCase = {
  name: 'jraft',
  base: 'jraft-1.2.5',
  fixes: [],
  bugs: [
    {
      name: 'jraft-227',
      reached: { at: `${folder}/storage/snapshot/remote/RemoteFileCopier.java:133 OutputStream` },
      at: `${folder}/core/FSMCallerImpl.java:627 done`,
      signatures: [crash],
    },
    {
      name: 'jraft-481',
      reached: { at: `${protoFile}:120 renameTo` },
      at: `${protoFile}:87 throw`,
      signatures: [crash],
    },
    {
      name: 'jraft-606',
      reached: { at: `${executor}:565 downloadingSnapshot` },
      at: `${executor}:589 saved`,
      when: '!loadingSnapshot',
      signatures: [laggingReplica, noProgress],
    },
    {
      name: 'jraft-745',
      reached: { at: `${folder}/storage/snapshot/local/LocalSnapshotStorage.java:232 renameTo` },
      at: `${folder}/storage/impl/LogManagerImpl.java:1031 lastSnapshotId`,
      when: 'Long.getLong("canary.snapshot", 0) < firstLogIndex - 1',
      signatures: [crash],
      mark: 'not reproduced',
    },
  ],
  insertions: [noteSnapshot],
};

const renameDurably = [
  'if (sync && file.renameTo(new File(path)))',
  'try (java.nio.channels.FileChannel folder = java.nio.channels.FileChannel.open(file.getParentFile().toPath()))',
  '{ folder.force(true); return true; }',
].join(' ');

/** 481 ends most runs with a power cut, before 227 or 745 can show. */
export const repairedJraft: CanaryCase = {
  ...jraft,
  name: 'jraft-repaired',
  bugs: jraft.bugs.filter(({ name }) => name !== 'jraft-481'),
  insertions: [
    noteSnapshot,
    { at: `${protoFile}:115 sync`, code: 'output.flush();' },
    { at: `${protoFile}:120 renameTo`, code: renameDurably },
  ],
};
