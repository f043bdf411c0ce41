/** Selects the code that a node runs: that of its system, of a mutant, or of a Byzantine node. */

import type { CreateProtocol, System } from '../../definitions/protocol.ts';
import { unknownName } from '../../core/errors.ts';
import { mixedKind } from '../../core/roles.ts';
import { mixed } from './mixed-traitor.ts';

/** `mutant` and `traitor` are names from the system's definition, or null. Throws a UsageError for an unknown name. */
export function creatorOf(system: System, mutant: string | null, traitor: string | null): CreateProtocol {
  const { name, mutants, traitors = {} } = system;
  const honest = mutant === null ? system : mutants.find((known) => known.name === mutant);
  if (honest === undefined) {
    throw unknownName(
      `mutant of ${name}`,
      mutant ?? '',
      mutants.map((known) => known.name),
    );
  }
  if (traitor === null) return honest.create;
  const betray = traitors[traitor] ?? (traitor === mixedKind ? mixed(Object.values(traitors)) : undefined);
  if (betray === undefined) throw unknownName(`traitor of ${name}`, traitor, Object.keys(traitors));
  return unmasked(betray(honest.create));
}

/**
 * Wraps a Byzantine node. It reports the role `traitor`; its other probes and its state are hidden, so that checks of
 * honest nodes ignore it. Its exceptions are swallowed, since its own lies may break its invariants.
 */
function unmasked(create: CreateProtocol): CreateProtocol {
  return (env, settings) => {
    const traitor = create({ ...env, probe: () => undefined }, settings);
    const attempt = (handler: () => void): void => {
      try {
        handler();
      } catch {
        // An invariant that holds for honest nodes only.
      }
    };
    return {
      start(recovered) {
        env.probe('role', 'traitor');
        attempt(() => {
          traitor.start(recovered);
        });
      },
      onMessage(from, message) {
        attempt(() => {
          traitor.onMessage(from, message);
        });
      },
      onTimer(name) {
        attempt(() => {
          traitor.onTimer(name);
        });
      },
      onRequest(id, request) {
        attempt(() => {
          traitor.onRequest(id, request);
        });
      },
      onSynced(ticket) {
        attempt(() => {
          traitor.onSynced(ticket);
        });
      },
    };
  };
}
