// A member has logged a snapshot from the leader, and is killed before that replaces its database.
import { byRole, killInRecovery, write } from './steps.mjs';

export default async function play(t) {
  const [leader, follower] = await byRole(t);
  await write(t, leader, 'x', 0);
  t.crash(follower);
  for (let i = 1; i <= 120; i++) await write(t, leader, 'x', i);
  await killInRecovery(t, follower, /^rename.*openSnapshotBackend/);
}
