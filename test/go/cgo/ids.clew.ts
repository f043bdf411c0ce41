import type { ServerSystem } from '../../../src/definitions/server.ts';
import { ids } from '../../sim/linux/ids.ts';

export const system: ServerSystem = {
  ...ids(''),
  run: ({ settings }) => ({ command: ['go', 'run', '.', ...((settings['flags'] ?? []) as string[])] }),
};
