/** Formats EPaxos messages and state for reports, in the paper's terms: instances, commands and dependencies. */

import type { ActivitiesIdiom, Idiom } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import type { Ballot, Deps, Instance } from './instances.ts';
import type { EPaxosMessage } from './messages.ts';

const dependencies: ActivitiesIdiom = {
  title: 'Dependencies between commands',
  legend:
    'A dot is a command, in the column of its command leader: n1.3 is the third of n1. Lines lead down to it from those that it had to come after, since they touch the same key or are of the same client.',
  states: { 'fast path': 'green', 'slow path': 'grey', recovered: 'amber' },
};

export const idiom: Idiom = {
  /** The log lists committed instances in the order this replica learned them, which may differ between replicas. */
  look({ disk }) {
    const records = (disk.logs.get('instances')?.records ?? []) as readonly Instance[];
    const committed = records.filter(({ status }) => status === 'committed').map(({ id }) => id);
    return { log: { compacted: 0, entries: [...new Set(committed)] } };
  },
  glyph: () => '·',
  dependencies,
  message(message) {
    const epaxos = message as unknown as EPaxosMessage;
    const { type } = epaxos;
    return { kind: type, text: toText(epaxos), brief: inBrief(epaxos), routine: type === 'heartbeat' };
  },
  legend:
    'n1.3 is the third instance of n1; +n2.4 says that it depends on those of n2 up to the fourth that interfere.',
};

function toText(message: EPaxosMessage): string {
  switch (message.type) {
    case 'pre-accept':
    case 'accept':
      return `${message.type} ${message.id}${inBallot(message.ballot)}: ${decisionText(message)}`;
    case 'prepare':
      return `what do you know of ${message.id}?${inBallot(message.ballot)}`;
    case 'pre-accept-ok':
      return `pre-accepted ${message.instance.id}${inBallot(message.ballot)}${after(message.instance.deps)}`;
    case 'accept-ok':
      return `accepted ${message.instance.id}${inBallot(message.ballot)}`;
    case 'prepare-ok': {
      const { id, status } = message.instance;
      return status === 'unknown' ? `I don't know ${id}` : `${id} is ${status}: ${decisionText(message.instance)}`;
    }
    case 'commit':
      return `committed ${message.decisions.map((decision) => `${decision.id}: ${decisionText(decision)}`).join('; ')}`;
    case 'heartbeat':
      return `heartbeat${message.isAsking ? ', requesting missing commits' : ''}; executed up to${after(message.carriedOut) || ' nothing'}`;
  }
}

function inBrief(message: EPaxosMessage): string {
  switch (message.type) {
    case 'pre-accept':
    case 'accept':
      return `${message.type} ${message.id}${after(message.deps)}`;
    case 'prepare':
      return `${message.id}?`;
    case 'pre-accept-ok':
      return `ok ${message.instance.id}${after(message.instance.deps)}`;
    case 'accept-ok':
      return `ok ${message.instance.id}`;
    case 'prepare-ok':
      return `${message.instance.id} ${message.instance.status}`;
    case 'commit':
      return `commit ${message.decisions.map(({ id }) => id).join(' ')}`;
    case 'heartbeat':
      return 'heartbeat';
  }
}

const after = (deps: Deps): string =>
  Object.entries(deps)
    .map(([node, number]) => ` +${node}.${number}`)
    .join('');

/** Formats an instance's command and dependencies. */
export const decisionText = ({ command, deps }: Pick<Instance, 'command' | 'deps'>): string =>
  `${commandText(command)}${after(deps)}`;

/** Empty for the command leader's own ballot. */
const inBallot = ([round, by]: Ballot): string => (round === 0 ? '' : ` in ballot ${round} of ${by}`);

function commandText(command: Command | null): string {
  if (command === null) return 'no-op';
  const { f, key, value } = command;
  return [f, ...(key === undefined ? [] : [key]), ...(value === undefined ? [] : [JSON.stringify(value)])].join(' ');
}
