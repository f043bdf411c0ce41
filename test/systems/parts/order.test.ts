import { describe, expect, it } from 'vitest';
import type { AnswerLater, Command, CommandId, Machine } from '../../../systems/machines/machine.ts';
import { Order, orderDefaults, replicated } from '../../../systems/parts/order.ts';
import { NamedSessions, Sessions } from '../../../systems/parts/sessions.ts';
import type { Env, Json, Request, Response } from '../../../src/definitions/protocol.ts';

/**
 * One lock: `acquire` waits until it is free, and answers how often it was given out. Any replica answers `given`, which waits until
 * that is more than its value.
 */
class Lock implements Machine {
  #given = 0;
  #holder: number | null = null;
  #queue: CommandId[] = [];

  problem = ({ f }: Request): string | null =>
    ['acquire', 'release', 'given'].includes(f) ? null : `unknown operation "${f}"`;
  isQuery = ({ f }: Request): boolean => f === 'given';
  isLocal = this.isQuery;

  apply(command: Command, answerLater: AnswerLater): Response | null {
    if (command.f === 'given') return this.#given > Number(command.value) ? { type: 'ok', value: this.#given } : null;
    if (command.f === 'release') {
      this.endSession(command.session, answerLater);
      return { type: 'ok' };
    }
    if (this.#holder !== null) {
      this.#queue.push(command);
      return null;
    }
    this.#holder = command.session;
    return { type: 'ok', value: ++this.#given };
  }

  endSession(session: number, answerLater: AnswerLater): void {
    this.#queue = this.#queue.filter((waiting) => waiting.session !== session);
    if (this.#holder !== session) return;
    const next = this.#queue.shift();
    this.#holder = next?.session ?? null;
    if (next !== undefined) answerLater(next, { type: 'ok', value: ++this.#given });
  }

  save = (): Json => [this.#given, this.#holder, this.#queue.map(({ session, sequence }) => ({ session, sequence }))];

  restore(saved: Json): void {
    [this.#given, this.#holder, this.#queue] = saved as unknown as [number, number | null, CommandId[]];
  }
}

/** The order of a single replica: commands wait until `turn`. */
class Alone extends Order<Json> {
  static readonly defaults = orderDefaults;
  readonly proposed: Command[] = [];
  leads = true;

  protected override get leader(): string | null {
    return this.leads ? 'n1' : 'n2';
  }
  protected propose(command: Command): void {
    this.proposed.push(command);
  }
  turn(): void {
    for (const command of this.proposed.splice(0)) this.deliver(command);
  }
  stepDown(): void {
    this.leads = false;
    this.doubt('stepped down');
  }
  image = (): Json => this.save();
  load(image: Json): void {
    this.restore(image);
  }
  start = (): void => undefined;
  onMessage = (): void => undefined;
  onTimer = (): void => undefined;
}

function replica(overrides: Record<string, Json> = {}, SessionsClass = Sessions) {
  const world = { now: 0, seed: 0.5 };
  const answers: string[] = [];
  const env = {
    self: 'n1',
    peers: [],
    disk: {},
    monotonicNow: () => world.now,
    random: () => world.seed,
    probe: () => undefined,
    reply: (id: number, response: Response) => answers.push(`${id} ${JSON.stringify(response)}`),
  } as unknown as Env<Json>;
  const order = replicated(Alone, Lock, SessionsClass)(env, overrides);
  if (!(order instanceof Alone)) throw new Error('it makes another protocol');
  let id = 0;
  return {
    order,
    world,
    /** What is answered since the last call. */
    answered: () => answers.splice(0),
    ask(request: Request): number {
      order.onRequest(++id, request);
      return id;
    },
    /** Opens a session and returns its number. */
    open(): number {
      order.onRequest(++id, { f: 'open-session' });
      order.turn();
      const [answer = ''] = answers.splice(0);
      return (JSON.parse(answer.slice(answer.indexOf(' '))) as { value: number }).value;
    },
  };
}

describe('blocked commands', () => {
  it('get their response from a later command, even if they were retried', () => {
    const { order, ask, open, answered } = replica();
    const [a, b] = [open(), open()];
    ask({ f: 'acquire', session: a, sequence: 1 });
    ask({ f: 'acquire', session: b, sequence: 1 });
    order.turn();
    expect(answered()).toEqual(['3 {"type":"ok","value":1}']);
    const again = ask({ f: 'acquire', session: b, sequence: 1 });
    order.turn();
    expect(answered()).toEqual([]);
    ask({ f: 'release', session: a, sequence: 2 });
    order.turn();
    expect(answered()).toEqual([`${again} {"type":"ok","value":2}`, '6 {"type":"ok"}']);
    // The answer is kept for whoever has not got it.
    ask({ f: 'acquire', session: b, sequence: 1 });
    expect(answered()).toEqual(['7 {"type":"ok","value":2}']);
  });

  it('get their response from a replica that restored a snapshot', () => {
    const one = replica();
    const [a, b] = [one.open(), one.open()];
    const two = replica();
    two.ask({ f: 'acquire', session: b, sequence: 1 });
    one.ask({ f: 'acquire', session: a, sequence: 1 });
    one.ask({ f: 'acquire', session: b, sequence: 1 });
    one.ask({ f: 'release', session: a, sequence: 2 });
    one.order.turn();
    two.order.load(one.order.image());
    expect(two.answered()).toEqual(['1 {"type":"ok","value":2}']);
  });
});

describe('a local query', () => {
  const given = (value: number): Request => ({ f: 'given', value });

  it('waits for the command that changes its result, whichever replica leads', () => {
    const { order, ask, answered } = replica();
    order.leads = false;
    ask(given(0));
    ask(given(1));
    expect(answered()).toEqual([]);
    order.stepDown();
    order.proposed.push({ f: 'acquire', session: 7, sequence: 0 });
    order.turn();
    expect(answered()).toEqual(['1 {"type":"ok","value":1}']);
    ask(given(0));
    expect(answered()).toEqual(['3 {"type":"ok","value":1}']);
  });

  it('is answered by a snapshot', () => {
    const [one, two] = [replica(), replica()];
    two.ask(given(0));
    one.ask({ f: 'acquire' });
    one.order.turn();
    two.order.load(one.order.image());
    expect(two.answered()).toEqual(['1 {"type":"ok","value":1}']);
  });
});

describe('a command in a session', () => {
  it('is not proposed twice while it is pending, and not applied twice afterwards', () => {
    const { order, ask, open, answered } = replica();
    const session = open();
    ask({ f: 'acquire', session, sequence: 1 });
    ask({ f: 'acquire', session, sequence: 1 });
    expect(order.proposed).toHaveLength(1);
    order.proposed.push(...order.proposed);
    order.turn();
    expect(answered()).toEqual(['3 {"type":"ok","value":1}']);
  });

  it('is in doubt when the leader steps down, and later ones go to the next leader', () => {
    const { order, ask, open, answered } = replica();
    const session = open();
    ask({ f: 'acquire', session, sequence: 1 });
    order.stepDown();
    ask({ f: 'acquire', session, sequence: 1 });
    expect(answered()).toEqual(['2 {"type":"info","error":"stepped down"}', '3 {"type":"redirect","leader":"n2"}']);
  });

  it('fails when its session has ended', () => {
    const { order, ask, answered } = replica();
    ask({ f: 'acquire', session: 7, sequence: 1 });
    order.turn();
    expect(answered()).toEqual(['1 {"type":"fail","error":"session-expired"}']);
  });

  it('needs no open-session if clients choose their session ids', () => {
    const { order, ask, answered } = replica({}, NamedSessions);
    ask({ f: 'acquire', session: 7, sequence: 1 });
    order.turn();
    expect(answered()).toEqual(['1 {"type":"ok","value":1}']);
  });
});

describe('a session', () => {
  it('expires when it is idle, and its resources are released', () => {
    const { order, world, ask, open, answered } = replica();
    const [a, b] = [open(), open()];
    ask({ f: 'acquire', session: a, sequence: 1 });
    ask({ f: 'acquire', session: b, sequence: 1 });
    order.turn();
    answered();
    world.now = 2000;
    const again = ask({ f: 'acquire', session: b, sequence: 1 });
    order.turn();
    expect(answered()).toEqual([`${again} {"type":"ok","value":2}`]);
  });

  it('does not expire if it sent something in between', () => {
    const { order, world, ask, open, answered } = replica();
    const [a, b] = [open(), open()];
    ask({ f: 'acquire', session: a, sequence: 1 });
    order.turn();
    world.now = 2000;
    ask({ f: 'acquire', session: b, sequence: 1 });
    const end = order.proposed.pop();
    expect(end?.f).toBe('close-session');
    ask({ f: 'release', session: a, sequence: 2 });
    ask({ f: 'acquire', session: a, sequence: 3 });
    if (end !== undefined) order.proposed.push(end);
    order.turn();
    answered();
    ask({ f: 'release', session: b, sequence: 2 });
    order.turn();
    expect(answered()).toEqual(['6 {"type":"ok","value":3}', '7 {"type":"ok"}']);
  });

  it('expires when there are too many, the least recently used first', () => {
    const { order, ask, open, answered } = replica({ sessionsMax: 2 });
    const [a, b, c] = [open(), open(), open()];
    for (const session of [a, b, c]) {
      ask({ f: 'release', session, sequence: 1 });
      order.turn();
    }
    expect(answered().filter((answer) => answer.includes('session-expired'))).toHaveLength(1);
  });
});

describe('a replica', () => {
  it('rejects requests beyond maxWaiting, until the oldest have timed out', () => {
    const { world, ask, answered } = replica({ maxWaiting: 1 });
    ask({ f: 'acquire' });
    ask({ f: 'acquire' });
    expect(answered()).toEqual(['2 {"type":"fail","error":"overloaded"}']);
    world.now = 10_000;
    ask({ f: 'acquire' });
    expect(answered()).toEqual([]);
  });

  it('reports an unknown or invalid setting', () => {
    expect(() => replica({ sessions: 2 })).toThrow('no setting "sessions" (known: sessionsMax,');
    expect(() => replica({ sessionsMax: 0 })).toThrow('setting "sessionsMax" must be an integer of at least 1, not 0');
  });
});
