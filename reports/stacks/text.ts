/** The stacks of stuck nodes as text: a few lines for the terminal, and all of them for a file. */

import {
  foldStacks,
  programFrames,
  type FoldedStacks,
  type NodeStacks,
  type StackFrame,
  type StackGroup,
  type ThreadStack,
} from '../../src/core/stacks.ts';
import type { StacksRecord } from '../../src/store/stacks.ts';
import { count, moment, shorten, visibleLine } from '../format/values.ts';

export const stacksTextFile = 'stacks.txt';

export const foldRecord = ({ nodes, stuck }: Pick<StacksRecord, 'nodes' | 'stuck'>): FoldedStacks =>
  stuck.length === 0 ? foldStacks(nodes) : foldStacks(nodes, stuck);

export const describeFrame = ({ function: name, at }: StackFrame): string => (name === '?' ? at : `${name} (${at})`);

/** `n1: goroutine 7, chan send`, or `n1, n3: 4 threads, in futex`. */
export function describeGroup({ counts, unit, example }: StackGroup): string {
  const total = [...counts.values()].reduce((sum, one) => sum + one, 0);
  const { name = `a ${unit}`, state } = example;
  const named = unit === 'thread' && example.name !== undefined ? `thread "${name}"` : name;
  return `${[...counts.keys()].join(', ')}: ${total === 1 ? named : count(total, unit)}, ${state}`;
}

/** One clause for each reason why stacks are missing, with the nodes that it applies to. */
export function describeProblems({ nodes, problem }: Pick<StacksRecord, 'nodes' | 'problem'>): readonly string[] {
  const all = nodes.flatMap(({ node, processes }) =>
    processes.length === 0
      ? [{ node, text: 'no program was running' }]
      : processes.flatMap((one) => (one.problem === undefined ? [] : { node, text: `${one.program}: ${one.problem}` })),
  );
  const byText = [...Map.groupBy(all, ({ text }) => text)];
  return [
    ...(problem === undefined ? [] : [problem]),
    ...byText.map(([text, same]) => `${[...new Set(same.map(({ node }) => node))].join(', ')}: ${text}`),
  ];
}

export const hasThreads = ({ nodes }: Pick<StacksRecord, 'nodes'>): boolean =>
  nodes.some(({ processes }) => processes.some(({ threads }) => threads.length > 0));

const groupsMax = 4;
const framesMax = 2;
const lineMax = 200;

const describePlace = ({ example }: StackGroup): string =>
  programFrames(example).slice(0, framesMax).map(describeFrame).join(' < ');

/** For a campaign's summary: the first stack, if it is blocked or of a node that the verdict names. Otherwise null. */
export function likeliestStack(record: StacksRecord): string | null {
  const [group] = foldRecord(record).groups;
  if (group === undefined || (group.example.isBlocked !== true && record.stuck.length === 0)) return null;
  return shorten(`${describeGroup(group)}, at ${describePlace(group)}`, lineMax);
}

/** For the terminal. */
export function stackLines(record: StacksRecord): readonly string[] {
  const problems = describeProblems(record);
  const shown = (line: string): string => visibleLine(shorten(line, lineMax));
  if (!hasThreads(record)) return [shown(`no stacks: ${problems.join('; ')}`)];
  const { groups } = foldRecord(record);
  const title = `stacks at ${moment(record.atMs * 1e6)}`;
  return [
    groups.length === 0 ? `${title}: the nodes' threads are at the same places` : `${title}:`,
    ...groups.slice(0, groupsMax).flatMap((group) => [`  ${describeGroup(group)}`, `    ${describePlace(group)}`]),
    ...(groups.length > groupsMax ? [`  and ${groups.length - groupsMax} more in the report`] : []),
    ...problems.map((problem) => `  ${problem}`),
  ].map(shown);
}

function threadLines({ name = 'a thread', state, frames, count: equal = 1 }: ThreadStack): readonly string[] {
  const others = equal > 1 ? ` and ${equal - 1} more` : '';
  return [`${name}${others}: ${state}`, ...frames.map((frame) => `    ${describeFrame(frame)}`), ''];
}

/** Every thread of these nodes. */
export function renderStacks(nodes: readonly NodeStacks[]): string {
  return nodes
    .flatMap(({ node, processes }) =>
      processes.flatMap(({ program, threads, problem }) => [
        `== ${node}: ${program}${problem === undefined ? '' : ` (${problem})`}`,
        '',
        ...threads.flatMap(threadLines),
      ]),
    )
    .map((line) => `${visibleLine(line)}\n`)
    .join('');
}
