/** The chain as a system under test. */

import type { Settings, System } from '../../../src/definitions/protocol.ts';
import { Chain, chainDefaults, creating, type ChainMessage } from './chain.ts';
import { idiom } from './idiom.ts';
import { invariants } from './invariants.ts';
import { powersOf } from './lottery.ts';
import { mutants } from './mutants.ts';
import { traitors } from './traitors.ts';

const under = ({ power = chainDefaults.power }: Settings): System<ChainMessage> => ({
  name: 'chain',
  family: 'chain',
  description: 'blockchain with Nakamoto consensus, by proof of work or proof of stake',
  promise: 'a transfer with enough confirmations stays, with a computed probability; every node accepts transfers',
  paper:
    'Nakamoto, Bitcoin: A Peer-to-Peer Electronic Cash System (2008); Garay, Kiayias, Leonardos, The Bitcoin Backbone Protocol (2015)',
  workloads: ['chain'],
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'byzantine'],
  // Every node accepts transfers and mines on its own, but confirmed transfers are safe only while the others have most
  // of the power. Data that only one node has is lost with its disk.
  budget: {
    progress: (nodes) => nodes - 1,
    damage: () => 0,
    // With a larger Byzantine share, clients would have to wait for dozens of confirmations.
    hostile: 1 / 4,
    power: (nodes) => powersOf(nodes, typeof power === 'string' ? power : chainDefaults.power),
  },
  sizes: [5, 6, 7, 9],
  idiom,
  invariants,
  coverage: ['reorganised'],
  variations: {
    lottery: ['work', 'work', 'stake'],
    power: ['1', '3 2 1', '5 3 2 2 1'],
    blockMs: [200, 400],
    blocksMost: [2, 50],
  },
  traitors,
  create: creating(Chain),
  mutants,
  under,
});

export const system = under({});
