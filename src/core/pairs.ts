/** A pair is something that a cluster was in the middle of, and a fault that struck meanwhile. These names are stored. */

export const activityNames = [
  'election',
  'newLeader',
  'catchUp',
  'snapshot',
  'recovery',
  'membership',
  'upgrade',
  'transaction',
  'byzantineLeader',
  'update',
  'splitWrites',
  'fork',
] as const;
export type ActivityName = (typeof activityNames)[number];

export const interruptions = ['nodeLoss', 'leaderLoss', 'partition', 'stall'] as const;
export type Interruption = (typeof interruptions)[number];

export type PairName = `${ActivityName}/${Interruption}`;

export const pairName = (activity: ActivityName, interruption: Interruption): PairName => `${activity}/${interruption}`;

/** A shorter stall mostly serves to place a crash. */
export const stallMinMs = 50;
