/** For mutants: sessions whose snapshots contain the last sequence numbers, but not the cached responses. */

import type { Json } from '../../src/definitions/protocol.ts';
import type { Sessions } from './sessions.ts';

/** After a snapshot was restored, a retried command gets a success, whatever its original response was. */
export const withoutAnswers = (Base: typeof Sessions): typeof Sessions =>
  class extends Base {
    override save(): Json {
      const { machine = null, sessions } = super.save() as Readonly<Record<string, Json>>;
      const numbers = (sessions as readonly (readonly Json[])[]).map(([session = 0, sequence = 0, response = null]) => [
        session,
        sequence,
        response === null ? null : { type: 'ok', value: null },
      ]);
      return { machine, sessions: numbers };
    }
  };
