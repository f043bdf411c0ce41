/** Converts `campaign.json` and the lines of `results.jsonl`. The other fields that releases have added are optional. */

import { isObject, type Fields } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { withMigratedClass } from './classes.ts';
import { errorOf } from './sentences.ts';

const converted = (record: Fields, name: string, convert: (entry: Fields) => unknown): Fields => {
  const entries = record[name];
  return Array.isArray(entries)
    ? ({ [name]: entries.map((entry: unknown) => (isObject(entry) ? convert(entry as Fields) : entry)) } as Fields)
    : {};
};

const withError = (record: Fields, reason: unknown): Fields =>
  record['error'] === undefined ? { ...record, ...omitUndefined({ error: errorOf(reason) }) } : record;

export const migrateCampaign = (record: Fields): Fields => ({
  ...record,
  ...converted(record, 'failures', withMigratedClass),
  ...converted(record, 'undecided', (one) => withError(one, one['reason'])),
});

export const migrateSeedResult = (result: Fields): Fields => ({
  ...withError(result, result['unknown']),
  ...converted(result, 'failures', withMigratedClass),
});
