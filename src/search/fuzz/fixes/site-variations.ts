/** Finds the sites of a stored plan again in a program that has changed. */

import { siteHoldsIn, type FaultRecord, type SiteRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { SiteListener } from '../../../cluster/sites.ts';
import type { ListedPlan } from '../../shrink/edits.ts';
import { probeOf, retimed, withHold } from '../../shrink/sites.ts';

export interface MovedSite {
  readonly was: string;
  /** The most similar site of the node now; null if it has none. */
  readonly is: string | null;
}

export interface SiteRuns {
  /** Runs a variation. Null if there is no more time, or one has failed. */
  readonly execute: (plan: ListedPlan) => Promise<{ readonly injected: () => readonly FaultRecord[] } | null>;
  /** Runs a plan without judging it. */
  readonly probe: (plan: ListedPlan, onSite: NonNullable<SiteListener['onSite']>) => Promise<readonly FaultRecord[]>;
}

/** Half a fix often leaves a gap at a neighbouring site. */
const neighboursMax = 6;

/** The share of their words that two sites have in common: the call, the file and the functions. */
function similarity(a: string, b: string): number {
  const wordsOf = (site: string) => new Set(site.split(/ in | < | /));
  const all = wordsOf(`${a} ${b}`).size;
  return (wordsOf(a).size + wordsOf(b).size - all) / all;
}

const holdAt = (plan: ListedPlan, index: number): SiteRecord => siteHoldsIn(plan.course.faults)[index] as SiteRecord;

/** Runs the plan, and if the hold ends too early, also with more time. Null if the site is not reached even then. */
async function reaching(plan: ListedPlan, index: number, { execute, probe }: SiteRuns): Promise<ListedPlan | null> {
  const outcome = await execute(plan);
  if (outcome === null || siteHoldsIn(outcome.injected())[index]?.reachedMs !== undefined) return plan;
  const hold = holdAt(plan, index);
  const reachedMs = siteHoldsIn(await probe(probeOf(plan, hold), () => undefined))[index]?.reachedMs;
  if (reachedMs === undefined) return null;
  let found: ListedPlan | null = null;
  for (const later of retimed(plan, hold, reachedMs)) {
    const injected = (await execute(later))?.injected();
    if (injected === undefined || siteHoldsIn(injected)[index]?.reachedMs !== undefined) found ??= later;
  }
  return found;
}

/** The system calls that the node makes without the hold, the most similar to its site first. */
async function similarSites(plan: ListedPlan, index: number, { probe }: SiteRuns): Promise<readonly string[]> {
  const hold = holdAt(plan, index);
  const seen = new Set<string>();
  const unheld = withHold(plan, hold, { skip: Number.MAX_SAFE_INTEGER });
  await probe(probeOf(unheld, holdAt(unheld, index)), (node, { name }) => {
    if (node === hold.node) seen.add(name);
  });
  const score = (site: string): number => similarity(site, hold.site);
  return [...seen]
    .filter((site) => score(site) > 0)
    .sort((a, b) => score(b) - score(a))
    .slice(0, neighboursMax);
}

/** Tries each hold at its site and at similar ones. Returns the plan with each at the best that is reached. */
export async function varySites(stored: ListedPlan, runs: SiteRuns) {
  const sites: MovedSite[] = [];
  let plan = stored;
  for (const [index, { site: was }] of siteHoldsIn(stored.course.faults).entries()) {
    let best = await reaching(plan, index, runs);
    for (const site of await similarSites(plan, index, runs)) {
      const other = withHold(plan, holdAt(plan, index), { site, skip: 0 });
      if (best === null) best = await reaching(other, index, runs);
      else await runs.execute(other);
    }
    const is = best === null ? null : holdAt(best, index).site;
    if (is !== was) sites.push({ was, is });
    plan = best ?? plan;
  }
  return { plan, sites };
}
