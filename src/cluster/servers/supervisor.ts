/**
 * Restarts a node whose program exits during start-up while a server that it needs is down or unreachable, as systemd or Kubernetes would.
 * Such an exit is no crash; the node has to serve once the faults end. Start-up lasts until the node is ready and its needs are available.
 * On request it also restarts a node after a crash, or after an exit that the definition expects.
 */

import type { NodeId } from '../../definitions/protocol.ts';
import { messageOf } from '../../core/errors.ts';
import type { Edge, FaultControl } from '../faults.ts';
import type { Site } from '../machines/software.ts';

/** The delay doubles with each restart in a row. It ends early when the needs are available again. */
const backoffMs = { first: 100, max: 10_000 };
/** An attempt to connect may fail a moment after the fault has ended, also in a program that listens already. */
const graceMs = 1_000;

export interface SupervisorOptions {
  readonly needs: readonly NodeId[];
  readonly site: () => Site;
}

/** A node's start-up that is still in progress. */
interface StartUp {
  /** The last need that was unavailable since the start, and when. */
  missed: { readonly need: NodeId; readonly atMs: number } | null;
  isRestarting: boolean;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #starting = new Map<NodeId, StartUp>();
  /** Restarts in a row. */
  readonly #restarts = new Map<NodeId, number>();
  /** Nodes that a fault keeps dead or paused. */
  readonly #held = new Set<NodeId>();
  /** By fault, the links that it affects. */
  readonly #links = new Map<string, readonly Edge[]>();
  /** By machine, the faults that keep it from responding. */
  readonly #impaired = new Map<NodeId, Set<string>>();
  /** Restarts in progress, which a fault on the same node waits for. */
  readonly #launching = new Map<NodeId, Promise<void>>();
  /** Nodes that wait for their restart after a crash. */
  readonly #crashed = new Set<NodeId>();
  /** How often each node had been started when it last exited by itself. */
  readonly #startsAtExit = new Map<NodeId, number>();
  #control: FaultControl | null = null;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Whether the node was started again, and has not been ready since. */
  isStarting(node: NodeId): boolean {
    return this.#starting.has(node);
  }

  /** Called for each start after the first. */
  started(node: NodeId): void {
    if (this.#options.needs.length === 0) return;
    this.#starting.set(node, { missed: null, isRestarting: false });
    this.#noteMissed();
  }

  /** Whether the node's start-up may end now. */
  mayEndStartUp(node: NodeId): boolean {
    const startUp = this.#starting.get(node);
    if (startUp === undefined) return true;
    const { clock, look } = this.#options.site();
    if (startUp.isRestarting || look(node).status !== 'up') return false;
    this.#noteMissed();
    return startUp.missed === null || clock.now() - startUp.missed.atMs >= graceMs;
  }

  becameReady(node: NodeId): void {
    this.#starting.delete(node);
    this.#restarts.delete(node);
  }

  /** Called when a program has exited by itself. Returns whether the node will be restarted. */
  exited(node: NodeId): boolean {
    this.#startsAtExit.set(node, this.#options.site().look(node).starts);
    const startUp = this.#starting.get(node);
    if (!startUp?.missed) return false;
    // On a node with several programs, each of them may exit.
    if (!startUp.isRestarting) void this.#restart(node, startUp, startUp.missed.need);
    return true;
  }

  /** Restarts a node after a crash. Returns false if that is already pending: each of its programs may crash. */
  crashed(node: NodeId, delayMs: number, cause: 'crash' | 'exit' = 'crash'): boolean {
    if (this.#crashed.has(node)) return false;
    this.#crashed.add(node);
    void this.#restartCrashed(node, delayMs, cause);
    return true;
  }

  /** Wraps the cluster's faults, to know which of them are in force. */
  faults(control: FaultControl): FaultControl {
    this.#control = control;
    const { clog, slow, disk, loseAnswers, breakConnections, disturb } = control;
    const onLinks = <Result>(fault: string, edges: readonly Edge[], done: Promise<Result>): Promise<Result> =>
      this.#change(() => this.#links.set(fault, edges), done);
    const onNode = <Result>(fault: string, node: NodeId, isOn: boolean, done: Promise<Result>): Promise<Result> => {
      const faults = this.#impaired.get(node) ?? new Set();
      this.#impaired.set(node, faults);
      return this.#change(() => (isOn ? faults.add(fault) : faults.delete(fault)), done);
    };
    const holding = (isHeld: boolean, act: (node: NodeId) => Promise<void>) => async (node: NodeId) => {
      if (isHeld) this.#held.add(node);
      this.#noteMissed();
      // Otherwise the fault acts in the same tick, which scenarios rely on.
      if (this.#launching.has(node)) await this.#launching.get(node);
      await this.#change(() => isHeld || this.#held.delete(node), act(node));
    };
    return {
      ...control,
      get capabilities() {
        return control.capabilities;
      },
      kill: holding(true, control.kill),
      pause: holding(true, control.pause),
      start: holding(false, control.start),
      resume: holding(false, control.resume),
      cut: (edges) => onLinks('cut', edges, control.cut(edges)),
      shape: (rules) =>
        onLinks(
          'shape',
          rules.flatMap(({ edges }) => edges),
          control.shape(rules),
        ),
      ...(clog && { clog: (edges) => onLinks('clog', edges, clog(edges)) }),
      ...(slow && { slow: (node, ms) => onNode('slow', node, ms > 0, slow(node, ms)) }),
      ...(disk && { disk: (node, all) => onNode('disk', node, all.length > 0, disk(node, all)) }),
      ...(loseAnswers && { loseAnswers: (node, share) => onNode('answer', node, share > 0, loseAnswers(node, share)) }),
      ...(breakConnections && {
        breakConnections: (node, all) => onNode('connection', node, all.length > 0, breakConnections(node, all)),
      }),
      ...(disturb && { disturb: (node, all) => onNode('http', node, all.length > 0, disturb(node, all)) }),
    };
  }

  /** A fault counts both at its beginning and at its end. */
  #change<Result>(update: () => unknown, done: Promise<Result>): Promise<Result> {
    this.#noteMissed();
    update();
    this.#noteMissed();
    return done;
  }

  /** A needed server that is currently unavailable to the node. */
  #unavailableTo(node: NodeId): NodeId | undefined {
    const { needs, site } = this.#options;
    if (needs.includes(node)) return undefined;
    const links = [...this.#links.values()].flat();
    return needs.find((need) => {
      const isDown = this.#held.has(need) || this.#starting.has(need) || site().look(need).status !== 'up';
      const isCut = links.some((edge) => edge.includes(node) && edge.includes(need));
      // The timeouts of a paused node expire as if the server had not answered.
      const isPaused = site().look(node).status === 'paused';
      return isDown || isCut || isPaused || (this.#impaired.get(need)?.size ?? 0) > 0;
    });
  }

  #noteMissed(): void {
    for (const [node, startUp] of this.#starting) {
      const need = this.#unavailableTo(node);
      if (need !== undefined) startUp.missed = { need, atMs: this.#options.site().clock.now() };
    }
  }

  async #restart(node: NodeId, startUp: StartUp, need: NodeId): Promise<void> {
    startUp.isRestarting = true;
    const { clock, emit, isOver } = this.#options.site();
    const restarts = this.#restarts.get(node) ?? 0;
    this.#restarts.set(node, restarts + 1);
    emit(node, 'log', `${node} exited during start-up while ${need} was unavailable, and will be restarted`);
    const dueMs = clock.now() + Math.min(backoffMs.max, backoffMs.first * 2 ** restarts);
    do {
      await clock.sleep(backoffMs.first);
      // The end of a fault may have started it.
      if (isOver() || this.#starting.get(node) !== startUp) return;
    } while (this.#held.has(node) || (clock.now() < dueMs && this.#unavailableTo(node) !== undefined));
    await this.#launch(node);
  }

  async #restartCrashed(node: NodeId, delayMs: number, cause: string): Promise<void> {
    const { clock, emit, look, isOver } = this.#options.site();
    const starts = this.#startsAtExit.get(node);
    // The start of the cluster, or the end of a fault, may start the node first.
    const isDue = (): boolean => !isOver() && look(node).starts === starts;
    await clock.sleep(delayMs);
    while (isDue() && this.#held.has(node)) await clock.sleep(backoffMs.first);
    this.#crashed.delete(node);
    if (!isDue()) return;
    emit(node, 'log', `${node} is restarted after its ${cause}`);
    await this.#launch(node);
  }

  async #launch(node: NodeId): Promise<void> {
    const { emit } = this.#options.site();
    const launch = async (): Promise<void> => {
      await this.#control?.kill(node);
      await this.#control?.start(node);
    };
    const launching = launch().catch((thrown: unknown) => {
      emit(node, 'log', `${node} could not be restarted: ${messageOf(thrown)}`);
    });
    this.#launching.set(node, launching);
    await launching;
    if (this.#launching.get(node) === launching) this.#launching.delete(node);
  }
}
