/**
 * The shared state of a running scenario: the cluster, views of its nodes, the transcript, and the violations so far.
 */

import type { FaultKind } from '../../../nemesis/fault.ts';
import type { NodeId, NodeView } from '../../definitions/protocol.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import type { NodeEvent } from '../../cluster/cluster.ts';
import { idiomOf, nothingSeen, type CompleteIdiom } from '../../store/transcript/idiom.ts';
import type { Participants, MakeParticipants, ProtocolControl } from './participants.ts';
import { refuse, type ProtocolMethod } from './protocol-only.ts';
import { millisecondsOf, type Duration } from './duration.ts';
import { statements, type Statements } from './statements.ts';
import type { Fate } from './message-rules.ts';
import type { AnyScenarioOptions, ScenarioSettings } from './scenario-options.ts';
import { observer, type Stamp } from '../../store/transcript/observer.ts';
import { transcript, type Kind, type Transcript } from '../../store/transcript/transcript.ts';
import { waiting } from './waiting.ts';

/** A node: by its number from 1, its name, or what `t.node` gives. */
export type NodeChoice = number | NodeId | { readonly id: NodeId };
/** One node or several. */
export type NodeChoices = NodeChoice | readonly NodeChoice[];

export type Condition = 'up' | 'paused' | 'down';

export interface ScenarioContext extends Statements {
  readonly cluster: Participants['cluster'];
  /** The nodes that clients can call. */
  readonly ids: readonly NodeId[];
  /** The nodes and their dependencies: all possible targets of faults. */
  readonly machines: readonly NodeId[];
  /** The name of the system. */
  readonly system: string;
  readonly seed: number;
  readonly idiom: CompleteIdiom;
  /** The default request timeout of clients. */
  readonly timeoutMs: number;
  readonly faultKinds: readonly FaultKind[];
  /** Control over single messages and elections. Throws a UsageError naming the method if the nodes run programs. */
  protocol(word: ProtocolMethod): ProtocolControl;
  nowMs(): number;
  text(): string;
  idOf(choice: NodeChoice): NodeId;
  idsOf(choices: NodeChoices): readonly NodeId[];
  /** Like `idOf`, but only for nodes that clients can call. */
  callableIdOf(choice: NodeChoice): NodeId;
  condition(node: NodeId): Condition;
  /** The node's observable state; empty while it is down. */
  view(node: NodeId): NodeView;
  /** Adds a transcript line about a node, a client, or everything (`''`). */
  write(who: string, kind: Kind, text: string): void;
  /** Lets time pass until these nodes accept requests again, for at most `restartMs`. */
  untilServing(nodes: readonly NodeId[]): Promise<void>;
  /** Lets time pass. */
  pass(duration: Duration): Promise<void>;
  setPaused(node: NodeId, isPaused: boolean): void;
}

const fates: Readonly<Record<Fate | 'release', { readonly kind: Kind; readonly word: string }>> = {
  drop: { kind: '×', word: 'lost' },
  double: { kind: '2', word: 'doubled' },
  hold: { kind: '…', word: 'held back' },
  release: { kind: '»', word: 'let go' },
};

/** The wait is limited, because a service with unavailable dependencies may never accept requests. */
const restartMs = 10_000;

export function scenarioContext(
  options: AnyScenarioOptions,
  { ids, needs, seed }: ScenarioSettings,
  makeParticipants: MakeParticipants,
  transactions: () => string,
  isAccepted: (event: NodeEvent) => boolean = () => false,
): ScenarioContext {
  const { system } = options;
  const mutant = 'mutant' in options ? (options.mutant ?? null) : null;
  const idiom = idiomOf(options.idiom === undefined ? system : { idiom: options.idiom });
  const size = ids.length === 1 ? '1 node' : `${ids.length} nodes`;
  const title = [system.name, ...(mutant === null ? [] : [`mutant ${mutant}`]), size, `seed ${seed}`];
  const machines = [...ids, ...needs];
  const record: Transcript = transcript(title.join(', '), machines);
  const paused = new Set<NodeId>();
  const findings: string[] = [];
  const condition = (node: NodeId): Condition =>
    !participants.isUp(node) ? 'down' : paused.has(node) ? 'paused' : 'up';
  const view = (node: NodeId): NodeView => (condition(node) === 'down' ? nothingSeen : participants.look(node));
  const roleOf = (node: NodeId): string => {
    if (!machines.includes(node)) return '';
    const is = condition(node);
    if (is === 'down') return '†';
    if (is === 'paused') return '‖';
    const { role } = view(node);
    return role === null ? '·' : idiom.glyph(role);
  };
  const nowMs = (): number => cluster.clock.now();
  const stamp = (who: string): Stamp => {
    return { atMs: nowMs(), role: roleOf(who), term: machines.includes(who) ? view(who).term : null };
  };
  const note = (who: string, kind: Kind, text: string, as = stamp(who)): void => record.add({ who, ...as, kind, text });
  const write = (who: string, kind: Kind, text: string): void => {
    seen.settle();
    note(who, kind, text);
  };
  const seen = observer({ idiom, view, write: note, stamp, fold: record.fold });

  const participants = makeParticipants({
    idiom,
    onStep() {
      seen.settle();
      wait.look();
    },
    onFate(what, from, to, summary) {
      const { kind, word } = fates[what];
      // A release happens between events. The other fates apply to a message that the current event sends.
      if (what === 'release') write(from, kind, `to ${to} ${word}: ${summary.text}`);
      else seen.chosen(from, to, summary, kind, word);
    },
  });
  const { cluster, timeoutMs, faultKinds } = participants;
  const wait = waiting(cluster.clock);
  const stated = statements({
    wait,
    nowMs,
    findings,
    text: record.text,
    transactions,
    write: (statement) => write('', '=', statement),
  });
  cluster.onEvent((event: NodeEvent) => {
    if (event.kind === 'exit') paused.delete(event.node);
    seen.event(event);
    if (isAccepted(event)) return;
    if (event.kind === 'crash') findings.push(`${event.node} crashed: ${participants.crashText(event)}`);
    if (event.kind === 'violation') findings.push(`${event.name} is broken at ${event.node}: ${detailOf(event)}`);
  });

  return {
    cluster,
    ids,
    machines,
    system: system.name,
    seed,
    idiom,
    timeoutMs,
    faultKinds,
    nowMs,
    protocol: (word) => participants.protocol ?? refuse(system.name, word),
    text: record.text,
    ...stated,
    ...nodeLookup(system.name, ids, machines),
    condition,
    view,
    write,
    async untilServing(nodes) {
      const isServing = (): boolean => nodes.every((node) => participants.serves(node));
      if (!isServing()) await wait.until(() => isServing() || null, restartMs);
      stated.checkFindings();
    },
    async pass(duration) {
      await cluster.clock.sleep(millisecondsOf(duration));
      stated.checkFindings();
    },
    setPaused(node, isPaused) {
      if (condition(node) === 'down') throw new UsageError(`${node} is down: it can be neither paused nor resumed`);
      if (isPaused) paused.add(node);
      else paused.delete(node);
    },
  };
}

function nodeLookup(
  system: string,
  ids: readonly NodeId[],
  machines: readonly NodeId[],
): Pick<ScenarioContext, 'idOf' | 'idsOf' | 'callableIdOf'> {
  const idOf = (choice: NodeChoice): NodeId => {
    const id = typeof choice === 'number' ? `n${choice}` : typeof choice === 'string' ? choice : choice.id;
    if (!machines.includes(id)) throw unknownName('node', id, machines);
    return id;
  };

  return {
    idOf,
    idsOf(choices) {
      const list: readonly NodeChoice[] = Array.isArray(choices) ? choices : [choices as NodeChoice];
      return list.map(idOf);
    },
    callableIdOf(choice) {
      const id = idOf(choice);
      if (!ids.includes(id)) throw new UsageError(`clients of ${system} ask ${ids.join(', ')}, not ${id}`);
      return id;
    },
  };
}

const detailOf = ({ name, detail }: NodeEvent): string => (typeof detail === 'string' ? detail : name);
