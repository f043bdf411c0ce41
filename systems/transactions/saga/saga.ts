/**
 * Sagas: a long transaction as a sequence of steps, each of which commits independently at its own service. If a step
 * fails, the earlier ones are compensated in reverse order.
 *
 * Guarantees: eventually either all steps of a saga are done, or all that were done are compensated, and only then does
 * the client get `ok` or `fail`. There is no isolation: other clients see intermediate states.
 *
 * Assumptions: nodes crash and restart with their disks. Messages may be lost, delayed, duplicated and reordered. Each
 * service runs on one node, and its callers wait until that node is back. The orchestrator makes progress while a
 * majority of the nodes are connected.
 *
 * Follows Garcia-Molina and Salem, "Sagas" (1987), sections 2 to 5, with backward recovery. Their execution component
 * and its log are a replicated state machine here: the leader makes the calls, and the next leader continues where it
 * stopped, repeating calls whose outcome it does not know. So every call has an id, by which its service detects
 * duplicates.
 */

import type { CreateProtocol, Env, NodeId, Request, RequestId } from '../../../src/definitions/protocol.ts';
import type { Machine } from '../../machines/machine.ts';
import { orderNamed } from '../../order/protocols.ts';
import { Nest, type Nested } from '../../parts/nest.ts';
import type { Order } from '../../parts/order.ts';
import { settingsFrom } from '../../parts/settings.ts';
import * as says from './narration.ts';
import { Orchestrator, services, type Outcome, type Saga } from './orchestrator.ts';
import { Service, type Served, type ServiceSettings } from './service.ts';

export interface SagaSettings extends ServiceSettings {
  /** The protocol that replicates the orchestrator: `raft` or `multi-paxos`. */
  readonly order: string;
  /** The number of commands between the orchestrator's snapshots. */
  readonly snapshotEvery: number;
  /** The timeout after which a step's outcome counts as unknown. */
  readonly giveUpMs: number;
}

const defaults: SagaSettings = { order: 'raft', snapshotEvery: 2000, giveUpMs: 1000, stock: 10, callsMax: 100 };

/** The protocols that can replicate the orchestrator. */
export const possibleOrders = ['raft', 'multi-paxos'] as const;

/** The classes from which a node is built. */
export interface Kinds {
  readonly Orchestrator: new () => Orchestrator;
  readonly Service: new (env: Env<never>, settings: ServiceSettings, served: Served) => Service;
}

/** This replica's current service call for a saga. */
interface Call {
  readonly service: string;
  readonly step: number;
  readonly isBack: boolean;
  readonly since: number;
  isOver: boolean;
}

/** The suffix with which the report marks a compensation. */
export const back = ' back';

const stateOf = ({ steps, at, failure }: Saga): string => `${steps[at]?.[0] ?? ''}${failure === null ? '' : back}`;

export class Sagas extends Nest {
  readonly #settings: SagaSettings;
  readonly #orchestrator: Order<never>;
  /** By saga, while this replica leads. */
  readonly #calls = new Map<string, Call>();
  /** The orchestrator's `changes` that this replica has acted on; -1 while it does not lead. */
  #seen = -1;
  /** The sagas that this replica has reported to the narrator since it became leader. */
  #narrated = new Set<string>();

  constructor(env: Env<Nested>, settings: SagaSettings, kinds: Kinds) {
    super(env, 'orchestrator');
    this.#settings = settings;
    const { order, snapshotEvery } = settings;
    const { replicate } = orderNamed(order, possibleOrders);
    this.#orchestrator = this.add('orchestrator', (own: Env<never>) =>
      replicate(kinds.Orchestrator)(own, { snapshotEvery }),
    );
    const nodes = [env.self, ...env.peers].sort();
    const homeOf = (service: number): NodeId => nodes[service % nodes.length] ?? env.self;
    for (const [i, service] of services.entries()) {
      const served: Served = (...what) => {
        this.narrator.tell(() => says.serves(service, ...what));
      };
      this.addAt([homeOf(i)], service, (own: Env<never>) => new kinds.Service(own, settings, served));
    }
  }

  /** A `look` at a stock is routed to its service. */
  protected override take(id: RequestId, request: Request): void {
    const service = services.find((name) => name === request.value);
    if (request.f === 'look' && service !== undefined) this.pass(service, id, request);
    else super.take(id, request);
  }

  /** The leader makes the calls. A new leader repeats those whose outcome has not been committed. */
  protected override act(): void {
    if (!this.#orchestrator.takesRequests) {
      if (this.#seen < 0) return;
      this.#seen = -1;
      this.#calls.clear();
      this.#narrated.clear();
      this.hangUp();
      this.show('sagas', null);
      this.reportPhases([]);
      return;
    }
    const { open, changes } = this.#orchestrator.inspect().machine as Machine & Pick<Orchestrator, 'open' | 'changes'>;
    if (changes !== this.#seen) {
      this.#seen = changes;
      this.#narrate(open);
      for (const name of this.#calls.keys()) if (!open.has(name)) this.#calls.delete(name);
      for (const [name, saga] of open) if (this.goesOnWith(name)) this.#proceed(name, saga);
      this.show('sagas', Object.fromEntries(Array.from(open, ([name, saga]) => [name, stateOf(saga)])));
      this.reportPhases(Array.from(open.values(), ({ failure }) => (failure === null ? 'executing' : 'compensating')));
    }
    const longAgo = this.env.monotonicNow() - this.#settings.giveUpMs;
    for (const [saga, call] of this.#calls) {
      if (call.since > longAgo || !this.mayGiveUp(call)) continue;
      this.#reportOutcome(saga, call, call.isBack ? 'undone' : 'unknown', `${call.service}: no answer`);
    }
  }

  #narrate(open: Orchestrator['open']): void {
    if (this.narrator.listener === null) return;
    for (const name of this.#narrated) if (!open.has(name)) this.narrator.tell(() => says.ends(name));
    for (const [name, saga] of open) if (!this.#narrated.has(name)) this.narrator.tell(() => says.finds(name, saga));
    this.#narrated = new Set(open.keys());
  }

  /** A leader continues every saga, whichever replica started it. */
  protected goesOnWith(_saga: string): boolean {
    return true;
  }

  /** A step may time out, since it can be compensated. A compensation must be retried forever. */
  protected mayGiveUp({ isBack }: Call): boolean {
    return !isBack;
  }

  #proceed(saga: string, state: Saga): void {
    const { steps, at: step, failure } = state;
    const isBack = failure !== null;
    const last = this.#calls.get(saga);
    if (last?.step === step && last.isBack === isBack) return;
    const [service = '', item = '', amount = 0] = steps[step] ?? [];
    const made: Call = { service, step, isBack, since: this.env.monotonicNow(), isOver: false };
    this.#calls.set(saga, made);
    const call = this.callOf(saga, step);
    const request: Request = isBack
      ? { f: 'give-back', key: item, value: { call } }
      : { f: 'take', key: item, value: { call, amount } };
    this.narrator.tell(() => says.calls(saga, state, call));
    this.ask(service, request, (response) => {
      const error = response.type === 'fail' ? `${service}: ${response.error}` : '';
      this.#reportOutcome(saga, made, isBack ? 'undone' : error === '' ? 'done' : 'refused', error);
    });
  }

  /** The id by which a service recognises a step, however often and from whichever replica it is called. */
  protected callOf(saga: string, step: number): string {
    return `${saga}/${step}`;
  }

  /** Submits a call's outcome to the orchestrator; it counts once it is committed. */
  #reportOutcome(saga: string, call: Call, outcome: Outcome, error: string): void {
    if (call.isOver) return;
    call.isOver = true;
    this.narrator.tell(() => says.notes(saga, call.step, outcome, error));
    this.ask('orchestrator', { f: 'outcome', key: saga, value: { step: call.step, outcome, error } });
  }
}

/** Returns a factory for nodes of these classes or of variants. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<Nested>, settings: SagaSettings, kinds: Kinds) => Sagas = Sagas,
  kinds: Partial<Kinds> = {},
): CreateProtocol<Nested> {
  return (env, overrides = {}) => new Kind(env, settingsFrom(defaults, overrides), { Orchestrator, Service, ...kinds });
}
