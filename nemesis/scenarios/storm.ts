/**
 * A storm: short random faults, commands and changes of the members overlap for a few failovers' time, and nothing waits
 * for the cluster. It reaches states in which one recovery or change interrupts another.
 */

import { pickWeighted } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone } from '../background.ts';
import type { Release } from '../fault.ts';
import { deaf, edgesOf, mute, separate, split } from '../topology.ts';
import { anyCommandAt } from './extra-steps.ts';
import { askForTransfer, canTransfer } from './maintenance.ts';
import { stormParameters } from './parameters.ts';
import { hasSites, type SiteContext, type ScenarioContext } from './context.ts';
import {
  anyCall,
  blackhole,
  cutLinks,
  holdDuring,
  leaderOf,
  logUniform,
  minorityAmong,
  noRelease,
  othersThan,
  remove,
  resetConnections,
  runCommand,
  slowDisks,
  waysToRemove,
} from './steps.ts';

interface Action {
  readonly weight: number;
  readonly isPossible: (context: ScenarioContext) => boolean;
  /** Resolves to the end of its fault, or to null if nothing lasts. */
  readonly start: (context: ScenarioContext, node: NodeId) => Promise<Release | null>;
}

const ofFault = (kind: string, weight: number, start: Action['start']): Action => ({
  weight,
  isPossible: ({ faults }) => faults.allows(kind),
  start,
});

const drawMs = ({ random, wait }: ScenarioContext, failovers: readonly number[]): number =>
  Math.ceil(random.pick(failovers) * wait.failoverMs());

const actions = {
  isolate: ofFault('partition', 3, (context, node) => cutLinks(context, edgesOf(node, context.faults.machines))),
  cutOneWay: ofFault('partition', 2, (context, node) =>
    cutLinks(context, context.random.pick([deaf, mute])(node, context.view.nodes)),
  ),
  cutOneLink: ofFault('partition', 2, (context, node) =>
    cutLinks(context, split([[node], othersThan(context, node).slice(0, 1)])),
  ),
  cutMinority: {
    weight: 2,
    isPossible: ({ faults, view }) => faults.allows('partition') && view.nodes.length >= 5,
    start: (context, node) =>
      cutLinks(context, separate(minorityAmong(context, [node, ...othersThan(context, node)]), context.view.nodes)),
  },
  crash: {
    weight: 2,
    isPossible: (context) => waysToRemove(context, 'crash').length > 0,
    start: (context, node) => remove(context, 'crash', [node]),
  },
  pause: ofFault('pause', 1, ({ faults }, node) => faults.takeOut('pause', [node])),
  slowDisk: ofFault('slowSync', 2, (context, node) =>
    slowDisks(context, [node], () => drawMs(context, stormParameters.delays)),
  ),
  slowLinks: ofFault('packet.delay', 1, (context, node) =>
    context.faults.inject({
      kind: 'packet',
      rules: [
        { edges: edgesOf(node, context.view.nodes), delayMs: 1, jitterMs: drawMs(context, stormParameters.delays) },
      ],
    }),
  ),
  reset: ofFault('connection', 1, (context, node) => resetConnections(context, node).then(() => null)),
  blackhole: ofFault('connection', 1, blackhole),
  command: {
    weight: 3,
    isPossible: ({ faults }) => faults.commands('one').length + faults.commands('leader').length > 0,
    async start(context, node) {
      const { at, name } = anyCommandAt(context, node);
      for (let left = context.random.pick(stormParameters.commandTimes); left > 0; left--) {
        await runCommand(context, at, name);
        await context.wait.sleep(drawMs(context, stormParameters.commandGaps));
      }
      return null;
    },
  },
  transfer: { weight: 2, isPossible: canTransfer, start: (context) => askForTransfer(context, leaderOf(context)) },
  leave: {
    weight: 2,
    isPossible: ({ faults, view }) => faults.allows('membership') && view.nodes.length >= 3,
    start: (context, node) =>
      context.faults.start('membership', {
        shape: 'remove',
        steps: [othersThan(context, node).toSorted()],
        isUrgent: true,
        keepsRunning: true,
        staysChanged:
          context.faults.comparesMembers?.() === true && context.random.next() < stormParameters.staysChanged,
      }),
  },
  burst: {
    weight: 1,
    isPossible: ({ load }) => load.kind === 'directed',
    start: ({ load, random }, node) =>
      load.burst('update', node, random.pick(stormParameters.bursts), 1).then(() => null),
  },
} satisfies Record<string, Action>;

const drawNode = (context: ScenarioContext): NodeId =>
  context.random.next() < stormParameters.atLeader ? leaderOf(context) : context.random.pick(context.view.nodes);

/** In a storm the cluster commits too little for any node to fall far behind. So one may be cut off before it. */
async function prelude(context: ScenarioContext): Promise<void> {
  const { view, load, wait, random } = context;
  const node = drawNode(context);
  const wasLeader = view.leaders().includes(node);
  const heal = await actions.isolate.start(context, node);
  for (const { isPossible, start } of random.shuffle<Action>([actions.burst, actions.command, actions.leave]))
    if (isPossible(context) && random.next() < 0.5) await start(context, node);
  const others = othersThan(context, node);
  if (await (wasLeader ? load.untilReplaced([node]) : load.untilServed(others)))
    await load.write(others, random.pick(stormParameters.missedUpdates));
  await wait.sleep(drawMs(context, stormParameters.afterMissedUpdates));
  await heal?.();
}

/** Most calls go to a leader, since those that a node refuses test little. */
function startCall({ view, load, random }: ScenarioContext): void {
  const mix = random.next() < stormParameters.update ? 'update' : 'read';
  const nodes = !view.hasLeaders || random.next() < stormParameters.callAtAnyNode ? view.nodes : view.leaders();
  if (nodes.length > 0) load.start(mix, random.pick(nodes));
}

class Storm {
  readonly #context: ScenarioContext;
  readonly #actions: readonly Action[];
  readonly #tasks: Promise<unknown>[] = [];
  #active = 0;
  #hasEnded = false;

  constructor(context: ScenarioContext) {
    const possible = Object.values<Action>(actions).filter(({ isPossible }) => isPossible(context));
    // One kind of fault may prevent what another needs, so each storm leaves some out.
    const some = possible.filter(() => context.random.next() < stormParameters.enabled);
    this.#context = context;
    this.#actions = some.length > 1 ? some : possible;
  }

  /** Resolves when all of its faults have ended. */
  async run(ms: number): Promise<void> {
    const context = this.#context;
    const { faults, load, wait, random } = context;
    const stalls = hasSites(context) && faults.allows('pause');
    // Stalls start faults too.
    const rate = random.pick(stormParameters.faultRates) / (stalls ? 2 : 1);
    await allDone<unknown>([
      wait.sleep(ms).then(() => (this.#hasEnded = true)),
      this.#repeat(rate, () => this.#hasRoom() && this.#spawn(this.#act(drawNode(context)))),
      ...(stalls ? [this.#repeat(rate, () => this.#hasRoom() && this.#stallThread(context))] : []),
      ...(load.kind === 'directed'
        ? [this.#repeat(random.pick(stormParameters.callRates), () => startCall(context))]
        : []),
    ]);
    await allDone(this.#tasks);
  }

  readonly #isOver = (): boolean => this.#hasEnded || this.#context.wait.isOver();

  #hasRoom(): boolean {
    return this.#active < stormParameters.concurrentMax;
  }

  /** Takes the step at random times, on average `rate` times in a failover's duration. */
  async #repeat(rate: number, step: () => unknown): Promise<void> {
    const { wait, random } = this.#context;
    while (!this.#isOver()) {
      await step();
      await wait.until(this.#isOver, 1 - (Math.log(1 - random.next()) * wait.failoverMs()) / rate);
    }
  }

  #spawn(work: Promise<unknown>): void {
    this.#active++;
    const task = work.finally(() => this.#active--);
    // Its error is thrown when the storm has ended.
    task.catch(() => undefined);
    this.#tasks.push(task);
  }

  /** The longer of two draws, so that about half of the faults outlast a failover. */
  async #endLater(release: Release): Promise<void> {
    const { wait } = this.#context;
    const draw = (): number => logUniform(this.#context, stormParameters.faultLengths);
    await wait.until(this.#isOver, Math.max(draw(), draw()) * wait.failoverMs());
    await release();
  }

  async #act(node: NodeId, afterStart: Release = noRelease): Promise<void> {
    const release = await pickWeighted(this.#actions, this.#context.random)?.start(this.#context, node);
    await afterStart();
    if (release) await this.#endLater(release);
  }

  /** Waits until a thread gets to a system call, mostly a rare one. It stays there for a while, or until a fault has begun. */
  async #stallThread(context: SiteContext): Promise<void> {
    const { view, sites, wait, random } = context;
    const target = anyCall(
      context,
      stormParameters.takeRareCall,
      (site, at) =>
        view.nodes.includes(at) && (sites.catalog.isRare(site) || random.next() < stormParameters.commonCall),
    );
    const { node, release } = await holdDuring(context, target, 'thread', (isHeld) =>
      wait.until(() => isHeld() || this.#isOver(), Infinity),
    );
    if (node === null) return release();
    const victim = random.next() < 0.5 ? node : drawNode(context);
    const stays = random.next() < 0.5;
    this.#spawn(stays ? this.#endLater(release) : this.#act(victim, release));
    if (stays && random.next() < stormParameters.faultInStall) this.#spawn(this.#act(victim));
  }
}

export async function storm(context: ScenarioContext): Promise<void> {
  const { view, faults, random } = context;
  const hasPrelude = faults.allows('partition') && view.nodes.length >= 3 && random.next() < stormParameters.prelude;
  await faults.withoutWaiting(async () => {
    if (hasPrelude) await prelude(context);
    await new Storm(context).run(
      drawMs(context, hasPrelude ? stormParameters.lengthsAfterPrelude : stormParameters.lengths),
    );
  });
  // The cluster is checked only after a scenario that has hit a node.
  context.affected.add(leaderOf(context));
}
