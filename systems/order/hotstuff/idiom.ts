/**
 * Formats HotStuff for reports, in the paper's terms. The log is the chain up to the highest certificate, shown by
 * view.
 */

import { describeCommands, heldLog } from '../../parts/held.ts';
import { describeEnding } from '../../parts/trustless.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import type { Block, Entry, HotStuffMessage, BlockRef } from './messages.ts';
import { inView, viewOf } from './pacemaker.ts';
import type { HotStuffState } from './tree.ts';

const glyphs: Readonly<Record<string, string>> = { leader: '●', replica: '○', traitor: '☠' };

export const idiom: Idiom = {
  look({ state, probes }) {
    if (state === null) return {};
    const { view, deliveries } = state as HotStuffState;
    const { compacted, commands } = chainOf(state as HotStuffState);
    const role = probes.get('role') as string;
    const log = { compacted, entries: commands.map(({ round }) => round) };
    return { role, leads: role === 'leader', term: view, log, committed: deliveries.count };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const sent = message as unknown as HotStuffMessage;
    return { kind: sent.type, text: toText(sent), brief: inBrief(sent), routine: sent.type === 'fetch' };
  },
  electionTimer: 'pace',
  legend: 'The 5th block of view 2 is 2:5.',
  term: 'view',
  blocks: {
    title: 'Where the chain has forked',
    legend:
      'A bar is a block, named by its view and its number in that view. Only blocks next to heights that a failed view skipped are drawn.',
    states: { committed: 'green', locked: 'amber', proposed: 'grey' },
  },
  holdings: {
    place: 'command',
    legend: 'A cell is a command in the chain of a replica, by the view of its block; filled: committed there.',
    look(state, most) {
      const { compacted, commands } = chainOf(state as HotStuffState);
      const last = compacted + commands.length;
      const decided = (state as HotStuffState).deliveries.count;
      return heldLog({ compacted, last, at: (index) => commands[index - compacted - 1], decided }, most);
    },
  },
};

/** The commands of the blocks that lead to the highest certificate. `compacted` counts the commands before those. */
function chainOf({ tree, bExec, qcHigh, deliveries }: HotStuffState) {
  const commandsOf = (to: BlockRef) =>
    (tree.path(to, tree.root) ?? []).flatMap(({ block }) =>
      block.cmd.map((command) => ({ round: String(viewOf(block.height)), command })),
    );
  return { compacted: deliveries.count - commandsOf(bExec).length, commands: commandsOf(qcHigh) };
}

const named = ({ height }: Pick<BlockRef, 'height'>): string => inView(height);

const proposed = ({ height, justify, cmd }: Block): string =>
  `${named({ height })} on ${named(justify)} is ${describeCommands(cmd)}`;

const because = (entry: Entry | null): string =>
  entry === null
    ? ''
    : 'view' in entry
      ? `, since a quorum wants view ${entry.view}`
      : `, since ${named(entry)} is certified`;

function toText(message: HotStuffMessage): string {
  switch (message.type) {
    case 'proposal':
      return proposed(message.block) + because(message.entry);
    case 'vote':
      return `I vote for ${named(message)}, ${message.block.slice(0, 6)}`;
    case 'new-view':
      return `I want view ${message.wish.view}; the highest certificate is for ${named(message.justify)}`;
    case 'request':
      return `please order ${describeCommands([message.m])}?`;
    case 'ending':
      return describeEnding(message);
    case 'fetch':
      return message.wanted === null
        ? `what is newer than ${named({ height: message.known })}?`
        : `what leads to ${named(message.wanted)}?`;
    case 'branch':
      return `${message.blocks.map(named).join(' ') || 'nothing'} leads to ${named(message.qc)}`;
  }
}

function inBrief(message: HotStuffMessage): string {
  switch (message.type) {
    case 'proposal':
      return `block ${named(message.block)}`;
    case 'vote':
      return `vote ${named(message)}`;
    case 'new-view':
      return `new view ${message.wish.view}`;
    case 'branch':
      return `blocks to ${named(message.qc)}`;
    case 'request':
    case 'ending':
    case 'fetch':
      return message.type;
  }
}
