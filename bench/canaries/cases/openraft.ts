/**
 * openraft 0.9.0. known-bugs/raft-libraries/BUGS.md describes its bugs. The conditions use no closures or iterators, which the
 * compiler may turn into functions that the search would see.
 */

import type { CanaryCase } from '../canary.ts';
import { crash, noProgress, wrongData } from './signatures.ts';

const transport = 'src/network/snapshot_transport.rs';
const follower = 'src/engine/handler/following_handler/mod.rs';
const progress = 'src/progress/mod.rs';

/** The same generic code tracks the voters' clocks, whose type is smaller. */
const tracksLog = 'size_of::<P>() > 16';
/** The service changes one member at a time, so a joint quorum is a majority of all voters too. */
const lacksQuorum = [
  '{ let (mut voter, mut acks) = (0, 0);',
  'while voter < self.voter_count { if !(prog > self.vector[voter].1.borrow()) { acks += 1 } voter += 1 }',
  '2 * acks <= self.voter_count }',
].join(' ');
const members = 'self.state.membership_state';
const effective = `${members}.effective().log_id()`;

export const openraft: CanaryCase = {
  name: 'openraft',
  base: 'openraft-0.9.0',
  fixes: [],
  bugs: [
    {
      name: 'openraft-fd5c657f',
      reached: { at: `${transport}:202 curr_id`, when: 'req.offset > 0' },
      at: `${transport}:206 mismatch`,
      signatures: [{ class: '.', reason: 'SnapshotMismatch' }],
      mark: 'heals itself',
    },
    {
      name: 'openraft-8b62c797',
      reached: { at: `${follower}:250 snap_last_log_id` },
      at: `${follower}:258 return`,
      signatures: [{ class: '^replicas-agree', reason: '.' }, noProgress],
    },
    {
      name: 'openraft-7d8bf714',
      reached: {
        at: `${progress}:307 prev_le_granted`,
        when: `${tracksLog} && !prev_le_granted && index > 0 && self.voter_count > 3`,
      },
      at: `${progress}:325 granted`,
      when: `${tracksLog} && ${lacksQuorum}`,
      signatures: [...wrongData, crash],
      mark: 'not reproduced',
    },
    {
      name: 'openraft-7b66adf2',
      reached: { at: `${follower}:274 local`, when: `${effective} != ${members}.committed().log_id()` },
      at: `${follower}:288 push_command`,
      when: `${effective} != meta.last_membership.log_id() && matches!(${effective}, Some(id) if id.index <= snap_last_log_id.index)`,
      signatures: [{ class: '^replicas-agree', reason: 'members|voters' }],
    },
  ],
};

const respondAtOnce = [
  'if snapshot.meta.last_log_id.as_ref() <= self.state.committed() {',
  'let resp = Respond::new(Ok(SnapshotResponse::new(*self.state.vote_ref())), tx);',
  'return self.output.push_command(Command::Respond { when: None, resp }); }',
].join(' ');

/** 8b62c797 stops followers that get snapshots, which two of the other bugs need too. */
export const repairedOpenraft: CanaryCase = {
  ...openraft,
  name: 'openraft-repaired',
  bugs: openraft.bugs.filter(({ name }) => name !== 'openraft-8b62c797'),
  insertions: [{ at: 'src/engine/engine_impl.rs:472 following_handler', code: respondAtOnce }],
};
