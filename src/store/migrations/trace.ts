/** Converts a line of `trace.jsonl`. Up to 0.4.0, the records of the kind `file` had only a text, in the forms below. */

import { fieldsOf, type Json } from '../../core/json.ts';

const forms = [
  /^(?<verb>loses) (?<lost>.+?) of (?<file>.+?)(?:, but keeps (?<kept>.*))?$/,
  /^(?<verb>renames|copies) (?<from>.+) to (?<file>.+)$/,
  /^(?<verb>writes) (?<file>.+) \((?<extent>[^()]*)\)$/,
  /^(?<verb>reads|opens|writes|appends to|cuts|syncs|removes|does not find) (?<file>.+)$/,
  /^(?<verb>switches) to thread (?<to>\d+), while thread (?<thread>\d+) of (?<client>.+) (?<state>(?:is preempted after|waits in) \w+\(\))$/,
];

export function migrateTraceRecord<Stored extends { kind: string; name: string; detail?: Json }>(
  record: Stored,
): Stored {
  const { kind, name, detail } = record;
  if (kind !== 'file' || fieldsOf(detail)['verb'] !== undefined) return record;
  if (name === 'has an unhandled rejection') return { ...record, detail: { ...fieldsOf(detail), verb: 'rejects' } };
  const fields = forms.find((form) => form.test(name))?.exec(name)?.groups;
  if (fields === undefined) return record;
  const threads = fields['verb'] === 'switches' && { to: Number(fields['to']), thread: Number(fields['thread']) };
  return { ...record, detail: { ...fieldsOf(detail), ...fields, ...threads } };
}
