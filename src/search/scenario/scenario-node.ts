/** Assertions about one node. One that does not hold ends the scenario. */

import type { LogView, NodeId, NodeView } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import type { Duration } from './duration.ts';
import type { ScenarioContext } from './context.ts';
import { logText } from '../../store/transcript/idiom.ts';

/** A node, as a scripted test inspects it. */
export interface ScenarioNode {
  readonly id: NodeId;
  /** The node's current state. */
  view(): NodeView;

  isUp(): void;
  isDown(): void;
  isLeader(): void;
  /** Asserts that the node is up and does not lead. */
  isNotLeader(): void;
  hasRole(role: string): void;
  hasTerm(term: number): void;
  /** Asserts the node's log, entry by entry: `'1 1 4'`, or `'(10) 4'` if the first ten entries are only in a snapshot. */
  hasLog(log: string): void;
  /** Asserts that the node's log ends with these entries. */
  hasLogEnding(entries: string): void;
  /** Asserts the number of committed entries. */
  hasCommitted(entries: number): void;

  /** Lets time pass until it leads; fails after `within` (default 5 s). */
  becomesLeader(within?: Duration): Promise<void>;
}

export function scenarioNode(context: ScenarioContext, id: NodeId): ScenarioNode {
  const view = (): NodeView => context.view(id);
  const claim = (statement: string, holds: boolean, instead: () => string): void => {
    context.claim(`${id} ${statement}`, holds ? null : instead());
  };
  const logOf = (): LogView => {
    if (context.condition(id) === 'down') return { compacted: 0, entries: [] };
    return view().log ?? unseen('log', context);
  };
  const clean = (text: string): string => text.trim().replace(/\s+/g, ' ');

  const node: ScenarioNode = {
    id,
    view,
    isUp: () => claim('is up', context.condition(id) !== 'down', () => 'it is down'),
    isDown: () => claim('is down', context.condition(id) === 'down', () => 'it is up'),
    isLeader: () => claim('leads', view().leads, () => toText(context, id)),
    isNotLeader() {
      claim('does not lead', context.condition(id) !== 'down' && !view().leads, () => toText(context, id));
    },
    hasRole: (role) => claim(`is ${role}`, view().role === role, () => toText(context, id)),
    hasTerm: (term) => claim(`is in term ${term}`, view().term === term, () => toText(context, id)),
    hasLog(log) {
      const has = logText(logOf());
      claim(`has the log ${clean(log) || 'of nothing'}`, has === clean(log), () => `its log is ${has || 'empty'}`);
    },
    hasLogEnding(entries) {
      const has = logText(logOf());
      const ends = ` ${has}`.endsWith(` ${clean(entries)}`);
      claim(`has a log that ends with ${clean(entries)}`, ends, () => `its log is ${has || 'empty'}`);
    },
    hasCommitted(entries) {
      const committed = view().committed ?? unseen('commit index', context);
      claim(
        entries === 0 ? 'has committed nothing' : `has committed ${entries} ${entries === 1 ? 'entry' : 'entries'}`,
        committed === entries,
        () => `it has committed ${committed === 0 ? 'nothing' : committed}`,
      );
    },
    becomesLeader(within = '5s') {
      const statement = `${id} becomes leader`;
      return context.assertions.track(
        statement,
        context.until(statement, () => node.isLeader(), within),
      );
    },
  };
  return node;
}

function toText(context: ScenarioContext, id: NodeId): string {
  if (context.condition(id) === 'down') return `${id} is down`;
  const { role, term } = context.view(id);
  return `${id} is ${role ?? 'in an unknown role'}${term === null ? '' : ` in term ${term}`}`;
}

function unseen(what: string, { system }: ScenarioContext): never {
  throw new UsageError(
    `the ${what} of a node can't be inspected: the "idiom" in the definition of ${system} does not expose it`,
  );
}
