/**
 * The `membership` fault: an administrator removes nodes from the cluster and adds them back while clients keep
 * running. A protocol defines the request in `membership`, and its removed nodes keep running. A server definition has
 * `join` and `leave`, and its removed nodes are stopped and later start afresh. When the fault ends, all nodes are
 * members again.
 */

import type {
  FaultBudget,
  MembershipRequests,
  NodeId,
  Request,
  Response,
  System,
} from '../../src/definitions/protocol.ts';
import { canChangeMembers, type ServerSystem } from '../../src/definitions/server.ts';
import { count } from '../../src/history/format.ts';
import type { Random } from '../../src/core/random.ts';
import { background, type Pause } from '../background.ts';
import type { ActiveFault, Evidence, FaultKind, FaultPlan, NemesisTarget } from '../fault.ts';
import { planGroups, planNodes } from '../fault-plan.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

const askAgainMs = 100;
const manySteps = 20;
const betweenStepsMs = 200;
/** The timeout for changing the members, and again for restoring them. Servers may need longer after faults. */
const timeoutMs = 4000;

/** The minimum number of members among `n` nodes. It leaves enough other nodes to replace a majority of the members. */
export const membersLeast = (n: number): number => Math.max(1, Math.ceil((2 * n) / 3) - 1);

/**
 * How many nodes may be lost permanently in a run with these faults. The smallest configuration must survive without
 * them.
 */
export function damageMaxOf(
  { damage = () => 0 }: Partial<FaultBudget> = {},
  nodes: number,
  faults: readonly Pick<FaultKind, 'name'>[],
): number {
  const changes = faults.some(({ name }) => name === 'membership');
  return changes ? Math.min(damage(nodes), damage(membersLeast(nodes))) : damage(nodes);
}

/** The sequence of configurations to move through. */
function drawSteps(random: Random, nodes: readonly NodeId[], shape: string): readonly (readonly NodeId[])[] {
  const order = random.shuffle(nodes);
  const some = (from: number, to?: number) => order.slice(from, to).toSorted();
  const least = membersLeast(nodes.length);
  switch (shape) {
    case 'remove':
      return [some(1)];
    case 'add':
      return [some(1), some(0)];
    case 'replace':
      return [some(1), some(0, -1)];
    case 'transfer':
      return [order.slice(0, 2)];
    case 'majority':
      return [some(0, least), some(-least)];
    default:
      return Array.from({ length: manySteps }, () =>
        random
          .shuffle(nodes)
          .slice(0, least + random.int(nodes.length - least + 1))
          .toSorted(),
      );
  }
}

/** A server cluster takes one step for each request, and responds with the resulting members. */
const ofServers: MembershipRequests = { change: (members) => ({ f: 'change-members', value: members }) };

export type Administered = Pick<System, 'membership'> & Pick<ServerSystem, 'join' | 'leave' | 'recoversWithinS'>;

/** The system's requests for membership changes; undefined if it has none. */
export const membershipRequests = (system: Administered): MembershipRequests | undefined =>
  system.membership ?? (canChangeMembers(system) ? ofServers : undefined);

/** `fail`: the cluster refused. */
type Problem = Extract<Response, { readonly type: 'fail' | 'info' }>;

/**
 * Sends the request, retrying and following redirects, until a node responds with the members. Null if time runs out.
 */
async function ask(
  target: NemesisTarget,
  request: Request,
  pause: Pause,
  onProblem: (problem: Problem) => void,
): Promise<readonly NodeId[] | null> {
  const { nodes } = target;
  let [at = nodes[0] ?? ''] = await target.leaders();
  for (let refusals = 0; ;) {
    const response = await target.ask(at, request);
    if (response?.type === 'ok') return response.value as readonly NodeId[];
    if (response?.type === 'fail' || response?.type === 'info') onProblem(response);
    // A node that refuses is the leader and may accept later, so it is asked again.
    if (response === null) at = nodes[(nodes.indexOf(at) + 1) % nodes.length] ?? at;
    else if (response.type === 'redirect') at = response.leader ?? nodes[(nodes.indexOf(at) + 1) % nodes.length] ?? at;
    // Each request is a fault in the listed schedule, which shrinking has to try.
    if (response?.type === 'fail' || response?.type === 'info') refusals++;
    if (!(await pause(askAgainMs * Math.min(8, Math.max(1, refusals - 1))))) return null;
  }
}

/** Asks the leader to hand over to the first of these nodes that does not lead, again and again until that one does. */
async function transferLeadership(
  target: NemesisTarget,
  lead: NonNullable<MembershipRequests['lead']>,
  preferred: readonly NodeId[],
): Promise<ActiveFault> {
  const [first] = await target.leaders();
  const successor = preferred.find((node) => node !== first) ?? '';
  let hasMoved = false;
  const work = background(target.clock, async (pause) => {
    do {
      const [leader] = await target.leaders();
      hasMoved = leader === successor;
      // The response comes only after the transfer, which `leaders` shows anyway.
      if (!hasMoved && leader !== undefined) target.ask(leader, lead(successor)).catch(() => undefined);
    } while (!hasMoved && (await pause(betweenStepsMs)));
  });
  const evidence = (): Evidence =>
    hasMoved
      ? { effect: 'observed', detail: `${successor} took over the leadership` }
      : { effect: 'unknown', detail: `${successor} did not take over the leadership` };
  return {
    done: { nodes: [successor] },
    async observe() {
      const hasExpired = startTimeout(target.clock, timeoutMs);
      while (!hasMoved && !hasExpired()) await target.clock.sleep(askAgainMs);
      await work.stop();
      return evidence();
    },
    undo: () => work.stop().then(evidence),
  };
}

/**
 * Moves through the plan's `steps`, and restores all members at the end. With `isUrgent` it does not list the members first,
 * and takes them to be `from`, or all nodes. With `givesUp` it does not repeat a request whose outcome is unknown.
 * With `staysChanged` its caller restores the members.
 */
function changeMembers(target: NemesisTarget, plan: FaultPlan, system: Administered): ActiveFault {
  const requests = membershipRequests(system);
  const isOfServers = requests === ofServers;
  const giveUpAfterMs = Math.max(timeoutMs, 1000 * (system.recoversWithinS ?? 0));
  const steps = planGroups(plan, 'steps', target.nodes, 1);
  const inOrder = (some: readonly NodeId[]): string => target.nodes.filter((node) => some.includes(node)).join(' ');
  const assumed = 'from' in plan ? planNodes(plan, 'from', target.nodes) : target.nodes;
  const ways: string[] = [];
  /** The current members, in node order; null until a node has reported them. */
  let present: string | null = null;
  let hasReached = false;
  let isMeasured = false;
  let problem: Problem | null = null;
  const want = async (members: readonly NodeId[] | null, pause: Pause): Promise<string | null> => {
    if (requests === undefined) return null;
    const request = {
      ...requests.change(members),
      ...(isOfServers && 'keepsRunning' in plan && { keepsRunning: true }),
    };
    const next = await ask(target, request, pause, (met) => (problem = met));
    return next === null ? null : inOrder(next);
  };
  /**
   * Repeats the request until these are the members, since servers change one step at a time. False if time runs
   * out.
   */
  const reach = async (members: readonly NodeId[], pause: Pause): Promise<boolean> => {
    for (;;) {
      const next = await want(members, pause);
      if (next === null) return false;
      if (present !== null && present !== next) ways.push(next);
      present = next;
      if (!isOfServers || next === inOrder(members)) return true;
      if (!(await pause(askAgainMs))) return false;
    }
  };
  const change = async (pause: Pause): Promise<void> => {
    // A leader that is cut off would not list the members, and so never get the change.
    const isUrgent = plan['isUrgent'] === true;
    present = isUrgent ? inOrder(assumed) : await want(null, pause);
    for (const wanted of steps) {
      const reached = reach(wanted, pause);
      // Another administrator lists the members while they change.
      if (isUrgent) want(null, pause).catch(() => undefined);
      if (!(await reached)) return;
      hasReached = true;
      if (!(await pause(betweenStepsMs))) return;
    }
  };
  const hasGivenUp = (): boolean => plan['givesUp'] === true && problem?.type === 'info';
  const work = background(target.clock, (pause) =>
    change(async (ms) => !hasGivenUp() && (await pause(ms)) && !hasGivenUp()),
  );
  const evidence = (): Evidence => {
    const last = ways.at(-1);
    if (last !== undefined) {
      const detail = `changed the members ${count(ways.length, 'time')}, in the end to ${last}`;
      return { effect: 'observed', detail };
    }
    if (hasReached) return { effect: 'unknown', detail: 'they were the members already' };
    const { type, error } = problem ?? {};
    if (type === 'fail') {
      const detail = `the cluster refused to change the members: ${error ?? ''}`;
      return { effect: 'unknown', isRefused: true, detail };
    }
    const why = error === undefined ? '' : `: ${error}`;
    return { effect: 'unknown', detail: `the membership change timed out${why}` };
  };
  return {
    done: { steps },
    async observe() {
      isMeasured = true;
      const hasExpired = startTimeout(target.clock, giveUpAfterMs);
      while (ways.length === 0 && !hasGivenUp() && !hasExpired()) await target.clock.sleep(askAgainMs);
      await work.stop();
      return evidence();
    },
    async undo() {
      const back = work.stop().then(async () => {
        if (plan['staysChanged'] === true) return;
        const giveUpAt = target.clock.now() + giveUpAfterMs;
        await reach(target.nodes, async (ms) => {
          await target.clock.sleep(ms);
          return target.clock.now() < giveUpAt;
        });
      });
      // In runs without measurements, faults must end on time.
      if (isMeasured) await back;
      else back.catch(() => undefined);
      return isMeasured ? undefined : evidence();
    },
  };
}

/**
 * The fault for a system. `remove`, `add` and `replace` affect one node, `majority` replaces most members at once, and
 * `many` keeps moving to random configurations for as long as it lasts. `transfer` moves only the leadership.
 */
export function membership(system: Administered): FaultKind {
  const requests = membershipRequests(system);
  const isOfServers = requests === ofServers;
  const shapes = ['remove', 'add', 'replace', 'majority', 'many', ...(requests?.lead ? ['transfer'] : [])];
  return {
    name: 'membership',
    description: 'removes, adds and replaces members, as an administrator does',
    changesQuorum: true,
    colour: '#e377c2',
    needs: isOfServers ? ['anew'] : [],
    repeating: ['many'],
    notFirst: ['transfer'],
    isLate: true,
    shapes: (nodes, capabilities) =>
      requests === undefined || nodes.length < 3 || (isOfServers && capabilities.anew !== true) ? [] : shapes,
    draw: (random, nodes, shape): FaultPlan => ({ shape, steps: drawSteps(random, nodes, shape) }),
    apply(plan, target) {
      const steps = planGroups(plan, 'steps', target.nodes, 1);
      if (plan.shape === 'transfer' && requests?.lead !== undefined)
        return transferLeadership(target, requests.lead, steps.flat());
      return Promise.resolve(changeMembers(target, plan, system));
    },
  };
}
