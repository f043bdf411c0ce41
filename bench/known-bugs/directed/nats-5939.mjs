// A follower deletes its log when its catch-up has stalled twice, and then votes for a server that lacks a write.
import { byRole, write } from './steps.mjs';

export default async function play(t) {
  const [leader, stalled, outdated] = await byRole(t);
  await write(t, leader, 'x', 0);
  t.crash(stalled);
  await write(t, leader, 'x', 1);
  // The leader takes a snapshot every two to three minutes.
  await t.runFor('185s');
  const hold = { node: leader, site: 'entry of server.(*stream).runCatchup', stops: 'thread' };
  await t.faults.holdSites([hold]);
  await t.faults.start(stalled);
  await t.runFor('4s');
  await t.faults.holdSites([hold, { ...hold }]);
  t.crash(outdated);
  await write(t, leader, 'x', 2);
  await t.runFor('6s');
  t.crash(leader);
  await t.runFor('10s');
  await t.faults.start(outdated);
  await t.runFor('20s');
  await t.faults.holdSites([]);
  await t.faults.start(leader);
  await write(t, outdated, 'y', 1);
  await t.runFor('10s');
  await t.client('reader').at(outdated).read('x').returns(2);
}
