/**
 * Formats Raft for reports, in the paper's terms. A log is shown as the terms of its entries, as in figures 7 and 8.
 */

import { heldLog } from '../../parts/held.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import { configurationText } from './configuration.ts';
import type { RaftState } from './inspection.ts';
import type { RaftMessage } from './messages.ts';

const glyphs: Readonly<Record<string, string>> = { leader: '●', candidate: '◐', follower: '○' };

export const idiom: Idiom = {
  look({ state }) {
    if (state === null) return {};
    const { role, term, log, commitIndex } = state as RaftState;
    const entries = Array.from({ length: log.lastIndex - log.first }, (_, i) => termAt(log, log.first + 1 + i));
    return { role, leads: role === 'leader', term, log: { compacted: log.first, entries }, committed: commitIndex };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const raft = message as unknown as RaftMessage;
    const routine = (raft.type === 'append-entries' && raft.entries.length === 0) || raft.type === 'lease';
    const term = 'term' in raft ? `, t${raft.term}` : '';
    return { kind: raft.type, text: toText(raft), brief: `${inBrief(raft)}${term}`, routine };
  },
  electionTimer: 'election',
  legend: 'Entry 5 of term 2 is 5:2.',
  holdings: {
    place: 'entry',
    legend: 'A cell is an entry of the node’s log, by its term; filled: the node knows it to be committed.',
    look(state, most) {
      const { log, commitIndex } = state as RaftState;
      const at = (index: number) => {
        const { term, command, members } = log.entry(index);
        return { round: String(term), command, text: members && `members ${configurationText(members)}` };
      };
      return heldLog({ compacted: log.first, last: log.lastIndex, at, decided: commitIndex }, most);
    },
  },
};

const termAt = (log: RaftState['log'], index: number): string => String(log.entry(index).term);

/** Log positions are written `index:term`. */
function toText(message: RaftMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'I have no leader; do you?';
    case 'pre-vote-granted':
      return 'neither do I';
    case 'request-vote': {
      const { term, lastLogIndex, lastLogTerm } = message;
      return `vote for me in term ${term}? my log ends at ${lastLogIndex}:${lastLogTerm}`;
    }
    case 'request-vote-reply':
      return message.voteGranted ? `yes, my vote in term ${message.term}` : `no; I am in term ${message.term}`;
    case 'append-entries': {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      const what = entries.length === 0 ? 'nothing new' : `append ${entries.map(({ term }) => term).join(' ')}`;
      return `after ${prevLogIndex}:${prevLogTerm} ${what}; committed up to ${leaderCommit}`;
    }
    case 'append-entries-reply': {
      if (message.success) return `my log matches up to ${message.matchIndex}`;
      const { prevLogIndex, conflictIndex, conflictTerm } = message;
      if (prevLogIndex === 0) return `no; I am in term ${message.term}`;
      if (conflictTerm === 0) return `no; nothing at ${prevLogIndex}, my log ends at ${conflictIndex - 1}`;
      return `no; ${prevLogIndex} is of term ${conflictTerm} here, which begins at ${conflictIndex}`;
    }
    case 'install-snapshot': {
      const { lastIncludedIndex, lastIncludedTerm, offset, data, done } = message;
      const part =
        offset === 0 && done ? '' : `, characters ${offset} to ${offset + data.length}${done ? ', the last' : ''}`;
      return `snapshot up to ${lastIncludedIndex}:${lastIncludedTerm}${part}`;
    }
    case 'timeout-now':
      return `take over from me in term ${message.term}`;
    case 'lease':
      return `for ${message.forMs} ms, vote for no other node`;
    case 'lease-granted':
      return 'I vote for no other node';
    case 'read-index':
      return 'what is the commit index?';
    case 'read-index-reply':
      return message.index === null ? 'I don’t lead' : `committed up to ${message.index}`;
    case 'install-snapshot-reply':
      return `of the snapshot up to ${message.lastIncludedIndex} I lack what follows character ${message.nextOffset}`;
  }
}

function inBrief(message: RaftMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'no leader?';
    case 'pre-vote-granted':
      return 'none';
    case 'request-vote':
      return `vote? ${message.lastLogIndex === 0 ? 'empty' : `${message.lastLogIndex}:${message.lastLogTerm}`}`;
    case 'request-vote-reply':
      return message.voteGranted ? 'yes' : 'no';
    case 'append-entries': {
      const { prevLogIndex, entries, leaderCommit } = message;
      if (entries.length === 0) return leaderCommit === 0 ? 'heartbeat' : `commit ${leaderCommit}`;
      const named = entries.slice(0, 2).map(({ term }, i) => `${prevLogIndex + 1 + i}:${term}`);
      return `append ${named.join(' ')}${entries.length > 2 ? ` +${entries.length - 2}` : ''}`;
    }
    case 'append-entries-reply':
      return message.success ? `has ${message.matchIndex}` : 'rejects';
    case 'install-snapshot':
      return `snapshot to ${message.lastIncludedIndex}:${message.lastIncludedTerm}`;
    case 'install-snapshot-reply':
      return 'wants more';
    case 'timeout-now':
      return 'take over';
    case 'lease':
      return 'lease?';
    case 'lease-granted':
      return 'lease';
    case 'read-index':
      return 'committed?';
    case 'read-index-reply':
      return message.index === null ? 'no leader' : `to ${message.index}`;
  }
}
