/** openraft 0.9.26 with four bugs of ours. Each needs a fault in the middle of an activity: see ../planted/README.md. */

import type { CanaryCase, Insertion } from '../canary.ts';
import { crash, laggingReplica, noProgress, wrongData } from './signatures.ts';

const engine = 'src/engine/engine_impl.rs';
const candidate = 'src/proposer/candidate.rs';
const transport = 'src/network/snapshot_transport.rs';
const helper = 'src/storage/helper.rs';

/** A restarted node resumes leading if its stored vote is for itself, even if no quorum has granted that vote. */
const candidateResumesLeading: Insertion = {
  at: `${engine}:158 is_leader`,
  code: [
    'if self.state.is_leading(&self.config.id) && !self.state.vote_ref().is_committed() {',
    'let mut vote = self.state.vote_ref().clone(); vote.commit(); let _ = self.vote_handler().update_vote(&vote); }',
  ].join(' '),
};
const replacesCommitted = [
  '({ let (mut index, mut found) = (0, false); while index < entries.len() {',
  'let id = crate::RaftLogId::get_log_id(&entries[index]);',
  'found |= matches!(self.state.committed(), Some(last) if id.index <= last.index && id > last); index += 1 } found })',
].join(' ');

/** A candidate in a joint configuration has a tally only for the new voters, but asks the old ones too. */
const tallyLacksOldVoters: readonly Insertion[] = [
  { at: `${candidate}:31 progress`, code: 'pub(crate)' },
  {
    at: `${engine}:132 candidate`,
    code: [
      'if let [_, voters] = &membership.get_joint_config()[..] {',
      'let quorum = crate::quorum::Joint::new(vec![voters.iter().cloned().collect::<Vec<_>>()]);',
      'self.candidate.as_mut().unwrap().progress = crate::progress::VecProgress::new(quorum, [], false); }',
    ].join(' '),
  },
];

/** A node streams to one follower at a time, once that has taken a first chunk. A timeout does not return the permit. */
const permitLostAtTimeout: readonly Insertion[] = [
  {
    at: `${transport}:148 offset`,
    code: [
      'use std::sync::atomic::{AtomicBool, Ordering::SeqCst};',
      'static IS_TAKEN: AtomicBool = AtomicBool::new(false); static IS_LOST: AtomicBool = AtomicBool::new(false);',
      'struct Permit; impl Drop for Permit { fn drop(&mut self) { IS_TAKEN.store(false, SeqCst) } }',
      'let mut permit = None::<Permit>;',
    ].join(' '),
  },
  { at: `${transport}:208 timed out`, code: 'IS_LOST.fetch_or(permit.is_some(), SeqCst); std::mem::forget(permit);' },
  {
    at: `${transport}:293 n_read`,
    code: [
      'if permit.is_none() { if IS_TAKEN.swap(true, SeqCst) { C::sleep(Duration::from_millis(100)).await; continue; }',
      'permit = Some(Permit); }',
    ].join(' '),
  },
];

/** A follower stores the end of a received snapshot as committed before it stores the snapshot. */
const commitStoredBeforeSnapshot: Insertion = {
  at: 'src/core/raft_core.rs:1733 sm_handle',
  code: [
    'let end = match &command.payload {',
    'crate::core::sm::CommandPayload::InstallFullSnapshot { snapshot } => snapshot.meta.last_log_id.clone(), _ => None };',
    'if end.is_some() { self.log_store.save_committed(end).await?; }',
  ].join(' '),
};

export const plantedOpenraft: CanaryCase = {
  name: 'openraft-planted',
  base: 'current-openraft',
  fixes: [],
  bugs: [
    {
      name: 'planted-5',
      reached: { at: `${engine}:158 is_leader` },
      at: `${engine}:462 following_handler`,
      when: replacesCommitted,
      signatures: [...wrongData, crash, laggingReplica, noProgress],
    },
    {
      name: 'planted-6',
      reached: { at: `${engine}:132 candidate` },
      at: `${candidate}:91 granted`,
      when: 'self.progress.is_voter(target).is_none()',
      signatures: [{ class: '.', reason: 'target not in quorum set' }],
    },
    {
      name: 'planted-7',
      reached: { at: `${transport}:199 install_snapshot` },
      at: `${transport}:289 done`,
      when: '!done && IS_LOST.load(SeqCst)',
      signatures: [laggingReplica, noProgress],
      alsoCausedBy: 'planted-5',
    },
    {
      name: 'planted-8',
      reached: { at: `${helper}:96 last_applied` },
      at: `${helper}:100 reapply_committed`,
      when: 'end > last_log_id.next_index()',
      signatures: [{ class: '.', reason: 'Failed to get log entries' }],
      alsoCausedBy: 'planted-5',
    },
  ],
  insertions: [candidateResumesLeading, ...tallyLacksOldVoters, ...permitLostAtTimeout, commitStoredBeforeSnapshot],
};
