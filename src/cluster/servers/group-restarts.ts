/**
 * Calls the definition's `restartGroup` after a full outage. The cluster does this itself,
 * so a replay of the recorded faults makes the same calls as the run did.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import { definitionAt, definitionsOf, roleOf } from '../../definitions/roles.ts';
import { defaultStartS, type ServerSystem } from '../../definitions/server.ts';
import { messageOf, RunError, UsageError } from '../../core/errors.ts';
import { groupRestartProbe } from '../../core/roles.ts';
import type { Edge, FaultControl } from '../faults.ts';
import type { NodeStarts } from '../node-starts.ts';
import type { Site } from '../machines/software.ts';
import type { Platform } from '../machines/platform.ts';
import type { Driver, OperatorStep, RequestResult } from './calls.ts';

const pollMs = 200;
/** The pause before each call, in which the fault that has just ended is measured. */
const delayMs = 1000;

interface GroupRestartOptions {
  readonly system: ServerSystem;
  /** The system's own nodes, without the servers that it needs. */
  readonly nodes: readonly NodeId[];
  readonly site: () => Site;
  readonly starts: NodeStarts;
  readonly driver: () => Driver;
  readonly platform: Pick<Platform, 'kind'>;
  /** Takes a bug in the definition, which leaves the run without a verdict. */
  readonly onMistake: (error: UsageError) => void;
}

/** Whether it matters to the definition how many nodes have yet to be ready again. */
const countsCrashes = (system: ServerSystem): boolean =>
  definitionsOf(system).some((one) => (one.crashesAtOnce ?? one.restartGroup) !== undefined);

type Group = readonly NodeId[];

export class GroupRestarts {
  readonly #options: GroupRestartOptions;
  readonly #isNeeded: boolean;
  /** The roles that have a `restartGroup`. */
  readonly #groups: readonly Group[];
  /** The groups that have lost their majority, and wait for their restart. */
  readonly #due = new Set<Group>();
  /** The nodes that a fault keeps dead or paused. */
  readonly #held = new Set<NodeId>();
  /** The nodes that the operator has stopped. */
  readonly #stopped = new Set<NodeId>();
  readonly #cutLinks = new Map<'cut' | 'clog', readonly Edge[]>();
  readonly #extraArguments = new Map<NodeId, readonly string[]>();
  #control: FaultControl | null = null;
  /** The call in progress. */
  #call: Promise<boolean> | null = null;

  constructor(options: GroupRestartOptions) {
    const { system, nodes } = options;
    this.#options = options;
    this.#isNeeded = countsCrashes(system);
    const restarted = nodes.filter((node) => definitionAt(system, node).restartGroup !== undefined);
    this.#groups = [...Map.groupBy(restarted, (node) => roleOf(system, node)).values()];
  }

  /** What the operator has added to the command of the node that starts now. */
  extraArguments(node: NodeId): readonly string[] {
    return this.#extraArguments.get(node) ?? [];
  }

  /** Wraps the cluster's faults. Those that take nodes out wait while the operator works. */
  faults(control: FaultControl): FaultControl {
    if (!this.#isNeeded) return control;
    this.#control = control;
    const { shutDown, clog } = control;
    const inTurn = async (begins: boolean, note: () => unknown, act: () => Promise<void>): Promise<void> => {
      while (this.#call !== null) await this.#call;
      if (begins) note();
      await act();
      if (begins) this.#noteOutages();
      else note();
    };
    const hold = (node: NodeId, act: () => Promise<void>) => inTurn(true, () => this.#held.add(node), act);
    const release = (node: NodeId, act: () => Promise<void>) => inTurn(false, () => this.#held.delete(node), act);
    const onLinks = (how: 'cut' | 'clog', edges: readonly Edge[], act: () => Promise<void>) =>
      inTurn(edges.length > 0, () => this.#cutLinks.set(how, edges), act);
    return {
      ...control,
      get capabilities() {
        return control.capabilities;
      },
      isBack: (node) => this.#isBack(node) && ![...this.#due].flat().includes(node),
      kill: (node) => hold(node, () => control.kill(node)),
      pause: (node) => hold(node, () => control.pause(node)),
      start: (node) => release(node, () => control.start(node)),
      resume: (node) => release(node, () => control.resume(node)),
      cut: (edges) => onLinks('cut', edges, () => control.cut(edges)),
      ...(shutDown && { shutDown: (node, graceMs) => hold(node, () => shutDown(node, graceMs)) }),
      ...(clog && { clog: (edges) => onLinks('clog', edges, () => clog(edges)) }),
    };
  }

  /** Executes the operator's `stop` or `start`. */
  async operate({ action, node, extraArguments = [] }: OperatorStep): Promise<void> {
    const { site, platform, system } = this.#options;
    if (this.#call === null) throw new RunError(`"${action}" works only until "restartGroup" ends`);
    if (action === 'stop') {
      this.#stopped.add(node);
      return this.#control?.kill(node);
    }
    if (extraArguments.length > 0 && (platform.kind === 'docker' || system.compose !== undefined))
      throw this.#mistake(`gave arguments to ${node}, but a container restarts with its original command`);
    if (extraArguments.length > 0 && site().look(node).status !== 'down')
      throw this.#mistake(`gave arguments to ${node}, which still runs: call "stop" first`);
    this.#stopped.delete(node);
    this.#extraArguments.set(node, extraArguments);
    await this.#control?.start(node).finally(() => this.#extraArguments.delete(node));
  }

  #mistake(problem: string): UsageError {
    const error = new UsageError(`"restartGroup" ${problem}`);
    this.#options.onMistake(error);
    return error;
  }

  #isBack(node: NodeId): boolean {
    return this.#options.starts.stateOf(node).is === 'ready';
  }

  #areConnected(a: NodeId, b: NodeId): boolean {
    return a === b || ![...this.#cutLinks.values()].flat().some((edge) => edge.includes(a) && edge.includes(b));
  }

  /** A partition or a pause alone needs no operator, since the nodes keep their state. */
  #noteOutages(): void {
    for (const group of this.#groups) {
      const members = group.filter((node) => this.#control?.hasLeft?.(node) !== true);
      const serving = members.filter((node) => this.#isBack(node) && !this.#held.has(node));
      const hasMajority = serving.some(
        (node) => 2 * serving.filter((peer) => this.#areConnected(node, peer)).length > members.length,
      );
      if (hasMajority || members.every((node) => this.#isBack(node)) || this.#due.has(group)) continue;
      this.#due.add(group);
      void this.#restartOnceHealed(group);
    }
  }

  async #restartOnceHealed(group: Group): Promise<void> {
    const { clock, isOver } = this.#options.site();
    const isHealed = (node: NodeId): boolean =>
      !this.#held.has(node) && group.every((peer) => this.#areConnected(node, peer));
    let dueMs = clock.now() + delayMs;
    while (!isOver()) {
      if (this.#call !== null || !group.every(isHealed)) dueMs = clock.now() + delayMs;
      else if (clock.now() >= dueMs) {
        this.#call = this.#restart(group).finally(() => (this.#call = null));
        if (await this.#call) return;
        dueMs = clock.now() + delayMs;
      }
      await clock.sleep(pollMs);
    }
  }

  /** Resolves to false if the call has to be repeated. */
  async #restart(group: Group): Promise<boolean> {
    const { site, driver, system } = this.#options;
    const { emit } = site();
    const timeoutMs = 1000 * (system.startsWithinS ?? defaultStartS);
    const [first = ''] = group;
    emit(first, 'log', `"restartGroup" is called for ${group.join(', ')}`);
    const startStopped = () => Promise.all([...this.#stopped].map((node) => this.operate({ action: 'start', node })));
    try {
      const call = driver().call({ what: 'restart-group', node: first }, timeoutMs);
      const result = (await call.finally(startStopped)) as RequestResult;
      if ('bug' in result) this.#mistake(`threw an error: ${result.bug}`);
      emit(first, 'probe', groupRestartProbe, 'bug' in result ? result.bug : null);
      this.#due.delete(group);
      return true;
    } catch (thrown) {
      emit(first, 'probe', groupRestartProbe, messageOf(thrown));
      return false;
    }
  }
}
