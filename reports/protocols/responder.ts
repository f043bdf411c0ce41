/** Describes the node that responded to a call: its role at the time, and who else led. */

import { isLeading } from '../../src/core/roles.ts';
import type { Interval } from '../html/axis.ts';
import { answeringNode, type Call } from '../run/operations.ts';
import { describeRole, groupOf, type NodeStory, type RolePeriod } from './timeline.ts';

const covers = (outer: Interval, inner: Interval): boolean => outer.fromNs <= inner.fromNs && inner.toNs <= outer.toNs;

/** A polled role counts only if polls before and after the call agree on it. */
function roleDuring({ stretches, polled }: NodeStory, call: Interval): RolePeriod | undefined {
  if (polled !== undefined) return polled.find((period) => covers(period, call));
  // The node responded between invocation and completion, and may have lost its role before the response arrived.
  const during = stretches.filter(
    ({ role, fromNs, toNs }) => role !== null && fromNs <= call.toNs && toNs >= call.fromNs,
  );
  return during.findLast(({ role }) => isLeading(role)) ?? during.at(-1);
}

/** Empty unless the polls around the call differ. */
function describeChange({ polled = [] }: NodeStory, call: Interval, termName: string): string {
  const [before, after] = [
    polled.findLast(({ fromNs }) => fromNs <= call.fromNs),
    polled.find(({ toNs }) => toNs >= call.toNs),
  ].map((period) => period && describeRole(period, termName));
  return before === undefined || after === undefined || before === after
    ? ''
    : `, whose role at that time is unknown: polls showed ${before} before, and ${after} afterwards`;
}

/**
 * `n4, leader of term 15, while n3 led term 16`, or only `n4` if its role is unknown. Null without a response.
 * `termName` is the system's word for a term.
 */
export function answeredBy(call: Call, stories: readonly NodeStory[], termName = 'term'): string | null {
  const node = answeringNode(call);
  if (node === null || call.completion === null) return null;
  const story = stories.find((one) => one.node === node);
  if (story === undefined) return node;
  const during = { fromNs: call.invocation.time, toNs: call.completion.time };
  const own = roleDuring(story, during);
  if (own === undefined) return `${node}${describeChange(story, during, termName)}`;
  const atNs = Math.min(during.toNs, own.toNs);
  const [leader] = stories
    .filter((other) => other !== story && groupOf(other.node) === groupOf(node))
    .flatMap((other) => (other.polled ?? other.stretches).map((period) => ({ ...period, node: other.node })))
    .filter((period) => isLeading(period.role) && covers(period, { fromNs: atNs, toNs: atNs }))
    .filter(({ term }) => (term ?? 0) > (own.term ?? 0) || !isLeading(own.role))
    .sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
  const meanwhile =
    leader === undefined
      ? ''
      : `, while ${leader.node} led${leader.term === null ? '' : ` ${termName} ${leader.term}`}`;
  return `${node}, ${describeRole(own, termName)}${meanwhile}`;
}
