// A follower has stored a snapshot of a new epoch, and is killed before it stores the epoch. No power is cut.
import { byRole, killInRecovery, write } from './steps.mjs';

export default async function play(t) {
  const [old] = await byRole(t);
  await write(t, old, 'x', 1);
  t.crash(old);
  await write(t, (await t.leaderOtherThan(old)).id, 'x', 2);
  await killInRecovery(t, old, /currentEpoch/);
}
