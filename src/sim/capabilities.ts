/** Which faults the nemesis can inject into simulated services, and which simulator knobs apply to a system. */

import type { SystemFace } from '../definitions/protocol.ts';
import { isServerSystem } from '../definitions/server.ts';
import type { Capabilities } from '../cluster/faults.ts';
import { simulatorCapabilities } from './engine/fault-control.ts';
import type { SimulatorKnobs } from './engine/knobs.ts';

export const capabilities: Capabilities = {
  cut: true,
  loss: true,
  delay: true,
  // What TCP hides from programs.
  duplicate: 'TCP hides duplicated packets from programs',
  reorder: 'TCP hides reordered packets from programs',
  bandwidth: true,
  clog: true,
  kill: true,
  pause: true,
  slow: true,
  clock: true,
  timers: true,
  disk: true,
  records: 'Clew does not know where a program keeps its records, or whether it detects corruption',
  files: true,
  adversary: 'the messages of programs are opaque bytes to Clew',
  answers: true,
  goroutines: true,
  connections: true,
  timeouts: true,
  power: true,
  anew: true,
  commands: true,
  shutdown: true,
  damage: true,
  real: 'only on real clusters',
};

const ofContainers: Capabilities = { ...capabilities, anew: "a compose project can't create one container anew" };

/** The faults that the simulator supports for this system. */
export function simulatedCapabilities(system: SystemFace): Capabilities {
  if (!isServerSystem(system)) return simulatorCapabilities;
  const all = system.compose === undefined ? capabilities : ofContainers;
  if (system.badDisk !== undefined) return all;
  return { ...all, damage: `the simulator needs "badDisk: { survives: ['corruption'] }" in the definition` };
}

/**
 * Keeps only the knobs that can affect the system. For services, TCP hides duplication and reordering, messages are
 * bytes that need no freezing or encoding, and there are no `buggify` points. Protocols have no operating system.
 */
export function simulatedWorld(system: SystemFace, knobs: SimulatorKnobs): SimulatorKnobs {
  if (!isServerSystem(system)) return Object.fromEntries(Object.entries(knobs).filter(([name]) => name !== 'os'));
  const hidden = new Set([
    'duplicatePerMille',
    'reorderPerMille',
    'heldBackUs',
    'inOrder',
    'buggify',
    'codec',
    'freeze',
  ]);
  const known = <Part extends object>(part: Part): Part =>
    Object.fromEntries(Object.entries(part).filter(([name]) => !hidden.has(name))) as Part;
  return { ...known(knobs), ...(knobs.network === undefined ? {} : { network: known(knobs.network) }) };
}
