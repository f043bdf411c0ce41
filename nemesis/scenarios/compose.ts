/**
 * Plays one scenario together with random extra steps. Those begin in a situation: just before or after one of its faults
 * begins, after one ends, or when a node's role or term changes. They then run beside the scenario.
 */

import { key, pickByName, random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone } from '../background.ts';
import type { Release } from '../fault.ts';
import type { Condition } from './conditions.ts';
import { beforeRemoval, scenarios, type Scenario, type ScenarioName } from './library.ts';
import { composition } from './parameters.ts';
import type { Injector, ScenarioContext } from './context.ts';
import { leaderOf, noRelease } from './steps.ts';

export interface Choice {
  readonly name: ScenarioName;
  weight: number;
}

export interface ComposeOptions {
  /** Of this play. The scenario, each condition and each extra step derive their own PRNG streams from it. */
  readonly seed: number;
  readonly extraSteps: readonly Choice[];
  /** That a situation leads to one of them. */
  readonly probability: number;
  /** By name, the conditions under which the scenario may be played. */
  readonly conditions: Readonly<Record<string, Condition>>;
  /** Whether another fault may begin. */
  readonly hasTime: () => boolean;
  readonly onPlay: (name: string) => void;
}

/** `subject` is the node that the situation is about. Returns whether an extra step has begun. */
type OnSituation = (subject?: NodeId, situation?: 'beforeRemoval') => boolean;

function drawNode(context: ScenarioContext, subject?: NodeId): NodeId {
  if (subject !== undefined && context.random.next() < composition.atSubject) return subject;
  return context.random.next() < composition.atLeader ? leaderOf(context) : context.random.pick(context.view.nodes);
}

/** Plays a scenario or an extra step, and then ends the faults that it has left. */
async function playAlone(
  context: ScenarioContext,
  name: ScenarioName,
  node: NodeId,
  { hasTime, onPlay }: ComposeOptions,
  onSituation?: OnSituation,
): Promise<unknown> {
  const releases: Release[] = [];
  const tracked = async (inject: () => Promise<Release>, subject?: NodeId): Promise<Release> => {
    if (!hasTime()) return noRelease;
    const end = await inject();
    let ended: Promise<void> | undefined;
    const release = (): Promise<void> => (ended ??= end().then(() => void onSituation?.(subject)));
    releases.unshift(release);
    onSituation?.(subject);
    return release;
  };
  const faults: Injector = {
    ...context.faults,
    async takeOut(kind, nodes) {
      // Some updates have to meet the extra step first.
      if (onSituation?.(nodes[0], 'beforeRemoval') === true) await context.load.run('update', composition.leadMs);
      return tracked(() => context.faults.takeOut(kind, nodes), nodes[0]);
    },
    inject: (...primitives) =>
      tracked(() => context.faults.inject(...primitives), primitives.find((one) => 'node' in one)?.node),
    start: (kind, plan) => tracked(() => context.faults.start(kind, plan)),
  };
  onPlay(name);
  const scenario: Scenario = scenarios[name];
  const result = await scenario.run({ ...context, faults }, node);
  for (const release of releases) await release();
  return result;
}

/** An election changes the status of all nodes in turn. Its first change and its result are the situations. */
async function watchElections(
  { view, wait }: ScenarioContext,
  isOver: () => boolean,
  onSituation: OnSituation,
): Promise<void> {
  const statuses = () => view.nodes.map((node) => view.statusOf(node));
  while (!isOver() && !wait.isOver()) {
    const before = statuses();
    const [leader] = view.leaders();
    const changed = () => view.nodes.find((node, i) => view.statusOf(node) !== before[i]);
    const successor = () =>
      view
        .leaders()
        .slice(0, 1)
        .find((node) => node !== leader);
    for (const subject of [changed, successor]) {
      await wait.until(() => isOver() || subject() !== undefined, Infinity);
      if (!isOver()) onSituation(subject());
    }
    await wait.sleep(wait.failoverMs() / 4, isOver);
  }
}

async function beginConditions(context: ScenarioContext, options: ComposeOptions): Promise<readonly Release[]> {
  const releases: Release[] = [];
  for (const [name, { probability, begin }] of Object.entries(options.conditions)) {
    const prng = random(options.seed, 'condition', name);
    if (prng.next() >= probability) continue;
    options.onPlay(name);
    releases.push(...(await begin({ ...context, random: prng })));
  }
  return releases;
}

/** Resolves to the scenario's result, when all faults of the scenario and of its extra steps have ended. */
export async function playComposed(
  base: ScenarioContext,
  name: ScenarioName,
  options: ComposeOptions,
): Promise<unknown> {
  const { seed, extraSteps, probability, hasTime } = options;
  const context = { ...base, random: random(seed, 'scenario') };
  const node = drawNode(context);
  const releases = await beginConditions(context, options);
  const endConditions = async (): Promise<void> => {
    for (const release of releases) await release();
  };
  if (extraSteps.length === 0) return playAlone(context, name, node, options).finally(endConditions);
  const started: Promise<unknown>[] = [];
  let active = 0;
  let situations = 0;
  let isOver = false;
  const onSituation: OnSituation = (subject, situation) => {
    if (active >= composition.concurrentMax || started.length >= composition.perScenarioMax || !hasTime()) return false;
    const fitting = extraSteps.filter((step) => situation === undefined || beforeRemoval.includes(step.name));
    const choice = key(seed, 'extra step', situations++);
    const own = { ...context, random: random(choice) };
    const step = own.random.next() < probability ? pickByName(fitting, choice) : undefined;
    if (step === undefined) return false;
    const target = (situation && subject) ?? drawNode(own, subject);
    context.affected.add(target);
    active++;
    const played = playAlone(own, step.name, target, options).finally(() => active--);
    // Its error is thrown when the scenario has ended.
    played.catch(() => undefined);
    started.push(played);
    return true;
  };
  const watch = watchElections(context, () => isOver, onSituation);
  const result = await playAlone(context, name, node, options, onSituation).finally(() => (isOver = true));
  await allDone([watch, ...started]);
  await endConditions();
  return result;
}
