/**
 * Reads Porcupine's list of events, as Go marshals it: `{"ClientId": 0, "Kind": false, "Value": {…}, "Id": 7}` is a call,
 * and the event with `"Kind": true` and the same id is its return. The two become one of Porcupine's operations, with
 * their positions in the list as its times.
 */

import { canonical } from '../../core/json.ts';
import { Fields, type Field } from './fields.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { isPorcupineEvent, takeObject } from './intervals.ts';
import { jsonObjects } from './json-objects.ts';
import { ForeignRecord, problemAt, SyntaxProblem } from './problem.ts';
import type { ScanOptions, Scanner } from './scanner.ts';

interface OpenCall {
  readonly fields: Map<string, Field>;
  readonly line: number;
}

export function porcupineEvents(historyBuilder: HistoryBuilder, options: ScanOptions): Scanner {
  const open = new Map<string, OpenCall>();
  let position = 0;

  const add = ({ fields, line }: OpenCall): void => {
    historyBuilder.order.line = line;
    try {
      const problem = takeObject(historyBuilder, Fields.from(fields), 0, true);
      if (problem !== null) throw problemAt(options.source, line, 1, problem);
    } catch (thrown) {
      if (!(thrown instanceof SyntaxProblem)) throw thrown;
      const { expected, found = 'none' } = thrown;
      throw problemAt(options.source, line, 1, { expected, found, isUnknownForm: thrown instanceof ForeignRecord });
    }
  };
  const take = (event: Fields): null => {
    if (!isPorcupineEvent(event)) throw new SyntaxProblem(0, 'an event with Kind, Value and Id');
    const id = canonical(event.get('Id')?.value ?? null);
    const isReturn = event.get('Kind')?.value === true;
    if (open.has(id) !== isReturn) throw new SyntaxProblem(0, `the Id of ${isReturn ? 'an open' : 'a new'} call`, id);
    const call = open.get(id) ?? { fields: new Map<string, Field>(), line: historyBuilder.order.line };
    call.fields.set(isReturn ? 'Return' : 'Call', { value: position++, at: 0 });
    for (const [name, field] of event.entries()) {
      if (name === 'Value') call.fields.set(isReturn ? 'Output' : 'Input', field);
      else if (name !== 'Kind' && name !== 'Id') call.fields.set(name, field);
    }
    if (open.delete(id)) add(call);
    else open.set(id, call);
    return null;
  };

  const objects = jsonObjects(historyBuilder, options, take);
  return {
    ...objects,
    scan(bytes, from, to, last) {
      const end = objects.scan(bytes, from, to, last);
      if (last) for (const call of open.values()) add(call);
      return end;
    },
  };
}
