/** The default of 150 to 300 ms is too short for several JVMs on one core. */
export const timeouts = {
  'raft.server.rpc.timeout.min': '500ms',
  'raft.server.rpc.timeout.max': '1000ms',
  'raft.server.leaderelection.leader.step-down.wait-time': '1s',
};

/** A node that misses about 40 writes needs a snapshot. */
export const frequentSnapshots = {
  'raft.server.snapshot.auto.trigger.enabled': true,
  'raft.server.snapshot.auto.trigger.threshold': 50,
  'raft.server.snapshot.retention.file.num': 3,
  'raft.server.log.segment.size.max': '2KB',
  'raft.server.log.purge.gap': 1,
  'raft.server.log.purge.upto.snapshot.index': true,
};
