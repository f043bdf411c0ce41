/**
 * Cluster configurations, as stored in log entries (Raft thesis, chapter 4).
 *
 * Every majority of a configuration must intersect every majority of the next. That holds if they differ by one voter
 * (4.1). Any other change goes through a joint configuration, which needs a majority of both (4.3).
 */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import { isMajority, type SomeNodes } from '../../parts/quorum.ts';

export type Configuration = {
  readonly voters: readonly NodeId[];
  /** In a joint configuration: the old voters (C_old), of which a majority is needed as well. */
  readonly outgoing?: readonly NodeId[];
  /** Learners receive all entries, but count towards no quorum. */
  readonly learners: readonly NodeId[];
};

export const isQuorumOf = ({ voters, outgoing }: Configuration, nodes: SomeNodes): boolean =>
  isMajority(voters, nodes) && (outgoing === undefined || isMajority(outgoing, nodes));

export const isVoterOf = ({ voters, outgoing }: Configuration, node: NodeId): boolean =>
  voters.includes(node) || outgoing?.includes(node) === true;

/** All voters, in name order. */
export const votersOf = ({ voters, outgoing = [] }: Configuration): readonly NodeId[] =>
  [...new Set([...voters, ...outgoing])].sort();

export const isMemberOf = (configuration: Configuration, node: NodeId): boolean =>
  isVoterOf(configuration, node) || configuration.learners.includes(node);

const without = (nodes: readonly NodeId[], others: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => !others.includes(node));

const isSame = (some: readonly NodeId[], others: readonly NodeId[]): boolean =>
  some.length === others.length && without(some, others).length === 0;

/** Whether every majority of one set intersects every majority of the other. */
function doMajoritiesMeet(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  const all = some.length + without(others, some).length;
  return Math.floor(some.length / 2) + 1 + Math.floor(others.length / 2) + 1 > all;
}

/** Whether every quorum of one configuration intersects every quorum of the other, so that one may follow the other. */
export const doQuorumsMeet = (before: Configuration, after: Configuration): boolean =>
  majoritiesOf(before).some((some) => majoritiesOf(after).some((others) => doMajoritiesMeet(some, others)));

const majoritiesOf = ({ voters, outgoing }: Configuration): readonly (readonly NodeId[])[] =>
  outgoing === undefined ? [voters] : [voters, outgoing];

/** The target of a membership change: exactly these voters and these learners. */
export type Wanted = Pick<Configuration, 'voters' | 'learners'>;

/** The target's voters that are not voters yet. */
export const newcomersOf = ({ voters }: Configuration, wanted: Wanted): readonly NodeId[] =>
  without(wanted.voters, voters);

/** A server must be a learner before it votes. Returns the configuration that adds the missing learners, or null. */
export function withLearners(present: Configuration, wanted: Wanted): Configuration | null {
  const strangers = without(newcomersOf(present, wanted), present.learners);
  return strangers.length === 0 ? null : { voters: present.voters, learners: [...present.learners, ...strangers] };
}

/** The next step from a non-joint configuration towards the target; null once the target is reached. */
export function nextTowards(present: Configuration, { voters, learners }: Wanted): Configuration | null {
  if (isSame(present.voters, voters)) return isSame(present.learners, learners) ? null : { voters, learners };
  const changed = without(voters, present.voters).length + without(present.voters, voters).length;
  return changed === 1 ? { voters, learners } : { voters, outgoing: present.voters, learners };
}

/** The configuration that follows a joint one (C_new). */
export const settled = ({ voters, learners }: Configuration): Configuration => ({ voters, learners });

/** `n1 n2 n3`, and while joint `n1 n2 n3 → n3 n4 n5`; learners in brackets. */
export function configurationText({ voters, outgoing, learners }: Configuration): string {
  const joint = outgoing === undefined ? '' : `${outgoing.join(' ')} → `;
  return `${joint}${voters.join(' ')}${learners.length === 0 ? '' : ` (${learners.join(' ')})`}`;
}
