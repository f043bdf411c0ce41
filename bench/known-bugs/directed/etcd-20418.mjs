// A retried read keeps its id. So an old heartbeat response confirms it, and with it a later read of the deposed leader.
import { byRole, delay, write } from './steps.mjs';

export default async function play(t) {
  const [leader, reader, other] = await byRole(t);
  await write(t, leader, 'x', 1);
  const fromReader = [reader, leader];
  const toReader = [leader, reader];
  const lateMs = 3000;
  const arrivalMs = t.now() + lateMs;
  await t.faults.shape([{ edges: [[other, leader]], delayMs: lateMs }]);
  // The leader completes the read with the reader's own heartbeat response, but its result does not arrive.
  await t.faults.clog([toReader]);
  t.client('early').at(reader).read('y');
  await t.runFor('30ms');
  await delay(t, '30ms', fromReader);
  await delay(t, '30ms', toReader);
  t.pause(leader);
  await t.faults.clog([fromReader, toReader]);
  await t.leaderOtherThan(leader);
  await write(t, other, 'x', 2);
  await t.until(() => t.now() > arrivalMs - 300);
  t.resume(leader);
  const read = t.client('late').at(leader).read('x');
  await t.runFor('30ms');
  await t.faults.shape([{ edges: [[other, leader], toReader], delayMs: lateMs }]);
  await t.faults.clog([]);
  await read.outcome();
}
