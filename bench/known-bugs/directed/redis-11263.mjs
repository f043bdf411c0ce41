// A primary learns of its replica's takeover, and then gets an older message of that replica on their other connection.
import { command, delay } from './steps.mjs';

export default async function play(t) {
  for (let round = 0; round < 10; round++) {
    const [primary, replica] = t.node(1).view().leads ? ['n1', 'n4'] : ['n4', 'n1'];
    const edge = [replica, primary];
    await delay(t, '1200ms', edge);
    command(t, replica, 'takeover');
    await t.runFor('50ms');
    await delay(t, '5ms');
    // The node looks for a chain of replicas when the slots of another shard move.
    command(t, t.node(2).view().leads ? 'n5' : 'n2', 'takeover');
    await delay(t, '100ms', edge);
    await delay(t, '2s');
  }
}
