/** The mutants that no faults can show under a system's default workload and settings. Every other miss counts. */

export const outOfReach: Readonly<Record<string, string>> = {
  'raft lease-after-transfer': 'only the workload `read-levels` has lease reads',
  'raft lease-trusts-clocks': 'only the workload `read-levels` has lease reads',
  'zab back-in-time': 'only the workload `local-reads` has local reads',
  'paxos small-fast-quorum': 'fast ballots need `fast=true`',
  'paxos collision-forgotten': 'fast ballots need `fast=true`',
  'crdt applied-again': 'nodes send operations only with `ship=operations`',
  'two-phase-commit funds-not-held': 'the default workload has no balances',
  'hotstuff fixed-timeout': 'it needs a network that stays slower than `timeoutMs` after healing',
  'pbft fixed-timeout': 'it needs a network that stays slower than `timeoutMs` after healing',
};
