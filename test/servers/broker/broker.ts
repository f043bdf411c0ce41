/** The state machine of a small broker with transactions and one consumer group, and with bugs that can be switched on. */

export const bugs = {
  'aborted-read': 'consumers get the last message of an aborted transaction',
  'torn-transaction': 'a commit covers only the first three logs of its transaction',
  'lost-commit': 'a commit is acknowledged at once, but stored only with the next request of its producer',
  'no-fencing': 'a new producer does not fence the old one',
  'lost-offsets': "a restart forgets the group's offsets",
  'aborted-offsets': "a poll advances the group's offsets, whether or not its transaction commits",
  'stale-member': 'a member may commit offsets of logs that it has lost',
  'group-stops': 'after a restart, the first log is assigned to no member',
} as const;
export type Bug = keyof typeof bugs;

export type Offsets = Readonly<Record<string, number>>;
export type Messages = Readonly<Record<string, readonly (readonly [offset: number, value: number])[]>>;

export interface Producer {
  readonly id: string;
  readonly epoch: number;
}

export type Request =
  | { readonly f: 'restart' }
  | { readonly f: 'fetch'; readonly from: Offsets }
  | { readonly f: 'init'; readonly id: string; readonly timeoutMs: number }
  | { readonly f: 'send'; readonly producer: Producer | null; readonly log: string; readonly value: number }
  | { readonly f: 'subscribe' | 'consume' | 'abort' | 'expire'; readonly producer: Producer }
  | { readonly f: 'commit'; readonly producer: Producer; readonly offsets: Offsets };

export type Response = { readonly result?: number | Messages; readonly error?: string };

interface Message {
  readonly log: string;
  readonly value: number;
  state: 'open' | 'committed' | 'aborted';
}

interface Session {
  epoch: number;
  open: Message[];
  /** The generation of the group at its last poll. */
  generation: number;
}

export class Broker {
  readonly #bug: Bug | 'none';
  readonly #logs = new Map(Array.from({ length: 8 }, (_, i): [string, Message[]] => [`log${i}`, []]));
  readonly #sessions = new Map<string, Session>();
  #members: readonly Session[] = [];
  #generation = 0;
  #unassigned: string | null = null;
  #offsets: Record<string, number> = {};

  constructor(bug: Bug | 'none') {
    this.#bug = bug;
  }

  apply(request: Request): Response {
    if (request.f === 'fetch') return { result: this.#fetch(request.from) };
    if (request.f === 'restart') {
      for (const session of this.#sessions.values()) this.#fence(session);
      if (this.#bug === 'group-stops' && this.#sessions.size > 0) this.#unassigned = 'log0';
      if (this.#bug === 'lost-offsets') this.#offsets = {};
      return {};
    }
    if (request.f === 'init') {
      const session = this.#sessions.get(request.id) ?? { epoch: 0, open: [], generation: -1 };
      this.#sessions.set(request.id, session);
      if (this.#bug !== 'no-fencing') this.#fence(session);
      return { result: session.epoch };
    }
    const session = this.#sessions.get(request.producer?.id ?? '');
    if (session?.epoch !== request.producer?.epoch) return { error: 'the producer is fenced' };
    if (request.f === 'send') {
      const message: Message = { log: request.log, value: request.value, state: session ? 'open' : 'committed' };
      session?.open.push(message);
      return { result: (this.#logs.get(request.log) ?? []).push(message) - 1 };
    }
    if (session === undefined) return { error: 'the producer is unknown' };
    if (request.f === 'commit') return this.#commit(session, request.offsets);
    if (request.f === 'consume') return { result: this.#consume(session) };
    if (request.f === 'subscribe') this.#rebalance([...new Set([...this.#members, session])]);
    else if (request.f === 'abort') this.#abort(session);
    else this.#fence(session);
    return {};
  }

  /** Consumers stop before the first message of an open transaction. */
  #fetch(from: Offsets): Messages {
    const polled: Record<string, [number, number][]> = {};
    for (const [log, first] of Object.entries(from))
      for (const [i, { state, value }] of (this.#logs.get(log) ?? []).slice(first).entries()) {
        if (state === 'open') break;
        if (state === 'committed') (polled[log] ??= []).push([first + i, value]);
      }
    return polled;
  }

  #consume(session: Session): Messages {
    session.generation = this.#generation;
    const own = [...this.#logs.keys()].filter(
      (log, i) => log !== this.#unassigned && this.#members[i % this.#members.length] === session,
    );
    const polled = this.#fetch(Object.fromEntries(own.map((log) => [log, this.#offsets[log] ?? 0])));
    if (this.#bug === 'aborted-offsets') Object.assign(this.#offsets, offsetsAfter(polled));
    return polled;
  }

  #commit(session: Session, offsets: Offsets): Response {
    const isStale = Object.keys(offsets).length > 0 && session.generation !== this.#generation;
    if (isStale && this.#bug !== 'stale-member') return { error: 'the group has rebalanced' };
    const logs = [...new Set(session.open.map(({ log }) => log))];
    const covered = this.#bug === 'torn-transaction' ? logs.slice(0, 3) : logs;
    for (const message of session.open.splice(0))
      message.state = covered.includes(message.log) ? 'committed' : 'aborted';
    Object.assign(this.#offsets, offsets);
    return {};
  }

  #abort({ open }: Session): void {
    const last = open.at(-1);
    for (const message of open.splice(0))
      message.state = this.#bug === 'aborted-read' && message === last ? 'committed' : 'aborted';
  }

  #fence(session: Session): void {
    this.#abort(session);
    session.epoch++;
    this.#rebalance(this.#members.filter((member) => member !== session));
  }

  #rebalance(members: readonly Session[]): void {
    this.#members = members;
    this.#generation++;
  }
}

export const offsetsAfter = (polled: Messages): Offsets =>
  Object.fromEntries(
    Object.entries(polled).flatMap(([log, messages]) => messages.map(([offset]) => [log, offset + 1])),
  );
