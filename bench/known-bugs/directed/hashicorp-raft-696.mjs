// A second transfer waits for a replication that is stuck, and for ever if the leader steps down meanwhile.
import { byRole, command, holdAt } from './steps.mjs';

export default async function play(t) {
  const [leader, ...followers] = await byRole(t);
  await t.client('first').at(leader).append('x', 0).isAcknowledged();
  await t.faults.holdSites(followers.map((node) => holdAt(node, /^fdatasync raft/, 'thread')));
  for (let i = 1; i <= 5; i++) {
    t.client(`client ${i}`).at(leader).append('x', i);
    await t.runFor('20ms');
  }
  command(t, leader, 'transfer');
  await t.runFor('330ms');
  command(t, leader, 'transfer');
  t.isolate(leader);
  await t.runFor('1s');
  await t.faults.holdSites([]);
  await t.leaderOtherThan(leader);
  t.heal();
  await t.runFor('3s');
  for (let attempt = 0; attempt < 10; attempt++) {
    const [current] = await byRole(t);
    if (current === leader) break;
    command(t, current, 'transfer');
    await t.runFor('2s');
  }
  await t.runFor('15s');
  await t.client('last').at(leader).append('x', 6).isAcknowledged();
}
