/** What the search for a value's bytes adds to its story, or why it adds nothing. */

import { equal, type Json } from '../../../src/core/json.ts';
import { isAcknowledged, overlap, type Access } from '../../../src/store/damaged-values.ts';
import type { ValuePath } from '../../../src/store/value-path.ts';
import { listed, sentence } from '../../format/values.ts';
import type { Candidate } from '../evidence.ts';
import { arrivalAt, fileOf, linksBetween } from './byte-steps.ts';
import { ByteTrail, carries, isBetweenNodes } from './byte-trail.ts';
import { diagnose, lossSteps, type ByteEvidence, type Diagnosis } from './damage.ts';
import { nodeOf, present, shown, startOf } from './story.ts';

export interface ValueStory extends Diagnosis {
  /** How the value reached the nodes. They tell less than `steps`. */
  readonly arrivals?: readonly Candidate[];
  /** The value was seen in a file, so its loss from that file would show too. */
  readonly isWritten?: boolean;
  readonly notes: readonly string[];
  /** The nodes that matter, the source of the wrong result first. */
  readonly nodes?: readonly string[];
}

const arrivalsMax = 3;

/** `n1 (wal) and n2 (db)`; undefined if no kept file has the value. */
function keptPlaces({ sightings: observations }: ValuePath, value: Json): string | undefined {
  const stored = observations.filter((one) => one.action === 'stored' && carries(one, value));
  const places = [...Map.groupBy(stored, ({ node }) => node)].flatMap(([node, [one]]) =>
    one ? `${node} (${fileOf(one)})` : [],
  );
  return places.length === 0 ? undefined : listed(places);
}

/** Kept files have no times, so they give no step. */
function describeKept(path: ValuePath, value: Json): string | undefined {
  const found = [value, ...path.values].find((one) => keptPlaces(path, one) !== undefined);
  if (found === undefined) return undefined;
  const absence = found === value ? '' : `${shown(value)} was not found in the kept files, although `;
  return `After the run, ${absence}${shown(found)} was found in the files of ${keptPlaces(path, found)}.`;
}

/** If only one node stores the values, and others pass them on for their clients, then those are gateways. */
function sourceOf(reader: string | null, readNs: number, trails: readonly ByteTrail[]): string | null {
  const [writer, ...others] = new Set(trails.flatMap(({ writers }) => writers));
  if (writer === undefined || others.length > 0) return reader;
  const receipts = trails.flatMap((trail) => trail.of('receive')).filter(isBetweenNodes);
  const isForwarded = receipts.some(({ node, ns }) => node === writer || (node === reader && ns >= readNs));
  return isForwarded ? writer : reader;
}

type History = Pick<ByteEvidence, 'anomaly' | 'observations' | 'period' | 'events'>;

export function valueStory(path: ValuePath | undefined, history: History): ValueStory {
  const { update, other, previous, next, kind } = history.anomaly;
  const what = `the bytes of ${shown(update.value)}`;
  if (path?.key !== update.key || !path.values.some((one) => equal(one, update.value))) {
    const why = path?.skipped.find(({ value }) => equal(value, update.value))?.why ?? path?.problem;
    return { notes: why === undefined ? [] : [sentence(`${what} were not followed: ${why}`)] };
  }
  const problem = path.problem === undefined ? [] : [sentence(`the search for ${what} is incomplete: ${path.problem}`)];
  const notFound = (where: string): string => sentence(`${what} were not found in ${where}, which proves nothing`);
  if (path.source === 'files') return { notes: [...present([describeKept(path, update.value)]), ...problem] };
  const trailOf = (one: Access | undefined): ByteTrail =>
    one === undefined
      ? new ByteTrail([], null, 0, 0)
      : new ByteTrail(path.sightings, one.value, startOf(one.call), history.period.badNs);
  const trail = trailOf(update);
  if (trail.all.length === 0) return { notes: problem.length > 0 ? problem : [notFound('any message or file')] };
  const control = trailOf(other ?? previous);
  const { firstBad, concurrent } = history.observations;
  const source = sourceOf(history.period.nodes[0] ?? null, firstBad ? startOf(firstBad.call) : Infinity, [
    trail,
    control,
  ]);
  const evidence = { ...history, trail, control, next: trailOf(next), source };
  const diagnosis: Diagnosis = problem.length > 0 ? {} : diagnose(evidence);
  const { steps = kind === 'missing' && update.kind === 'add' ? lossSteps(evidence) : [] } = diagnosis;

  const isRace =
    other === undefined
      ? concurrent !== undefined && concurrent.call === previous?.call && diagnosis.mayBeRace === true
      : kind === 'reordered' || (isAcknowledged(other) && overlap(update, other));
  const nodes = [
    ...new Set(present([source, ...steps.map(({ node }) => node), trail.writers[0], nodeOf(update.call)])),
  ];
  const followed = (isRace ? [trail, control] : [trail]).map((one) => {
    // A write that two steps tell would look like a duplicate.
    const shownFrom = (node: string): number =>
      steps.find((step) => step.node === node && step.label.endsWith(` ${shown(one.value)}`))?.ns ?? Infinity;
    const reached = isRace ? [source, one.all[0]?.node] : [...nodes, ...one.writers];
    const arrivals = present([...new Set(present(reached))].map((node) => arrivalAt(node, one, shownFrom(node))))
      .slice(0, arrivalsMax)
      .map(({ step, observations }) => ({
        observations,
        step: steps.find(({ ns, node, label }) => ns === step.ns && node === step.node && label === step.label) ?? step,
      }));
    return { steps: arrivals.map(({ step }) => step), links: linksBetween(arrivals, one, source) };
  });
  const isUnwritten = trail.writers.length === 0 && diagnosis.damage === undefined && diagnosis.ofUpdate === undefined;
  return {
    ...diagnosis,
    steps,
    nodes,
    isWritten: trail.writers.length > 0,
    arrivals: followed.flatMap((one) => one.steps),
    links: [...followed, diagnosis].flatMap(({ links = [] }) => links),
    notes: problem.length === 0 && isUnwritten ? [notFound('any file')] : problem,
  };
}
