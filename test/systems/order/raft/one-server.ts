/** A harness for a single Raft server, and the messages that tests send to it. */

import type { CreateProtocol, DiskImage, Json, NodeId } from '../../../../src/definitions/protocol.ts';
import type { Entry, RaftMessage } from '../../../../systems/order/raft/messages.ts';
import type { Command } from '../../../../systems/machines/machine.ts';
import { system as raft } from '../../../../systems/order/raft/system.ts';
import { alone as anyAlone, type Alone as AnyAlone, type Sent as AnySent } from '../../alone.ts';

export { empty } from '../../alone.ts';
export type Alone = AnyAlone<RaftMessage>;
export type Sent = AnySent<RaftMessage>;

export interface AloneOptions {
  readonly create?: CreateProtocol<RaftMessage>;
  readonly peers?: readonly NodeId[];
  readonly image?: DiskImage;
  readonly settings?: Readonly<Record<string, Json>>;
}

/** The disk of a server in `term` whose log has entries of these terms, from index 1 on. */
export function diskWith(term: number, terms: readonly number[], votedFor: NodeId | null = null): DiskImage {
  const sentinel: Entry = { term: 0, command: null };
  const entries: Entry[] = terms.map((entryTerm, i) => ({
    term: entryTerm,
    command: command('x', `${entryTerm}.${i + 1}`),
  }));
  return {
    values: new Map<string, Json>([['hard-state', { term, votedFor }]]),
    logs: new Map([['log', { first: 0, records: [sentinel, ...entries] }]]),
  };
}

export const write = (key: string, value: Json) => ({ f: 'write', key, value });
/** A write as it stands in a log. */
export const command = (key: string, value: Json): Command => ({ session: 1, sequence: 0, ...write(key, value) });
export const read = (key: string) => ({ f: 'read', key });

/** Server `a`, started, with its first sync done. */
export const alone = ({ create = raft.create, peers = ['b', 'c'], ...options }: AloneOptions = {}): Alone =>
  anyAlone({ create, self: 'a', peers, drawn: 0.5003, ...options });

/** Makes `server` the leader by giving it the votes of `voters`; returns what it sent as the new leader. */
export function elect(server: Alone, voters: readonly NodeId[] = ['b']): Sent[] {
  server.pass(800);
  for (const voter of voters) server.receive(voter, { type: 'pre-vote-granted' });
  server.settle();
  const term = Number(server.probe('term'));
  return voters.flatMap((voter) => server.receive(voter, { type: 'request-vote-reply', term, voteGranted: true }));
}
