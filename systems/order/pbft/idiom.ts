/**
 * Formats PBFT for reports, in the paper's terms. The log shows the view in which each sequence number was prepared.
 */

import { describeCommand, describeCommands } from '../../parts/held.ts';
import { describeEnding } from '../../parts/trustless.ts';
import type { Holding, Idiom } from '../../../src/definitions/protocol.ts';
import type { PbftState, Slot } from './log.ts';
import type { PbftMessage } from './messages.ts';

const glyphs: Readonly<Record<string, string>> = { primary: '●', backup: '○', 'changing view': '◐', traitor: '☠' };

export const idiom: Idiom = {
  look({ state, probes }) {
    if (state === null) return {};
    const { view, stable, slots, executed } = state as PbftState;
    const role = probes.get('role') as string;
    const last = Math.max(executed, ...Array.from(slots.values(), ({ n, prepared }) => (prepared === null ? 0 : n)));
    const entries = Array.from({ length: last - stable.n }, (_, i) => preparedIn(slots.get(stable.n + 1 + i)));
    const log = { compacted: stable.n, entries };
    return { role, leads: role === 'primary', term: view, log, committed: executed };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const pbft = message as unknown as PbftMessage;
    return { kind: pbft.type, text: toText(pbft), brief: inBrief(pbft), routine: pbft.type === 'status' };
  },
  electionTimer: 'view',
  legend: 'Number 5 of view 2 is 5:2.',
  term: 'view',
  holdings: {
    place: 'number',
    labels: { decided: 'vote to commit', undecided: 'vote to prepare' },
    legend: 'A cell is what a replica has voted for, by the view: framed to prepare it, filled to commit it.',
    look(state) {
      const { stable, slots } = state as PbftState;
      return { from: stable.n + 1, places: new Map([...slots].map(([n, slot]) => [n, votesIn(slot)])) };
    },
  },
};

/** Each replica's latest vote for the proposal that this replica knows. */
function votesIn({ proposal, prepare, commit }: Slot): readonly Holding[] {
  if (proposal === null) return [];
  const committing = new Set(commit.map(({ i }) => i));
  const votes = [...commit, ...prepare.filter(({ i }) => !committing.has(i))];
  return votes
    .filter(({ d }) => d === proposal.vote.d)
    .map(({ type, v, i }) => {
      return {
        what: proposal.m.map(describeCommand).join(', ') || 'nothing',
        round: String(v),
        isDecided: type === 'commit',
        by: i,
      };
    });
}

const preparedIn = (slot: Slot | undefined): string => String(slot?.prepared?.v ?? '-');

function toText(message: PbftMessage): string {
  switch (message.type) {
    case 'request':
      return `please order ${describeCommands([message.m])}?`;
    case 'ending':
      return describeEnding(message);
    case 'pre-prepare':
      return `${message.vote.n}:${message.vote.v} is ${describeCommands(message.m)}`;
    case 'prepare':
    case 'commit':
      return `${message.type} ${message.n}:${message.v}, ${message.d.slice(0, 6)}`;
    case 'checkpoint':
      return `my state after ${message.n} is ${message.d.slice(0, 6)}`;
    case 'view-change': {
      const prepared = message.prepared.map(({ n, v }) => `${n}:${v}`).join(' ');
      return `I want view ${message.v}; stable up to ${message.n}, prepared ${prepared || 'nothing'}`;
    }
    case 'new-view': {
      const from = message.changes.map(({ i }) => i).join(' ');
      return `view ${message.v} begins, as ${from} want, with ${message.votes.map(({ n }) => n).join(' ') || 'nothing'}`;
    }
    case 'status':
      return `I am in view ${message.v} and have executed ${message.executed}`;
    case 'committed':
      return `${message.certificates.map(({ n, v }) => `${n}:${v}`).join(' ')} are committed`;
    case 'state':
      return `the state after ${message.checkpoint.n}`;
  }
}

function inBrief(message: PbftMessage): string {
  switch (message.type) {
    case 'pre-prepare':
      return `pre-prepare ${message.vote.n}:${message.vote.v}`;
    case 'prepare':
    case 'commit':
      return `${message.type} ${message.n}:${message.v}`;
    case 'checkpoint':
      return `checkpoint ${message.n}`;
    case 'view-change':
    case 'new-view':
      return `${message.type.replace('-', ' ')} ${message.v}`;
    case 'status':
      return `has ${message.executed}, v${message.v}`;
    case 'request':
    case 'ending':
    case 'committed':
    case 'state':
      return message.type;
  }
}
