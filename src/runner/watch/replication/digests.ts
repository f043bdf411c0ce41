/**
 * Finds statuses with different digests for one index, also if they were reported at different times. That proves a divergence
 * only if both are `atomic`: others may read the two fields one after the other, or show entries that are rolled back later.
 */

import { divergences, type Replica } from '../../../../checkers/replicas.ts';
import type { Definition } from '../../../definitions/definition.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { canonical, type Fields } from '../../../core/json.ts';
import { positionsIn } from './positions.ts';
import type { ViolationSubject } from '../../../history/violation-subject.ts';

interface Report extends Replica {
  readonly atomic: unknown;
}

export interface DigestConflict {
  /** A clause. */
  readonly problem: string;
  readonly subject: ViolationSubject;
  readonly atMs: number;
  readonly reports: readonly [Report, Report];
}

const differ = (a: Report, b: Report): boolean => canonical(a.value ?? null) !== canonical(b.value ?? null);

function conflictOf(reports: DigestConflict['reports'], atMs: number): DigestConflict {
  const { problem = '', subject = {} } = divergences(reports)[0] ?? {};
  return { problem, subject, atMs, reports };
}

export class DigestWatch {
  /** The first conflict of two atomic statuses. */
  proven: DigestConflict | null = null;
  /** The first conflict of statuses that don't say whether they are atomic. */
  suspected: DigestConflict | null = null;
  /** The first conflict whose nodes have not agreed since. */
  unresolved: DigestConflict | null = null;
  readonly #system: Definition;
  /** By log and index, the latest report of each node. */
  readonly #reports = new Map<string, Map<NodeId, Report>>();

  constructor(system: Definition) {
    this.#system = system;
  }

  onStatus(node: NodeId, status: Fields, atMs: number): void {
    // The data of a node lags behind its commit index.
    const applied = Object.fromEntries(Object.entries(status).filter(([name]) => !/(?:^|\/)commit$/.test(name)));
    for (const position of positionsIn(applied, this.#system, node))
      if (position.value !== null) this.#add({ ...position, atomic: status['atomic'] }, atMs);
  }

  #add(report: Report, atMs: number): void {
    const key = `${report.group} ${report.applied}`;
    const known = this.#reports.get(key) ?? new Map<NodeId, Report>();
    for (const other of [...known.values()].filter((one) => differ(one, report))) {
      const reports = [other, report] as const;
      if (reports.every(({ atomic }) => atomic === true)) this.proven ??= conflictOf(reports, atMs);
      if (other.node === report.node) continue;
      if (reports.every(({ atomic }) => atomic === undefined)) this.suspected ??= conflictOf(reports, atMs);
      this.unresolved ??= conflictOf(reports, atMs);
    }
    this.#reports.set(key, known.set(report.node, report));
    const agreesNow = ({ node, group, applied = 0 }: Report): boolean => {
      const latest = known.get(node);
      return latest?.group === group && (latest.applied ?? 0) >= applied && !differ(latest, report);
    };
    if (this.unresolved?.reports.every(agreesNow) === true) this.unresolved = null;
  }
}
