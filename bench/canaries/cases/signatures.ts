/** Symptoms that several bugs share. */

import type { Signature } from '../../known-bugs/cases.ts';

export const wrongData: readonly Signature[] = [
  { class: '^(linearizable|append|one-leader-per-term)', reason: '.' },
  { class: '^replicas-agree', reason: 'disagree on' },
];

export const laggingReplica: Signature = { class: '^replicas-agree › a node lags', reason: '.' };

export const noProgress: Signature = { class: 'progress', reason: '.' };

export const crash: Signature = { class: '^crashes', reason: '.' };
