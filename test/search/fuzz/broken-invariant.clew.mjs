import { system as ids } from '../../verdicts/ids.clew.mjs';

export const system = { ...ids, invariant: () => Promise.resolve('it is always broken') };
