/** `clew/workload`: a checker that judges no results, and so states its evidence. */

import type { Checker } from 'clew';
import type { ClewConfig } from 'clew/config';
import { defineWorkload } from 'clew/workload';

const diskNeverFull: Checker = {
  name: 'disk-never-full',
  description: 'no call fails for lack of space',
  check(history) {
    const calls = history.filter(({ type }) => type !== 'invoke');
    if (calls.some(({ error }) => String(error).includes('ENOSPC'))) return { valid: false, reason: 'a disk was full' };
    return { valid: true, passEvidence: { count: calls.length, unit: 'call' } };
  },
};

export const workload = defineWorkload({ name: 'with-space', extends: 'register', checkers: { 'disk-never-full': diskNeverFull } });

/** This only has to type-check. */
export const config: ClewConfig = { requireChecks: ['-checker:disk-never-full'], fuzz: { allowSecrets: true } };
