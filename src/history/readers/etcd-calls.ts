/**
 * Translates the requests that etcd's robustness tests record into key-value operations:
 *
 *     {"Type": "range", "Range": {"Start": "k", "End": "", "Revision": 0}}
 *     {"Type": "txn", "Txn": {"OperationsOnSuccess": [{"Type": "put-operation", "Put": {"Key": "k", "Value": {"Value": "1"}}}]}}
 *
 * Anything with several keys, conditions or revisions is a `request` (checkers/models/requests.ts). Reads of an old revision are left out,
 * which never makes a valid history invalid. `etcd-gaps.ts` compares them with the compactions.
 */

import { fieldsOf, isFields, isList, jsonText, listOf, textOf, type Fields } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import type { Call } from './calls.ts';
import { INFO, OK } from './event-types.ts';
import { isEmpty, type FieldReader } from './field-reader.ts';
import type { EtcdGaps, Interval } from './etcd-gaps.ts';

const oldRevision = 'they read an old revision';
const keylessTypes = ['leaseGrant', 'defragment', 'compact'];
const ineffective = 'they change no key';

/**
 * The operation in an etcd record. Returns the reason as a string if the record is skipped, and null for another tool's
 * record.
 */
export function etcdCall(record: FieldReader, interval: Interval, gaps: EtcdGaps): Call | string | null {
  const input = record.known((value) => (isFields(value) && isOfEtcd(value) ? value : undefined), 'input');
  if (input === undefined) return null;
  const output = fieldsOf(record.value('output'));
  gaps.add(input, output, interval);
  const error = [output['Error'], output['ClientError']].find((text) => typeof text === 'string' && text !== '');
  const type = input['Type'];
  const ended: Answered['ended'] = {
    type: interval.endsAt === Infinity || error !== undefined ? INFO : OK,
    ...(typeof error === 'string' ? { error } : {}),
  };
  if (type === 'leaseRevoke') {
    const lease = leaseOf(fieldsOf(input['LeaseRevoke']));
    return requested({ then: [['expire', lease ?? '']] }, [], { output, ended });
  }
  if (type === 'range') {
    const range = fieldsOf(input['Range']);
    if (!isEmpty(range['Revision'] ?? null)) return oldRevision;
    return requested({ then: [rangeStep(range)] }, [output['Range'] ?? null], { output, ended });
  }
  if (keylessTypes.includes(type as string)) return ineffective;
  // The model refuses what is passed on untranslated.
  if (type !== 'txn') return { f: 'request', input, output: null, ...ended };
  const txn = fieldsOf(input['Txn']);
  const answer = fieldsOf(output['Txn']);
  const steps = (name: string): readonly Json[] => listOf(txn[name]).map((step) => stepOf(fieldsOf(step)));
  const success = steps('OperationsOnSuccess');
  const failure = steps('OperationsOnFailure');
  const conditions = listOf(txn['Conditions']).flatMap((condition) => conditionsOf(fieldsOf(condition)));
  if (success.length + failure.length === 0) return ineffective;
  const request = {
    ...(conditions.length === 0 ? {} : { if: conditions }),
    then: success,
    ...(failure.length === 0 ? {} : { else: failure }),
  };
  const ok = answer['Failure'] === undefined ? undefined : answer['Failure'] !== true;
  return requested(request, listOf(answer['Results']), { output, ended, ok: conditions.length === 0 ? undefined : ok });
}

const isOfEtcd = (input: Fields): boolean =>
  ['Range', 'Txn'].some((name) => isFields(input[name])) ||
  [...keylessTypes, 'leaseRevoke'].includes(input['Type'] as string);

interface Answered {
  readonly output: Fields;
  readonly ended: Pick<Call, 'type' | 'error'>;
  /** Whether the conditions held. */
  readonly ok?: boolean | undefined;
}

type Step = readonly Json[];

/** A single-key request that returns only the value becomes a plain `get`, `put` or `delete`. */
function requested(
  request: { readonly then: readonly Json[]; readonly if?: readonly Json[]; readonly else?: readonly Json[] },
  answers: readonly Json[],
  { output, ended, ok }: Answered,
): Call {
  const revision = output['Revision'];
  const done = (ok === false ? request.else : request.then) ?? [];
  const results = done.map((step, i) => resultOf(step as Step, answers[i] ?? null));
  const [first] = request.then as readonly Step[];
  const isRevised = typeof revision === 'number' && revision > 0;
  const isPlain =
    first !== undefined &&
    (first[0] === 'get'
      ? ended.type !== OK || isFields(results[0])
      : first[0] === 'delete'
        ? results[0] === null
        : first.length === 3);
  if (!isRevised && request.if === undefined && done.length === 1 && isPlain && first[0] !== 'range') {
    const [f, key = null, value = null] = first;
    const read = f === 'get' && ended.type === OK ? (fieldsOf(results[0])['value'] ?? null) : null;
    return { f: textOf(f), key: textOf(key), input: value, output: read, ...ended };
  }
  const response = { ...(ok === undefined ? {} : { ok }), ...(isRevised ? { revision } : {}), results };
  return { f: 'request', input: request, output: ended.type === OK ? response : null, ...ended };
}

function stepOf(step: Fields): Json {
  const put = fieldsOf(step['Put']);
  if (step['Type'] === 'put-operation' && put['Key'] !== undefined) {
    const lease = leaseOf(put);
    return ['put', textOf(put['Key']), valueOf(put['Value']), ...(lease === null ? [] : [lease])];
  }
  if (step['Type'] === 'range-operation' && isFields(step['Range'])) return rangeStep(step['Range']);
  const { Key } = fieldsOf(step['Delete']);
  return step['Type'] === 'delete-operation' && Key !== undefined ? ['delete', textOf(Key)] : [step];
}

function leaseOf({ LeaseID = null }: Fields): string | null {
  return isEmpty(LeaseID) ? null : jsonText(LeaseID);
}

function rangeStep(range: Fields): Json {
  const from = textOf(range['Start']);
  const to = textOf(range['End']);
  const limit = range['Limit'] ?? 0;
  return to === '' ? ['get', from] : ['range', from, to === '\0' ? null : to, limit === 0 ? null : limit];
}

/** Null if the result is unknown, as for a request that is only known to have been persisted. */
function resultOf([what]: Step, answer: Json): Json {
  if (!isFields(answer)) return answer;
  if (what === 'delete' && answer['Deleted'] !== undefined) return { deleted: answer['Deleted'] };
  if (what !== 'get' && what !== 'range') return null;
  if (!isList(answer['KVs'] ?? [])) return jsonText(answer);
  const entries = listOf(answer['KVs']).map((found): readonly [string, Json] => {
    const { Key, Value, ModRevision, Version } = fieldsOf(found);
    const known = {
      ...(isEmpty(ModRevision ?? null) ? {} : { revision: ModRevision }),
      ...(isEmpty(Version ?? null) ? {} : { version: Version }),
    };
    return [textOf(Key), { value: valueOf(Value), ...known }];
  });
  if (what === 'get') return entries[0]?.[1] ?? { value: null };
  const { Count } = answer;
  return { entries, ...(typeof Count === 'number' ? { count: Count } : {}) };
}

/**
 * `{"Key": …, "ExpectedRevision": …, "ExpectedVersion": …}`. A version of 0 is not a condition, whereas a revision of 0
 * is.
 */
function conditionsOf({ Key, ExpectedRevision = 0, ExpectedVersion = 0 }: Fields): readonly Json[] {
  const key = textOf(Key);
  if (!isEmpty(ExpectedVersion)) return [[key, 'version', ExpectedVersion]];
  return [[key, 'revision', ExpectedRevision]];
}

/** Long values are written as their hash alone. */
function valueOf(value: Json | undefined): Json {
  if (value === undefined || value === null || typeof value !== 'object') return value ?? null;
  const { Value = '', Hash = 0 } = fieldsOf(value);
  return Hash === 0 ? Value : `hash ${jsonText(Hash)}`;
}
