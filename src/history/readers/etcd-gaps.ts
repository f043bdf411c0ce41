/**
 * Finds the responses in a history of etcd that no recorded request explains. The model allows them, because other clients
 * and automatic compaction may cause them. In a complete history they are bugs, so it must not pass.
 */

import { fieldsOf, jsonText, listOf, type Fields } from '../../core/json.ts';
import { count } from '../format.ts';
import { isEmpty } from './field-reader.ts';

export interface Interval {
  readonly beginsAt: number;
  readonly endsAt: number;
}

/** A compaction, or a read of an old revision. */
interface RevisionRequest extends Interval {
  readonly isCompaction: boolean;
  readonly revision: number;
  readonly outcome: 'ok' | 'compacted' | 'unknown';
}

export class EtcdGaps {
  readonly #requests: RevisionRequest[] = [];
  /** The revisions in all responses, and whether such a request may have created that revision. */
  readonly #revisions = new Map<number, boolean>();
  readonly #responses: (Interval & { readonly revision: number })[] = [];
  /** Each may have created one revision: a lease by its expiry, and a write whose revision is unknown. */
  readonly #leases = new Set<string>();
  #openWrites = 0;

  add(input: Fields, output: Fields, interval: Interval): void {
    const errors = [output['Error'] ?? null, output['ClientError'] ?? null].filter((error) => !isEmpty(error));
    const isOk = errors.length === 0 && interval.endsAt < Infinity;
    const isCompaction = input['Type'] === 'compact';
    const revision = Number(fieldsOf(input[isCompaction ? 'Compact' : 'Range'])['Revision']);
    if (revision > 0) {
      const outcome = isOk ? 'ok' : jsonText(errors).includes('has been compacted') ? 'compacted' : 'unknown';
      this.#requests.push({ ...interval, isCompaction, revision, outcome });
    }
    const txn = fieldsOf(input['Txn']);
    const { Failure, Results } = fieldsOf(isOk ? output['Txn'] : null);
    const steps = [
      ...(Failure === true ? [] : listOf(txn['OperationsOnSuccess'])),
      ...(Failure === false ? [] : listOf(txn['OperationsOnFailure'])),
    ].map(fieldsOf);
    for (const { LeaseID = null } of steps.map(({ Put }) => fieldsOf(Put)))
      if (!isEmpty(LeaseID)) this.#leases.add(jsonText(LeaseID));
    const mayWrite =
      input['Type'] === 'leaseRevoke' ||
      steps.some(({ Type }, i) =>
        Type === 'delete-operation' ? fieldsOf(listOf(Results)[i])['Deleted'] !== 0 : Type === 'put-operation',
      );
    const current = isOk ? Number(output['Revision']) : NaN;
    if (current > 0) this.#responses.push({ ...interval, revision: current });
    if (current > 0) this.#revisions.set(current, mayWrite || this.#revisions.get(current) === true);
    else if (mayWrite) this.#openWrites++;
  }

  /** A clause for each kind of unexplained response that the user has not declared irrelevant. */
  unexplained(ignores: (name: string) => boolean): readonly string[] {
    const revisions = ignores('revision-gaps') ? null : this.#revisionGap();
    const compactions = ignores('compactions') ? null : this.#compactionGap();
    const merge = 'if other clients have logs of their own, pass all files with --merge';
    return [
      ...(revisions === null
        ? []
        : [`${revisions}: ${merge}, and if they changed only other keys, pass --ignore revision-gaps`]),
      ...(compactions === null
        ? []
        : [`${compactions}: if that is expected, as in an incomplete history, pass --ignore compactions`]),
    ];
  }

  /** Whether writes are missing that might explain a violation. No write explains a revision that goes back. */
  lacksWrites(ignores: (name: string) => boolean): boolean {
    return !ignores('revision-gaps') && this.#revisionGap() !== null && !this.#revisionGoesBack();
  }

  #revisionGoesBack(): boolean {
    const groups = Map.groupBy(this.#responses, ({ revision }) => revision);
    let firstEndOfGreater = Infinity;
    for (const [, responses] of [...groups].sort(([a], [b]) => b - a)) {
      if (responses.some(({ beginsAt }) => beginsAt > firstEndOfGreater)) return true;
      for (const { endsAt } of responses) firstEndOfGreater = Math.min(firstEndOfGreater, endsAt);
    }
    return false;
  }

  #revisionGap(): string | null {
    const [first = 0, ...later] = [...this.#revisions.keys()].sort((a, b) => a - b);
    const last = later.at(-1) ?? first;
    const changes =
      later.filter((revision) => this.#revisions.get(revision)).length + this.#openWrites + this.#leases.size;
    return last - first > changes
      ? `the revision grows from ${first} to ${last}, but the requests explain at most ${count(changes, 'change')}`
      : null;
  }

  #compactionGap(): string | null {
    const compactions = this.#requests.filter(({ isCompaction, outcome }) => isCompaction && outcome !== 'compacted');
    for (const { isCompaction, revision, outcome, beginsAt, endsAt } of this.#requests) {
      // The revision of a compaction can still be read, but not be compacted again.
      const covering = compactions.filter((one) => one.revision >= revision + Number(!isCompaction));
      const what = `${isCompaction ? 'a compaction' : 'a read'} at revision ${revision}`;
      if (outcome === 'compacted' && !covering.some((one) => one.beginsAt <= endsAt))
        return `${what} was refused as compacted, but no request had compacted it`;
      const earlier = covering.find((one) => one.outcome === 'ok' && one.endsAt < beginsAt);
      if (outcome === 'ok' && earlier !== undefined)
        return `${what} succeeded after a compaction at revision ${earlier.revision}`;
    }
    return null;
  }
}
