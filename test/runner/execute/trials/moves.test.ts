/** What each move does while a call is held. Its calls, faults and pauses are only written down. */

import { expect, it } from 'vitest';
import type { CallStep } from '../../../../src/cluster/faults.ts';
import type { Call } from '../../../../src/runner/execute/clients/threads.ts';
import { trialFaults } from '../../../../src/runner/execute/trials/faults.ts';
import { moves, type Trial } from '../../../../src/runner/execute/trials/moves.ts';
import { constantRandom, newRun } from '../../scripts.ts';

const steps = {
  request: { kind: 'request', node: 'n1', peer: 'db' },
  reply: { kind: 'reply', node: 'db', peer: 'n1' },
  file: { kind: 'file', node: 'n1' },
  timer: { kind: 'timer', node: 'n1' },
  none: null,
} satisfies Record<string, CallStep | null>;

interface Situation {
  readonly step: keyof typeof steps;
  /** By machine. */
  readonly faults?: Record<string, string[]>;
  /** What each random choice draws. */
  readonly chance?: number;
  readonly nodes?: string[];
  readonly isAimed?: boolean;
  readonly rivalsWait?: boolean;
  /** How often a node is asked in vain whether it listens. */
  readonly silentPolls?: number;
}

function trialIn({ step, faults = {}, chance = 0.9, nodes, isAimed = false, rivalsWait, silentPolls = 0 }: Situation) {
  const journal: string[] = [];
  const note = async (line: string) => void journal.push(line);
  let polls = 0;
  const run = newRun({
    ...(nodes && { nodes }),
    plan: { needs: ['db'] },
    cluster: () => ({ listens: () => polls++ >= silentPolls }),
  });
  const call = { thread: 0, completion: null } as Call;
  const startRival = (_rival: Call, position: number) => {
    journal.push(`call at ${run.plan.nodes[position % run.plan.nodes.length]}`);
    return { thread: position, completion: rivalsWait ? null : { type: 'ok' } } as Call;
  };
  const inject = async ({ kind, node }: { kind: string; node?: string }) => {
    await note(node === undefined ? kind : `${kind} ${node}`);
    return () => note(`end ${kind}`);
  };
  const trial = {
    run,
    prng: constantRandom(chance),
    isAimed,
    faults: { ...trialFaults(run, faults), inject },
    clients: {
      sleep: async (ms: number) => ms > 20 && note(`${ms} ms`),
      ended: (_calls: Call[], ms: number) => note(`wait ${ms}`),
    },
    repeat: () => note('repeat'),
    startRival,
    holdRival: async (rival: Call, position: number) => ({
      call: startRival(rival, position),
      step: null,
      release: () => note('release rival'),
    }),
  } as unknown as Trial;
  return { trial, journal, held: { call, step: steps[step], release: () => note('release') } };
}

const anyStep = ['overtake', 'cross'];

it.each<[Situation, string[]]>([
  [{ step: 'none' }, []],
  [{ step: 'request' }, anyStep],
  [{ step: 'request', faults: { n1: ['packet'] } }, anyStep],
  [{ step: 'request', faults: { n1: ['packet'], db: ['partition'] } }, [...anyStep, 'late']],
  [{ step: 'request', faults: { db: ['answer'] } }, [...anyStep, 'lose']],
  [{ step: 'reply', faults: { db: ['answer'], n1: ['answer'] } }, anyStep],
  [{ step: 'request', faults: { db: ['connection'] } }, [...anyStep, 'break', 'tear', 'reconnect']],
  [{ step: 'reply', faults: { db: ['connection'] } }, [...anyStep, 'break', 'tear', 'reconnect']],
  [{ step: 'none', faults: { db: ['connection', 'downtime', 'kill'] } }, ['reconnect', 'down']],
  [{ step: 'request', faults: { db: ['kill'] } }, [...anyStep, 'crash-peer']],
  [{ step: 'reply', faults: { db: ['power'] } }, [...anyStep, 'crash-peer']],
  [{ step: 'file', faults: { n1: ['disk', 'kill'] } }, [...anyStep, 'late', 'disk', 'crash', 'overtake-crash']],
  [{ step: 'timer', faults: { n1: ['disk'] } }, anyStep],
  [{ step: 'none', faults: { n1: ['disk', 'kill'] } }, ['disk', 'crash']],
])('a move needs its kind of step, and a fault that the machine there survives: %j', (situation, expected) => {
  const { trial, held } = trialIn(situation);
  const fitting = Object.entries(moves).filter(([, move]) => move.fits(trial, held.step, held.call));
  expect(fitting.map(([name]) => name)).toEqual(expected);
});

const cuttable = { n1: ['partition'], db: ['partition'] };

it.each<[keyof typeof moves, Situation, string]>([
  ['overtake', { step: 'request' }, 'call at n3, wait 50, release'],
  [
    'overtake',
    { step: 'request', chance: 0.2, faults: cuttable },
    'call at n1, wait 300, call at n1, wait 300, release',
  ],
  ['overtake', { step: 'request', chance: 0.2, isAimed: true, rivalsWait: true }, 'call at n2, wait 50, release'],
  ['overtake', { step: 'file', chance: 0.5 }, 'call at n1, wait 50, release'],
  ['overtake', { step: 'timer' }, 'call at n3, wait 50, release'],
  [
    'overtake',
    { step: 'timer', chance: 0, isAimed: true, rivalsWait: true },
    'call at n2, wait 50, repeat, call at n1, wait 50, release',
  ],
  ['cross', { step: 'request' }, 'call at n3, release, wait 50, release rival'],
  [
    'late',
    { step: 'request', chance: 0, faults: cuttable },
    'partition, 700 ms, call at n2, wait 300, call at n3, wait 300, end partition, release',
  ],
  ['late', { step: 'timer', nodes: ['n1'], faults: { n1: ['pause'] } }, '1200 ms, call at n1, wait 300, release'],
  [
    'late',
    { step: 'timer', nodes: ['n1'], chance: 0, faults: { n1: ['partition'] } },
    '700 ms, call at n1, wait 50, release',
  ],
  ['lose', { step: 'request' }, 'answer db, release, end answer'],
  ['break', { step: 'reply' }, 'connection db, end connection, release'],
  ['tear', { step: 'request' }, 'connection db, release, end connection'],
  [
    'down',
    { step: 'request', faults: { db: ['downtime', 'outage'] } },
    'kill db, release, 18000 ms, 2000 ms, end kill',
  ],
  [
    'down',
    { step: 'none', chance: 0.25, faults: { db: ['downtime'] } },
    'partition, release, 2000 ms, call at n1, 6000 ms, end partition',
  ],
  ['disk', { step: 'file', faults: { n1: ['kill'] } }, 'disk n1, release, wait 300, end disk'],
  ['disk', { step: 'file', chance: 0 }, 'disk n1, release, wait 300, end disk'],
  [
    'disk',
    { step: 'file', chance: 0, faults: { n1: ['kill'] } },
    'disk n1, release, wait 300, end disk, kill n1, end kill',
  ],
  ['disk', { step: 'file', silentPolls: 3 }, 'disk n1, release, wait 300, end disk, kill n1, end kill, 100 ms, 100 ms'],
  ['crash', { step: 'file', faults: { n1: ['kill', 'power'] } }, 'power n1, release, 3000 ms, end power'],
  ['crash', { step: 'file', chance: 0, faults: { n1: ['kill'] } }, 'kill n1, release, end kill'],
  [
    'crash',
    { step: 'file', chance: 0, faults: { n1: ['kill', 'power'] } },
    'call at n1, call at n1, release, wait 300, power n1, release, end power',
  ],
  [
    'overtake-crash',
    { step: 'file', chance: 0, faults: { n1: ['kill'] } },
    'call at n1, wait 50, kill n1, release, end kill',
  ],
  ['crash-peer', { step: 'reply', chance: 0, faults: { db: ['kill'] } }, 'kill db, release, end kill'],
])('the move "%s" ends its faults and releases its call: %j', async (name, situation, expected) => {
  const { trial, held, journal } = trialIn(situation);
  await moves[name].make(trial, held);
  expect(journal.join(', ')).toBe(expected);
});
