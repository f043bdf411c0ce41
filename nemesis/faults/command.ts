/** Faults that an administrator causes with commands on a node, such as a compaction, a repair or a leader transfer. */

import { CommandFailed, type Capability, type NodePlace, type RunningAction } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone, background, untilStopped, type Pause } from '../background.ts';
import { watchService, type Service } from '../effects/declared-outage.ts';
import { planNumber } from '../fault-plan.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget, Release, Interruption } from '../fault.ts';
import { drawGroup, groupShapes, resolveGroup, type GroupShape } from '../selection/group.ts';
import { durationText, weigh, type Finding } from '../effects/measure.ts';
import { interruptedShare } from './interruptions.ts';
import { isViolation } from '../../src/definitions/fault-commands.ts';

/** The node that a `commandFault` hits. */
export interface CommandNode extends NodePlace {
  /**
   * Runs a program on the node, in its directory; no shell. Resolves to what it printed. Rejects if it fails, or takes
   * longer than 30 s.
   */
  readonly run: (command: readonly string[]) => Promise<string>;
  /** All nodes, this one included. */
  readonly nodes: readonly NodePlace[];
  /** Seeded by the schedule, so that a replay makes the same choices. */
  readonly random: Random;
}

/** The argument of `commandFault`. */
export interface CommandFaultDefinition extends Pick<FaultKind, 'name' | 'description' | 'changesQuorum' | 'actsAs'> {
  /** The colour of its bars in the report, as `#rrggbb`; blue-grey by default. */
  readonly colour?: string;
  /** Whom it hits; by default one node or the leader. */
  readonly shapes?: readonly ('one' | 'minority' | 'majority' | 'all' | 'leader')[];
  /** Called for each node that is hit. A text that it returns is recorded as the fault's effect. */
  start(node: CommandNode): Promise<unknown>;
  /** Called when the fault ends, also if `start` has failed. */
  stop?(node: CommandNode): Promise<unknown>;
}

/** The longest text in the history. */
const detailMax = 200;
/** The pause before an action is repeated. */
const repeatAfterMs = 500;
/** How long after its beginning a measurement waits for the first success of an action in the run. */
const firstSuccessWithinMs = 30_000;
/** An action that was refused this often is not repeated. */
const attemptsMax = 20;
/** An interruption may also come just after the response, since servers continue many actions in the background. */
const interruptionWindow = 1.25;

/**
 * Makes a fault for real servers out of commands. A command that fails counts as refused, since other faults may keep a
 * node from executing it. A `Violation` from `start` makes the run invalid. Any other error of `start`, and any error of
 * `stop`, leaves the run without a verdict.
 */
export function commandFault(definition: CommandFaultDefinition): FaultKind {
  if (typeof definition.start !== 'function')
    throw new UsageError(`the fault ${definition.name} needs "start" (function)`);
  if (definition.actsAs !== undefined && definition.stop === undefined)
    throw new UsageError(`the fault ${definition.name} has "actsAs", so it needs a "stop" that brings the node back`);
  return actionFault({
    ...definition,
    // Its functions run in this process, where the simulator controls neither time nor the network.
    needs: ['real', 'commands'],
    hasStop: definition.stop !== undefined,
    async begin(target, name, seed) {
      const node = commandNode(target, name, seed);
      const started = Promise.resolve()
        .then(() => definition.start(node))
        .then(throwIfError);
      target.watchCommand?.(definition.name, name, started);
      const ended = started.catch(() => undefined);
      return { started, stop: () => ended.then(() => definition.stop?.(node)).then(throwIfError) };
    },
  });
}

/** A `Violation` that is returned counts like one that is thrown. */
function throwIfError(result: unknown): unknown {
  if (result instanceof Error) throw result;
  return result;
}

function commandNode({ nodes, place, run }: NemesisTarget, node: NodeId, seed: number): CommandNode {
  if (place === undefined || run === undefined) throw new UsageError("this cluster can't run commands on its nodes");
  return { ...place(node), nodes: nodes.map(place), run: (command) => run(node, command), random: random(seed, node) };
}

interface Action extends Omit<CommandFaultDefinition, 'start' | 'stop'> {
  readonly needs: readonly Capability[];
  /** Such an action is neither repeated nor interrupted: its node has to be able to undo it. */
  readonly hasStop: boolean;
  begin(target: NemesisTarget, node: NodeId, seed: number): Promise<RunningAction>;
}

export function actionFault(action: Action): FaultKind {
  const { name, description, needs, colour = '#5b7f95', shapes = ['one', 'leader'] } = action;
  const wanted = shapes.map((shape) => (shape === 'leader' ? 'primaries' : shape));
  return {
    name,
    description,
    colour,
    needs,
    changesQuorum: action.changesQuorum === true,
    ...(action.actsAs && { actsAs: action.actsAs }),
    aimed: ['primaries'],
    shapes(nodes, capabilities) {
      if (needs.some((need) => capabilities[need] !== true)) return [];
      const possible = groupShapes(nodes.length);
      // On a small cluster, the missing shapes are the same as another one.
      const nearest = (shape: GroupShape): GroupShape =>
        possible.includes(shape) ? shape : shape === 'majority' && nodes.length === 2 ? 'all' : 'one';
      return [...new Set(wanted.map(nearest))];
    },
    draw: (prng, nodes, shape) => ({
      ...drawGroup(prng, nodes, shape as GroupShape),
      seed: prng.int(2 ** 31),
      isStruck: prng.next() < interruptedShare,
    }),
    async apply(plan, target) {
      const nodes = await resolveGroup(plan, target);
      if (action.actsAs !== undefined) return takeOut(action, nodes, planNumber(plan, 'seed'), target);
      return new Injection(action, plan, target).start(nodes);
    },
  };
}

/** The fault begins only when its commands have ended, since service is judged from then on. After a failed one, nobody knows who is out. */
async function takeOut(
  action: Action,
  nodes: readonly NodeId[],
  seed: number,
  target: NemesisTarget,
): Promise<ActiveFault> {
  const running: RunningAction[] = [];
  const undo = (): Promise<undefined> => allDone(running.map(({ stop }) => stop())).then(() => undefined);
  // A node that is cut off from its peers may well serve its clients.
  const afterCommands = watchService(target, action.actsAs === 'partition' ? [] : nodes);
  try {
    const findings = await allDone(
      nodes.map(async (subject) => {
        const begun = await action.begin(target, subject, seed);
        running.push(begun);
        return { subject, finding: await findingOf(begun) };
      }),
    );
    const serviceOf = await afterCommands();
    const out = nodes.filter((node) => serviceOf(node) !== 'goes on');
    const isUncertain = out.length < nodes.length || findings.some(({ finding }) => finding.effect !== 'observed');
    return {
      done: isUncertain ? { nodes: out, isUncertain } : { nodes },
      observe: () => Promise.resolve(evidenceOfOutage(findings, serviceOf)),
      undo,
    };
  } catch (thrown) {
    await undo();
    throw thrown;
  }
}

function evidenceOfOutage(ofCommands: Parameters<typeof weigh>[0], serviceOf: (node: NodeId) => Service): Evidence {
  const findings = ofCommands.map(({ subject, finding }) => {
    const service = finding.effect === 'observed' ? serviceOf(subject) : 'unknown';
    return { subject, finding: service === 'unknown' ? finding : findingsOfService[service] };
  });
  const evidence = weigh(findings);
  if (evidence.effect === 'unknown') return { ...evidence, isRefused: true };
  const isMeasured = findings.some(({ finding }) => Object.values(findingsOfService).includes(finding));
  return isMeasured ? evidence : { ...evidence, hasOnlyRun: true };
}

const findingsOfService: Readonly<Record<Exclude<Service, 'unknown'>, Finding>> = {
  stopped: { effect: 'observed', detail: 'stopped serving after the commands' },
  'goes on': { effect: 'absent', detail: 'served calls throughout, although the commands succeeded' },
};

/**
 * One fault of an action. Until the action has succeeded once in the run it is repeated undisturbed, which measures its
 * effect and its duration. From then on an interruption comes within that duration, and lasts until the fault ends.
 */
class Injection {
  readonly #action: Action;
  readonly #plan: FaultPlan;
  readonly #target: NemesisTarget;
  readonly #seed: number;
  readonly #running: RunningAction[] = [];
  /** Resolves when a measurement has nothing more to wait for. */
  readonly #measurable = Promise.withResolvers<undefined>();
  #evidence: Evidence = { effect: 'unknown', detail: 'the action had not ended' };
  #interruption: { readonly detail: string; readonly release: Release } | null = null;

  constructor(action: Action, plan: FaultPlan, target: NemesisTarget) {
    this.#action = action;
    this.#plan = plan;
    this.#target = target;
    this.#seed = planNumber(plan, 'seed');
  }

  /** The commands run in the background, so that other faults can begin meanwhile. */
  start(nodes: readonly NodeId[]): ActiveFault {
    const work = background(this.#target.clock, (pause) =>
      this.#perform(nodes, pause).finally(() => this.#measurable.resolve(undefined)),
    );
    let isMeasured = false;
    return {
      done: { nodes },
      observe: async () => {
        isMeasured = true;
        await this.#measurable.promise;
        await work.stop();
        if (this.#interruption === null) return this.#evidence;
        return { ...this.#evidence, detail: `${this.#evidence.detail}; ${this.#interruption.detail}` };
      },
      undo: async () => {
        await work.stop().finally(async () => {
          await this.#interruption?.release();
          const stopped = allDone(this.#running.map(({ stop }) => stop()));
          // A simulated command is paused with its node, and the nemesis can't end that pause while it waits here.
          const isPaused = nodes.some((node) => this.#target.state(node).status === 'paused');
          if (this.#target.capabilities.real === true || (isMeasured && !isPaused)) await stopped;
          else stopped.catch(() => undefined);
        });
        return undefined;
      },
    };
  }

  async #perform(first: readonly NodeId[], pause: Pause): Promise<void> {
    const { name, hasStop } = this.#action;
    const { strikes, clock } = this.#target;
    if (hasStop || strikes === undefined) return this.#attempt(first, pause);
    const deadline = clock.now() + firstSuccessWithinMs;
    let nodes = first;
    let attempts = 0;
    while (!strikes.durationsMs.has(name)) {
      if (attempts++ === attemptsMax || clock.now() >= deadline) return;
      await this.#attempt(nodes, pause);
      if (strikes.durationsMs.has(name)) this.#measurable.resolve(undefined);
      if (!(await pause(repeatAfterMs))) return;
      nodes = await resolveGroup(this.#plan, this.#target);
    }
    const prng = random(this.#seed, 'strike');
    // Other nodes take part in an action too, such as the one that is to lead.
    const victim = prng.pick(prng.next() < 0.5 ? nodes : this.#target.nodes);
    const interruption = this.#plan['isStruck'] === true ? await strikes.aim(victim, prng) : null;
    if (interruption === null && attempts > 0) return;
    const windowMs = interruptionWindow * (strikes.durationsMs.get(name) ?? 0);
    void pause(windowMs + repeatAfterMs).then(() => this.#measurable.resolve(undefined));
    const interrupting = interruption === null ? [] : [this.#interrupt(interruption, prng.next() * windowMs, pause)];
    await allDone([this.#attempt(nodes, pause), ...interrupting]);
  }

  /** Runs the action once. The end of the fault does not wait for it: a node that is cut off may never respond. */
  async #attempt(nodes: readonly NodeId[], pause: Pause): Promise<void> {
    const { clock, strikes } = this.#target;
    const beganMs = clock.now();
    const findings: Promise<{ readonly subject: NodeId; readonly finding: Finding }>[] = [];
    for (const subject of nodes) {
      const running = await this.#action.begin(this.#target, subject, this.#seed);
      this.#running.push(running);
      findings.push(findingOf(running).then((finding) => ({ subject, finding })));
      findings.at(-1)?.catch(() => undefined);
    }
    const ended = await Promise.race([Promise.all(findings), untilStopped(pause)]);
    if (ended === null) return;
    const evidence = weigh(ended);
    if (evidence.effect === 'observed') {
      this.#evidence = { ...evidence, hasOnlyRun: true };
      if (this.#interruption === null) strikes?.durationsMs.set(this.#action.name, clock.now() - beganMs);
    } else if (this.#evidence.effect !== 'observed') this.#evidence = { ...evidence, isRefused: true };
  }

  async #interrupt({ begin, description }: Interruption, delayMs: number, pause: Pause): Promise<void> {
    if (!(await pause(delayMs))) return;
    this.#interruption = { release: await begin(), detail: `${description} ${durationText(delayMs)} into the action` };
  }
}

async function findingOf({ started }: RunningAction): Promise<Finding> {
  const brief = (text: string): string => text.trim().replaceAll(/\s+/g, ' ').slice(0, detailMax);
  try {
    const result = await started;
    const text = typeof result === 'string' ? brief(result) : '';
    return { effect: 'observed', detail: text === '' ? 'ran the commands' : `ran the commands: ${text}` };
  } catch (thrown) {
    if (isViolation(thrown)) return { effect: 'observed', detail: `found a violation: ${brief(thrown.message)}` };
    if (!(thrown instanceof CommandFailed)) throw thrown;
    return { effect: 'unknown', detail: `refused: ${brief(thrown.message)}` };
  }
}
