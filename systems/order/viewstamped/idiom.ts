/** Formats Viewstamped Replication for reports, in the paper's terms. The log shows the view of each operation. */

import { heldLog } from '../../parts/held.ts';
import type { Idiom } from '../../../src/definitions/protocol.ts';
import { lastOp } from './log.ts';
import type { VrMessage, VrState } from './viewstamped.ts';

const glyphs: Readonly<Record<string, string>> = { primary: '●', backup: '○', 'view-change': '◐', recovering: '◌' };

export const idiom: Idiom = {
  look({ state }) {
    if (state === null) return {};
    const { isPrimary, status, view, log, deliveries } = state as VrState;
    const entries = Array.from({ length: log.op - log.first }, (_, i) =>
      String(log.at(log.first + 1 + i)?.view ?? '?'),
    );
    const role = status !== 'normal' ? status : isPrimary ? 'primary' : 'backup';
    return {
      role,
      leads: isPrimary,
      term: view,
      log: { compacted: log.first, entries },
      committed: deliveries.count,
    };
  },
  glyph: (role) => glyphs[role] ?? '?',
  message(message) {
    const vr = message as unknown as VrMessage;
    const routine = vr.type === 'prepare' && vr.operations.length === 0;
    return { kind: vr.type, text: toText(vr), brief: inBrief(vr), routine };
  },
  electionTimer: 'election',
  legend: 'Operation 5 of view 2 is 5:2.',
  term: 'view',
  holdings: {
    place: 'operation',
    legend: 'A cell is an operation in the node’s log, by the view that ordered it; filled: committed there.',
    look(state, most) {
      const { log, deliveries } = state as VrState;
      const at = (op: number) => {
        const { view, command } = log.at(op) ?? {};
        return command === undefined ? undefined : { round: String(view), command };
      };
      return heldLog({ compacted: log.first, last: log.op, at, decided: deliveries.count }, most);
    },
  },
};

function toText(message: VrMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'do you have a primary?';
    case 'pre-vote-granted':
      return 'no, none';
    case 'prepare': {
      const { view, after, operations, commit } = message;
      const what = operations.length === 0 ? 'nothing new' : `prepare ${operations.length} after ${after}`;
      return `view ${view}: ${what}; committed up to ${commit}`;
    }
    case 'prepare-ok':
      return `view ${message.view}: I have the log up to ${message.op}`;
    case 'get-state':
      return `I missed the start of view ${message.view}`;
    case 'start-view-change':
      return `let us change to view ${message.view}`;
    case 'do-view-change': {
      const { view, log, lastNormal, commit } = message;
      return `begin view ${view}: my log is of view ${lastNormal}, up to ${lastOp(log)}; committed up to ${commit}`;
    }
    case 'start-view':
      return `view ${message.view} has the log up to ${lastOp(message.log)}; committed up to ${message.commit}`;
    case 'recovery':
      return `I have lost my memory, start ${message.nonce}`;
    case 'recovery-response': {
      const { nonce, view, state } = message;
      const log = state === null ? '' : `; its log goes up to ${lastOp(state.log)}`;
      return `to start ${nonce}: I am in view ${view}${log}`;
    }
  }
}

function inBrief(message: VrMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return 'primary?';
    case 'pre-vote-granted':
      return 'none';
    case 'prepare': {
      const { view, after, operations, commit } = message;
      return operations.length === 0 ? `commit ${commit}` : `prepare ${after + operations.length}, v${view}`;
    }
    case 'prepare-ok':
      return `has ${message.op}`;
    case 'get-state':
      return `state? v${message.view}`;
    case 'start-view-change':
      return `change to v${message.view}`;
    case 'do-view-change':
      return `log ${lastOp(message.log)} of v${message.lastNormal}, v${message.view}`;
    case 'start-view':
      return `start v${message.view}`;
    case 'recovery':
      return 'recovery';
    case 'recovery-response':
      return `in v${message.view}`;
  }
}
