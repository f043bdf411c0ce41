/** The fault `packet` runs if any of its effects works. This names the others. */

import type { Check } from '../../../checkers/checks.ts';
import type { FaultKind } from '../../../nemesis/fault.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import { packetCapabilitiesBy, type Capabilities } from '../../cluster/faults.ts';

const effects = [...packetCapabilitiesBy('bridge'), ...packetCapabilitiesBy('node')];

/** `faults` are those of a run. There is one entry for each reason. */
export function omittedPacketEffects(
  faults: readonly FaultKind[],
  kind: ClusterKind,
  capabilities: Capabilities,
): readonly Check[] {
  // What these clusters lack does not depend on the machine.
  if (kind === 'sim' || kind === 'local') return [];
  if (!faults.some(({ name }) => name === 'packet')) return [];
  const missing = effects.filter((effect) => capabilities[effect] !== true);
  return Array.from(
    Map.groupBy(missing, (effect) => String(capabilities[effect])),
    ([reason, names]) => ({
      kind: 'fault',
      name: `packet (${names.join(', ')})`,
      isRequired: false,
      status: 'not-checked',
      reason,
    }),
  );
}
