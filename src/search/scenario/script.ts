/** The methods of a scenario: faults, messages, clients, assertions. A method that returns no promise takes no virtual time. */

import { administered } from '../../workloads/protocol-client.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { FaultKind, FaultPlan } from '../../../nemesis/fault.ts';
import { bundledFault } from '../../../nemesis/index.ts';
import { nemesisTarget } from '../../../nemesis/target/target.ts';
import type { FaultControl } from '../../cluster/faults.ts';
import { stepMs, type Step } from '../../cluster/steps.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { random } from '../../core/random.ts';
import type { Asking, ScenarioClient } from './client-api.ts';
import type { Clients } from './scenario-clients.ts';
import type { Duration } from './duration.ts';
import { callHolder, type HeldCall } from './held-calls.ts';
import { links, type Links } from './links.ts';
import type { NodeChoice, NodeChoices, ScenarioContext } from './context.ts';
import { logText } from '../../store/transcript/idiom.ts';
import type { Fate, HeldMessages, MessageRule, Messages } from './message-rules.ts';
import type { ProtocolMethod } from './protocol-only.ts';
import { scenarioNode, type ScenarioNode } from './scenario-node.ts';
import { checkInput } from '../../core/inputs/check.ts';

/** Selects the messages that match all given fields. */
export interface MessageChoice {
  readonly from?: NodeChoices;
  readonly to?: NodeChoices;
  /** The kind of message, as the system's idiom names it; for most systems the message's `type`. */
  readonly kind?: string;
  /** Looks at the message itself, in the protocol's own form. */
  readonly where?: (message: Json) => boolean;
}

/** The `t` of a scripted test, which makes calls, injects faults and lets time pass. */
export interface Scenario extends Asking {
  /** Ms of virtual time since the start. */
  now(): number;
  /** A line of prose in the transcript. */
  note(text: string): void;

  // Nodes

  readonly nodes: readonly ScenarioNode[];
  node(choice: NodeChoice): ScenarioNode;
  /** Waits up to 10 s until a node leads, and returns the leader with the highest term. */
  leader(): Promise<ScenarioNode>;
  /** Like `leader`, but ignores the nodes in `old`. */
  leaderOtherThan(old: NodeChoices): Promise<ScenarioNode>;
  /** The nodes that are up and do not lead. */
  followers(): readonly ScenarioNode[];
  /** From now on only these nodes stand for election; the others' election timers are delayed. Without arguments, all nodes do. */
  candidates(...choices: readonly NodeChoice[]): void;
  /** Lets time pass until this node leads, while no other stands for election. */
  elect(choice: NodeChoice, within?: Duration): Promise<ScenarioNode>;
  /** Asserts that all running nodes have the same log. Entries that a node has only in a snapshot are not compared. */
  logsAgree(): void;

  // The network

  /** Cuts these nodes off from all others, both ways. */
  isolate(choices: NodeChoices): void;
  /** Drops the messages from `from` to `to`; with `'both'`, in both directions. Earlier cuts stay. */
  cut(from: NodeChoices, to: NodeChoices, ways?: 'one' | 'both'): void;
  /** Partitions the network: only nodes of the same group can communicate. */
  partition(...groups: readonly (readonly NodeChoice[])[]): void;
  /** Ends all cuts. */
  heal(): void;
  /** Loses these messages until the rule ends. */
  drop(messages: MessageChoice): MessageRule;
  /** Sends these messages twice. */
  duplicate(messages: MessageChoice): MessageRule;
  /** Keeps these messages back until they are released. */
  hold(messages: MessageChoice): HeldMessages;
  /**
   * For services: stops the next call at its step with this number, from 1. Steps are the messages, asynchronous file
   * operations and timers that the call leads to. A text or pattern stops the next request or file operation that has it.
   */
  holdCall(step: number | string | RegExp): HeldCall;

  // Processes

  /** Kills the process at once. Unsynced writes are lost; writes of a sync in progress may be lost. */
  crash(choices: NodeChoices): void;
  /** Starts the process on the disk that it left. */
  restart(choices: NodeChoices): Promise<void>;
  /** Pauses the process. Messages wait for it, and its clocks keep running. */
  pause(choices: NodeChoices): void;
  resume(choices: NodeChoices): void;
  /** All other faults of the simulator: disks, clocks, slow nodes. */
  readonly faults: FaultControl;
  /**
   * Begins a fault of `--faults`: the name of a bundled one, or a `FaultKind` of your own. `plan` is its plan, or a shape for which the
   * scenario's seed draws a plan. Nodes that the scenario itself has crashed or paused count as running.
   */
  inflict(fault: string | FaultKind, plan: FaultPlan | string): Promise<InflictedFault>;

  // Clients

  /** The client of this name, for reads and for commands that are sent once. */
  client(name: string): ScenarioClient;
  /** The client of this name with a session, in which a command may be sent again. */
  session(name: string): Promise<ScenarioClient>;

  // Time

  /**
   * Plays the steps that `clew explore` has found, which are in `schedule.json`. A step that is impossible because the protocol has changed
   * is skipped and noted. Needs the option `still`.
   */
  follow(steps: readonly Step[]): Promise<void>;
  /** Lets time pass. */
  runFor(duration: Duration): Promise<void>;
  /**
   * Calls `condition` after every event, until no assertion in it fails and it returns something other than false; returns that value.
   * In a condition without assertions, null and undefined count as false. It must be synchronous. Fails after `within` (default 10 s).
   */
  until<T>(condition: () => T, within?: Duration): Promise<Exclude<T, false>>;
}

/** A fault in force. */
export interface InflictedFault {
  readonly plan: FaultPlan;
  /** Ends the fault, and resolves once it is fully undone. */
  end(): Promise<void>;
}

const methodOf: Readonly<Record<Fate, ProtocolMethod>> = { drop: 't.drop', double: 't.duplicate', hold: 't.hold' };

const isUp = (context: ScenarioContext, id: NodeId): boolean => context.condition(id) !== 'down';

function networkMethods(
  { machines, idsOf, write }: ScenarioContext,
  network: Links,
): Pick<Scenario, 'isolate' | 'cut' | 'partition' | 'heal'> {
  const list = (choices: NodeChoices): string => idsOf(choices).join(', ');
  return {
    isolate(choices) {
      const inside = idsOf(choices);
      const outside = machines.filter((id) => !inside.includes(id));
      write('', '≁', `${list(choices)} cut off from all others`);
      network.cut(inside, outside);
      network.cut(outside, inside);
    },
    cut(from, to, ways = 'one') {
      const isBoth = ways === 'both';
      write('', '≁', isBoth ? `between ${list(from)} and ${list(to)}` : `${list(to)} can't hear ${list(from)}`);
      network.cut(idsOf(from), idsOf(to));
      if (isBoth) network.cut(idsOf(to), idsOf(from));
    },
    partition(...groups) {
      const sides = groups.map(idsOf);
      write('', '≁', `partition ${sides.map((side) => side.join(' ')).join(' | ')}`);
      for (const side of sides)
        network.cut(
          side,
          machines.filter((id) => !side.includes(id)),
        );
    },
    heal() {
      write('', '~', 'the network is whole');
      network.heal();
    },
  };
}

function processMethods(
  context: ScenarioContext,
  faults: FaultControl,
): Pick<Scenario, 'crash' | 'restart' | 'pause' | 'resume'> {
  const { idsOf, write } = context;
  return {
    crash(choices) {
      for (const id of idsOf(choices)) {
        if (!isUp(context, id)) throw new UsageError(`${id} is down already`);
        void faults.kill(id);
      }
    },
    async restart(choices) {
      await Promise.all(idsOf(choices).map((id) => faults.start(id)));
      await context.untilServing(idsOf(choices));
    },
    pause(choices) {
      for (const id of idsOf(choices)) {
        context.setPaused(id, true);
        void faults.pause(id);
        write(id, '‖', 'stands still');
      }
    },
    resume(choices) {
      for (const id of idsOf(choices)) {
        context.setPaused(id, false);
        void faults.resume(id);
        write(id, '▸', 'goes on');
      }
    },
  };
}

async function follow(context: ScenarioContext, clients: Clients, steps: readonly Step[]): Promise<void> {
  context.protocol('t.follow');
  const { play } = context.cluster;
  if (play === undefined)
    throw new UsageError('only a still scenario can follow steps: give it the option still: true');
  const timeoutMs = (steps.length + 2) * stepMs;
  await play(steps, {
    ask({ client, node: at, request: { f, key, value } }) {
      clients.client(client).within(timeoutMs).at(at).ask(f, key, value);
    },
    crash: () => undefined,
    missed: (why) => context.write('', '§', why),
  });
  await context.pass(stepMs);
}

export function script(context: ScenarioContext, clients: Clients): Scenario {
  const { cluster, ids, machines, idOf, idsOf, write } = context;
  const { faults } = cluster;
  const network = links(faults, machines);
  const target = nemesisTarget({ ...administered(cluster), cut: network.cutForFaults });
  let inflicted = 0;
  const nodes = ids.map((id) => scenarioNode(context, id));
  const node = (choice: NodeChoice): ScenarioNode => {
    const id = idOf(choice);
    return nodes.find((each) => each.id === id) ?? scenarioNode(context, id);
  };
  const until: ScenarioContext['until'] = (what, ...rest) =>
    context.assertions.track(what, context.until(what, ...rest));
  const leaderBesides = (old: readonly NodeId[]): ScenarioNode | false => {
    const leaders = ids.filter((id) => isUp(context, id) && !old.includes(id) && context.view(id).leads);
    const [newest] = leaders.sort((a, b) => (context.view(b).term ?? 0) - (context.view(a).term ?? 0));
    return newest === undefined ? false : node(newest);
  };
  const rule = (fate: Fate, choice: MessageChoice): HeldMessages => {
    const { from, to, kind, where } = checkInput('MessageChoice', choice, { subject: `the call of ${methodOf[fate]}` });
    const messages: Messages = {
      ...(from === undefined ? {} : { from: idsOf(from) }),
      ...(to === undefined ? {} : { to: idsOf(to) }),
      ...(kind === undefined ? {} : { kind }),
      ...(where === undefined ? {} : { where }),
    };
    return context.protocol(methodOf[fate]).rules.add(fate, messages);
  };
  const candidates = (...choices: readonly NodeChoice[]): void => {
    context.protocol('t.candidates').candidates = choices.length === 0 ? null : new Set(choices.map(idOf));
  };

  return {
    now: context.nowMs,
    note: (text) => write('', '§', text),

    nodes,
    node,
    leader: () => until('there is a leader', () => leaderBesides([]), '10s'),
    leaderOtherThan: (old) =>
      until(`there is a leader other than ${idsOf(old).join(', ')}`, () => leaderBesides(idsOf(old)), '10s'),
    followers: () => nodes.filter(({ id }) => isUp(context, id) && !context.view(id).leads),
    candidates,
    async elect(choice, within = '5s') {
      const protocol = context.protocol('t.elect');
      const before = protocol.candidates;
      if (context.idiom.electionTimer === undefined) {
        throw new UsageError(
          `t.elect needs "electionTimer" in the "idiom" of ${context.system}: the name of the timer that starts an election`,
        );
      }
      candidates(choice);
      const elected = node(choice);
      await elected.becomesLeader(within);
      protocol.candidates = before;
      return elected;
    },
    logsAgree() {
      context.protocol('t.logsAgree');
      context.claim('the logs of all nodes agree', disagreement(context));
    },

    ...networkMethods(context, network),
    drop: (messages) => rule('drop', messages),
    duplicate: (messages) => rule('double', messages),
    hold: (messages) => rule('hold', messages),
    holdCall: callHolder(context),

    ...processMethods(context, faults),
    faults,
    async inflict(fault, plan) {
      const kind =
        typeof fault === 'string'
          ? bundledFault(fault, context.faultKinds)
          : checkInput('FaultKind', fault, { subject: 'the fault of t.inflict' });
      const shapes = kind.shapes(machines, faults.capabilities);
      const shape = typeof plan === 'string' ? plan : plan.shape;
      if (!shapes.includes(shape)) throw unknownName(`shape of ${kind.name}`, shape, shapes);
      const drawn = random(context.seed, 'inflict', kind.name, inflicted++);
      const chosen = typeof plan === 'string' ? kind.draw(drawn, machines, shape) : plan;
      write('', '≁', `${kind.name} ${shape}`);
      const active = await kind.apply(chosen, target);
      return {
        plan: chosen,
        async end() {
          await active.undo();
          write('', '~', `${kind.name} ${shape}: over`);
          context.checkFindings();
        },
      };
    },

    client: clients.client,
    session: clients.session,
    read: (key) => clients.anyone().read(key),
    write: (key, value) => clients.anyone().write(key, value),
    cas: (key, from, to) => clients.anyone().cas(key, from, to),
    append: (key, value) => clients.anyone().append(key, value),
    ask: (f, key, value) => clients.anyone().ask(f, key, value),
    follow: (steps) => follow(context, clients, steps),

    runFor: context.pass,
    until: (condition, within = '10s') => until('what is waited for', condition, within),
  };
}

/** Why the logs do not agree; null when they do. */
function disagreement(context: ScenarioContext): string | null {
  const logs = context.ids.flatMap((id) => {
    const log = context.condition(id) === 'down' ? null : context.view(id).log;
    return log === null ? [] : [{ id, log, end: log.compacted + log.entries.length }];
  });
  const [first, ...others] = logs;
  if (first === undefined) return 'no log can be seen';
  const compacted = Math.max(...logs.map(({ log }) => log.compacted));
  const tail = ({ log }: (typeof logs)[number]): string => log.entries.slice(compacted - log.compacted).join(' ');
  const other = others.find((each) => each.end !== first.end || tail(each) !== tail(first));
  if (other === undefined) return null;
  return `that of ${first.id} is ${logText(first.log) || 'empty'}, that of ${other.id} ${logText(other.log) || 'empty'}`;
}
