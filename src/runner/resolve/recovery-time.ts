/** The length of the last part of a timed run, in which all faults are healed and clients continue. */
export const recoveryMs = (timeLimitS: number): number => Math.min(5000, timeLimitS * 250);
