import { system as plain } from './s3.clew.ts';

export const system = { ...plain, run: () => ({ command: ['node', `${import.meta.dirname}/s3-address.mjs`] }) };
