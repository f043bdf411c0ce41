/** The watchers of a run. Each event reaches them in the order of this file, so a watcher may read those above it. */

import { digestSamples } from './digest-samples.ts';
import { faultStartsWatch } from '../../watch/fault-starts.ts';
import { exceptionWatch } from '../../watch/logged-exceptions.ts';
import { failureWatch } from '../../watch/node-failures.ts';
import { pairsWatch } from '../../watch/replication/pairs.ts';
import { replicationWatch } from '../../watch/replication/watch.ts';
import { serviceWatch } from '../../watch/service/watch.ts';
import { downtimeReadsWatch } from '../../watch/downtime-reads.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run, Watchers } from '../run.ts';
import {
  neverServedAbort,
  clientMistakeWatch,
  lostClusterWatch,
  invariantAbort,
  nodeFailureAbort,
  lastCallWatch,
} from './aborts.ts';
import { activeFaultsWatch } from './active-faults.ts';
import { healingWatch, hookCaller } from './callbacks.ts';
import { heldSitesWatch } from './held-sites.ts';
import { highRateWatch } from './high-rate.ts';
import { keyWatch } from '../../watch/keys.ts';
import { lastLinesWatch } from '../../watch/last-lines.ts';
import { cutoffWatch } from './limits.ts';
import { liveCheck } from './live-check.ts';
import { probeWatch } from './probes.ts';
import { progressLine } from './progress-line.ts';
import { violationWatch } from './violations.ts';

/** The watchers whose results other code reads. */
export function namedWatchers(run: Omit<Run, 'watchers'>): Watchers {
  const failures = failureWatch(run.cluster);
  const replication = replicationWatch(run);
  const service = serviceWatch(run, replication, () => failures.crashes.at(-1)?.atMs);
  const activeFaults = activeFaultsWatch(run.emit);
  return {
    probes: probeWatch(run),
    lastLines: lastLinesWatch(run, service),
    failures,
    exceptions: exceptionWatch(run),
    replication,
    faultStarts: faultStartsWatch(run, replication),
    pairs: run.hooks.countsPairs === true ? pairsWatch(run, replication.tiers) : null,
    downtimeReads: downtimeReadsWatch(run),
    keys: keyWatch(),
    digestSamples: digestSamples(run),
    activeFaults,
    progressLine: progressLine(run, activeFaults),
    service,
    live: liveCheck(run),
  };
}

/** All watchers. A row is null where its watcher does not apply to the run. */
export const watcherList = (run: Run): readonly (Watcher | null)[] => [
  ...(Object.values(run.watchers) as (Watcher | null)[]),
  run.faults.commands,
  run.faults.nodeCalls,
  heldSitesWatch(run),
  lastCallWatch(run),
  hookCaller(run),
  healingWatch(run),
  nodeFailureAbort(run),
  invariantAbort(run),
  violationWatch(run),
  neverServedAbort(run),
  highRateWatch(run),
  cutoffWatch(run),
  lostClusterWatch(run),
  clientMistakeWatch(run),
];
