/** Follows which faults are in force, and tells the observer when one begins or ends. */

import { fieldsOf, type Json } from '../../../core/json.ts';
import { faultStep } from '../../../history/nemesis-record.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { RunEvent } from '../run-events.ts';

export interface ActiveFaults extends Watcher {
  any(): boolean;
  kinds(): readonly string[];
}

export function activeFaultsWatch(emit: (event: RunEvent) => void): ActiveFaults {
  const kindsById = new Map<Json, string>();
  return {
    any: () => kindsById.size > 0,
    kinds: () => [...new Set(kindsById.values())],
    onOperation({ process, type, f, value }) {
      if (process !== 'nemesis' || type === 'invoke') return;
      if (f === 'heal') kindsById.clear();
      const step = faultStep(f);
      if (step === null) return;
      const { verb: action, kind } = step;
      const id = fieldsOf(value)['id'] ?? kind;
      if (action === 'start') kindsById.set(id, kind);
      else kindsById.delete(id);
      emit({ kind: 'fault', action, fault: kind, text: JSON.stringify(value) });
    },
  };
}
