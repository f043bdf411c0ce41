/**
 * The `kill` fault: a process ends immediately, loses everything that it had not synced, and restarts later on the same
 * disk.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { background } from '../background.ts';
import { weigh, type Finding } from '../effects/measure.ts';
import type { ActiveFault, FaultKind, FaultPlan, NemesisTarget } from '../fault.ts';
import { drawGroup, groupShapes, resolveGroup, someNodes, type GroupShape } from '../selection/group.ts';
import { holdAll, releaseAll } from '../hold.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { drawForgottenMessages, forgottenMessages } from './forgotten-messages.ts';
import { drawLastWords, lastWords } from './last-words.ts';
import { storm, unseat } from './repeated-kills.ts';
import { both, findReturn, killNode, shutdownGraceMs, type Victim } from './victim.ts';

/**
 * `bounce`: kills nodes and restarts them immediately. `storm`: kills and restarts nodes in quick succession, sometimes
 * several at once. `unseat`: kills each leader in turn, and voters during elections. In the other shapes, nodes stay
 * dead until the fault ends. Servers also have `shutdown`, which sends SIGTERM first.
 */
const shapesOf = (n: number): readonly string[] => [...groupShapes(n), 'bounce', 'storm', ...(n > 2 ? ['unseat'] : [])];

const repeating = ['storm', 'unseat'];

export const kill: FaultKind = {
  name: 'kill',
  description:
    'kills node processes and starts them again; a protocol loses its unsynced writes, a server only its memory',
  colour: '#d1495b',
  needs: ['kill'],
  aimed: ['primaries', 'unseat'],
  repeating,
  campaigns: { 'last-words': ['partition', 'packet'] },
  amnesiaCampaigns: { 'forgotten-messages': ['partition', 'packet', 'clock'] },
  // A server that ignores the signal delays the faults after it.
  notFirst: ['shutdown'],
  shapes(nodes, { kill: able, shutdown, ownStarts = true }) {
    if (able !== true) return [];
    const all = [...shapesOf(nodes.length), ...(shutdown === true ? ['shutdown'] : [])];
    return ownStarts === true ? all : all.filter((shape) => !repeating.includes(shape));
  },
  draw(random, nodes, shape) {
    const some = (): readonly NodeId[] => someNodes(random, nodes, 1 + random.int(nodes.length));
    if (shape === 'bounce') return { shape, nodes: some() };
    if (shape === 'shutdown') return { shape, nodes: some(), graceMs: shutdownGraceMs };
    if (shape === 'storm' || shape === 'unseat') return { shape, seed: random.int(2 ** 31) };
    if (shape === 'last-words') return drawLastWords(random);
    if (shape === 'forgotten-messages') return drawForgottenMessages(random);
    return drawGroup(random, nodes, shape as GroupShape);
  },
  async apply(plan, target) {
    if (plan.shape === 'last-words') return lastWords(plan, target);
    if (plan.shape === 'forgotten-messages') return forgottenMessages(plan, target);
    if (plan.shape === 'shutdown')
      return keepDead(target.mayKill(planNodes(plan, 'nodes', target.nodes)), target, planNumber(plan, 'graceMs'));
    if (!shapesOf(target.nodes.length).includes(plan.shape)) throw unknownShape('kill', plan, shapesOf(5));
    if (plan.shape === 'storm') return storm(plan, target);
    if (plan.shape === 'unseat') return unseat(plan, target);
    if (plan.shape === 'bounce') return bounce(plan, target);
    const graceMs = 'graceMs' in plan ? planNumber(plan, 'graceMs') : undefined;
    return keepDead(target.mayKill(await resolveGroup(plan, target)), target, graceMs);
  },
};

/** `kill` for a system with dependencies. Those are only killed, since their stand-ins have no clean shutdown. */
export function killBeside(needed: readonly NodeId[]): FaultKind {
  const own = (nodes: readonly NodeId[]): readonly NodeId[] => nodes.filter((node) => !needed.includes(node));
  return {
    ...kill,
    shapes: (nodes, capabilities) =>
      kill.shapes(nodes, capabilities).filter((shape) => shape !== 'shutdown' || own(nodes).length > 0),
    draw: (random, nodes, shape) => kill.draw(random, shape === 'shutdown' ? own(nodes) : nodes, shape),
  };
}

/** Checks that a node which is still held dead does not respond. */
async function findSilence(target: NemesisTarget, { node, before }: Victim): Promise<Finding> {
  const observation = await target.observe(node);
  if (observation !== null) return { effect: 'absent', detail: 'still answered after the kill' };
  if (before === null) return { effect: 'unknown', detail: 'did not answer before the kill either' };
  return { effect: 'observed', detail: 'fell silent' };
}

async function keepDead(nodes: readonly NodeId[], target: NemesisTarget, graceMs?: number): Promise<ActiveFault> {
  const victims = await holdAll(nodes, (node) => killNode(target, node, graceMs));
  let silences: readonly Finding[] = [];
  return {
    done: graceMs === undefined ? { nodes } : { nodes, graceMs },
    async observe() {
      silences = await Promise.all(victims.map((victim) => findSilence(target, victim)));
      return weigh(silences.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    async undo() {
      await releaseAll(victims);
      const returns = await Promise.all(victims.map((victim) => findReturn(target, victim)));
      return weigh(victims.map(({ node }, i) => ({ subject: node, finding: both(silences[i], returns[i]) })));
    },
  };
}

async function bounce(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = target.mayKill(planNodes(plan, 'nodes', target.nodes));
  const victims = await holdAll(nodes, (node) => killNode(target, node));
  const restarts = background(target.clock, () => releaseAll(victims));
  return {
    done: { nodes },
    async observe() {
      await restarts.stop();
      const returns = await Promise.all(victims.map((victim) => findReturn(target, victim)));
      return weigh(returns.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    async undo() {
      await restarts.stop();
      // Has an effect only for victims whose restart failed.
      await releaseAll(victims);
      return undefined;
    },
  };
}
