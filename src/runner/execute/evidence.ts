/** Keeps a real cluster beyond its run until the verdict is known, to save its files or to leave it running. */

import { join } from 'node:path';
import type { Cluster, ClusterKind } from '../../cluster/cluster.ts';
import { captureFile, captureSupport } from '../../cluster/evidence/capture.ts';
import type { LeftRunning } from '../../cluster/evidence/left-running.ts';
import { UsageError } from '../../core/errors.ts';
import type { KeptFiles } from '../../store/run.ts';
import { defaults } from '../resolve/test-options.ts';

/** A cluster that is still running after its run. */
export interface LeftCluster extends LeftRunning {
  /** Where its nodes are, and how to reach them. */
  readonly lines: readonly string[];
  stop(): Promise<void>;
}

export interface EvidenceOptions {
  readonly keepFilesMb?: number;
  readonly capture?: boolean;
  /** Gets the cluster of an invalid run, or of the last run of a series, and has to stop it. */
  readonly leave?: (cluster: LeftCluster) => void;
}

/** Throws a UsageError for options that this kind of cluster can't serve here. */
export async function checkEvidence({ capture = false, leave }: EvidenceOptions, kind: ClusterKind): Promise<void> {
  if (leave !== undefined && kind === 'sim')
    throw new UsageError('--keep is for real clusters: a simulated one ends with its run, which "replay" repeats');
  if (!capture) return;
  const support = await captureOn(kind);
  if (support !== true) throw new UsageError(`--capture does not work here: ${support}`);
}

async function captureOn(kind: ClusterKind): Promise<true | string> {
  if (kind === 'netns') return captureSupport();
  if (kind !== 'docker') return 'it needs --cluster netns or docker';
  const { addresses } = (await (await import('../../cluster/docker/probe.ts')).probeEngine({ triesPackets: false }))
    .features;
  return addresses === true ? captureSupport() : addresses;
}

/** How the run went. */
export interface Ended extends LeftRunning {
  /** It is invalid, or it broke after its servers were started. */
  readonly hasFailed: boolean;
  /** It has failed, or is the last of its series. */
  readonly mayStay: boolean;
}

/** `during` is the cluster for the run, whose `stop` removes nothing. `finish` must follow, whatever happens. */
export function outlasting(cluster: Cluster, options: EvidenceOptions, signal?: AbortSignal) {
  const { keepFilesMb = defaults.keepFilesMb, leave } = options;
  const { remains } = cluster;
  const isInterrupted = (): boolean => signal?.aborted === true;
  const stop = async (): Promise<void> => {
    remains?.endRun();
    await remains?.endCapture();
    if (leave === undefined && !isInterrupted()) await remains?.killPrograms();
  };
  return {
    during: remains === undefined ? cluster : { ...cluster, stop },
    /** Resolves to what was kept; undefined if nothing. */
    async finish({ hasFailed, mayStay, ...run }: Ended): Promise<KeptFiles | undefined> {
      if (remains === undefined) return undefined;
      let isLeft = false;
      try {
        const captured = await remains.endCapture();
        const copies =
          hasFailed && keepFilesMb > 0 && !isInterrupted() ? await remains.keepFiles(keepFilesMb * 1e6) : [];
        const nodes = copies.filter(
          (one) => one.data !== null || one.logs.length + one.omitted.length > 0 || 'error' in one,
        );
        if (leave !== undefined && mayStay && !isInterrupted()) {
          leave({ ...run, lines: await remains.describe(), stop: () => cluster.stop() });
          isLeft = true;
        }
        if (nodes.length === 0 && captured === null) return undefined;
        return {
          limitMb: keepFilesMb,
          nodes,
          ...(captured === null ? {} : { packets: { path: captureFile, ...captured } }),
        };
      } finally {
        if (!isLeft) await cluster.stop();
      }
    },
  };
}

/** Lines for the terminal. */
export function describeKept(kept: KeptFiles | undefined, directory: string): readonly string[] {
  if (kept === undefined) return [];
  const { nodes, packets, limitMb } = kept;
  const isCut = nodes.some(({ omitted, logs }) => omitted.length > 0 || logs.some(({ cutBytes }) => cutBytes > 0));
  const names = nodes.map(({ node }) => node).join(', ');
  const limit = isCut ? `, as far as ${limitMb} MB allow (--keep-files)` : '';
  const problem = packets?.problem === undefined ? '' : `; incomplete: ${packets.problem}`;
  return [
    ...(nodes.length === 0 ? [] : [`kept the files of ${names} in ${directory}${limit}`]),
    ...nodes.flatMap(({ node, error }) => (error === undefined ? [] : `the files of ${node} are incomplete: ${error}`)),
    ...(packets === undefined ? [] : [`kept the packets in ${join(directory, packets.path)}${problem}`]),
  ];
}
