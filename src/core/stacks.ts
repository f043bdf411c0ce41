/** The stacks of the nodes' threads at one moment, and their reduction to those that may explain a stall. */

export interface StackFrame {
  readonly function: string;
  /** `raft/raft.go:739`, or without a line table `server+0x1a2b`. */
  readonly at: string;
  /** It belongs to the language's runtime or standard library. */
  readonly isRuntime?: true;
}

/** A thread or a goroutine. */
export interface ThreadStack {
  readonly name?: string;
  /** `chan send`, `in futex`, `waits for a lock that "worker-1" holds`. */
  readonly state: string;
  /** It waits for a lock, or to send on a channel. An idle thread does neither. */
  readonly isBlocked?: true;
  /** It waits for any of several events, or for a timer, as an idle loop does. */
  readonly isIdle?: true;
  /** The innermost comes first. */
  readonly frames: readonly StackFrame[];
  /** How many threads have this state and these frames, if more than one. */
  readonly count?: number;
}

export interface ProcessStacks {
  /** The name of the executable. */
  readonly program: string;
  readonly unit: 'thread' | 'goroutine';
  readonly threads: readonly ThreadStack[];
  /** Why its stacks are missing or incomplete, as a clause. */
  readonly problem?: string;
  /** It has stacks only if the simulation may run on. */
  readonly needsRun?: true;
}

export interface NodeStacks {
  readonly node: string;
  /** Empty if the node is down. */
  readonly processes: readonly ProcessStacks[];
}

/** The threads of one program that are at the same place, on all nodes that have such a thread. */
export interface StackGroup extends Pick<ProcessStacks, 'program' | 'unit'> {
  readonly example: ThreadStack;
  /** The number of threads, by node. */
  readonly counts: ReadonlyMap<string, number>;
}

export interface FoldedStacks {
  /** The likeliest causes come first: blocked threads before others and idle ones, each by how few nodes have them. */
  readonly groups: readonly StackGroup[];
  /** How many threads of the stuck nodes were left out. */
  readonly omitted: number;
}

export const withoutStacks = (program: string, problem: string): ProcessStacks => ({
  program,
  unit: 'thread',
  threads: [],
  problem,
});

export const countOf = (threads: readonly ThreadStack[]): number =>
  threads.reduce((sum, { count = 1 }) => sum + count, 0);

/** A program that leaks goroutines may have thousands with one stack. */
export function withMergedThreads(process: ProcessStacks): ProcessStacks {
  const equal = Map.groupBy(process.threads, ({ state, frames }) => JSON.stringify([state, frames]));
  const threads = [...equal.values()].flatMap((all) =>
    all.slice(0, 1).map((first) => (all.length === 1 ? first : { ...first, count: countOf(all) })),
  );
  return { ...process, threads };
}

export const programFrames = ({ frames }: Pick<ThreadStack, 'frames'>): readonly StackFrame[] =>
  frames.filter(({ isRuntime }) => isRuntime !== true);

/** Outer frames differ with how a request has come in. */
const comparedFrames = 3;

/** The frames by which stacks are grouped. */
export const placeOf = (stack: Pick<ThreadStack, 'frames'>): readonly StackFrame[] =>
  programFrames(stack).slice(0, comparedFrames);

function groupsOf(nodes: readonly NodeStacks[]): readonly StackGroup[] {
  const groups = new Map<string, StackGroup & { readonly counts: Map<string, number> }>();
  for (const { node, processes } of nodes) {
    for (const { program, unit, threads } of processes) {
      for (const thread of threads) {
        const place = placeOf(thread);
        if (place.length === 0) continue;
        const key = JSON.stringify([program, thread.isBlocked, place.map((frame) => [frame.function, frame.at])]);
        const group = groups.get(key) ?? { program, unit, example: thread, counts: new Map<string, number>() };
        group.counts.set(node, (group.counts.get(node) ?? 0) + countOf([thread]));
        groups.set(key, group);
      }
    }
  }
  return [...groups.values()];
}

/**
 * Groups the threads of the `stuck` nodes by their place in the program. It leaves out those that only run the
 * language's runtime, and those that a healthy node has too. If no healthy node runs the program, it leaves out the
 * threads that all of its nodes have, unless they are blocked: a deadlock may be on every node.
 */
export function foldStacks(
  nodes: readonly NodeStacks[],
  stuck: readonly string[] = nodes.map(({ node }) => node),
): FoldedStacks {
  const isHealthy = (node: string): boolean => !stuck.includes(node);
  const nodesRunning = (program: string): readonly string[] =>
    nodes
      .filter(({ processes }) => processes.some((one) => one.program === program && one.threads.length > 0))
      .map(({ node }) => node);
  const isCommon = ({ program, counts, example }: StackGroup): boolean => {
    const peers = nodesRunning(program);
    if (peers.some(isHealthy)) return [...counts.keys()].some(isHealthy);
    return peers.length > 1 && counts.size === peers.length && example.isBlocked !== true;
  };
  const rank = ({ example }: StackGroup): number => (example.isBlocked === true ? 0 : example.isIdle === true ? 2 : 1);
  const groups = groupsOf(nodes)
    .filter((group) => !isCommon(group))
    .sort((a, b) => rank(a) - rank(b) || a.counts.size - b.counts.size);
  const all = nodes.flatMap(({ node, processes }) => (isHealthy(node) ? [] : processes.flatMap((one) => one.threads)));
  const shown = groups.flatMap(({ counts }) => [...counts.values()]).reduce((sum, count) => sum + count, 0);
  return { groups, omitted: countOf(all) - shown };
}

const jvmRuntimeClass = /^(?:java|javax|jdk|sun|com\.sun)\./;

/** From the two parts of `at org.example.Log.append(Log.java:12)`. */
export function jvmFrame(method: string, source: string): StackFrame {
  return {
    function: method.split('.').slice(-2).join('.'),
    // Without its module, as in `java.base@17.0.9/Thread.java:840`.
    at: source.replace(/.*\//, ''),
    ...(jvmRuntimeClass.test(method) && { isRuntime: true }),
  };
}
