/** A harness for replica n2 of four: the test plays the other replicas and the clients, with their signatures. */

import type { Command } from '../../../../systems/machines/machine.ts';
import type { Certificate, Checkpoint, PbftMessage, Requests, Vote } from '../../../../systems/order/pbft/messages.ts';
import { signed, type Signed } from '../../../../systems/parts/signed.ts';
import type { CreateProtocol, DiskImage, Env, Json, NodeId, Response } from '../../../../src/definitions/protocol.ts';
import { alone as anyAlone, empty, type Sent } from '../../alone.ts';

const signature = (signer: string, value: Json): string => `${signer} ${JSON.stringify(value)}`;

export const signatures = (self: string): Pick<Env<never>, 'self' | 'sign' | 'verify' | 'digest'> => ({
  self,
  sign: (value) => signature(self, value),
  verify: (signer, value, text) => text === signature(signer, value),
  digest: (value) => JSON.stringify(value),
});

/** What replica `i` has signed. */
export const by = <const Said extends Readonly<Record<string, Json>>>(i: NodeId, said: Said): Signed<Said> =>
  signed(said, signatures(i));

/** The first request of client 1, 2, …: it writes the client's number to x. */
export function request(session: number): Command {
  const command = { f: 'write', key: 'x', value: session, session, sequence: 1 };
  return { ...command, signature: signature(String(session), command) };
}

export const digestOf = (m: Requests): string => JSON.stringify(m);

export const vote = (i: NodeId, type: Vote['type'], v: number, n: number, d: string): Vote => by(i, { type, v, n, d });

/** `i` proposes m at n. */
export const prePrepare = (i: NodeId, v: number, n: number, m: Requests): PbftMessage => ({
  type: 'pre-prepare',
  vote: vote(i, 'prepare', v, n, digestOf(m)),
  m,
});

/** The proof that m was prepared at n in view v. */
export const prepared = (v: number, n: number, m: Requests): Certificate => ({
  v,
  n,
  m,
  votes: ['n1', 'n3', 'n4'].map((i) => vote(i, 'prepare', v, n, digestOf(m))),
});

export const stable = (n: number, state: Json): Checkpoint => ({
  n,
  state,
  votes: ['n1', 'n3', 'n4'].map((i) => vote(i, 'checkpoint', 0, n, JSON.stringify(state))),
});

export interface Alone {
  /** Hands the replica messages, and lets its disk do what it is asked for. */
  receive(...messages: readonly PbftMessage[]): void;
  /** The same, but the disk does nothing before `sync`. */
  hear(message: PbftMessage): void;
  sync(): void;
  ask(request: Command): void;
  /** Lets time pass; timers that are due fire in order. */
  pass(ms: number): void;
  /** What it has said since the last call, but for how far it is. */
  said(): readonly PbftMessage[];
  /** The votes among that, as `prepare 1:0 [2]`: number, view, clients whose requests it is for. */
  voted(): readonly string[];
  answers: readonly Response[];
  /** What its disk holds. */
  image(): DiskImage;
}

export function alone(create: CreateProtocol<PbftMessage>, image = empty, settings = {}): Alone {
  const replica = anyAlone({ create, peers: ['n1', 'n3', 'n4'], image, settings, ...signatures('n2') });
  const sent: PbftMessage[] = [];
  const heard = (all: readonly Sent<PbftMessage>[]): void => {
    for (const { to, message } of all) if (to === 'n1' && message.type !== 'status') sent.push(message);
  };
  const settle = (): void => {
    heard(replica.settle());
  };
  const hear = (message: PbftMessage): void => {
    heard(replica.receive('n1', message));
  };
  heard(replica.begun);
  const said = (): readonly PbftMessage[] => sent.splice(0);
  return {
    receive(...messages) {
      for (const message of messages) {
        hear(message);
        settle();
      }
    },
    hear,
    sync: settle,
    ask(command) {
      replica.request(command);
      settle();
    },
    pass(ms) {
      heard(replica.pass(ms, settle));
    },
    said,
    voted: () =>
      said().flatMap((message) => {
        if (message.type !== 'prepare' && message.type !== 'commit') return [];
        const clients = (JSON.parse(message.d) as Requests).map(({ session }) => session);
        return [`${message.type} ${message.n}:${message.v} [${clients.join(' ')}]`];
      }),
    get answers() {
      return replica.responses();
    },
    image: () => replica.crash(),
  };
}
