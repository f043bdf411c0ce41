/** Expiry of leases and sessions when no single replica is trusted. */

import { expect, it } from 'vitest';
import { signatures } from '../../../src/sim/engine/signatures.ts';
import { Semaphores } from '../../../systems/machines/semaphores.ts';
import { HotStuff } from '../../../systems/order/hotstuff/hotstuff.ts';
import type { HotStuffMessage } from '../../../systems/order/hotstuff/messages.ts';
import type { Command } from '../../../systems/machines/machine.ts';
import { orderDefaults, replicated } from '../../../systems/parts/order.ts';
import { NamedSessions } from '../../../systems/parts/sessions.ts';
import { signed } from '../../../systems/parts/signed.ts';
import { TrustlessOrder, type Ending } from '../../../systems/parts/trustless.ts';
import type { DiskImage, NodeId } from '../../../src/definitions/protocol.ts';
import { alone } from '../alone.ts';

const ending = (i: NodeId, value = 1): Ending =>
  signed({ type: 'ending', f: 'expire', key: 'x', value }, { self: i, ...signatures(i) });

/** What n2 asks the others to see to, once it has heard these. */
function commandsAfter(...heard: readonly HotStuffMessage[]): readonly string[] {
  const create = replicated(HotStuff, Semaphores, NamedSessions);
  const replica = alone<HotStuffMessage>({ create, peers: ['n1', 'n3', 'n4'], self: 'n2' });
  for (const message of heard) replica.receive('n1', message);
  replica.settle();
  const sent = replica.pass(300);
  const asked = sent.flatMap(({ message }) => (message.type === 'request' ? [message.m] : []));
  return [...new Set(asked.map(({ f, key, value }) => `${f} ${key} ${JSON.stringify(value)}`))];
}

it('an expiry takes effect once f + 1 replicas claim it', () => {
  expect(commandsAfter(ending('n3'), ending('n4'))).toEqual(['expire x 1']);
});

it('an expiry does not take effect on one replica’s claim, however often it is repeated', () => {
  expect(commandsAfter(ending('n3'), ending('n3'), ending('n4', 2))).toEqual([]);
});

it('an expiry does not take effect on forged claims', () => {
  const forged: Ending = { ...ending('n4'), signature: ending('n3').signature };
  expect(commandsAfter(ending('n3'), forged)).toEqual([]);
  const command = {
    f: 'expire',
    key: 'x',
    value: 1,
    session: 5,
    sequence: 0,
    signature: `n3 ${ending('n3').signature}`,
  };
  expect(commandsAfter({ type: 'request', m: command })).toEqual([]);
});

type Applied = { readonly type: 'apply'; readonly m: Command };

/** Delivers what it is sent, and keeps its state. */
class Obedient extends TrustlessOrder<Ending | Applied> {
  static readonly defaults = orderDefaults;
  start({ values }: DiskImage): void {
    if (values.has('state')) this.restore(values.get('state') ?? null);
  }
  onMessage(_from: NodeId, message: Ending | Applied): void {
    if (message.type === 'ending') return;
    this.deliver(message.m);
    this.disk.put('state', this.save());
    this.disk.whenDurable(() => undefined);
  }
  onTimer(): void {
    this.onEndingsTimer();
  }
  protected propose(): void {
    // Nobody orders anything.
  }
}

it('a replica finishes a delivery before it proposes an expiry', () => {
  const create = replicated(Obedient, Semaphores, NamedSessions);
  const acquire = (session: number, key: string): Applied => {
    const value = { permits: 1, of: 1, leaseMs: 1000, as: null };
    return { type: 'apply', m: { f: 'acquire', key, value, session, sequence: 1 } };
  };
  const others = { create, self: 'n1', peers: ['n2', 'n3', 'n4'] };
  const before = alone<Ending | Applied>(others);
  before.receive('n2', acquire(5, 'x'));
  before.settle();
  const after = alone<Ending | Applied>({ ...others, image: before.crash() });
  // The session is over by now, and nobody has looked.
  expect(after.pass(5000)).toEqual([]);
  expect(after.receive('n2', acquire(6, 'y'))).toEqual([]);
  expect(after.pass(300).map(({ message }) => message)).toContainEqual(
    expect.objectContaining({ f: 'close-session', value: { session: 5, sequence: 1 } }),
  );
});
