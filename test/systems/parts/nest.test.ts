import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { KeyValue, keyValueWorkloads } from '../../../systems/machines/key-value.ts';
import type { Command, Machine } from '../../../systems/machines/machine.ts';
import { invariants } from '../../../systems/order/raft/invariants/index.ts';
import { Raft } from '../../../systems/order/raft/raft.ts';
import { Nest, ofPart, type Nested } from '../../../systems/parts/nest.ts';
import { replicated } from '../../../systems/parts/order.ts';
import { sameOrder } from '../../../systems/parts/same-order.ts';
import type {
  Env,
  Invariant,
  Json,
  NodeId,
  Protocol,
  Request,
  RequestId,
  Response,
  System,
} from '../../../src/definitions/protocol.ts';
import { planOfSeed } from '../../../src/search/fuzz/plan/plan-of-seed.ts';
import { normalize } from '../../../src/definitions/definition.ts';
import { systemUnderTestOf } from '../../search/fuzz/plans.ts';

/** Numbers that were seen, in any order. */
class Seen implements Machine {
  numbers = new Set<number>();
  problem = (): null => null;
  apply({ value = null }: Command): Response {
    this.numbers.add(Number(value));
    return { type: 'ok' };
  }
  save = (): Json => [...this.numbers].sort((a, b) => a - b);
  restore(saved: Json): void {
    this.numbers = new Set(saved as number[]);
  }
}

/** A replicated store whose leader reports how many commands there were to a part that only one node has. */
class Reporting extends Nest {
  readonly #store = this.add('store', replicated(Raft, KeyValue));
  #reported = 0;

  constructor(env: Env<Nested>) {
    super(env, 'store');
    this.addAt(['n2'], 'reports', replicated(Raft, Seen));
  }

  protected override act(): void {
    const { count } = this.#store.inspect().deliveries;
    if (!this.#store.takesRequests || count <= this.#reported) return;
    this.#reported = count;
    this.ask('reports', { f: 'add', value: count }, () => {
      this.env.probe('reported');
    });
  }
}

const system: System<Nested> = {
  name: 'reporting',
  description: 'a store that reports',
  workloads: keyValueWorkloads,
  survives: ['partition', 'packet', 'kill', 'pause', 'clock', 'disk'],
  budget: { progress: () => 0, damage: () => 0 },
  invariants: [...invariants.map((each) => ofPart('store', each)), ofPart('reports', sameOrder)],
  create: (env) => new Reporting(env),
  mutants: [],
};

it('several parts on one node keep their guarantees under faults', { tags: ['long', 'exhaustive'] }, async () => {
  const reached = new Set<string>();
  for (let seed = 1; seed <= 4; seed++) {
    const plan = planOfSeed({ systemArgument: system.name, system: normalize(system), mutant: null }, seed);
    const { failures, unknown, coverage } = await simulate(plan, systemUnderTestOf(plan, system));
    expect({ seed, failures, unknown }).toEqual({ seed, failures: [], unknown: null });
    for (const probe of Object.keys(coverage)) reached.add(probe);
  }
  // The speaker's state is the node's own; all else has the name of its part.
  expect([...reached]).toEqual(expect.arrayContaining(['role', 'reports/role', 'store/election-won', 'reported']));
  expect([...reached].filter((probe) => ['store/role', 'store/term', 'election-won'].includes(probe))).toEqual([]);
});

it('an invariant of a part sees that part, its disk, and the responses of nodes where it is the speaker', () => {
  const seen: unknown[] = [];
  const curious: Invariant<{ readonly name: string }> = {
    name: 'curious',
    promise: '',
    watch: (nodes) => ({
      onEvent: (id) => `${nodes.node(id)?.name ?? 'nothing'} has ${JSON.stringify([...nodes.disk(id).values])}`,
      onReply: () => 'an answer',
    }),
  };
  const nodes = {
    nodes: ['n1'],
    node: () => ({ speaker: 'a', part: (name: string) => (name === 'c' ? null : { name }) }),
    disk: () => ({
      values: new Map([
        ['a/x', 1],
        ['b/x', 2],
      ]),
      logs: new Map(),
    }),
  };
  for (const part of ['a', 'b', 'c']) {
    const { name, watch } = ofPart(part, curious);
    const { onEvent, onReply } = watch(nodes);
    seen.push([name, onEvent?.('n1'), onReply?.('n1', { f: 'read' }, { type: 'ok' })]);
  }
  expect(seen).toEqual([
    ['a/curious', 'a has [["x",1]]', 'an answer'],
    ['b/curious', 'b has [["x",2]]', null],
    ['c/curious', 'nothing has []', null],
  ]);
});

/** Answers when the test does. */
class Scripted implements Protocol<Json> {
  readonly requests: RequestId[] = [];
  readonly env: Env<Json>;
  constructor(env: Env<Json>) {
    this.env = env;
  }
  start = (): void => undefined;
  onMessage = (): void => undefined;
  onTimer = (): void => undefined;
  onSynced = (): void => undefined;
  onRequest(id: RequestId): void {
    this.requests.push(id);
  }
}

class Asking extends Nest {
  readonly part = this.add('part', (env: Env<Json>) => new Scripted(env));
  readonly answers: string[] = [];
  constructor(env: Env<Nested>) {
    super(env, 'part');
  }
  wants(request: Request, isNeeded?: () => boolean): void {
    this.ask('part', request, (response) => this.answers.push(JSON.stringify(response)), isNeeded);
  }
}

/** `n1` of three nodes, by itself. Messages are kept. */
function alone(seed = 0.5) {
  const sent: { readonly to: NodeId; readonly message: Nested }[] = [];
  const world = { now: 0 };
  const env = {
    self: 'n1',
    peers: ['n2', 'n3'],
    disk: {},
    monotonicNow: () => world.now,
    random: () => seed,
    setTimer: () => undefined,
    send: (to: NodeId, message: Nested) => sent.push({ to, message }),
  } as unknown as Env<Nested>;
  const node = new Asking(env);
  const later = (ms: number): void => {
    world.now += ms;
    node.onTimer('tick');
  };
  /** The call that went out last, and a way to answer it. */
  const last = () => {
    const call = sent.at(-1);
    if (call === undefined || !('call' in call.message)) throw new Error('no call went out');
    const { part, call: answer } = call.message;
    return { ...call, answer: (from: NodeId, response: Response) => node.onMessage(from, { part, answer, response }) };
  };
  return { node, sent, later, last };
}

describe('a call', () => {
  it('is retried until it has a definite outcome', () => {
    const { node, later, last } = alone();
    node.wants({ f: 'prepare' });
    node.onSynced(0);
    const [own = 0] = node.part.requests;
    node.part.env.reply(own, { type: 'redirect', leader: 'n3' });
    node.onSynced(0);
    expect(last().to).toBe('n3');
    last().answer('n3', { type: 'fail', error: 'overloaded' });
    last().answer('n3', { type: 'info', error: 'stepped down' });
    expect(node.answers).toEqual([]);
    // Each node is asked three times. After the last one it is the first one's turn again, which is this one.
    for (const ms of [100, 100]) later(ms);
    expect([last().to, node.part.requests.length]).toEqual(['n3', 1]);
    later(100);
    expect(node.part.requests).toHaveLength(2);
    for (const ms of [200, 200, 200]) later(ms);
    expect(last().to).toBe('n2');
    last().answer('n2', { type: 'ok', value: 'yes' });
    last().answer('n2', { type: 'ok', value: 'no' });
    expect(node.answers).toEqual(['{"type":"ok","value":"yes"}']);
  });

  it('does not follow a cycle of redirects forever', () => {
    const { node, sent, last } = alone();
    node.wants({ f: 'prepare' });
    node.onSynced(0);
    node.part.env.reply(node.part.requests[0] ?? 0, { type: 'redirect', leader: 'n2' });
    node.onSynced(0);
    for (let i = 0; i < 10; i++)
      last().answer(last().to, { type: 'redirect', leader: last().to === 'n2' ? 'n3' : 'n2' });
    expect(sent).toHaveLength(3);
  });

  it('backs off, even while nodes without a leader redirect it', () => {
    const { node, sent, later, last } = alone();
    let asked = 0;
    node.wants({ f: 'prepare' });
    for (let ms = 0; ms < 10_000; ms += 100) {
      later(100);
      for (const id of node.part.requests.splice(0)) node.part.env.reply(id, { type: 'redirect', leader: 'n2' });
      node.onSynced(0);
      while (sent.length > 0) {
        const { to, answer } = last();
        sent.length = 0;
        answer(to, { type: 'redirect', leader: to === 'n2' ? 'n3' : 'n2' });
        asked++;
      }
    }
    expect(asked).toBeLessThan(80);
  });

  it('is not retried once it is no longer needed', () => {
    const { node, sent, later } = alone();
    let isNeeded = true;
    node.wants({ f: 'prepare' }, () => isNeeded);
    for (let i = 0; i < 3; i++) later(100);
    expect(sent).toHaveLength(1);
    isNeeded = false;
    for (let i = 0; i < 30; i++) later(100);
    expect(sent).toHaveLength(1);
  });

  it('from before a crash does not get its response after the restart', () => {
    const before = alone(0.1);
    before.node.wants({ f: 'prepare' });
    before.node.onSynced(0);
    for (const ms of [100, 100, 100]) before.later(ms);
    const { message } = before.last();
    const after = alone(0.2);
    after.node.wants({ f: 'prepare' });
    after.node.onMessage('n2', {
      part: 'part',
      answer: 'call' in message ? message.call : 0,
      response: { type: 'ok' },
    });
    expect(after.node.answers).toEqual([]);
  });

  it('that is duplicated is passed to the part once', () => {
    const { node, sent } = alone();
    const call: Nested = { part: 'part', call: 7, request: { f: 'prepare' } };
    node.onMessage('n2', call);
    node.onMessage('n2', call);
    node.onMessage('n3', call);
    expect(node.part.requests).toHaveLength(2);
    for (const id of node.part.requests) node.part.env.reply(id, { type: 'ok' });
    // Its answer may have got lost.
    node.onMessage('n3', call);
    expect(node.part.requests).toHaveLength(2);
    const message = { part: 'part', answer: 7, response: { type: 'ok' } };
    expect(sent).toEqual(['n2', 'n3', 'n3'].map((to) => ({ to, message })));
  });
});
