/** Gives a bundled model the same translation of a record in memory as of one in a file. */

import { NOBODY, type Model, type ModelOperation } from '../../checkers/models/model.ts';
import { plainCall } from '../history/readers/calls.ts';
import { FAIL, OK } from '../history/readers/event-types.ts';

interface EncodedCall extends Pick<ModelOperation, 'f' | 'input' | 'output' | 'outcome'> {
  readonly error: string | undefined;
}

export type Translate = (written: EncodedCall, key: string | undefined, hasResult: boolean) => EncodedCall;

export function translatorFor(model: Model<unknown>): Translate {
  // `kv` is extended by the operations that a history needs.
  const knows = ({ f, input }: Pick<EncodedCall, 'f' | 'input'>): boolean =>
    model.family === 'kv' ||
    (model.objection?.({ f, input, key: null, output: null, outcome: 'info', process: NOBODY }) ?? null) === null;
  return (written, key, hasResult) => {
    const call = plainCall(written.f, key ?? '', written.input, hasResult ? written.output : undefined);
    // The `remove` of a stack deletes no key.
    if (call === null || !knows(call)) return written;
    const { f, input, output, type, error } = call;
    if (written.outcome !== 'ok') return { ...written, f, input };
    return { f, input, output, outcome: type === OK ? 'ok' : type === FAIL ? 'fail' : 'info', error };
  };
}
