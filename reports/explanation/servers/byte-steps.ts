/** Condenses the observations of a value into steps. */

import type { Json } from '../../../src/core/json.ts';
import type { ValueObservation, ObservedAction } from '../../../src/core/value-observation.ts';
import { duration, listed, moment, sentence, shortenMiddle } from '../../format/values.ts';
import type { Candidate, CandidateLink } from '../evidence.ts';
import { isBetweenNodes, type ByteTrail, type TimedObservation } from './byte-trail.ts';
import { present, shown } from './story.ts';

const fileLengthMax = 28;
/** What a node does this soon after it gets a value is one step. */
export const togetherNs = 0.1e9;

export const fileOf = ({ file = '' }: ValueObservation): string =>
  shortenMiddle(file.replace(/^.*\//, ''), fileLengthMax);
const peerOf = ({ peer = '' }: ValueObservation): string => (peer === 'clients' ? 'a client' : peer);

/** `what` names the value. */
const phrases: Readonly<Record<ObservedAction, (what: string, one: ValueObservation) => string>> = {
  receive: (what, one) => `receives ${what} from ${peerOf(one)}`,
  send: (what, one) => `sends ${what} to ${peerOf(one)}`,
  write: (what, one) => `writes ${what} to ${fileOf(one)}`,
  sync: (what) => `syncs ${what}`,
  read: (what, one) => `reads ${what} from ${fileOf(one)}`,
  rename: (what, one) => `moves ${what} to ${fileOf(one)}`,
  overwrite: (what, one) => `overwrites ${what} in ${fileOf(one)}`,
  truncate: (what, one) => `truncates ${fileOf(one)}, which drops ${what}`,
  remove: (what, one) => `deletes ${fileOf(one)}, which has ${what}`,
  replace: (what, one) => `replaces ${fileOf(one)} with a file in which ${what} was not found`,
  lost: (what, one) => `loses ${what} from ${fileOf(one)} in the power cut`,
  restored: (what, one) => `regains ${what} in ${fileOf(one)} by the power cut`,
  stored: (what, one) => `has ${what} in ${fileOf(one)}`,
  logged: (what) => `logs ${what}`,
};

export const describeObservation = (one: ValueObservation, what: string): string => phrases[one.action](what, one);

const detailOf = ({ ns, action, peer, file, excerpt }: TimedObservation): string =>
  present([moment(ns, 1e3), action, peer ?? file, excerpt]).join('  ');

/** The first word of `clause` is its verb. */
export const observationStep = (one: TimedObservation, value: Json, clause: string): Candidate => ({
  kind: 'step',
  ns: one.ns,
  node: one.node,
  label: `${one.isLastCopy === true ? 'loses' : clause.replace(/ .*/s, '')} ${shown(value)}`,
  text: sentence(clause),
  details: [detailOf(one)],
});

export interface Arrival {
  readonly step: Candidate;
  readonly observations: readonly TimedObservation[];
}

/** What a node did when it first got the value, before `untilNs`. The step of the client's call stands for its request. */
export function arrivalAt(node: string, trail: ByteTrail, untilNs: number): Arrival | undefined {
  const own = trail.at(node).filter(({ ns }, i) => i === 0 || ns < untilNs);
  const [first] = own;
  const relevant = own.filter((one) => (one.action === 'receive' ? one === first : true) && one.peer !== 'clients');
  const [start] = relevant;
  if (start === undefined) return undefined;
  const soon = relevant.filter(({ ns }) => ns <= start.ns + togetherNs);
  // A response to the sender may quote the value.
  const sends = soon.filter(({ action, peer }) => action === 'send' && peer !== first?.peer);
  const firstOf = (action: ObservedAction) => soon.find((one) => one.action === action);
  const write = firstOf('write');
  const sync = write && own.find(({ action }) => action === 'sync');
  const copy = soon.find(({ action, file }) => action === 'write' && file !== write?.file);
  const copySync = copy && soon.find(({ action, file }) => action === 'sync' && file === copy.file);
  const parts = own.filter((one) => [firstOf('receive'), write, sends[0], sync, copy, copySync].includes(one));
  const clauses = parts.map((one, i) => {
    const what = i === 0 ? shown(trail.value) : 'it';
    if (one === sends[0]) return `sends ${what} to ${listed([...new Set(sends.map(peerOf))].sort())}`;
    const object = copy !== undefined && one.action === 'sync' ? fileOf(one) : what;
    return `${describeObservation(one, object)}${soon.includes(one) ? '' : ` ${duration(one.ns - start.ns)} later`}`;
  });
  if (parts[0] === undefined) return undefined;
  const step = observationStep(parts[0], trail.value, clauses.join(', '));
  return { step: { ...step, details: parts.map(detailOf) }, observations: [...parts, ...sends] };
}

/** The messages between the arrivals of one value. Only that to `reader` is drawn if it did not arrive. */
export function linksBetween(
  arrivals: readonly Arrival[],
  trail: ByteTrail,
  reader: string | null,
): readonly CandidateLink[] {
  return arrivals.flatMap(({ step: from, observations }) => {
    const peers = new Set(observations.filter((one) => one.action === 'send' && isBetweenNodes(one)).map(peerOf));
    return [...peers].flatMap((peer): readonly CandidateLink[] => {
      const receipt = arrivals.find(
        ({ observations: [one] }) => one?.node === peer && one.peer === from.node && one.action === 'receive',
      );
      const to = receipt?.step ?? (peer === reader && trail.at(peer).length === 0 ? { lostAt: peer } : undefined);
      return to === undefined ? [] : [{ from, to, label: shown(trail.value) }];
    });
  });
}
